# What MetalLB's Helm chart names differently or adds, as far as docs/migrating.md touches it. No pod of these workloads starts.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: frrconfigurations.frrk8s.metallb.io}
spec:
  group: frrk8s.metallb.io
  scope: Namespaced
  names: {plural: frrconfigurations, kind: FRRConfiguration}
  versions: [{name: v1beta1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata: {name: frr-k8s-validating-webhook-configuration}
---
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: metallb-speaker, namespace: metallb-system, labels: {app.kubernetes.io/name: metallb}}
spec:
  selector: {matchLabels: {app: speaker}}
  template:
    metadata: {labels: {app: speaker}}
    spec: {nodeSelector: {node: none}, containers: [{name: main, image: "localhost/box:1"}]}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: metallb-controller, namespace: metallb-system, labels: {app.kubernetes.io/name: metallb}}
spec:
  selector: {matchLabels: {app: controller}}
  template:
    metadata: {labels: {app: controller}}
    spec: {nodeSelector: {node: none}, containers: [{name: main, image: "localhost/box:1"}]}
---
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: metallb-frr-k8s, namespace: metallb-system, labels: {app.kubernetes.io/name: frr-k8s}}
spec:
  selector: {matchLabels: {app: frr-k8s}}
  template:
    metadata: {labels: {app: frr-k8s}}
    spec: {nodeSelector: {node: none}, containers: [{name: main, image: "localhost/box:1"}]}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: metallb-frr-k8s-statuscleaner, namespace: metallb-system, labels: {app.kubernetes.io/name: frr-k8s}}
spec:
  selector: {matchLabels: {app: frr-k8s-statuscleaner}}
  template:
    metadata: {labels: {app: frr-k8s-statuscleaner}}
    spec: {nodeSelector: {node: none}, containers: [{name: main, image: "localhost/box:1"}]}
