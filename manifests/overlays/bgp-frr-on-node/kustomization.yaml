# Installs Herald for BGP, using the FRR that already runs on each node. See docs/bgp.md.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../../base
components:
  - ../../components/bgp
  - ../../components/frr-on-node
