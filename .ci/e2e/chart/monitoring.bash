# shellcheck shell=bash
# Sourced by the tests that enable the ServiceMonitor.

# Defines the Prometheus Operator's resource types, without their schemas.
define_monitoring_resources() {
  jq -n '("ServiceMonitor", "PrometheusRule") | "\(ascii_downcase)s" as $plural |
    {apiVersion: "apiextensions.k8s.io/v1", kind: "CustomResourceDefinition", metadata: {name: "\($plural).monitoring.coreos.com"},
      spec: {group: "monitoring.coreos.com", scope: "Namespaced", names: {plural: $plural, kind: .},
        versions: [{name: "v1", served: true, storage: true,
          schema: {openAPIV3Schema: {type: "object", "x-kubernetes-preserve-unknown-fields": true}}}]}}' |
    kubectl create -f - >/dev/null
  await 60 "the resource types" kubectl get servicemonitors,prometheusrules
}
