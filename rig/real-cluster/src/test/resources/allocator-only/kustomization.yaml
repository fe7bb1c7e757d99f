# The component alone, for a cluster that has Herald already.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
components:
  - ../../../../../../manifests/components/allocator-only
