# The speakers' cluster-wide permissions. Only the speaker that runs the allocator uses them, except for the last one.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: herald-speaker
  labels:
    app.kubernetes.io/name: herald
rules:
  - apiGroups: [""]
    resources: [services, nodes, namespaces]
    verbs: [list, watch]
  - apiGroups: [discovery.k8s.io]
    resources: [endpointslices]
    verbs: [list, watch]
  # The allocator writes a Service's address, its conditions and its pool annotation in a single patch of the status.
  - apiGroups: [""]
    resources: [services/status]
    verbs: [patch]
  # The first allocator reads from MetalLB's events which nodes have the clients.
  - apiGroups: [""]
    resources: [events]
    verbs: [create, patch, list]
