{{- /* The fields that all pods of the chart share. */}}
{{- define "balsa.pod" -}}
# Balsa does not use the environment variables that Kubernetes adds for each service.
enableServiceLinks: false
securityContext:
  {{- $context := dict "runAsNonRoot" true "fsGroupChangePolicy" "OnRootMismatch" "seccompProfile" (dict "type" "RuntimeDefault") }}
  {{- /* OpenShift assigns IDs from the namespace's range, and rejects all others. */}}
  {{- if not .Values.openShift }}
  {{- $context = merge $context (dict "runAsUser" 10001 "runAsGroup" 10001 "fsGroup" 10001) }}
  {{- end }}
  {{- mergeOverwrite $context (.Values.podSecurityContext | default dict) | toYaml | nindent 2 }}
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
{{- $name := include "balsa.name" . }}
{{- $set := lookup "apps/v1" "StatefulSet" .Release.Namespace $name }}
{{- if not $set }}
{{- /* The record outlives a deleted StatefulSet, and the volumes outlive the release. */}}
{{- $record := lookup "v1" "ConfigMap" .Release.Namespace (printf "%s-record" $name) }}
{{- $fourthVolume := lookup "v1" "PersistentVolumeClaim" .Release.Namespace (printf "data-%s-3" $name) }}
{{- if or $record $fourthVolume }}
{{- fail (printf "set replicas to the number of servers: the cluster %s exists without its StatefulSet, and the default of 3 could remove members" $name) }}
{{- end }}
{{- end }}
{{- dig "spec" "replicas" 3 $set }}
{{- else }}
{{- .Values.replicas }}
{{- end }}
{{- end }}
