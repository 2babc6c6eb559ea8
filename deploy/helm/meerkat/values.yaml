# Number of voters: 3 tolerate one failure, 5 tolerate two. 1 is a standalone server.
replicaCount: 3

# Members that serve clients and do not vote. Their clients notice no restart of the voters.
observers:
  count: 0
  # Default: those of the voters.
  resources: {}

# An upgrade is refused while a member is not ready, because the rollout would stop a second one.
# Set this for the one upgrade that repairs the member.
upgradeWhileDown: false

# The pods mount their volumes, but run no server. Set this only for the steps of a restore.
stopped: false

# The name of the StatefulSet and its services. Default: the release's, with "meerkat" in it.
# It also names the volumes, so an upgrade cannot change it.
fullnameOverride: ""

image:
  repository: meerkat
  # Default: the version of the chart.
  tag: ""
  pullPolicy: IfNotPresent
imagePullSecrets: []

# Keys of zoo.cfg. A change restarts the members one at a time. The chart itself sets the members,
# the data directory and the admin port. For TLS only, set secureClientPort, and clientPort: false.
config:
  # Do not use null: some versions of Helm drop it in the values of a parent chart.
  clientPort: 2181
  tickTime: 2000
  initLimit: 10
  syncLimit: 5
  maxClientCnxns: 0
  autopurge.purgeInterval: 24
  4lw.commands.whitelist: srvr,stat,mntr,ruok,conf,isro

# Name of a Secret with key stores, password files or a JAAS file. It is mounted at /secrets.
# For one of cert-manager, the key store is /secrets/tls.crt, and the trust store /secrets/ca.crt.
existingSecret: ""

# With a store, the members back up, and pods without data begin no empty tree beside a backup.
backup:
  # s3://bucket/folder, or a folder on a volume that all pods mount. Each release needs its own.
  store: ""
  # The key of an encrypted store, such as /secrets/backup.key.
  keyFile: ""
  # The period that stays restorable, such as 35d.
  keep: forever

# Needs the Prometheus Operator.
podMonitor:
  enabled: false
  # Those by which your Prometheus selects it.
  labels: {}
  # Further fields of its endpoint, such as interval or tlsConfig.
  endpoint: {}

serviceAccount:
  create: false
  # Default: the name of the StatefulSet if the account is created, otherwise "default".
  name: ""
  annotations: {}
  # Mounts a token for the API of Kubernetes. Meerkat needs none, also not for a role of AWS.
  automount: false

# For the container of the server, as env, envFrom and volumeMounts.
extraEnv: []
extraEnvFrom: []
extraVolumeMounts: []
# For the pod.
extraContainers: []
extraInitContainers: []
extraVolumes: []

# The disk of each member. It is kept when the member is removed or the release is uninstalled.
persistence:
  size: 10Gi
  # Default: the default class of the cluster.
  storageClass: ""

resources:
  requests: { cpu: 500m, memory: 1Gi }
  limits: { memory: 2Gi }

networkPolicy:
  # Lets only members connect to the ports between members, which have no authentication by default.
  enabled: true
  # Sources that may use the client ports and the admin server. Default: the pods of the same
  # namespace. An empty list admits all sources.
  clients:
    - podSelector: {}
  # Further sources that may use only the admin server, which has the metrics. For example:
  # [{ namespaceSelector: { matchLabels: { kubernetes.io/metadata.name: monitoring } } }]
  monitoring: []

# On OpenShift, set the three ids to false.
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 1000
  runAsGroup: 1000
  fsGroup: 1000
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: { type: RuntimeDefault }

# Default: members prefer different nodes.
affinity: {}
nodeSelector: {}
tolerations: []
topologySpreadConstraints: []
priorityClassName: ""
podAnnotations: {}
podLabels: {}
