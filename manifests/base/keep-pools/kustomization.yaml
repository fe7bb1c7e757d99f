# Makes the API server refuse to delete Herald's configuration CRDs or its namespace while pools exist.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - policy.yaml
