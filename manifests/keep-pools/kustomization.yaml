# Selects one part of the base, to apply or delete it alone. The deprecated field "bases" works with kubectl 1.20 too.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
bases:
  - ../base/keep-pools
