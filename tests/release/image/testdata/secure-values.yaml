# TLS on every port, and an encrypted backup in a folder that all pods mount.
existingSecret: tls
config:
  clientPort: false
  secureClientPort: 2281
  ssl.keyStore.location: /secrets/tls.pem
  ssl.trustStore.location: /secrets/tls.pem
  sslQuorum: true
  ssl.quorum.keyStore.location: /secrets/tls.pem
  ssl.quorum.trustStore.location: /secrets/tls.pem
  admin.openTo: certificates
  initLimit: 30
  syncLimit: 30
  backup.interval: 1s
backup:
  store: /backup/zk
  keyFile: /secrets/backup.key
extraVolumes: [{ name: backup, persistentVolumeClaim: { claimName: backup } }]
extraVolumeMounts: [{ name: backup, mountPath: /backup }]
