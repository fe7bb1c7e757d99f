# The introductory configuration with a second pool, of IPv6 addresses.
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
      - name: default-v6
        protocol: layer2
        addresses:
          - fd00:192:168:1::210-fd00:192:168:1::220
