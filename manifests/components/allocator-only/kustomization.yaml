# Lets the speakers' service account write the status of Services only from the allocator's node, which limits the use of a
# token stolen from another node. This needs Kubernetes 1.32 or newer, whose tokens name their pod's node.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - policy.yaml
