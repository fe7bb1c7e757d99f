# The objects of the hook that tests Herald before it replaces MetalLB. templates/_migration.tpl completes them.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: herald-preflight
  namespace: herald-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: herald-preflight
  namespace: herald-system
rules:
  - apiGroups: [apps]
    resources: [daemonsets]
    verbs: [get, create]
  - apiGroups: [apps]
    resources: [daemonsets]
    resourceNames: [herald-test]
    verbs: [delete]
  - apiGroups: [""]
    resources: [configmaps, events, pods]
    verbs: [list]
  - apiGroups: [""]
    resources: [pods/log, serviceaccounts]
    verbs: [get]
  - apiGroups: [metallb.io]
    resources: [ipaddresspools, l2advertisements, bgppeers, bgpadvertisements, bfdprofiles, communities]
    verbs: [list]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: herald-preflight
  namespace: herald-system
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: herald-preflight
subjects:
  - kind: ServiceAccount
    name: herald-preflight
    namespace: herald-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: herald-preflight
rules:
  - apiGroups: [""]
    resources: [nodes]
    verbs: [list]
  - apiGroups: [apiextensions.k8s.io]
    resources: [customresourcedefinitions]
    resourceNames: [bgppeers.metallb.io]
    verbs: [get, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: herald-preflight
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: herald-preflight
subjects:
  - kind: ServiceAccount
    name: herald-preflight
    namespace: herald-system
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: herald-preflight
  namespace: herald-system
---
apiVersion: batch/v1
kind: Job
metadata:
  name: herald-preflight
  namespace: herald-system
spec:
  backoffLimit: 0
  # The Job ends before Helm's default timeout of five minutes, also if its own image cannot be pulled.
  activeDeadlineSeconds: 280
  ttlSecondsAfterFinished: 3600
  template:
    spec:
      restartPolicy: Never
      serviceAccountName: herald-preflight
      # MetalLB's chart can deny all traffic of the namespace's other pods.
      hostNetwork: true
      enableServiceLinks: false
      containers:
        - name: preflight
          args: [preflight, -f, /run/preflight/manifests.json]
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
            seccompProfile:
              type: RuntimeDefault
          volumeMounts:
            - name: tmp
              mountPath: /tmp
            - name: manifests
              mountPath: /run/preflight
      volumes:
        - name: tmp
          emptyDir: {}
        - name: manifests
          configMap:
            name: herald-preflight
