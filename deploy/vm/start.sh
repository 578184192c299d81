#!/bin/sh
# Runs the proxy of one revision on a virtual machine until SIGTERM has drained it. `mxagent` starts it in an empty folder,
# with the environment of its own unit and PROXY_*.
set -eu
version=$(dirname "$0")
user=${ENVOY_USER:-istio-proxy}

# The agent has paths relative to its working folder. It must not share the sockets that it creates.
mkdir -p var/run/secrets
ln -sfn /etc etc
ln -sfn /var/lib var/lib
ln -sfn /var/run/secrets/tokens var/run/secrets/tokens
ln -sfn /var/run/secrets/istio var/run/secrets/istio
ln -sfn /var/run/secrets/workload-spiffe-credentials var/run/secrets/workload-spiffe-credentials
export GRPC_XDS_BOOTSTRAP="$PWD/grpc-bootstrap.json"

# The machine keeps the address and the names that istio-start.sh of Istio's package gives it.
export INSTANCE_IP="${ISTIO_SVC_IP:-${INSTANCE_IP:-}}" POD_NAME="${POD_NAME:-$(uname -n | cut -d . -f 1)}"
export POD_NAMESPACE="${ISTIO_NAMESPACE:-${POD_NAMESPACE:-default}}"
service=${ISTIO_SERVICE:-rawvm}

# istiod needs the version, for example for EnvoyFilters with proxyVersion. mxagent reads it from the revision's name.
[ ! -f "$version/istio-version" ] || PROXY_VERSION=$(tr -d '[:space:]' < "$version/istio-version")
[ -z "${PROXY_VERSION:-}" ] || export ISTIO_META_ISTIO_VERSION="$PROXY_VERSION"

address=$(tr -d '[:space:]' < "$version/discovery-address")
# istioctl writes the istiod of one revision into CA_ADDR. Any other CA stays, with its root.
case ${CA_ADDR:-istiod} in
  istiod* | "$address") export CA_ADDR="$address" CA_ROOT_CA="$version/root-cert.pem" ;;
esac
export XDS_ROOT_CA="$version/root-cert.pem"
export ISTIO_BOOTSTRAP="$version/bootstrap.json"
# The old and the new agent share the status port and the DNS port. mxagent checks each agent on a port of its own.
export FAIRWAY_PRIVATE_STATUS_PORT="$PROXY_STATUS_PORT"
export PROXY_CONFIG="{serviceCluster: '$service', discoveryAddress: '$address', binaryPath: '$version/envoy', configPath: '$PWD/config', proxyAdminPort: $PROXY_ADMIN_PORT}"

# While it starts, another proxy serves. So the machine must not become unhealthy, which would remove it from its Services.
export FAIRWAY_HEALTH_AFTER_READY=true
# After a crash or a restart, no other proxy serves, or only for 10 s.
[ "${PROXY_ALONE:-false}" = false ] || export FAIRWAY_HEALTH_START_LIMIT=10s

# When it gets SIGTERM, another proxy already serves the same ports. Connections may end by themselves until the deadline.
export FAIRWAY_WAIT_FOR_APP=false FAIRWAY_DRAIN_OUTBOUND=true FAIRWAY_EXIT_ON_ZERO=connections
export MINIMUM_DRAIN_DURATION="${PROXY_DRAIN:-10s}" FAIRWAY_DRAIN_DEADLINE="${PROXY_DRAIN_DEADLINE:-10m}" FAIRWAY_TERMINATION_LOG=
# Envoy 1.40 cuts WebSockets during a drain, unless this flag is off. Versions without the flag would log an error about it.
! grep -qsF use_connection_event_drain "$version/envoy" || export FAIRWAY_KEEP_WEBSOCKETS=true

# No client reaches a trial, so the control plane must not register it, or use its health, as that of the machine.
# Empty variables also override `proxyMetadata` in the mesh configuration.
[ "${PROXY_TRIAL:-false}" = false ] || export ISTIO_META_AUTO_REGISTER_GROUP= ISTIO_META_WORKLOAD_ENTRY=
# A trial cannot reach the servers of Wasm modules, and retries would take 7.5 s for each.
[ "${PROXY_TRIAL:-false}" = false ] || export WASM_HTTP_REQUEST_MAX_RETRIES=1

# With TPROXY, Envoy runs as root, as in Istio's package. The rules would send the proxy's user back to Envoy when it connects to the application.
runner=$user
[ "${ISTIO_INBOUND_INTERCEPTION_MODE:-}" != TPROXY ] || runner=root
as_runner="setpriv --reuid $runner --regid $(id -g "$user") --init-groups"

# Istio's package has no folder for Wasm modules. A proxy that cannot store its module denies all requests.
modules=${FAIRWAY_WASM_FOLDER:-/var/lib/istio/data}
! mkdir -m 750 "$modules" 2> /dev/null || chown -h "$user" "$modules"

# A trial works on a copy of the certificates, in its own mount namespace. The old istiod may not trust the trial's new ones.
if [ "${PROXY_TRIAL:-false}" != false ] && [ -d "${OUTPUT_CERTS:-}" ]; then (
  cd -P "$OUTPUT_CERTS"
  mount -t tmpfs -o "mode=750,uid=$(id -u "$runner"),gid=$(id -g "$user")" tmpfs "$PWD"
  $as_runner cp -R . "$PWD" || true
); fi

# Envoy opens /dev/stdout for access logs. It cannot open the journal's socket, or a pipe of root, so it gets a pipe of its own.
# It must not read that pipe: any team can name it as `caCrl` in a DestinationRule, and Envoy would then wait forever.
mkfifo -m 200 output
{ cat || exec cat > /dev/null; } < output &
exec > output 2>&1

# The sockets in this folder serve the workload's key and its configuration to every user who can reach them.
chmod 750 .
chown -R "$runner:$(id -g "$user")" .
# The flags are split at spaces, but are not patterns of files.
set -f
exec $as_runner "$version/agent" proxy sidecar ${ISTIO_AGENT_FLAGS:-}
