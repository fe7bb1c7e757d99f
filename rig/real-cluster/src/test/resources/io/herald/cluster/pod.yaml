apiVersion: v1
kind: Pod
metadata: {name: ${NAME}, labels: {${LABELS}}}
spec:
  nodeName: ${NODE}
  restartPolicy: Never
  terminationGracePeriodSeconds: 1
  enableServiceLinks: false
  automountServiceAccountToken: false
  containers:
  - name: server
    image: localhost/box:1
    # Only the first start is quick. After a reboot, the server needs 150 s.
    args: [-c, 'mkdir /state/started || sleep 150; ln -s usr/lib usr/lib64 / && exec /usr/bin/perl -e "$SERVER"']
    env:
    - {name: NODE, value: ${NODE}}
    - {name: SERVER, value: ${SERVER}}
    volumeMounts: [{name: usr, mountPath: /usr, readOnly: true}, {name: state, mountPath: /state}]
    resources: {requests: {cpu: 100m}}
  volumes: [{name: usr, hostPath: {path: /usr}}, {name: state, emptyDir: {}}]
