# Connects each speaker to an FRR that already runs on its node, from a package or another DaemonSet, with its sockets in
# /var/run/frr. Herald adds its neighbors and prefixes to that FRR's configuration, and changes nothing else.
#
# Use it together with the component bgp.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - path: frr.yaml
