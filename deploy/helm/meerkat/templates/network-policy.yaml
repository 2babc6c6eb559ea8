{{- if .Values.networkPolicy.enabled -}}
# Members may use all ports, clients only the client ports and the admin server.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "meerkat.name" . }}
  labels: {{ include "meerkat.labels" . }}
spec:
  podSelector:
    matchLabels: {{ include "meerkat.labels" . }}
  ingress:
    - from:
        - podSelector:
            matchLabels: {{ include "meerkat.labels" . }}
    - ports:
        {{- range include "meerkat.clientPorts" . | fromYaml }}
        - port: {{ . }}
        {{- end }}
        - port: 8080
      {{- with .Values.networkPolicy.clients }}
      from: {{- toYaml . | nindent 8 }}
      {{- end }}
{{- end }}
