{{- $scheme := include "meerkat.adminScheme" . | upper }}
{{- range $tier := include "meerkat.tiers" . | fromYamlArray }}
{{- with $ }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $tier.name }}
  labels: {{ $tier.labels }}
  # The number of members in zoo.cfg, which kubectl scale does not change.
  annotations: { meerkat/members: {{ quote .Values.replicaCount }} }
spec:
  serviceName: {{ $tier.service }}
  replicas: {{ int $tier.count }}
  # Start all pods at once: a single member never becomes ready.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {{ $tier.labels }}
  template:
    metadata:
      labels: {{ $tier.labels }}
      annotations:
        checksum/config: {{ include "meerkat.zooCfg" . | sha256sum }}
        meerkat/members: {{ quote .Values.replicaCount }}
        {{- with .Values.podAnnotations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    spec:
      terminationGracePeriodSeconds: 210
      {{- with include "meerkat.serviceAccountName" . }}
      serviceAccountName: {{ quote . }}
      {{- end }}
      automountServiceAccountToken: {{ (.Values.serviceAccount).automount | default false }}
      enableServiceLinks: false
      {{- $security := deepCopy (.Values.podSecurityContext | default dict) }}
      {{- range $key := list "runAsUser" "runAsGroup" "fsGroup" }}
      {{- if kindIs "bool" (get $security $key) }}{{ $_ := unset $security $key }}{{ end }}
      {{- end }}
      securityContext: {{- toYaml $security | nindent 8 }}
      {{- range $key := list "affinity" "imagePullSecrets" "nodeSelector" "priorityClassName" "tolerations" "topologySpreadConstraints" }}
      {{- with get $.Values $key }}
      {{- dict $key . | toYaml | nindent 6 }}
      {{- end }}
      {{- end }}
      {{- if not .Values.affinity }}
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {{ $tier.labels }}
      {{- end }}
      containers:
        - name: meerkat
          command: [tini, --, bash, /conf/start.sh{{ if not $tier.votes }}, {{ quote $tier.firstId }}{{ end }}]
          {{- include "meerkat.container" . | nindent 10 }}
          {{- with .Values.extraEnv }}
          env: {{- toYaml . | nindent 12 }}
          {{- end }}
          ports:
            {{- range $name, $port := include "meerkat.clientPorts" . | fromYaml }}
            - { name: {{ $name }}, containerPort: {{ $port }} }
            {{- end }}
            - { name: followers, containerPort: 2888 }
            - { name: elections, containerPort: 3888 }
            - { name: admin, containerPort: 8080 }
          # Loading a large database from disk can take minutes.
          startupProbe:
            httpGet: { path: /health/started, port: admin, scheme: {{ $scheme }} }
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 300
          livenessProbe:
            httpGet: { path: /health/live, port: admin, scheme: {{ $scheme }} }
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: { path: /health/ready, port: admin, scheme: {{ $scheme }} }
            periodSeconds: 5
            timeoutSeconds: 5
          {{- if gt (int $tier.count) 1 }}
          lifecycle:
            preStop:
              exec: { command: [bash, /conf/before-stop.sh] }
          {{- end }}
          resources: {{- and (not $tier.votes) .Values.observers.resources | default .Values.resources | toYaml | nindent 12 }}
        {{- if and $tier.votes (.Values.backup).store }}
        - name: archiver
          # With -g, signals also reach the commands of the script.
          command: [tini, -g, --, bash, /conf/archiver.sh]
          args: {{ .Values.backup.options | default list | toJson }}
          {{- include "meerkat.container" . | nindent 10 }}
          env:
            - { name: MEERKAT_STORE, value: {{ quote .Values.backup.store }} }
            - { name: MEERKAT_KEY_FILE, value: {{ .Values.backup.keyFile | default "" | quote }} }
            - { name: MEERKAT_CLIENT_CONFIGURATION, value: {{ .Values.backup.clientConfiguration | default "" | quote }} }
            {{- with .Values.extraEnv }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          resources: {{- toYaml .Values.backup.resources | nindent 12 }}
        {{- end }}
        {{- with .Values.extraContainers }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      volumes:
        - { name: conf, configMap: { name: {{ include "meerkat.name" . }} } }
        - { name: tmp, emptyDir: {} }
        {{- with .Values.existingSecret }}
        - { name: secrets, secret: { secretName: {{ quote . }}, defaultMode: 0440 } }
        {{- end }}
        {{- with .Values.extraVolumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.persistence.storageClass }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests:
            storage: {{ .Values.persistence.size }}
{{- end }}
{{- end }}
