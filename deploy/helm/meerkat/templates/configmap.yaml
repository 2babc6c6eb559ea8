apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "meerkat.filesName" . }}
  labels: {{ include "meerkat.labels" . }}
data:
  {{- include "meerkat.files" . | nindent 2 }}

{{- /* Helm would delete the earlier files, although a pod needs them to restart before its turn. */}}
{{- $mounted := list }}
{{- range $tier := include "meerkat.tiers" . | fromYamlArray }}
{{- range until (int $tier.count) }}
{{- range lookup "v1" "Pod" $.Release.Namespace (print $tier.name "-" .) | dig "spec" "volumes" list }}
{{- if and (eq .name "conf") .configMap }}{{ $mounted = append $mounted .configMap.name }}{{ end }}
{{- end }}
{{- end }}
{{- end }}
{{- range without (uniq $mounted) (include "meerkat.filesName" .) }}
{{- with lookup "v1" "ConfigMap" $.Release.Namespace . }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .metadata.name }}
  labels: {{ include "meerkat.labels" $ }}
data: {{ toJson .data }}
{{- end }}
{{- end }}
