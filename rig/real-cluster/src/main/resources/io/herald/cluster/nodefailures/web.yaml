apiVersion: metallb.io/v1beta1
kind: IPAddressPool
metadata: {name: lan, namespace: herald-system}
spec: {addresses: [192.168.1.210/31, "fd00:192:168:1::210/127"]}
---
apiVersion: metallb.io/v1beta1
kind: L2Advertisement
metadata: {name: lan, namespace: herald-system}
---
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: web}
spec:
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      terminationGracePeriodSeconds: 1
      containers:
      - name: web
        image: localhost/box:1
        args: [-c, "nc -ll -p 7 -e cat & hostname >/www/index.html; exec httpd -f -h /www"]
        # Without a share it starves beside a speaker that starts.
        resources: {requests: {cpu: 300m}}
        readinessProbe: {httpGet: {port: 80}, periodSeconds: 2}
---
apiVersion: v1
kind: Service
metadata:
  name: web
  annotations: {metallb.io/loadBalancerIPs: "192.168.1.210,fd00:192:168:1::210"}
spec:
  type: LoadBalancer
  ipFamilyPolicy: RequireDualStack
  selector: {app: web}
  ports: [{name: http, port: 80}, {name: echo, port: 7}]
---
apiVersion: v1
kind: Service
metadata:
  name: web-local
  annotations: {metallb.io/loadBalancerIPs: "192.168.1.211,fd00:192:168:1::211"}
spec:
  type: LoadBalancer
  externalTrafficPolicy: Local
  ipFamilyPolicy: RequireDualStack
  selector: {app: web}
  ports: [{name: http, port: 80}, {name: echo, port: 7}]
