{{- /* All resources are named after this. A different default for subcharts would detach existing releases from their volumes. */}}
{{- define "balsa.name" -}}
{{- .Values.fullnameOverride | default .Release.Name }}
{{- end }}
{{- define "balsa.selector" -}}
app.kubernetes.io/name: balsa
app.kubernetes.io/instance: {{ include "balsa.name" . }}
{{- end }}
{{- define "balsa.metadata" -}}
name: {{ include "balsa.name" . }}
namespace: {{ .Release.Namespace }}
labels:
  {{- include "balsa.selector" . | nindent 2 }}
{{- end }}
{{- define "balsa.scheme" -}}
{{ if .Values.tls.secretName }}https{{ else }}http{{ end }}
{{- end }}
{{- /* Not empty if clients need a certificate. */}}
{{- define "balsa.mutualTls" -}}
{{ if has (get .Values.settings "tls-client-auth" | toString | lower) (list "true" "yes" "on") }}yes{{ end }}
{{- end }}
{{- /* Takes the root context and a path. The kubelet's HTTP probes present no client certificate. */}}
{{- define "balsa.probe" -}}
{{ if include "balsa.mutualTls" (first .) -}}
exec: {command: [/opt/balsa/lib/health, {{ last . }}]}
{{- else -}}
httpGet: {path: {{ last . }}, port: http, scheme: {{ include "balsa.scheme" (first .) | upper }}}
{{- end }}
{{- end }}
{{- /* Empty if the etcd port is off. */}}
{{- define "balsa.etcdPort" -}}
{{ with get .Values.settings "etcd-port" }}{{ int . }}{{ end }}
{{- end }}
