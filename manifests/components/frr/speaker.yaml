apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: speaker
  namespace: herald-system
spec:
  template:
    metadata:
      labels:
        herald.io/uses-frr: "true"
    spec:
      containers:
        - name: speaker
          env:
            - name: HERALD_BGP_FRR_SOCKETS
              value: /run/herald-frr
            - name: HERALD_BGP_EXCLUSIVE
              value: "true"
          # SELinux lets only this type open the sockets of another pod.
          securityContext:
            seLinuxOptions:
              type: spc_t
          volumeMounts:
            - name: frr
              mountPath: /run/herald-frr
      volumes:
        - name: frr
          hostPath:
            path: /run/herald-frr
            type: DirectoryOrCreate
