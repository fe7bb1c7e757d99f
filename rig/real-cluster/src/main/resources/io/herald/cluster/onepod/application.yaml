apiVersion: apps/v1
kind: Deployment
metadata: {name: one-pod}
spec:
  replicas: 1
  strategy: {type: Recreate}
  selector: {matchLabels: {app: one-pod}}
  template:
    metadata: {labels: {app: one-pod}}
    spec:
      enableServiceLinks: false
      terminationGracePeriodSeconds: 1
      # The pod starts on the same node in every run, and a drain can still move it.
      affinity:
        nodeAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
          - weight: 100
            preference: {matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [${HOME}]}]}
      containers:
      - name: server
        image: localhost/box:1
        args: [-c, 'ln -s usr/lib usr/lib64 / && exec /usr/bin/perl -e "$SERVER"']
        env:
        - {name: NODE, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
        - {name: SERVER, value: ${SERVER}}
        volumeMounts: [{name: usr, mountPath: /usr, readOnly: true}]
        resources: {requests: {cpu: 100m}}
        readinessProbe: {httpGet: {path: /, port: 80}, periodSeconds: 1, timeoutSeconds: 5}
      volumes: [{name: usr, hostPath: {path: /usr}}]
---
apiVersion: v1
kind: Service
metadata: {name: one-pod}
spec:
  type: LoadBalancer
  ipFamilyPolicy: RequireDualStack
  selector: {app: one-pod}
  ports: [{name: web, port: 80}, {name: echo, port: 7}, {name: stream, port: 8}]
---
apiVersion: v1
kind: Service
metadata: {name: one-pod-pinned, annotations: {herald.io/preferred-node: ${ELSEWHERE}}}
spec:
  type: LoadBalancer
  ipFamilyPolicy: RequireDualStack
  selector: {app: one-pod}
  ports: [{name: web, port: 80}, {name: echo, port: 7}, {name: stream, port: 8}]
