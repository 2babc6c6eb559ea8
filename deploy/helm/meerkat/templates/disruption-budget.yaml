{{- range include "meerkat.tiers" . | fromYamlArray }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ .name }}
  labels: {{ .labels }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{ .labels }}
{{- end }}
