# The overlay bgp-frr-on-node, with the node rules.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../bgp-frr-on-node
components:
  - ../../components/node-rules
