# An ensemble of three members. Each pod keeps its name and its disk when it moves to another node.
apiVersion: v1
kind: ConfigMap
metadata:
  name: meerkat
  labels: { app: meerkat }
data:
  # Host names are resolved for each connection attempt, so the addresses of pods may change.
  # quorumListenOnAllIPs is needed because a pod cannot always resolve its own name when it starts.
  zoo.cfg: |
    dataDir=/data
    clientPort=2181
    tickTime=2000
    initLimit=10
    syncLimit=5
    quorumListenOnAllIPs=true
    maxClientCnxns=0
    autopurge.purgeInterval=24
    4lw.commands.whitelist=srvr,stat,mntr,ruok,conf,isro
    admin.enableServer=true
    server.1=meerkat-0.meerkat-peers:2888:3888
    server.2=meerkat-1.meerkat-peers:2888:3888
    server.3=meerkat-2.meerkat-peers:2888:3888
  # Waits up to a minute until the other members are a quorum without this one.
  before-stop.mjs: |
    import { setTimeout } from 'node:timers/promises';
    const signal = AbortSignal.timeout(60_000);
    while (!(await fetch('http://127.0.0.1:8080/health/safe-to-stop', { signal })).ok) {
      await setTimeout(1000);
    }
---
# Host names of the members. They are published before the members are ready, because the members need
# them to elect a leader.
apiVersion: v1
kind: Service
metadata:
  name: meerkat-peers
  labels: { app: meerkat }
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: { app: meerkat }
  ports:
    - { name: client, port: 2181 }
    - { name: followers, port: 2888 }
    - { name: elections, port: 3888 }
---
# The service for clients: all members that are ready.
apiVersion: v1
kind: Service
metadata:
  name: meerkat
  labels: { app: meerkat }
spec:
  selector: { app: meerkat }
  ports:
    - { name: client, port: 2181 }
---
# At most one member may be unavailable.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: meerkat
spec:
  maxUnavailable: 1
  selector:
    matchLabels: { app: meerkat }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: meerkat
  labels: { app: meerkat }
spec:
  serviceName: meerkat-peers
  replicas: 3
  # Start all pods at once: a single member never becomes ready.
  podManagementPolicy: Parallel
  selector:
    matchLabels: { app: meerkat }
  template:
    metadata:
      labels: { app: meerkat }
    spec:
      terminationGracePeriodSeconds: 90
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: { app: meerkat }
      securityContext: { runAsNonRoot: true, runAsUser: 1000, fsGroup: 1000 }
      containers:
        - name: meerkat
          image: meerkat
          # The id of the member is the number of the pod plus one.
          command:
            - sh
            - -c
            - |
              echo $((${HOSTNAME##*-} + 1)) > /data/myid
              exec node packages/cli/bin/meerkat.js server /config/zoo.cfg
          ports:
            - { name: client, containerPort: 2181 }
            - { name: followers, containerPort: 2888 }
            - { name: elections, containerPort: 3888 }
            # The console: kubectl port-forward meerkat-0 8080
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
          lifecycle:
            preStop:
              exec: { command: [node, /config/before-stop.mjs] }
          resources:
            requests: { cpu: 500m, memory: 1Gi }
            limits: { memory: 2Gi }
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: config, mountPath: /config }
      volumes:
        - name: config
          configMap: { name: meerkat }
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 10Gi
