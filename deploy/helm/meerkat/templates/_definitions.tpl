{{/* The name of the objects. Labels of pods limit the name of a StatefulSet to 52 characters. */}}
{{- define "meerkat.name" -}}
{{- $name := ternary .Release.Name (print .Release.Name "-meerkat") (contains "meerkat" .Release.Name) -}}
{{- .Values.fullnameOverride | default $name | trunc 52 | trimSuffix "-" -}}
{{- end -}}

{{- define "meerkat.labels" -}}
{ app.kubernetes.io/name: meerkat, app.kubernetes.io/instance: {{ quote .Release.Name }} }
{{- end -}}

{{/* Empty without observers. */}}
{{- define "meerkat.observersName" -}}
{{- if (.Values.observers).count }}{{ include "meerkat.name" . | trunc 42 | trimSuffix "-" }}-observers{{ end -}}
{{- end -}}

{{/* These differ from the voters' labels, so that no selector of the voters matches an observer. */}}
{{- define "meerkat.observerLabels" -}}
{ app.kubernetes.io/name: meerkat-observer, app.kubernetes.io/instance: {{ quote .Release.Name }} }
{{- end -}}

{{/* The voters and the observers, if there are any: a StatefulSet each. Read it with fromYamlArray. */}}
{{- define "meerkat.tiers" -}}
- name: {{ include "meerkat.name" . | quote }}
  service: {{ include "meerkat.name" . }}-peers
  labels: {{ include "meerkat.labels" . | quote }}
  count: {{ .Values.replicaCount }}
  firstId: 1
  votes: true
{{- with include "meerkat.observersName" . }}
- name: {{ . }}
  service: {{ . }}
  labels: {{ include "meerkat.observerLabels" $ | quote }}
  count: {{ $.Values.observers.count }}
  firstId: 101
  votes: false
{{- end }}
{{- end -}}

{{/* Empty for the default account. After helm upgrade --reuse-values, a section can be missing. */}}
{{- define "meerkat.serviceAccountName" -}}
{{- with .Values.serviceAccount -}}
{{- .name | default (ternary "" (include "meerkat.name" $) (not .create)) -}}
{{- end -}}
{{- end -}}

{{/* The client port without TLS; empty if it is closed. */}}
{{- define "meerkat.plainPort" -}}
{{- with .Values.config.clientPort }}{{ . }}{{ end -}}
{{- end -}}

{{/* The configured client ports by name, as YAML. */}}
{{- define "meerkat.clientPorts" -}}
{{- with include "meerkat.plainPort" . }}
client: {{ . }}
{{- end }}
{{- with .Values.config.secureClientPort }}
client-tls: {{ . }}
{{- end }}
{{- end -}}

{{- define "meerkat.adminScheme" -}}
{{- $needsTls := regexMatch `(?im)^(zookeeper\.)?admin\.(forceHttps=true|openTo=certificates)$` (include "meerkat.zooCfg" .) -}}
{{- ternary "https" "http" $needsTls -}}
{{- end -}}

{{/* The keys of zoo.cfg for the section backup, as YAML. */}}
{{- define "meerkat.backupKeys" -}}
{{- if (.Values.backup).store }}
backup.store: {{ quote .Values.backup.store }}
backup.keyFile: {{ quote .Values.backup.keyFile }}
backup.keep: {{ .Values.backup.keep | default "forever" | quote }}
{{- end }}
{{- end -}}

{{- define "meerkat.zooCfg" -}}
{{- $name := include "meerkat.name" . -}}
dataDir=/data
admin.enableServer=true
{{- with include "meerkat.plainPort" . }}
clientPort={{ . }}
{{- end }}
{{- with .Values.config.secureClientPort }}
secureClientPort={{ . }}
{{- end }}
{{- $keys := omit .Values.config "clientPort" "secureClientPort" }}
{{- range $key, $value := include "meerkat.backupKeys" . | fromYaml }}
{{- if and $value (not (hasKey $keys $key)) }}{{ $_ := set $keys $key $value }}{{ end }}
{{- end }}
{{- range $key, $value := $keys }}
{{- /* Without toJson, large numbers would be printed with an exponent. */}}
{{ $key }}={{ ternary $value (toJson $value) (kindIs "string" $value) }}
{{- end }}
{{- if gt (int .Values.replicaCount) 1 }}
# A pod cannot always resolve its own name when it starts.
quorumListenOnAllIPs=true
{{- if not (hasKey $keys "bootstrapNeedsAllVoters") }}
# Pods that have lost their volumes wait for the others, and begin no empty tree.
bootstrapNeedsAllVoters=true
{{- end }}
{{- $config := toJson .Values.config }}
{{- $hasNameRules := regexMatch `(?i)ssl\.quorum\.(allowedNames|clientAuth":"?none|\w*hostnameVerification":"?false)` $config }}
{{- if and (contains "ssl.quorum.keyStore" $config) (not $hasNameRules) }}
# Admits a new member before the others have restarted with its line.
ssl.quorum.allowedNames=*.{{ $name }}-peers{{ with include "meerkat.observersName" . }},*.{{ . }}{{ end }}
{{- end }}
{{- range $tier := include "meerkat.tiers" . | fromYamlArray }}
{{- range until (int $tier.count) }}
server.{{ add $tier.firstId . }}={{ $tier.name }}-{{ . }}.{{ $tier.service }}:2888:3888{{ if not $tier.votes }}:observer{{ end }}
{{- end }}
{{- end }}
{{- end }}
{{- end -}}
