# These objects have only names, which is enough to delete them. The admission policy herald-dead-endpoints is not listed,
# because kubectl would fail on its kind before Kubernetes 1.30. That policy has no effect without the permission that it
# restricts, which is deleted first. The chart names that permission herald-mark-pods.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: herald-dead-endpoints
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: herald-dead-endpoints
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: herald-mark-pods
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: herald-mark-pods
---
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: speaker
  namespace: herald-system
---
apiVersion: v1
kind: Service
metadata:
  name: herald-management
  namespace: herald-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: herald-speaker
  namespace: herald-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: herald-speaker-bgp
  namespace: herald-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: herald-speaker-scc
  namespace: herald-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: herald-speaker
  namespace: herald-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: herald-speaker-bgp
  namespace: herald-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: herald-speaker
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: herald-speaker
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: herald-viewer
  namespace: herald-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: herald-viewer
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: speaker
  namespace: herald-system
