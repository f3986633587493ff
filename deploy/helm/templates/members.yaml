# Bootstrap state, written by the servers. It prevents a server with an empty volume from bootstrapping a second cluster.
# The pods also use it to take turns when they stop.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "balsa.name" . }}-record
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "balsa.selector" . | nindent 4 }}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- include "balsa.metadata" . | nindent 2 }}
---
# Allows the servers only to read the replica count and to read and update the bootstrap state.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  {{- include "balsa.metadata" . | nindent 2 }}
rules:
  - apiGroups: [apps]
    resources: [statefulsets/scale]
    resourceNames: [{{ include "balsa.name" . }}]
    verbs: [get]
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [{{ include "balsa.name" . }}-record]
    verbs: [get, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  {{- include "balsa.metadata" . | nindent 2 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ include "balsa.name" . }}
subjects:
  - kind: ServiceAccount
    name: {{ include "balsa.name" . }}
    namespace: {{ .Release.Namespace }}
