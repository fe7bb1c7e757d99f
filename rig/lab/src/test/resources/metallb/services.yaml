# Services as MetalLB's controller wrote them: the address, and the pool under the prefix of its time.
apiVersion: v1
kind: Service
metadata:
  name: web
  namespace: default
  annotations: {metallb.io/ip-allocated-from-pool: lan}
spec: {type: LoadBalancer, selector: {app: nginx}, ports: [{port: 8080, targetPort: 80}]}
status: {loadBalancer: {ingress: [{ip: 192.168.1.215, ipMode: VIP}]}}
---
apiVersion: v1
kind: Service
metadata:
  name: pinned
  namespace: default
  annotations: {metallb.io/ip-allocated-from-pool: lan}
spec: {type: LoadBalancer, selector: {app: nginx}, ports: [{port: 8080, targetPort: 80}], loadBalancerIP: 192.168.1.219}
status: {loadBalancer: {ingress: [{ip: 192.168.1.219, ipMode: VIP}]}}
---
apiVersion: v1
kind: Service
metadata:
  name: asked
  namespace: default
  annotations: {metallb.io/address-pool: reserved, metallb.io/ip-allocated-from-pool: reserved}
spec: {type: LoadBalancer, selector: {app: nginx}, ports: [{port: 8080, targetPort: 80}]}
status: {loadBalancer: {ingress: [{ip: 192.168.1.230, ipMode: VIP}]}}
---
apiVersion: v1
kind: Service
metadata:
  name: shared-a
  namespace: default
  annotations: {metallb.universe.tf/allow-shared-ip: k, metallb.io/ip-allocated-from-pool: lan}
spec: {type: LoadBalancer, selector: {app: nginx}, ports: [{port: 80, targetPort: 80}]}
status: {loadBalancer: {ingress: [{ip: 192.168.1.212, ipMode: VIP}]}}
---
apiVersion: v1
kind: Service
metadata:
  name: shared-b
  namespace: default
  annotations: {metallb.universe.tf/allow-shared-ip: k, metallb.io/ip-allocated-from-pool: lan}
spec: {type: LoadBalancer, selector: {app: nginx}, ports: [{port: 443, targetPort: 80}]}
status: {loadBalancer: {ingress: [{ip: 192.168.1.212, ipMode: VIP}]}}
---
apiVersion: v1
kind: Service
metadata:
  name: dual
  namespace: default
  annotations: {metallb.io/address-pool: both, metallb.io/ip-allocated-from-pool: both}
spec:
  type: LoadBalancer
  selector: {app: nginx}
  ports: [{port: 8080, targetPort: 80}]
  ipFamilyPolicy: RequireDualStack
  ipFamilies: [IPv4, IPv6]
status: {loadBalancer: {ingress: [{ip: 192.168.1.241, ipMode: VIP}, {ip: "fd00:192:168:1::241", ipMode: VIP}]}}
---
# Upgraded from a release with the old prefix, which never removes the old copy.
apiVersion: v1
kind: Service
metadata:
  name: upgraded
  namespace: default
  annotations: {metallb.universe.tf/ip-allocated-from-pool: lan, metallb.io/ip-allocated-from-pool: lan}
spec: {type: LoadBalancer, selector: {app: nginx}, ports: [{port: 8080, targetPort: 80}]}
status: {loadBalancer: {ingress: [{ip: 192.168.1.213, ipMode: VIP}]}}
---
# Of a release before the new prefix.
apiVersion: v1
kind: Service
metadata:
  name: older
  namespace: default
  annotations: {metallb.universe.tf/ip-allocated-from-pool: lan}
spec: {type: LoadBalancer, selector: {app: nginx}, ports: [{port: 8080, targetPort: 80}]}
status: {loadBalancer: {ingress: [{ip: 192.168.1.214, ipMode: VIP}]}}
