# The introductory configuration, in the format of MetalLB 0.9: one pool, announced on layer 2.
apiVersion: v1
kind: ConfigMap
metadata:
  name: config
  namespace: herald-system
data:
  config: |
    address-pools:
      - name: default
        protocol: layer2
        addresses:
          - 192.168.1.210-192.168.1.220
