{{- if regexMatch "^(default|istio-system|kube-.*)$" .Release.Namespace }}
{{- fail (printf "the namespace %s is used by others, whose pods Fairway would ignore: add --namespace fairway-system --create-namespace" .Release.Namespace) }}
{{- end }}
{{- if eq (empty .Values.rollouts) (empty .Values.existingConfigMap) }}
{{- fail "the server needs either a rollouts.yml (--set-file rollouts=rollouts.yml) or the name of an existingConfigMap" }}
{{- end }}
{{- /* `fromYaml` does not fail, and reads only YAML 1.1. */}}
{{- with (fromYaml .Values.fairway).Error }}
{{- fail (printf "Helm cannot read fairway.yml (%s): if `fairway validate` accepts it, put its patterns in single quotes" .) }}
{{- end }}
{{- if not (regexMatch "^[-._a-zA-Z0-9]+$" (include "fairway.rollouts" .)) }}
{{- fail (printf "%s cannot be a key of a ConfigMap: put it beside fairway.yml" (include "fairway.rollouts" .)) }}
{{- end }}
{{- /* As `kind` in src/core/rollout/fleet-file/schema.ts. */}}
{{- range (fromYaml .Values.fairway).kinds }}
{{- if not (and (regexMatch `^"[a-z\d][-a-z\d.]*(/[a-z][-a-z\d]*)?"$` (toJson .apiVersion)) (regexMatch `^"[A-Za-z][-A-Za-z\d]*"$` (toJson .kind))) }}
{{- fail (printf "%s is not a valid entry of kinds in fairway.yml: run `fairway validate`; if it accepts the file, put the values in quotes" (toJson .)) }}
{{- end }}
{{- end }}
{{- /* As `unnamedMover` in src/core/rollout/fleet/unnamed-cluster.ts. */}}
{{- range $name, $own := (fromYaml .Values.fairway).clusters }}
{{- if and (not $.Values.cluster) $own (or $own.rollouts $own.exclude (and $.Values.mover.enabled $own.proxiesPerMinute)) }}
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
{{- /* `helm template` has no cluster to look at. */}}
{{- $all := (lookup "admissionregistration.k8s.io/v1" "MutatingWebhookConfiguration" "" "").items }}
{{- /* With `inject`, new replicas get ready even without rules. They would replace the replicas that still have rules. */}}
{{- if and .Values.existingConfigMap (lookup "apps/v1" "Deployment" .Release.Namespace "fairway-admission") }}
{{- $rules := lookup "v1" "ConfigMap" .Release.Namespace .Values.existingConfigMap }}
{{- $annotations := dig "metadata" "annotations" dict $rules }}
{{- if not $rules }}
{{- fail (printf "there is no ConfigMap %s: create it before this upgrade" .Values.existingConfigMap) }}
{{- else if and (eq (get $annotations "meta.helm.sh/release-name") .Release.Name) (ne (get $annotations "helm.sh/resource-policy") "keep") }}
{{- fail (printf "Helm would delete the ConfigMap %s: run `kubectl -n %s annotate configmap %s helm.sh/resource-policy=keep` first" .Values.existingConfigMap .Release.Namespace .Values.existingConfigMap) }}
{{- end }}
{{- end }}
{{- /* Helm would delete an injector with the earlier name before the server has added the webhooks of the new one. */}}
{{- range $all }}
{{- $annotations := default dict .metadata.annotations }}
{{- if and .webhooks (hasPrefix "fairway-2-inject-" .metadata.name) (eq (get $annotations "meta.helm.sh/release-name") $.Release.Name) (ne (get $annotations "helm.sh/resource-policy") "keep") }}
{{- fail (printf "%s gets a new name, so new pods would start without a sidecar: run `kubectl annotate mutatingwebhookconfiguration %s helm.sh/resource-policy=keep` first, and delete it when the new one has webhooks" .metadata.name .metadata.name) }}
{{- end }}
{{- end }}
{{- /* A revision whose istiod no longer injects needs Fairway's injector. */}}
{{- $istiodIsDefault := false }}
{{- range $all }}
{{- range .webhooks }}
{{- if and (eq .name "namespace.sidecar-injector.istio.io") (not (regexMatch "fairway.dev/taken-over|istio.io/deactivated" (toJson .))) }}
{{- $istiodIsDefault = true }}
{{- end }}
{{- end }}
{{- $revision := dig "labels" "istio.io/rev" "" .metadata }}
{{- $saved := dig "annotations" "fairway.dev/selectors-before-take-over" "" .metadata }}
{{- /* A revision tag has a copy of the annotations, but is switched off only if it has the name of its revision. */}}
{{- if and $saved (eq (dig "labels" "istio.io/tag" $revision .metadata) $revision) }}
{{- $own := lookup "admissionregistration.k8s.io/v1" "MutatingWebhookConfiguration" "" (printf "istio-fairway-inject-%s" $revision) }}
{{- if eq (dig "metadata" "annotations" "meta.helm.sh/release-name" "" $own) $.Release.Name }}
{{- if not (has $revision $.Values.inject) }}
{{- fail (printf "without %s in inject, its new pods would start without a sidecar: run `fairway admission give-back %s` first" $revision $revision) }}
{{- end }}
{{- range $own.webhooks }}
{{- $value := get (dict "namespace.inject.fairway.dev" "defaultRevision" "auto.inject.fairway.dev" "everyNamespace") .name }}
{{- $ofIstiod := replace "inject.fairway.dev" "sidecar-injector.istio.io" .name | quote }}
{{- if and $value (not (get $.Values $value)) (contains $ofIstiod $saved) }}
{{- fail (printf "without %s, some new pods would start without a sidecar: run `fairway admission give-back %s` first" $value $revision) }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- /* Helm deletes a webhook configuration at once, but the server moves the webhooks of the default revision only after its roll-out. */}}
{{- $default := .Values.defaultRevision }}
{{- range $own := $all }}
{{- $old := trimPrefix "istio-fairway-inject-" .metadata.name }}
{{- $isOurs := eq (dig "annotations" "meta.helm.sh/release-name" "" .metadata) $.Release.Name }}
{{- if and $isOurs (not $istiodIsDefault) (ne $old $default) (contains `"namespace.inject.fairway.dev"` (toJson .webhooks)) }}
{{- /* As `injectorConfigMaps` in src/core/admission/install/injector-config-maps.ts. */}}
{{- $configMap := ternary "istio-sidecar-injector" (printf "istio-sidecar-injector-%s" $default) (eq $default "default") }}
{{- if not $default }}
{{- if contains `"auto.inject.fairway.dev"` (toJson .webhooks) }}
{{- fail "without defaultRevision, new pods without labels would start without a sidecar: run `istioctl tag set default --auto-inject-namespaces` first" }}
{{- end }}
{{- range (lookup "v1" "Namespace" "" "").items }}
{{- if eq (dig "labels" "istio-injection" "" .metadata) "enabled" }}
{{- fail (printf "without defaultRevision, new pods of the namespace %s would start without a sidecar: run `istioctl tag set default` or `fairway adopt` first" .metadata.name) }}
{{- end }}
{{- end }}
{{- else if not (lookup "v1" "ConfigMap" "istio-system" $configMap) }}
{{- fail (printf "defaultRevision %s is not installed, so some new pods would start without a sidecar: install its istiod first" $default) }}
{{- else if not (has $old $.Values.inject) }}
{{- fail (printf "%s is still the default revision, so some new pods would start without a sidecar: first change only defaultRevision, and wait for the roll-out" $old) }}
{{- end }}
{{- end }}
{{- end }}
{{- /* Helm deletes only objects of the last deployed release. New replicas would wait forever for the removal of an injector, and a mover would go on. */}}
{{- $unwanted := dict }}
{{- range $all }}
{{- $revision := trimPrefix "istio-fairway-inject-" .metadata.name }}
{{- if and (ne $revision .metadata.name) (not (has $revision $.Values.inject)) }}
{{- $_ := set $unwanted (printf "add %s to inject" $revision) .metadata }}
{{- end }}
{{- end }}
{{- if not .Values.mover.enabled }}
{{- with lookup "apps/v1" "Deployment" .Release.Namespace "fairway-mover" }}
{{- $_ := set $unwanted "set mover.enabled=true" .metadata }}
{{- end }}
{{- end }}
{{- range $remedy, $object := $unwanted }}
{{- if eq (dig "annotations" "meta.helm.sh/release-name" "" $object) $.Release.Name }}
{{- $deployed := 0 }}
{{- $creator := 0 }}
{{- $versions := list }}
{{- range (lookup "v1" "Secret" $.Release.Namespace "").items }}
{{- $labels := default dict .metadata.labels }}
{{- if and (eq (get $labels "owner") "helm") (eq (get $labels "name") $.Release.Name) }}
{{- $versions = append $versions (int64 $labels.version) }}
{{- if eq $labels.status "deployed" }}{{ $deployed = max $deployed $labels.version }}{{ end }}
{{- if le .metadata.creationTimestamp $object.creationTimestamp }}{{ $creator = max $creator $labels.version }}{{ end }}
{{- end }}
{{- end }}
{{- /* After many failures, Helm has deleted the first failed releases. */}}
{{- $isPruned := and (eq $creator $deployed) (gt $.Release.Revision (add $deployed 1)) (not (has (add $deployed 1) $versions)) }}
{{- if and $deployed (or (gt $creator $deployed) $isPruned) }}
{{- fail (printf "%s may be from a failed release, and this upgrade would leave it behind: first run `helm rollback %s %d --namespace %s`, or %s" $object.name $.Release.Name $deployed $.Release.Namespace $remedy) }}
{{- end }}
{{- end }}
{{- end }}
