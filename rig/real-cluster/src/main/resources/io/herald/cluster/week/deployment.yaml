apiVersion: apps/v1
kind: Deployment
metadata: {name: ${APP}-${TRACK}}
spec:
  replicas: ${REPLICAS}
  strategy: {type: ${STRATEGY}, rollingUpdate: null}
  selector: {matchLabels: {app: ${APP}, track: ${TRACK}}}
  template:
    metadata: {labels: {app: ${APP}, track: ${TRACK}, revision: "${REVISION}"}}
    spec:
      enableServiceLinks: false
      automountServiceAccountToken: false
      nodeSelector: {kubernetes.io/os: linux${NODE}}
      containers:
      - name: server
        image: localhost/box:1
        args: [-c, 'ln -s usr/lib usr/lib64 / && exec /usr/bin/perl -e "$SERVER"']
        env:
        - {name: NODE, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
        - {name: ADDRESSES, valueFrom: {fieldRef: {fieldPath: status.podIPs}}}
        - {name: SERVER, value: ${SERVER}}
        # The Services refer to these names, so they send nothing to a job that has only the same labels.
        ports: [{name: tcp, containerPort: 7}, {name: udp, containerPort: 7, protocol: UDP}]
        volumeMounts: [{name: usr, mountPath: /usr, readOnly: true}]
        readinessProbe: {tcpSocket: {port: 80}, initialDelaySeconds: ${STARTUP}, periodSeconds: 1, timeoutSeconds: 5}
        lifecycle: {preStop: {exec: {command: [sleep, "${PRE_STOP}"]}}}
      volumes: [{name: usr, hostPath: {path: /usr}}]
