# The name of the resources, NAME below; if empty, the name of the release. Set it in a new subchart.
# Never change it for an existing cluster: the new name would be a new, empty cluster.
fullnameOverride: ""

# An image built from deploy/container/Containerfile, in a registry that the cluster can reach.
image: balsa:0.11.0
imagePullPolicy: IfNotPresent
imagePullSecrets: []

# Number of servers. Three tolerate one failure; five tolerate two. Members are added and removed automatically when this
# value changes. If it is not set, a new release has three servers and an upgrade keeps the current number.
# Always set it for tools that apply the output of `helm template`, such as Argo CD, because they cannot see the current number.
# replicas: 3

# Runs the pods without servers, for a restore or recovery: see docs/operating/runbooks/helm.md.
maintenance: false

# Options of `balsa server`, without the leading hyphens. Example: {quota-mb: 8192}
# More than 5,000 application instances need a higher max-connections and `heap`: see docs/operating/requirements.md#connections.
# With {etcd-port: 2379}, the Services and the NetworkPolicy include that port: see docs/using/etcd.md.
settings: {}

# Additional environment variables of the servers. Example: [{name: BALSA_LOG_LEVEL, value: DEBUG}]
env: []

storage:
  # To change it later, see docs/operating/runbooks/helm.md#grow-the-volumes.
  size: 20Gi
  # Storage class; if empty, the default class is used. Choose disks with low fsync latency, because every write waits for fsync.
  className: ""

# Allow memory for the heap, another 50% of the heap size for buffered responses, 64 MiB for watch history (watch-mb),
# 150 MiB for the JVM, and 20 to 40 MiB per million keys. Heavy overwriting of large values uses up to 64 MiB more
# (write-buffer-mb). The minimum is 768 MiB.
# Do not set a CPU limit: a throttled server can miss heartbeats and be treated as failed.
resources:
  requests: {cpu: 500m, memory: 768Mi}
  limits: {memory: 2Gi}

# Maximum heap size, such as 1g (256m if empty). If you increase it, also increase the memory in `resources`.
heap: ""

# JVM flags that replace Balsa's defaults. Cannot be combined with `heap`.
javaOptions: ""

tls:
  # Name of a Secret with the keys tls.crt, tls.key and ca.crt. If empty, clients connect without TLS.
  # The certificate must be valid for *.NAME-servers.NAMESPACE.svc and NAME.NAMESPACE.svc.
  secretName: ""

# One of these two is required.
auth:
  # Name of a Secret with the operator token in the key `token`. Enables authentication, also between the servers.
  secretName: ""
  # While authentication is off, gives full access to every client that can reach the servers.
  allowUnauthenticated: false

# `required` needs a node for each server, and leaves a pod pending otherwise. `none` is for a test cluster on a single node.
# `preferred` lets servers share a node if none is free, as during a drain, and Balsa then reports the risk.
separateNodes: required
# Spreads the servers evenly over zones: `preferred` if possible; `required` leaves a pod pending otherwise.
# A cluster needs three zones to survive the loss of any one.
separateZones: preferred
# With `required`, set this to 3 in a new cluster: pods then wait until that many zones have nodes. With 0, they may all start in
# one zone, and zonal volumes keep them there.
minZones: 0
# If not empty, these replace `separateZones`. A constraint without a labelSelector applies to this release's servers.
topologySpreadConstraints: []
# These two also apply to the backup pods.
nodeSelector: {}
tolerations: []

# Lets OpenShift assign runAsUser, runAsGroup and fsGroup, which are otherwise 10001. Do not change it for existing volumes.
openShift: false
# Overrides fields in the security context of all pods.
podSecurityContext: {}

# Priority class and annotations of the server pods.
priorityClassName: ""
podAnnotations: {}

# The client Service. Redirects name the leader's pod, so HTTP clients outside Kubernetes must add ?forward to their requests.
service:
  type: ClusterIP
  annotations: {}

# A CronJob that writes verified backups to a volume: see docs/operating/runbooks/helm.md.
backup:
  enabled: false
  # In UTC.
  schedule: "0 3 * * *"
  # Number of backups to keep. Older ones are deleted only after a successful backup.
  keep: 14
  # Name of a Secret whose key `token` holds a token with the `backup` permission. Required if authentication is enabled.
  tokenSecretName: ""
  # Name of a Secret with a client certificate in tls.crt and tls.key. Required for mutual TLS (settings.tls-client-auth).
  tlsSecretName: ""
  # The claim NAME-backups, which `helm uninstall` and Argo CD keep. It must hold one more backup than `keep`.
  # If the class binds volumes on first use, `helm --wait` does not finish before the first job has started.
  storage:
    size: 64Gi
    className: ""
  # Name of a claim to use instead. Do not share it between releases: each would delete the other's backups.
  existingClaim: ""
  resources: {}
  podAnnotations: {}
  # Runs the pod NAME-backups, which mounts the backups at /backups. Turn it off after use: it can block the job's volume.
  reader: false

# Admits only this release's servers to the Raft port. Requires a network plugin that enforces NetworkPolicy.
# With neither auth.secretName nor tls.secretName, nothing else protects that port.
networkPolicy: true

# Creates a ServiceMonitor for the Prometheus Operator.
serviceMonitor:
  enabled: false
  # Labels of the ServiceMonitor and the PrometheusRule, by which your Prometheus selects them.
  labels: {}
  # Creates a PrometheusRule with the alert BalsaNoTargets. Load the other alerts once, from deploy/monitoring/alerts.yml.
  noTargetsAlert: true
  # Enables the alert BalsaBackupMissing even without backup.enabled, for backups that you take in another way.
  expectBackups: false
  # Name of a Secret whose key `token` holds a token with permission to view the cluster. Required if authentication is enabled.
  tokenSecretName: ""
  # Name of a Secret with a client certificate in tls.crt and tls.key. Required for mutual TLS (settings.tls-client-auth).
  tlsSecretName: ""
