# Enables BGP: mounts the volume with FRR's sockets into the speaker, and grants the allocator the permissions for BGP. Use
# it with the component frr-sidecar or frr-on-node, which defines that volume.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - role.yaml
  - role-binding.yaml
patches:
  - path: speaker.yaml
