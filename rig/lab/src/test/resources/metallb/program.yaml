# What runs MetalLB and what it may do, as far as Herald's manifests or docs/migrating.md touch it.
apiVersion: v1
kind: Namespace
metadata:
  name: metallb-system
  labels: {pod-security.kubernetes.io/enforce: privileged}
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: speaker, namespace: metallb-system, labels: {app: metallb}}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: "metallb-system:speaker", labels: {app: metallb}}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: "metallb-system:speaker"}
subjects: [{kind: ServiceAccount, name: speaker, namespace: metallb-system}]
---
# Lets both accounts read every Secret of the namespace.
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: pod-lister, namespace: metallb-system, labels: {app: metallb}}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: pod-lister}
subjects:
  - {kind: ServiceAccount, name: speaker, namespace: metallb-system}
  - {kind: ServiceAccount, name: controller, namespace: metallb-system}
---
# Of the days of the ConfigMap: lets both read every ConfigMap of the namespace.
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: config-watcher, namespace: metallb-system, labels: {app: metallb}}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: config-watcher}
subjects:
  - {kind: ServiceAccount, name: speaker, namespace: metallb-system}
  - {kind: ServiceAccount, name: controller, namespace: metallb-system}
---
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: speaker, namespace: metallb-system, labels: {app: metallb, component: speaker}}
spec:
  selector: {matchLabels: {app: metallb, component: speaker}}
  template:
    metadata: {labels: {app: metallb, component: speaker}}
    spec:
      serviceAccountName: speaker
      hostNetwork: true
      containers: [{name: speaker, image: "quay.io/metallb/speaker:v0.16.1"}]
---
apiVersion: v1
kind: Service
metadata: {name: metallb-webhook-service, namespace: metallb-system}
spec:
  selector: {component: controller}
  ports: [{port: 443, targetPort: 9443}]
---
apiVersion: v1
kind: Secret
metadata: {name: metallb-webhook-cert, namespace: metallb-system}
---
apiVersion: v1
kind: Secret
metadata: {name: memberlist, namespace: metallb-system}
data: {secretkey: bm90IHNlY3JldA==}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata: {name: metallb-webhook-configuration}
webhooks:
  - name: ipaddresspoolvalidationwebhook.metallb.io
    admissionReviewVersions: [v1]
    failurePolicy: Fail
    sideEffects: None
    clientConfig:
      service: {namespace: metallb-system, name: metallb-webhook-service, path: /validate}
    rules:
      - {apiGroups: [metallb.io], apiVersions: [v1beta1], operations: [CREATE, UPDATE], resources: [ipaddresspools]}
