{{/* The name of the objects. Labels of pods limit the name of a StatefulSet to 52 characters. */}}
{{- define "meerkat.name" -}}
{{- $name := ternary .Release.Name (print .Release.Name "-meerkat") (contains "meerkat" .Release.Name) -}}
{{- $name | trunc 52 | trimSuffix "-" -}}
{{- end -}}

{{- define "meerkat.labels" -}}
{ app.kubernetes.io/name: meerkat, app.kubernetes.io/instance: {{ quote .Release.Name }} }
{{- end -}}

{{/* The configured client ports by name, as YAML. */}}
{{- define "meerkat.clientPorts" -}}
{{- with .Values.config.clientPort }}
client: {{ . }}
{{- end }}
{{- with .Values.config.secureClientPort }}
client-tls: {{ . }}
{{- end }}
{{- end -}}

{{- define "meerkat.zooCfg" -}}
{{- $name := include "meerkat.name" . -}}
dataDir=/data
admin.enableServer=true
{{- range $key, $value := .Values.config }}
{{- /* Without toJson, large numbers would be printed with an exponent. */}}
{{ $key }}={{ ternary $value (toJson $value) (kindIs "string" $value) }}
{{- end }}
{{- if gt (int .Values.replicaCount) 1 }}
# A pod cannot always resolve its own name when it starts.
quorumListenOnAllIPs=true
{{- range until (int .Values.replicaCount) }}
server.{{ add1 . }}={{ $name }}-{{ . }}.{{ $name }}-peers:2888:3888
{{- end }}
{{- end }}
{{- end -}}
