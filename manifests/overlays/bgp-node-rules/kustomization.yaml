# The overlay bgp, with the node rules.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../bgp
components:
  - ../../components/node-rules
