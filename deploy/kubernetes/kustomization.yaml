# Apply with `kubectl apply -k deploy/kubernetes`, or use this directory as a Kustomize base. To configure the servers, set
# environment variables such as BALSA_SERVER_QUOTA_MB on the StatefulSet's `balsa` container.
# The servers need the Secret balsa-operator, with the operator token in the key `token`: see docs/operating/kubernetes.md.
# Do not rename the resources (for example with namePrefix): the servers' DNS names depend on the name `balsa`.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [balsa.yaml]
