apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: herald-dead-endpoints
  annotations:
    argocd.argoproj.io/sync-wave: "-1"
  labels:
    app.kubernetes.io/name: herald
rules:
  - apiGroups: [""]
    resources: [pods/status]
    verbs: [patch]
