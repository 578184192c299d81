# Istio's proxy image with Fairway's agent instead of Istio's: see README.md. Run `npm run build:image` first.
ARG VERSION
FROM istio/proxyv2:${VERSION}
ARG VERSION
ARG TARGETARCH
# Istio's agent has its version built in. istiod needs it, for example for EnvoyFilters with proxyVersion.
ENV ISTIO_META_ISTIO_VERSION=${VERSION}
COPY dist/image/${TARGETARCH}/ /
ENTRYPOINT ["/usr/local/bin/fairway-init", "--single-child", "--", "/usr/local/bin/pilot-agent"]
