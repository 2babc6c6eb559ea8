apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "meerkat.name" . }}
  labels: {{ include "meerkat.labels" . }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{ include "meerkat.labels" . }}
