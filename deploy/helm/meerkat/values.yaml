# Number of members: 3 tolerate one failure, 5 tolerate two. 1 is a standalone server.
replicaCount: 3

image:
  repository: meerkat
  # Default: the version of the chart.
  tag: ""
  pullPolicy: IfNotPresent
imagePullSecrets: []

# Keys of zoo.cfg. A change restarts the members one at a time. The chart itself sets the members,
# the data directory and the admin server. For TLS only, set secureClientPort, and clientPort: null.
config:
  clientPort: 2181
  tickTime: 2000
  initLimit: 10
  syncLimit: 5
  maxClientCnxns: 0
  autopurge.purgeInterval: 24
  4lw.commands.whitelist: srvr,stat,mntr,ruok,conf,isro

# Name of a Secret with key stores, password files or a JAAS file. It is mounted at /secrets.
existingSecret: ""

# The disk of each member. It is kept when the release is uninstalled.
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

# On OpenShift, set the three ids to null.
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
