# Number of voters: 3 tolerate one failure, 5 tolerate two. 1 is a standalone server.
# Change it by one at a time. From 4 to 3, Kubernetes stops two pods at once, so requests pause.
replicaCount: 3

# Members that serve clients and do not vote. Their clients notice no restart of the voters.
# Their ids begin at 101, and the certificate needs their names: <name>-observers-0.<name>-observers.
# A new image, or a change of config or of a count, also restarts them, one at a time.
observers:
  count: 0
  # Default: those of the voters.
  resources: {}

# An upgrade is refused while a member is not ready, because the rollout would stop a second one.
# Set this for the one upgrade that repairs the member. Do not keep it in a file, or carry it along
# with --reuse-values. Before 1.37, Kubernetes does not replace all pods that are not ready.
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
# With TLS, the commands in a pod use the certificate of its member.
existingSecret: ""

# With a store, the members back up, and pods without data begin no empty tree beside a backup.
# Without one, nothing tells a new release from one that has lost all its volumes.
# A failing backup leaves the pods ready, but shows in meerkat status and in the alerts.
backup:
  # s3://bucket/folder, or a folder on a volume that all pods mount. Each release needs its own.
  # A deeper folder than /mount-point/name must exist. For a bucket, pass its variables with
  # extraEnvFrom, or give a role to the serviceAccount.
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
  # Further fields of its endpoint, such as interval or tlsConfig. Without tlsConfig, Prometheus
  # does not verify the certificates of the pods.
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

# For the memory, see docs/reference/limits.md#memory. A restore test runs within this limit.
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

# The pods meet the Pod Security Standard "restricted". On OpenShift, set the three ids to false.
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
