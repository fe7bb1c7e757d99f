# Installs Herald with spreading, which distributes the traffic of Services annotated with herald.io/spread over all nodes.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../../base
components:
  - ../../components/spread
