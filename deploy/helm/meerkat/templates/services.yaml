# The service for clients: all members that are ready.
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
---
# Host names of the members. They are published before the members are ready, because the members
# need them to elect a leader.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "meerkat.name" . }}-peers
  labels: {{ include "meerkat.labels" . }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{ include "meerkat.labels" . }}
  ports:
    {{- range $name, $port := include "meerkat.clientPorts" . | fromYaml }}
    - { name: {{ $name }}, port: {{ $port }} }
    {{- end }}
    - { name: followers, port: 2888 }
    - { name: elections, port: 3888 }
    - { name: admin, port: 8080 }
