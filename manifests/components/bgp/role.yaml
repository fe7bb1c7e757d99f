# The additional permissions that BGP needs in Herald's own namespace.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: herald-speaker-bgp
  namespace: herald-system
  labels:
    app.kubernetes.io/name: herald
rules:
  # Herald reads the passwords of BGP sessions. A BGPPeer can name any Secret, so this rule cannot list their names.
  - apiGroups: [""]
    resources: [secrets]
    verbs: [get]
  # As in MetalLB, this ConfigMap holds additional lines of FRR configuration.
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [bgpextras]
    verbs: [get]
  # ServiceBGPStatuses show users which node announces a Service to which peers.
  - apiGroups: [metallb.io]
    resources: [servicebgpstatuses]
    verbs: [create]
  - apiGroups: [metallb.io]
    resources: [servicebgpstatuses/status]
    verbs: [patch]
