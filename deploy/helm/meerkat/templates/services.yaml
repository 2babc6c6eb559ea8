# The service for clients: all voters that are ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "meerkat.name" . }}
  labels: {{ include "meerkat.labels" . }}
spec:
  selector: {{ include "meerkat.labels" . }}
  ports:
    {{- range $name, $port := include "meerkat.clientPorts" . | fromYaml }}
    - { name: {{ $name }}, port: {{ $port }} }
    {{- end }}
{{- range include "meerkat.tiers" . | fromYamlArray }}
---
# Host names of the members. They are published before the members are ready, because the members
# need them to elect a leader.
apiVersion: v1
kind: Service
metadata:
  name: {{ .service }}
  labels: {{ .labels }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{ .labels }}
  ports:
    {{- range $name, $port := include "meerkat.clientPorts" $ | fromYaml }}
    - { name: {{ $name }}, port: {{ $port }} }
    {{- end }}
    - { name: followers, port: 2888 }
    - { name: elections, port: 3888 }
    - { name: admin, port: 8080 }
{{- end }}
