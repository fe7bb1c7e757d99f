# This admission policy restricts the permission in ../right to marking pods as not ready, and undoing that. It needs
# Kubernetes 1.30 or newer. Apply the policy first, and the permission only if that has succeeded:
#
#   kubectl apply -k manifests/dead-endpoints/policy && kubectl apply -k manifests/dead-endpoints/right
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - policy.yaml
