apiVersion: metallb.io/v1beta1
kind: IPAddressPool
metadata: {name: lan, namespace: herald-system}
spec:
  addresses: [192.168.1.210-192.168.1.213, "fd00:192:168:1::210/126", 192.168.16.0/20, "fd00:192:168:1::1:0/116"]
---
apiVersion: metallb.io/v1beta1
kind: L2Advertisement
metadata: {name: lan, namespace: herald-system}
spec: {ipAddressPools: [lan]}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: server}
spec:
  replicas: 3
  # This is the harder case for policy Local: each node is without a ready pod for a while.
  strategy: {rollingUpdate: {maxSurge: 0, maxUnavailable: 1}}
  selector: {matchLabels: {app: server}}
  template:
    metadata: {labels: {app: server}}
    spec:
      enableServiceLinks: false
      topologySpreadConstraints:
      - maxSkew: 1
        topologyKey: kubernetes.io/hostname
        whenUnsatisfiable: DoNotSchedule
        labelSelector: {matchLabels: {app: server}}
      containers:
      - name: server
        image: localhost/box:1
        # The servers of busybox have no UDP and accept too slowly, so the pod runs the machine's Perl.
        args: [-c, 'ln -s usr/lib usr/lib64 / && exec /usr/bin/perl -e "$SERVER"']
        env:
        - {name: NODE, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
        - {name: ADDRESSES, valueFrom: {fieldRef: {fieldPath: status.podIPs}}}
        - {name: SERVER, value: ${SERVER}}
        volumeMounts: [{name: usr, mountPath: /usr, readOnly: true}]
        # Without a share it starves beside a speaker that starts.
        resources: {requests: {cpu: 200m}}
        readinessProbe: {tcpSocket: {port: 80}, periodSeconds: 1, timeoutSeconds: 5}
        lifecycle: {preStop: {exec: {command: [sleep, "5"]}}}
      volumes: [{name: usr, hostPath: {path: /usr}}]
