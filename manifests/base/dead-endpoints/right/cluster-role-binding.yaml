apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: herald-dead-endpoints
  annotations:
    # The sync wave makes Argo CD create this binding after the admission policy that restricts it, and before the DaemonSet.
    # A later wave would wait for the speakers, so a bad update could not be reverted.
    argocd.argoproj.io/sync-wave: "-1"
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
