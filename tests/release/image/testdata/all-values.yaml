# Takes the branches of the templates that the default values leave out.
replicaCount: 5
image: { repository: example.org/meerkat, tag: other, pullPolicy: Always }
imagePullSecrets: [{ name: pull }]
config:
  clientPort: null
  secureClientPort: 2281
  jute.maxbuffer: 4194304
  ssl.keyStore.location: /secrets/server.pem
  audit.enable: false
  admin.forceHttps: true
existingSecret: stores
backup:
  store: s3://backups/zk
  keyFile: /secrets/backup.key
serviceAccount:
  create: true
  annotations: { eks.amazonaws.com/role-arn: 'arn:aws:iam::111122223333:role/backup' }
extraEnv: [{ name: AWS_REGION, value: eu-west-1 }]
extraEnvFrom: [{ secretRef: { name: keys } }]
extraVolumes: [{ name: audit, emptyDir: {} }]
extraVolumeMounts: [{ name: audit, mountPath: /audit }]
extraInitContainers:
  - name: first
    image: example.org/first
    securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
extraContainers:
  - name: audit-reader
    image: example.org/reader
    securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
persistence: { size: 1Gi, storageClass: fast }
networkPolicy: { clients: [] }
podSecurityContext: { runAsUser: null, runAsGroup: null, fsGroup: false }
affinity:
  podAntiAffinity:
    requiredDuringSchedulingIgnoredDuringExecution: [{ topologyKey: rack, labelSelector: {} }]
nodeSelector: { disk: ssd }
tolerations: [{ key: dedicated, operator: Exists }]
topologySpreadConstraints:
  - { maxSkew: 1, topologyKey: zone, whenUnsatisfiable: DoNotSchedule, labelSelector: {} }
priorityClassName: high
podAnnotations: { prometheus.io/scrape: 'true' }
