# Grants the allocator the permissions for BGP. Use it with the component frr or frr-on-node.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - role.yaml
  - role-binding.yaml
