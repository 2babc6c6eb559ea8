# The shape of a StatefulSet with the official image, whose command derives the id from the pod.
apiVersion: v1
kind: Service
metadata: { name: zookeeper-peers }
spec: { clusterIP: None, publishNotReadyAddresses: true, selector: { app: zookeeper } }
---
apiVersion: v1
kind: Service
metadata: { name: zookeeper }
spec: { selector: { app: zookeeper }, ports: [{ port: 2181 }] }
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: zookeeper }
spec:
  serviceName: zookeeper-peers
  replicas: 3
  podManagementPolicy: Parallel
  selector: { matchLabels: { app: zookeeper } }
  template:
    metadata: { labels: { app: zookeeper } }
    spec:
      automountServiceAccountToken: false
      securityContext: { runAsNonRoot: true, runAsUser: 1000, fsGroup: 1000, seccompProfile: { type: RuntimeDefault } }
      containers:
        - name: zookeeper
          image: registry.example/zookeeper:v1
          command: [bash, -c, 'ZOO_MY_ID=$((${HOSTNAME##*-} + 1)) exec /docker-entrypoint.sh zkServer.sh start-foreground']
          env:
            - name: ZOO_SERVERS
              value: >-
                server.1=zookeeper-0.zookeeper-peers:2888:3888;2181
                server.2=zookeeper-1.zookeeper-peers:2888:3888;2181
                server.3=zookeeper-2.zookeeper-peers:2888:3888;2181
            - { name: ZOO_CFG_EXTRA, value: quorumListenOnAllIPs=true preAllocSize=1024 }
            - { name: ZOO_ADMINSERVER_ENABLED, value: 'false' }
          readinessProbe:
            exec: { command: [bash, -c, 'echo srvr | nc localhost 2181 | grep Mode'] }
            timeoutSeconds: 5
          securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
          volumeMounts:
            - { name: data, mountPath: /data, subPath: data }
            - { name: data, mountPath: /datalog, subPath: datalog }
  volumeClaimTemplates:
    - metadata: { name: data }
      spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }
