# These objects have only names, which is enough to delete them. The permission herald-dead-endpoints is deleted before the
# admission policy that restricts it. The policy herald-keep-pools stays with the pools.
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
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: speaker
  namespace: herald-system
---
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: herald-frr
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
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: herald-dead-endpoints
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: herald-dead-endpoints
