# Custom resources of every kind, as MetalLB 0.16 and its users leave them, with its schemas' defaults.
apiVersion: metallb.io/v1beta1
kind: IPAddressPool
metadata: {name: lan, namespace: metallb-system}
spec: {addresses: [192.168.1.210-192.168.1.220], autoAssign: true, avoidBuggyIPs: false}
---
apiVersion: metallb.io/v1beta1
kind: IPAddressPool
metadata: {name: reserved, namespace: metallb-system}
spec: {addresses: [192.168.1.230/32], autoAssign: false, avoidBuggyIPs: false}
---
apiVersion: metallb.io/v1beta1
kind: IPAddressPool
metadata: {name: both, namespace: metallb-system}
spec:
  addresses: [192.168.1.240-192.168.1.243, "fd00:192:168:1::240-fd00:192:168:1::243"]
  autoAssign: false
  avoidBuggyIPs: false
---
apiVersion: metallb.io/v1beta1
kind: L2Advertisement
metadata: {name: all, namespace: metallb-system}
---
apiVersion: metallb.io/v1beta2
kind: BGPPeer
metadata: {name: router, namespace: metallb-system}
spec: {myASN: 64500, peerASN: 64501, peerAddress: 192.168.1.1, peerPort: 179, bfdProfile: quick}
---
apiVersion: metallb.io/v1beta1
kind: BGPAdvertisement
metadata: {name: reserved, namespace: metallb-system}
spec: {ipAddressPools: [reserved], communities: [nothing-beyond], aggregationLength: 32}
---
apiVersion: metallb.io/v1beta1
kind: BFDProfile
metadata: {name: quick, namespace: metallb-system}
spec: {receiveInterval: 300, transmitInterval: 300}
---
apiVersion: metallb.io/v1beta1
kind: Community
metadata: {name: ours, namespace: metallb-system}
spec: {communities: [{name: nothing-beyond, value: "65535:65282"}]}
---
apiVersion: metallb.io/v1beta1
kind: ServiceL2Status
metadata:
  name: l2-web
  namespace: metallb-system
  labels: {metallb.io/node: k8s-node, metallb.io/service-name: web, metallb.io/service-namespace: default}
  ownerReferences: [{apiVersion: v1, kind: Pod, name: speaker-7m2kd, uid: 0d4ab67e-5b6c-4a1c-9a59-6f5d7c1b2a10}]
status: {node: k8s-node, serviceName: web, serviceNamespace: default}
---
# Of a Service that was deleted while its node was down.
apiVersion: metallb.io/v1beta1
kind: ServiceL2Status
metadata:
  name: l2-gone
  namespace: metallb-system
  labels: {metallb.io/node: k8s-old, metallb.io/service-name: gone, metallb.io/service-namespace: default}
  ownerReferences: [{apiVersion: v1, kind: Pod, name: speaker-x9w4c, uid: 7c9e4f0a-1d0f-4c6f-8f3e-2b7a9d5e4c11}]
status: {node: k8s-old, serviceName: gone, serviceNamespace: default}
---
apiVersion: metallb.io/v1beta1
kind: ServiceBGPStatus
metadata:
  name: bgp-asked
  namespace: metallb-system
  labels: {metallb.io/node: k8s-node, metallb.io/service-name: asked, metallb.io/service-namespace: default}
  ownerReferences: [{apiVersion: v1, kind: Pod, name: speaker-7m2kd, uid: 0d4ab67e-5b6c-4a1c-9a59-6f5d7c1b2a10}]
status: {node: k8s-node, serviceName: asked, serviceNamespace: default, peers: [router]}
---
apiVersion: metallb.io/v1beta1
kind: ConfigurationState
metadata:
  name: controller
  namespace: metallb-system
  labels: {metallb.io/component-type: controller}
  ownerReferences: [{apiVersion: v1, kind: Pod, name: controller-5f4d9, uid: 4e0c2e8b-6a5d-4b57-8a11-0d9c8e7f6a12}]
status:
  result: Valid
  conditions:
    - {type: poolReconcilerValid, status: "True", reason: Reconciled, message: "", lastTransitionTime: "2026-07-01T10:00:00Z"}
---
apiVersion: metallb.io/v1beta1
kind: ConfigurationState
metadata:
  name: speaker-k8s-node
  namespace: metallb-system
  labels: {metallb.io/component-type: speaker, metallb.io/node-name: k8s-node}
  ownerReferences: [{apiVersion: v1, kind: Pod, name: speaker-7m2kd, uid: 0d4ab67e-5b6c-4a1c-9a59-6f5d7c1b2a10}]
status:
  result: Valid
  conditions:
    - {type: configReconcilerValid, status: "True", reason: Reconciled, message: "", lastTransitionTime: "2026-07-01T10:00:00Z"}
