{{/* The ConfigMap with the rules. */}}
{{- define "fairway.configMap" -}}
{{ .Values.existingConfigMap | default "fairway-config" }}
{{- end -}}

{{/* The file with the rollouts of this cluster: fairway.yml can give it one of its own. */}}
{{- define "fairway.rollouts" -}}
{{ dig "clusters" .Values.cluster "rollouts" "rollouts.yml" (fromYaml .Values.fairway) | trimPrefix "./" }}
{{- end -}}

{{/* The plural resource name of a kind, as src/core/admission/install/resource.ts guesses it. */}}
{{- define "fairway.resource" -}}
{{- $kind := toString . | lower -}}
{{- if regexMatch "(s|x|ch|sh)$" $kind }}{{ $kind }}es
{{- else if regexMatch "[^aeiou]y$" $kind }}{{ trimSuffix "y" $kind }}ies
{{- else }}{{ $kind }}s
{{- end -}}
{{- end -}}

{{/* The ways for which the mover gets rights, as src/cli/mover/manifests/run.ts chooses them. Helm reads `off` as false. */}}
{{- define "fairway.ways" -}}
{{- $mover := (fromYaml .Values.fairway).mover | default dict -}}
{{- $ways := $mover.ways | default (list "in-place") -}}
{{- if and (has "in-place" $ways) (not .Values.mover.proxyImages) -}}
{{- if or .Values.mover.dryRun (not (has (dig "pace" "off" $mover | toString) (list "off" "false"))) -}}
{{- fail "the mover uses the way in-place, but no image is allowed: list the images of your proxies in mover.proxyImages" -}}
{{- end -}}
{{- $ways = without $ways "in-place" -}}
{{- end -}}
{{ $ways | uniq | sortAlpha | join "," }}
{{- end -}}

{{/* The pattern for allowed images in a CEL string, as src/core/sidecar/handover/admission-policy.ts writes it. */}}
{{- define "fairway.proxyImages" -}}
{{- range $i, $image := .Values.mover.proxyImages -}}
{{- $parts := splitList "@" $image -}}
{{- $literal := regexQuoteMeta $image | replace `\` `\\` -}}
{{- $repository := regexReplaceAll ":[^/:]*$" (first $parts) "" | regexQuoteMeta | replace `\` `\\` -}}
{{- if $i }}|{{ end -}}
{{- if regexMatch "[/:@]$" $image }}{{ $literal }}
{{- else if gt (len $parts) 1 }}{{ $repository }}(:[^/@]+)?@{{ index $parts 1 | regexQuoteMeta | replace `\` `\\` }}(:|$)
{{- else }}{{ $literal }}([/:@]|$){{ if contains "/" $image }}|{{ $repository }}(:[^/@]+)?@{{ end }}
{{- end }}
{{- end -}}
{{- end -}}
