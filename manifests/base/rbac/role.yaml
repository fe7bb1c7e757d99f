# The speakers' permissions in Herald's own namespace.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: herald-speaker
  namespace: herald-system
  labels:
    app.kubernetes.io/name: herald
rules:
  # Herald reads its configuration from these resources.
  - apiGroups: [metallb.io]
    resources: [ipaddresspools, l2advertisements, bgppeers, bgpadvertisements, bfdprofiles, communities]
    verbs: [list, watch]
  # Herald sets a condition on invalid configuration objects, and writes each pool's usage to its status.
  - apiGroups: [metallb.io]
    resources: [ipaddresspools/status, l2advertisements/status, bgppeers/status, bgpadvertisements/status, bfdprofiles/status, communities/status]
    verbs: [patch]
  # ConfigurationStates show whether the configuration as a whole is valid: one for the allocator, and one per speaker.
  - apiGroups: [metallb.io]
    resources: [configurationstates]
    verbs: [list, create, delete]
  - apiGroups: [metallb.io]
    resources: [configurationstates/status]
    verbs: [patch]
  # ServiceL2Statuses show users which node announces a Service. Only the allocator writes them.
  - apiGroups: [metallb.io]
    resources: [servicel2statuses/status]
    verbs: [patch]
  - apiGroups: [metallb.io]
    resources: [servicel2statuses]
    verbs: [list, watch, create, delete]
  # Herald deletes leftover ServiceBGPStatuses even without BGP. The component bgp adds the permission to write them.
  - apiGroups: [metallb.io]
    resources: [servicebgpstatuses]
    verbs: [list, watch, delete]
  # This ConfigMap holds configuration in MetalLB's legacy format. Its name must match the setting herald.services.config-map.
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [config]
    verbs: [list, watch]
  # The speaker that holds the Lease herald-allocator runs the allocator. RBAC cannot restrict "create" to a name.
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [create]
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    resourceNames: [herald-allocator]
    verbs: [get, update]
  # The speakers record in this Lease which nodes they have declared dead. Each speaker thus sees the earlier decisions of
  # the others, and together they never remove a Service's last endpoints.
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    resourceNames: [herald-dead-nodes]
    verbs: [patch]
  # Each speaker discovers the other speakers by listing their pods.
  - apiGroups: [""]
    resources: [pods]
    verbs: [list]
  # A stopping speaker checks its DaemonSet to find out whether it will be replaced. If not, it withdraws its BGP routes,
  # and does not wait for a replacement.
  - apiGroups: [apps]
    resources: [daemonsets]
    verbs: [list]
  # The speakers create and renew their encryption key, and publish the read-only token that is derived from it. RBAC cannot
  # restrict "create" to a name.
  - apiGroups: [""]
    resources: [secrets]
    verbs: [create]
  - apiGroups: [""]
    resources: [secrets]
    resourceNames: [herald-speakers, herald-token]
    verbs: [get, update]
  # The allocator keeps the addresses of deleted Services, and each address's last moves, in this Secret.
  - apiGroups: [""]
    resources: [secrets]
    resourceNames: [herald-addresses]
    verbs: [get, update]
