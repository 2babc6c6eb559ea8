# An ensemble of three members. Generated from the Helm chart by render.sh.
---
# Source: meerkat/templates/network-policy.yaml
# Members may use all ports, clients only the client ports and the admin server.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: meerkat
  labels: { app.kubernetes.io/name: meerkat, app.kubernetes.io/instance: "meerkat" }
spec:
  podSelector:
    matchLabels: { app.kubernetes.io/name: meerkat, app.kubernetes.io/instance: "meerkat" }
  ingress:
    - from:
        - podSelector:
            matchLabels: { app.kubernetes.io/name: meerkat, app.kubernetes.io/instance: "meerkat" }
    - ports:
        - port: 2181
        - port: 8080
      from:
        - podSelector: {}

---
# Source: meerkat/templates/disruption-budget.yaml
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: meerkat
  labels: { app.kubernetes.io/name: meerkat, app.kubernetes.io/instance: "meerkat" }
spec:
  maxUnavailable: 1
  selector:
    matchLabels: { app.kubernetes.io/name: meerkat, app.kubernetes.io/instance: "meerkat" }

---
# Source: meerkat/templates/configmap.yaml
apiVersion: v1
kind: ConfigMap
metadata:
  name: meerkat-f1de760d0d
  labels: { app.kubernetes.io/name: meerkat, app.kubernetes.io/instance: "meerkat" }
data:
  zoo.cfg: |
    dataDir=/data
    admin.enableServer=true
    clientPort=2181
    4lw.commands.whitelist=srvr,stat,mntr,ruok,conf,isro
    autopurge.purgeInterval=24
    initLimit=10
    maxClientCnxns=0
    syncLimit=5
    tickTime=2000
    # A pod cannot always resolve its own name when it starts.
    quorumListenOnAllIPs=true
    # Pods that have lost their volumes wait for the others, and begin no empty tree.
    bootstrapNeedsAllVoters=true
    server.1=meerkat-0.meerkat-peers:2888:3888
    server.2=meerkat-1.meerkat-peers:2888:3888
    server.3=meerkat-2.meerkat-peers:2888:3888
  # The id of a member is the number of its pod plus the first id of its StatefulSet.
  start.sh: |
    export ZOO_MY_ID=$((${HOSTNAME##*-} + ${1:-1}))
    exec /docker-entrypoint.sh zkServer.sh start-foreground
  # Waits up to three minutes for the permit to stop.
  # A member that is down or not ready for ten seconds is in no quorum, and stops without the permit.
  # So does one whose service has been deleted for as long: no other member returns after helm uninstall.
  before-stop.sh: |
    served=$SECONDS
    service=$(hostname -d)
    # Opening a UDP socket looks the name up, and sends nothing. A failing name server gives another error.
    is_deleted() { [[ $service && $(timeout 2 bash -c ": </dev/udp/$service./1" 2>&1) == *'service not known'* ]]; }
    until curl -fsS --noproxy '*' --max-time 10 http://127.0.0.1:8080/health/safe-to-stop && {
      answer=$(curl -fsS --noproxy '*' --max-time 10 http://127.0.0.1:8080/api/v1/cluster/restart-permit -H 'Content-Type: application/json' -d '{}')
      [[ $answer == *'"safe":true'* ]]
    }; do
      curl -fsS --noproxy '*' --max-time 10 http://127.0.0.1:8080/health/ready &>/dev/null
      # With 28, curl has had no answer in time. The member may be busy, and still in the quorum.
      (($? == 0 || $? == 28)) && ! is_deleted && served=$SECONDS
      ((SECONDS - served < 10)) || exit 0
      ((SECONDS < 180)) || exit 1
      sleep 1
    done

---
# Source: meerkat/templates/services.yaml
# The service for clients: all voters that are ready.
apiVersion: v1
kind: Service
metadata:
  name: meerkat
  labels: { app.kubernetes.io/name: meerkat, app.kubernetes.io/instance: "meerkat" }
spec:
  selector: { app.kubernetes.io/name: meerkat, app.kubernetes.io/instance: "meerkat" }
  ports:
    - { name: client, port: 2181 }
---
# Source: meerkat/templates/services.yaml
# Host names of the members. They are published before the members are ready, because the members
# need them to elect a leader.
apiVersion: v1
kind: Service
metadata:
  name: meerkat-peers
  labels: { app.kubernetes.io/name: meerkat, app.kubernetes.io/instance: "meerkat" }
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: { app.kubernetes.io/name: meerkat, app.kubernetes.io/instance: "meerkat" }
  ports:
    - { name: client, port: 2181 }
    - { name: followers, port: 2888 }
    - { name: elections, port: 3888 }
    - { name: admin, port: 8080 }

---
# Source: meerkat/templates/statefulset.yaml
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: meerkat
  labels: { app.kubernetes.io/name: meerkat, app.kubernetes.io/instance: "meerkat" }
  # The number of members in zoo.cfg, which kubectl scale does not change.
  annotations: { meerkat/members: "3" }
spec:
  serviceName: meerkat-peers
  replicas: 3
  # Start all pods at once: a single member never becomes ready.
  podManagementPolicy: Parallel
  selector:
    matchLabels: { app.kubernetes.io/name: meerkat, app.kubernetes.io/instance: "meerkat" }
  template:
    metadata:
      labels:
        app.kubernetes.io/instance: meerkat
        app.kubernetes.io/name: meerkat
      annotations:
        meerkat/members: "3"
    spec:
      terminationGracePeriodSeconds: 260
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 1000
        runAsNonRoot: true
        runAsUser: 1000
        seccompProfile:
          type: RuntimeDefault
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: { app.kubernetes.io/name: meerkat, app.kubernetes.io/instance: "meerkat" }
      containers:
        - name: meerkat
          command: [tini, --, bash, /conf/start.sh]
          image: meerkat:latest
          imagePullPolicy: IfNotPresent
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: conf, mountPath: /conf }
            - { name: tmp, mountPath: /tmp }
            # Kerberos keeps its replay cache here.
            - { name: tmp, mountPath: /var/tmp }
          ports:
            - { name: client, containerPort: 2181 }
            - { name: followers, containerPort: 2888 }
            - { name: elections, containerPort: 3888 }
            - { name: admin, containerPort: 8080 }
          # Loading a large database from disk can take minutes.
          startupProbe:
            httpGet: { path: /health/started, port: admin, scheme: HTTP }
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 300
          livenessProbe:
            httpGet: { path: /health/live, port: admin, scheme: HTTP }
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: { path: /health/ready, port: admin, scheme: HTTP }
            periodSeconds: 5
            timeoutSeconds: 5
          lifecycle:
            preStop:
              exec: { command: [bash, /conf/before-stop.sh] }
          resources:
            limits:
              memory: 2Gi
            requests:
              cpu: 500m
              memory: 1Gi
      volumes:
        - { name: conf, configMap: { name: meerkat-f1de760d0d } }
        - { name: tmp, emptyDir: {} }
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 10Gi
