# Both addresses of a dual-stack Service come from one pool, so the pool has both families.
# For a cluster without a pool: this replaces the pool "default" of bin/install, and renumbers its Services.
apiVersion: metallb.io/v1beta1
kind: IPAddressPool
metadata:
  name: default
  namespace: herald-system
spec:
  addresses:
    - 192.168.1.210-192.168.1.220
    - fd00:192:168:1::210-fd00:192:168:1::220
