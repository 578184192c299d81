{{- /* Helm 3 deletes webhook configurations last, after the server that they call. So these hooks replace them by empty ones first, which Helm deletes at once. */}}
{{- $revisions := default list .Values.inject }}
{{- /* Helm forgets the injector of a failed upgrade, although the server may add its webhooks afterwards. */}}
{{- range (lookup "admissionregistration.k8s.io/v1" "MutatingWebhookConfiguration" "" "").items }}
{{- $owner := list (dig "annotations" "meta.helm.sh/release-namespace" "" .metadata) (dig "annotations" "meta.helm.sh/release-name" "" .metadata) }}
{{- if and (hasPrefix "istio-fairway-inject-" .metadata.name) (deepEqual $owner (list $.Release.Namespace $.Release.Name)) }}
{{- $revisions = append $revisions (trimPrefix "istio-fairway-inject-" .metadata.name) }}
{{- end }}
{{- end }}
{{- range ternary (uniq $revisions) list .Values.uninstallHooks }}
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingWebhookConfiguration
metadata:
  name: istio-fairway-inject-{{ . }}
  annotations:
    helm.sh/hook: pre-delete
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
{{- end }}
