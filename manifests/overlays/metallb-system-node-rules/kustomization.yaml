# The overlay metallb-system, with the node rules.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../metallb-system
components:
  - ../../components/node-rules
