apiVersion: metallb.io/v1beta1
kind: IPAddressPool
metadata: {name: tenant, namespace: herald-system}
spec: {addresses: [192.168.1.212/32], autoAssign: false}
---
apiVersion: v1
kind: Namespace
metadata: {name: tenant}
---
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: app, namespace: tenant}
spec:
  selector: {matchLabels: {app: app}}
  template:
    metadata: {labels: {app: app}}
    spec:
      terminationGracePeriodSeconds: 1
      containers:
      - name: app
        image: localhost/box:1
        # The server is not the first process, which could not be stopped from inside.
        args: [-c, "httpd -f -h /www & echo $! >/www/pid; while sleep 1000; do :; done"]
