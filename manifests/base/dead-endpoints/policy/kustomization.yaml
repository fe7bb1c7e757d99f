# Restricts the permission in ../right to marking pods as not ready, and undoing that.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - policy.yaml
