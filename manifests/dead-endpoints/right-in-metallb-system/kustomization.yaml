# Grants the permission of ../right to a Herald that runs in metallb-system. This file uses the deprecated fields "bases"
# and "patchesJson6902", so that it also works with older versions of kubectl.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
bases:
  - ../right
patchesJson6902:
  - target:
      group: rbac.authorization.k8s.io
      version: v1
      kind: ClusterRoleBinding
      name: herald-dead-endpoints
    path: subject.yaml
