{{- if (.Values.podMonitor).enabled -}}
{{- $name := include "meerkat.name" . -}}
{{- $scheme := include "meerkat.adminScheme" . -}}
{{- /* The alert rules know an ensemble by its job, and a member by its instance, which must outlast a pod. */ -}}
{{- $relabelings := list (dict "targetLabel" "job" "replacement" (print "meerkat-" .Release.Namespace "-" $name)) (dict "targetLabel" "instance" "sourceLabels" (list "__meta_kubernetes_pod_name")) -}}
{{- $endpoint := dict "port" "admin" "path" "/metrics" "scheme" $scheme "relabelings" $relabelings -}}
{{- /* Prometheus dials the address of a pod, which no certificate names. */ -}}
{{- if eq $scheme "https" }}{{ $_ := set $endpoint "tlsConfig" (dict "insecureSkipVerify" true) }}{{ end -}}
{{- range $key, $value := .Values.podMonitor.endpoint }}{{ $_ := set $endpoint $key $value }}{{ end -}}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ $name }}
  labels: {{ merge (include "meerkat.labels" . | fromYaml) (.Values.podMonitor.labels | default dict) | toJson }}
spec:
  selector:
    matchLabels: { app.kubernetes.io/instance: {{ quote .Release.Name }} }
    matchExpressions:
      - { key: app.kubernetes.io/name, operator: In, values: [meerkat, meerkat-observer] }
  podMetricsEndpoints: {{- list $endpoint | toYaml | nindent 4 }}
{{- end }}
