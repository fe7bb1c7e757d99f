# Installs Herald for BGP, with an FRR in each speaker's pod. See docs/bgp.md.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../../base
components:
  - ../../components/bgp
  - ../../components/frr-sidecar
