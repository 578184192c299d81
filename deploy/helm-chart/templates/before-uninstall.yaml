{{- /* Helm 3 deletes webhook configurations last, after the server that they call. So these hooks replace them by empty ones first, which Helm deletes at once. */}}
{{- range ternary .Values.inject list .Values.uninstallHooks }}
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingWebhookConfiguration
metadata:
  name: istio-fairway-inject-{{ . }}
  annotations:
    helm.sh/hook: pre-delete
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
{{- end }}
