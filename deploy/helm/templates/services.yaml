{{- $service := .Values.service | default dict -}}
# The client service, which routes to any ready server.
apiVersion: v1
kind: Service
metadata:
  {{- include "balsa.metadata" . | nindent 2 }}
  {{- with $service.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ $service.type | default "ClusterIP" }}
  selector:
    {{- include "balsa.selector" . | nindent 4 }}
  ports:
    - {name: http, port: 8081, targetPort: http}
    {{- with include "balsa.etcdPort" . }}
    - {name: etcd, port: {{ . }}, targetPort: etcd}
    {{- end }}
---
# Gives each server a stable DNS name. The names must resolve before the pods are ready, so that the servers can elect a leader.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "balsa.name" . }}-servers
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "balsa.selector" . | nindent 4 }}
    app.kubernetes.io/component: servers
    # For the ServiceMonitor. Argo CD may overwrite the instance label with the name of its application.
    balsa/cluster: {{ include "balsa.name" . }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    {{- include "balsa.selector" . | nindent 4 }}
  ports:
    - {name: http, port: 8081, targetPort: http}
    - {name: raft, port: 9081, targetPort: raft}
    {{- with include "balsa.etcdPort" . }}
    - {name: etcd, port: {{ . }}, targetPort: etcd}
    {{- end }}
