# An image built from deploy/container/Containerfile, in a registry that the cluster can reach.
image: balsa:0.1.0
imagePullPolicy: IfNotPresent
imagePullSecrets: []

# Three survive the loss of one, five of two. Servers join and leave the cluster by themselves when this changes, also by kubectl scale.
replicas: 3

# Runs the pods without servers, for a restore or recovery: see docs/RUNBOOKS-HELM.md.
maintenance: false

# Options of `balsa server` without their hyphens in front, such as quota-mb: 8192.
settings: {}

storage:
  size: 20Gi
  # Empty: the default class. Use local or network disks with quick flushes; each write waits for one.
  className: ""

# Memory: the heap, half as much again for unread responses, 64 MiB of watch history (watch-mb), 150 MiB for Java itself, and
# 20 to 40 MiB per million keys.
# No limit for the processor: a server that is held up is taken for dead.
resources:
  requests: {cpu: 500m, memory: 768Mi}
  limits: {memory: 2Gi}

# The largest heap, such as 1g; raise the memory above with it. Empty: 256m.
heap: ""

# Flags for Java in place of those that Balsa chooses. Not together with heap.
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
  # With a client certificate as tls.crt and tls.key; required with settings.tls-client-auth.
  tlsSecretName: ""
