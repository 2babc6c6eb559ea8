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
      labels: {{- merge (fromYaml $tier.labels) (.Values.podLabels | default dict) | toYaml | nindent 8 }}
      annotations:
        meerkat/members: {{ quote .Values.replicaCount }}
        {{- with .Values.podAnnotations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    spec:
      terminationGracePeriodSeconds: 260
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
      {{- with .Values.extraInitContainers }}
      initContainers: {{- toYaml . | nindent 8 }}
      {{- end }}
      containers:
        - name: meerkat
          command: [tini, --, bash, /conf/start.sh{{ if not $tier.votes }}, {{ quote $tier.firstId }}{{ end }}]
          image: {{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          {{- with .Values.extraEnvFrom }}
          envFrom: {{- toYaml . | nindent 12 }}
          {{- end }}
          {{- $variables := dict }}
          {{- if not (include "meerkat.plainPort" .) }}{{ $_ := set $variables "MEERKAT_CLIENT_CONFIGURATION" "/conf/client.properties" }}{{ end }}
          {{- with (.Values.backup).keyFile }}{{ $_ := set $variables "MEERKAT_KEY_FILE" . }}{{ end }}
          {{- /* No pod starts without its volumes, so an empty folder on one of them is a new store. */}}
          {{- $store := get .Values.config "backup.store" | default (.Values.backup).store | default "" | toString }}
          {{- if hasPrefix "/" $store }}{{ $_ := set $variables "MEERKAT_NEW_STORE" $store }}{{ end }}
          {{- range .Values.extraEnv }}{{ $_ := unset $variables .name }}{{ end }}
          {{- if or $variables .Values.extraEnv }}
          env:
            {{- range $name, $value := $variables }}
            - { name: {{ $name }}, value: {{ quote $value }} }
            {{- end }}
            {{- with .Values.extraEnv }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          {{- end }}
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: conf, mountPath: /conf }
            - { name: tmp, mountPath: /tmp }
            # Kerberos keeps its replay cache here.
            - { name: tmp, mountPath: /var/tmp }
            {{- if .Values.existingSecret }}
            - { name: secrets, mountPath: /secrets }
            {{- end }}
            {{- with .Values.extraVolumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          ports:
            {{- range $name, $port := include "meerkat.clientPorts" . | fromYaml }}
            - { name: {{ $name }}, containerPort: {{ $port }} }
            {{- end }}
            - { name: followers, containerPort: 2888 }
            - { name: elections, containerPort: 3888 }
            - { name: admin, containerPort: 8080 }
          {{- if not .Values.stopped }}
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
          {{- end }}
          resources: {{- and (not $tier.votes) .Values.observers.resources | default .Values.resources | toYaml | nindent 12 }}
        {{- with .Values.extraContainers }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      volumes:
        - { name: conf, configMap: { name: {{ include "meerkat.filesName" . }} } }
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
