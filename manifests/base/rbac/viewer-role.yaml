# Together with the ClusterRole of the same name, this lets a user run kubectl herald status, explain, doctor, ui and
# token. Neither role is bound to anyone; docs/security.md shows how to bind them.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: herald-viewer
  namespace: herald-system
  labels:
    app.kubernetes.io/name: herald
rules:
  # The commands find the speakers, and reach them through the API server.
  - apiGroups: [""]
    resources: [pods]
    verbs: [list]
  - apiGroups: [""]
    resources: [pods/proxy]
    verbs: [get]
  # The token gives access to the speakers' read-only HTTP pages. The speakers' key cannot be derived from it.
  - apiGroups: [""]
    resources: [secrets]
    resourceNames: [herald-token]
    verbs: [get]
  # explain works out the allocator's decision from the configuration.
  - apiGroups: [metallb.io]
    resources: [ipaddresspools, l2advertisements, bgppeers, bgpadvertisements, bfdprofiles, communities, servicel2statuses]
    verbs: [list]
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [config, herald-settings]
    verbs: [get, list]
  # If the speakers cannot be reached, the commands show the Lease and the status objects instead.
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    resourceNames: [herald-allocator]
    verbs: [get]
  - apiGroups: [metallb.io]
    resources: [servicebgpstatuses]
    verbs: [list]
  # doctor checks the settings against the speakers' DaemonSet and Role.
  - apiGroups: [apps]
    resources: [daemonsets]
    verbs: [list]
  - apiGroups: [rbac.authorization.k8s.io]
    resources: [roles]
    verbs: [list]
