apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: herald-dead-endpoints
  annotations:
    # The sync wave makes Argo CD create this binding only after the admission policy that restricts it.
    argocd.argoproj.io/sync-wave: "1"
  labels:
    app.kubernetes.io/name: herald
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: herald-dead-endpoints
subjects:
  - kind: ServiceAccount
    name: speaker
    namespace: herald-system
