# Everything that the chart offers, for HelmChartTest.
replicas: 3
shards: 2
keySecret: key
clusterSecret: nodes
heapMiB: 512
settings:
  log.retention-time: 7d
  mqtt.session-messages-max: 2000000
  topic.auto-create: false
  cluster.follower-reads: true
  http.host-names: console.example.org
external:
  enabled: true
  type: NodePort
  host: mq.example.org
  ports: {remoting: 30876, grpc: 30081, http: 30080, mqtt: 31883, kafka: 30092}
serviceMonitor:
  enabled: true
  tokenSecret: prometheus
  labels: {release: monitoring}
backup:
  enabled: true
  claim: backups
  serviceAccount: backup
  encryptionSecret: backup
  credentialsSecret: admin
  extraArgs: [--rate=64MiB]
extraVolumes: [{name: tls, secret: {secretName: tls}}]
extraVolumeMounts: [{name: tls, mountPath: /etc/tls}]
