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
existingSecret: stores
persistence: { size: 1Gi, storageClass: fast }
networkPolicy: { clients: [] }
podSecurityContext: { runAsUser: null, runAsGroup: null, fsGroup: null }
affinity:
  podAntiAffinity:
    requiredDuringSchedulingIgnoredDuringExecution: [{ topologyKey: rack, labelSelector: {} }]
nodeSelector: { disk: ssd }
tolerations: [{ key: dedicated, operator: Exists }]
topologySpreadConstraints:
  - { maxSkew: 1, topologyKey: zone, whenUnsatisfiable: DoNotSchedule, labelSelector: {} }
priorityClassName: high
podAnnotations: { prometheus.io/scrape: 'true' }
