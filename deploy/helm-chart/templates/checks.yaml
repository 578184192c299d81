{{- if regexMatch "^(default|istio-system|kube-.*)$" .Release.Namespace }}
{{- fail (printf "the namespace %s is used by others, whose pods Fairway would ignore: add --namespace fairway-system --create-namespace" .Release.Namespace) }}
{{- end }}
{{- if eq (empty .Values.rollouts) (empty .Values.existingConfigMap) }}
{{- fail "the server needs either a rollouts.yml (--set-file rollouts=rollouts.yml) or the name of an existingConfigMap" }}
{{- end }}
{{- if not (regexMatch "^[-._a-zA-Z0-9]+$" (include "fairway.rollouts" .)) }}
{{- fail (printf "%s cannot be a key of a ConfigMap: put it beside fairway.yml" (include "fairway.rollouts" .)) }}
{{- end }}
{{- /* As `clustersDiffer` in src/cli/shared/unnamed-cluster.ts. */}}
{{- range $name, $own := (fromYaml .Values.fairway).clusters }}
{{- if and (not $.Values.cluster) $own (or $own.rollouts $own.exclude) }}
{{- fail (printf "the cluster %s of fairway.yml has its own rules: name this cluster with --set cluster=NAME" $name) }}
{{- end }}
{{- end }}
{{- with (fromYaml .Values.fairway).clusters }}
{{- if and $.Values.cluster (not (hasKey . $.Values.cluster)) }}
{{- fail (printf "fairway.yml has no cluster %s, only %s. Names such as no or on need quotes there" $.Values.cluster (keys . | sortAlpha | join ", ")) }}
{{- end }}
{{- end }}
{{- if and .Values.mover.enabled .Values.mover.machines (not .Values.cluster) }}
{{- fail "mover.machines needs the name in the machines' tag mesh-cluster: add --set cluster=NAME" }}
{{- end }}
{{- if and .Values.defaultRevision (not (has .Values.defaultRevision .Values.inject)) }}
{{- fail (printf "defaultRevision %s is not in inject: add it there" .Values.defaultRevision) }}
{{- end }}
{{- if and .Values.everyNamespace (not .Values.defaultRevision) }}
{{- fail "everyNamespace needs a defaultRevision: name one of the revisions in inject" }}
{{- end }}
{{- /* A revision whose istiod no longer injects needs Fairway's injector. `helm template` has no cluster to look at. */}}
{{- range (lookup "admissionregistration.k8s.io/v1" "MutatingWebhookConfiguration" "" "").items }}
{{- $revision := dig "labels" "istio.io/rev" "" .metadata }}
{{- $saved := dig "annotations" "fairway.dev/selectors-before-take-over" "" .metadata }}
{{- /* A revision tag has a copy of the annotations, but is switched off only if it has the name of its revision. */}}
{{- if and $saved (eq (dig "labels" "istio.io/tag" $revision .metadata) $revision) }}
{{- $own := lookup "admissionregistration.k8s.io/v1" "MutatingWebhookConfiguration" "" (printf "fairway-2-inject-%s" $revision) }}
{{- if eq (dig "metadata" "annotations" "meta.helm.sh/release-name" "" $own) $.Release.Name }}
{{- if not (has $revision $.Values.inject) }}
{{- fail (printf "without %s in inject, its new pods would start without a sidecar: run `fairway admission give-back %s` first" $revision $revision) }}
{{- end }}
{{- range $own.webhooks }}
{{- $value := get (dict "namespace.inject.fairway.dev" "defaultRevision" "auto.inject.fairway.dev" "everyNamespace") .name }}
{{- $ofIstiod := replace "inject.fairway.dev" "sidecar-injector.istio.io" .name | quote }}
{{- $tag := lookup "admissionregistration.k8s.io/v1" "MutatingWebhookConfiguration" "" "istio-revision-tag-default" }}
{{- $isOnly := and (eq $value "defaultRevision") (or (not $tag) (contains "fairway.dev/taken-over" (toJson $tag.webhooks))) }}
{{- if and $value (not (get $.Values $value)) (or $isOnly (contains $ofIstiod $saved)) }}
{{- fail (printf "without %s, some new pods would start without a sidecar: run `fairway admission give-back %s` first" $value $revision) }}
{{- end }}
{{- /* As `injectorConfigMaps` in src/core/admission/install/injector-config-maps.ts. */}}
{{- $default := $.Values.defaultRevision }}
{{- $configMap := ternary "istio-sidecar-injector" (printf "istio-sidecar-injector-%s" $default) (eq $default "default") }}
{{- if and (eq $value "defaultRevision") $default (ne $default $revision) (not (lookup "v1" "ConfigMap" "istio-system" $configMap)) }}
{{- fail (printf "defaultRevision %s is not installed, so some new pods would start without a sidecar: install its istiod first" $default) }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
