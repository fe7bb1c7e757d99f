# Installs Herald with the node rules, which keep TCP connections alive when an address moves.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../../base
components:
  - ../../components/node-rules
