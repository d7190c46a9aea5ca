# Where you have pushed the image that the Dockerfile builds.
image:
  repository: ternmq
  tag: "" # the chart's appVersion
  pullPolicy: "" # Always for the tag latest, otherwise IfNotPresent
imagePullSecrets: []

# 1 is a single server; 3 or more are a cluster. To lower it, or to raise it from 1, see docs/operate/deploy.md.
replicas: 1
# Set this equal to replicas to confirm that you have removed all other nodes with 'tern cluster remove'. Otherwise 0.
remainingNodes: 0
# For an existing installation, run 'tern cluster add-shard' first, and then raise this to open the shard's ports.
shards: 1

# The chart generates the Secret NAME-access, with the entries admin.credentials (the first administrator), access.key
# (which encrypts users' secrets) and cluster.secret (for mutual TLS between nodes). Name your own here instead if you
# install with 'helm template', as Argo CD does, or restore into a new namespace.
existingSecret: ""
# Other secrets for the entries access.key and cluster.secret.
keySecret: ""
clusterSecret: ""

# Any of 'tern server --help' but addresses and ports, such as {log.retention-time: 7d}.
# With standby.source, the server is a standby; see docs/operate/standby.md.
settings: {}

# The servers' service account, such as for a cloud role with which they reach the bucket in backup.destination.
serviceAccount:
  create: false
  name: "" # if empty: the StatefulSet's name with create, otherwise the namespace's default account
  annotations: {} # with create, such as {eks.amazonaws.com/role-arn: ARN}

# The container's memory is the heap plus 384 MiB, unless resources says otherwise. A limit below the heap plus 256 MiB
# is rejected.
# For four cores or more, set for example 2048 here and 4Gi in resources: see "Large machines" in
# docs/operate/sizing.md.
heapMiB: 256
resources:
  requests:
    cpu: 500m # a starved leader loses elections

# For all pods. Where the platform assigns the ids, as OpenShift does, set these three to null. Unless you override
# them, the chart adds runAsNonRoot, fsGroupChangePolicy and seccompProfile, for the restricted Pod Security level.
podSecurityContext:
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
# For all containers. Overrides the chart's allowPrivilegeEscalation, readOnlyRootFilesystem and capabilities.
securityContext: {}
priorityClassName: "" # for all pods
podLabels: {} # for all pods
commonLabels: {} # for all pods, and all objects of the release

# Per server. Fixed after the installation, but the claims can be enlarged.
persistence:
  size: 20Gi
  storageClass: ""

# One address for clients outside Kubernetes.
external:
  enabled: false
  type: LoadBalancer # or NodePort: the ports below are then node ports, usually 30000 to 32767
  host: "" # the name or IP address that clients dial
  ports:
    remoting: 9876 # RocketMQ's remoting clients and TernMQ's
    grpc: 8081
    http: 8080
    mqtt: 1883
    kafka: 0 # such as 9092; 0 for none
  annotations: {}
  loadBalancerSourceRanges: []

# For a cluster: how long an update waits after a node is ready, so that clients return to it.
minReadySeconds: 30

# For a cluster: a drain evicts one node at a time.
podDisruptionBudget:
  enabled: true

# For a cluster: an admission policy makes an update wait while another node is not ready. It needs Kubernetes 1.30 and
# the right to create policies. Without it, an upgrade replaces no pod, and you delete them one at a time.
# The policy stays after 'helm uninstall'; docs/operate/deploy.md says why.
updateGuard:
  enabled: true

# Only other nodes may reach the inter-node ports.
networkPolicy:
  enabled: true

# For the Prometheus Operator.
serviceMonitor:
  enabled: false
  tokenSecret: "" # a secret whose entry token may read the metrics; see docs/operate/monitoring.md
  interval: 30s
  tlsConfig: {} # required with the setting tls.required or tls.client-authorities
  labels: {}

# A CronJob that runs 'tern backup'.
backup:
  enabled: false
  schedule: "0 3 * * *"
  keep: 7
  # Either a bucket, s3+https://HOST/BUCKET/PREFIX?region=REGION, or the name of a PersistentVolumeClaim.
  bucket: ""
  claim: ""
  bucketSecret: "" # a secret with the entries AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY
  serviceAccount: "" # for a bucket with auth=container or auth=web-identity; if empty, the servers'
  encryptionSecret: "" # a secret whose entry backup.key encrypts the backups
  # A secret whose entry credentials is an administrator's credentials file. If empty, the job logs in as the first
  # administrator, so set this before you change that user's secret.
  credentialsSecret: ""
  extraArgs: [] # such as --rate=64MiB or --trust=FILE
  resources:
    requests: {cpu: 100m, memory: 384Mi}

# Instead of the servers, a Job runs 'tern restore' from the bucket or claim above; see docs/operate/backup.md.
restore:
  enabled: false
  extraArgs: [] # such as --until=2026-01-31T12:00:00Z

# For the servers and both jobs, such as certificates.
extraVolumes: []
extraVolumeMounts: []

# For the servers.
extraEnv: []
podAnnotations: {}
# For the servers and the restore job.
nodeSelector: {}
tolerations: []
affinity: {}
# Spreads the pods evenly over zones, and gives each its zone as node.zone. Kubernetes' nodes must have the label
# topology.kubernetes.io/zone. Before Kubernetes 1.35, pods are spread but do not learn their zones by default.
zones: false
