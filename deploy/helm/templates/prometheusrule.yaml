{{- /* Some collectors define only ServiceMonitor. `helm template` sees neither type. */}}
{{- $types := .Capabilities.APIVersions }}
{{- $isDefined := or ($types.Has "monitoring.coreos.com/v1/PrometheusRule") (not ($types.Has "monitoring.coreos.com/v1/ServiceMonitor")) }}
{{- if and .Values.serviceMonitor.enabled (dig "noTargetsAlert" true .Values.serviceMonitor) $isDefined }}
{{- $name := include "balsa.name" . }}
# The rules in alerts.yml cannot distinguish a cluster without pods from a deleted one. This rule exists as long as the release.
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  {{- include "balsa.metadata" . | nindent 2 }}
    {{- with .Values.serviceMonitor.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  groups:
    - name: balsa-targets
      rules:
        - alert: BalsaNoTargets
          expr: absent(up{namespace="{{ .Release.Namespace }}", job="{{ $name }}"})
          for: 5m
          labels: {severity: critical}
          annotations: {summary: "{{ $name }}: Prometheus finds no server to scrape"}
{{- end }}
