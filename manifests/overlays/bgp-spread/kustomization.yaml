# The overlay bgp, with spreading.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../bgp
components:
  - ../../components/spread
