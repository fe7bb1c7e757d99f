# Makes the API server refuse to delete Herald's configuration CRDs or its namespace while pools exist, as "kubectl delete
# -k manifests/base" would do. The policy is separate from the base, so that the same command does not delete it. It needs
# Kubernetes 1.30 or newer.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - policy.yaml
