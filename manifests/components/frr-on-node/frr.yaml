apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: speaker
  namespace: herald-system
spec:
  template:
    spec:
      containers:
        - name: speaker
          env:
            - name: HERALD_BGP_FRR_SOCKETS
              value: /run/frr
          volumeMounts:
            - name: frr
              mountPath: /run/frr
          securityContext:
            capabilities:
              # The speaker needs DAC_OVERRIDE to open FRR's sockets. They belong to FRR's user and group, whose IDs differ
              # from node to node.
              add: [NET_RAW, DAC_OVERRIDE]
      volumes:
        # The pod does not start on a node that lacks this directory.
        - name: frr
          hostPath:
            path: /var/run/frr
            type: Directory
