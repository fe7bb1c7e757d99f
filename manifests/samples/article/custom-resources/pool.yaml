# The same configuration in custom resources, which win over the ConfigMap where both exist.
# For a cluster without a pool: this replaces the pool "default" of bin/install, and renumbers its Services.
apiVersion: metallb.io/v1beta1
kind: IPAddressPool
metadata:
  name: default
  namespace: herald-system
spec:
  addresses:
    - 192.168.1.210-192.168.1.220
