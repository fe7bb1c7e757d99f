# Installs Herald into MetalLB's namespace, and keeps the pools, the advertisements, the ConfigMap "config" and the
# addresses of all Services. docs/migrating.md lists the steps.
#
# This file uses "bases" and "patchesJson6902", so that it works with kubectl 1.20. Newer versions warn that these fields
# are deprecated.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: metallb-system
bases:
  - ../../base
patchesJson6902:
  # This patch renames the Namespace object, which kubectl 1.20 does not do for the field "namespace" above.
  - target:
      version: v1
      kind: Namespace
      name: herald-system
    path: namespace.yaml
