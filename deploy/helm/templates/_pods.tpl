{{- /* The fields that all pods of the chart share. */}}
{{- define "balsa.pod" -}}
# Balsa does not use the environment variables that Kubernetes adds for each service.
enableServiceLinks: false
securityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile:
    type: RuntimeDefault
{{- with .Values.nodeSelector }}
nodeSelector:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- with .Values.tolerations }}
tolerations:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- with .Values.imagePullSecrets }}
imagePullSecrets:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- end }}
{{- /* The fields that all containers of the chart share. */}}
{{- define "balsa.container" -}}
image: {{ .Values.image | quote }}
imagePullPolicy: {{ .Values.imagePullPolicy }}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities:
    drop: [ALL]
{{- end }}
{{- /* The number of servers. Without a value, an upgrade keeps the current number: a lower one would remove members. */}}
{{- define "balsa.replicas" -}}
{{- if kindIs "invalid" .Values.replicas }}
{{- lookup "apps/v1" "StatefulSet" .Release.Namespace .Release.Name | dig "spec" "replicas" 3 }}
{{- else }}
{{- .Values.replicas }}
{{- end }}
{{- end }}
