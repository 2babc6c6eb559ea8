apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ include "meerkat.name" . }}
  labels: {{ include "meerkat.labels" . }}
  # The number of members in zoo.cfg, which kubectl scale does not change.
  annotations: { meerkat/members: {{ quote .Values.replicaCount }} }
spec:
  serviceName: {{ include "meerkat.name" . }}-peers
  replicas: {{ .Values.replicaCount }}
  # Start all pods at once: a single member never becomes ready.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {{ include "meerkat.labels" . }}
  template:
    metadata:
      labels: {{ include "meerkat.labels" . }}
      annotations:
        checksum/config: {{ include "meerkat.zooCfg" . | sha256sum }}
        {{- with .Values.podAnnotations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    spec:
      terminationGracePeriodSeconds: 90
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext: {{- toYaml .Values.podSecurityContext | nindent 8 }}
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
                  matchLabels: {{ include "meerkat.labels" . }}
      {{- end }}
      containers:
        - name: meerkat
          image: {{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          command: [tini, --, bash, /conf/start.sh]
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          ports:
            {{- range $name, $port := include "meerkat.clientPorts" . | fromYaml }}
            - { name: {{ $name }}, containerPort: {{ $port }} }
            {{- end }}
            - { name: followers, containerPort: 2888 }
            - { name: elections, containerPort: 3888 }
            - { name: admin, containerPort: 8080 }
          # Loading a large database from disk can take minutes.
          startupProbe:
            httpGet: { path: /health/started, port: admin }
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 300
          livenessProbe:
            httpGet: { path: /health/live, port: admin }
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: { path: /health/ready, port: admin }
            periodSeconds: 5
            timeoutSeconds: 5
          {{- if gt (int .Values.replicaCount) 1 }}
          lifecycle:
            preStop:
              exec: { command: [bash, /conf/before-stop.sh] }
          {{- end }}
          resources: {{- toYaml .Values.resources | nindent 12 }}
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: conf, mountPath: /conf }
            - { name: tmp, mountPath: /tmp }
            # Kerberos keeps its replay cache here.
            - { name: tmp, mountPath: /var/tmp }
            {{- if .Values.existingSecret }}
            - { name: secrets, mountPath: /secrets }
            {{- end }}
      volumes:
        - { name: conf, configMap: { name: {{ include "meerkat.name" . }} } }
        - { name: tmp, emptyDir: {} }
        {{- with .Values.existingSecret }}
        - { name: secrets, secret: { secretName: {{ quote . }}, defaultMode: 0440 } }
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
