# The overlay metallb-system, with a DaemonSet for FRR. It replaces a MetalLB that announces over BGP.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: metallb-system
resources:
  - ../bgp
