# An image built from deploy/container/Containerfile, in a registry that the cluster can reach.
image: balsa:0.1.0
imagePullPolicy: IfNotPresent
imagePullSecrets: []

# Three survive the loss of one, five of two. Servers join and leave the cluster by themselves when this changes, also by kubectl scale.
replicas: 3

# Options of `balsa server` without their hyphens in front, such as quota-mb: 8192.
settings: {}

storage:
  size: 20Gi
  # Empty: the default class. Use local or network disks with quick flushes; each write waits for one.
  className: ""

# The heap takes up to 256 MiB, unread responses 128, watches 64, Java itself 150; each million keys takes 20 to 40 more.
# No limit for the processor: a server that is held up is taken for dead.
resources:
  requests: {cpu: 500m, memory: 768Mi}
  limits: {memory: 2Gi}

# Flags for Java in place of those that Balsa chooses.
javaOptions: ""

tls:
  # With tls.crt, tls.key and ca.crt, for *.RELEASE-servers.NAMESPACE.svc and RELEASE.NAMESPACE.svc. Empty: plain text.
  secretName: ""

auth:
  # With the operator's token as `token`. Empty: whoever reaches the servers may do everything.
  secretName: ""

# preferred or required: whether servers may share a node when there are too few.
separateNodes: preferred
nodeSelector: {}
tolerations: []

# Only servers reach the port at which they speak to each other; needs a network plugin that knows policies.
networkPolicy: true

# For the Prometheus operator.
serviceMonitor:
  enabled: false
  labels: {}
  # With the token of a user who may view the cluster, as `token`; where access is limited.
  tokenSecretName: ""
