{{- if .Values.networkPolicy.enabled }}
{{- $tiers := include "meerkat.tiers" . | fromYamlArray }}
{{- range $tiers }}
---
# Members may use all ports, clients only the client ports and the admin server.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ .name }}
  labels: {{ .labels }}
spec:
  podSelector:
    matchLabels: {{ .labels }}
  ingress:
    - from:
        {{- range $tiers }}
        - podSelector:
            matchLabels: {{ .labels }}
        {{- end }}
    - ports:
        {{- range include "meerkat.clientPorts" $ | fromYaml }}
        - port: {{ . }}
        {{- end }}
        - port: 8080
      {{- with $.Values.networkPolicy.clients }}
      from: {{- toYaml . | nindent 8 }}
      {{- end }}
    {{- with $.Values.networkPolicy.monitoring }}
    - ports:
        - port: 8080
      from: {{- toYaml . | nindent 8 }}
    {{- end }}
{{- end }}
{{- end }}
