# Installs Herald for BGP, with a DaemonSet for FRR. See docs/bgp.md.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../../base
components:
  - ../../components/bgp
  - ../../components/frr
