# The overlay metallb-system-bgp, with spreading. Apply it after the migration is complete.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../metallb-system-bgp
components:
  - ../../components/spread
