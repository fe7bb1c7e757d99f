# What Herald reads and writes in its own namespace.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: herald-speaker
  namespace: herald-system
  labels:
    app.kubernetes.io/name: herald
rules:
  # Configuration.
  - apiGroups: [metallb.io]
    resources: [ipaddresspools, l2advertisements, bgppeers, bgpadvertisements, bfdprofiles, communities]
    verbs: [list, watch]
  # Whether that is valid: a condition of the objects that are not.
  - apiGroups: [metallb.io]
    resources: [ipaddresspools/status, l2advertisements/status, bgppeers/status, bgpadvertisements/status, bfdprofiles/status, communities/status]
    verbs: [patch]
  # The same as a whole; an object for the allocator and one for each speaker.
  - apiGroups: [metallb.io]
    resources: [configurationstates]
    verbs: [list, create, delete]
  - apiGroups: [metallb.io]
    resources: [configurationstates/status]
    verbs: [patch]
  # What is written for people to read: who announces a Service, and (above) how full a pool is. One
  # writer, the speaker that allocates.
  - apiGroups: [metallb.io]
    resources: [servicel2statuses/status]
    verbs: [patch]
  - apiGroups: [metallb.io]
    resources: [servicel2statuses]
    verbs: [list, watch, create, delete]
  # Without BGP, objects that say somebody announces over it are removed.
  - apiGroups: [metallb.io]
    resources: [servicebgpstatuses]
    verbs: [list, watch, delete]
  # The name is that of the setting herald.services.config-map.
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [config]
    verbs: [list, watch]
  # The lease of the one allocator. create cannot be restricted to a name.
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [create]
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    resourceNames: [herald-allocator]
    verbs: [get, update]
  # Puts verdicts on dead nodes in one order, so that they never remove a Service's last endpoints.
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    resourceNames: [herald-dead-nodes]
    verbs: [patch]
  # Every speaker finds the others by their pods.
  - apiGroups: [""]
    resources: [pods]
    verbs: [list]
  # Whether another speaker follows where one ends; if not, it takes its routes away, and does not wait to be relieved.
  - apiGroups: [apps]
    resources: [daemonsets]
    verbs: [list]
  # The speakers create and renew their key, and publish the read-only token that is derived from it. create cannot be
  # restricted to a name.
  - apiGroups: [""]
    resources: [secrets]
    verbs: [create]
  - apiGroups: [""]
    resources: [secrets]
    resourceNames: [herald-speakers, herald-token]
    verbs: [get, update]
