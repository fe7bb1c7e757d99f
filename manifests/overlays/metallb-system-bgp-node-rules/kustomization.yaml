# The overlay metallb-system-bgp, with the node rules.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../metallb-system-bgp
components:
  - ../../components/node-rules
