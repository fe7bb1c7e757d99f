# For nodes that run an FRR of their own, as a package or as another DaemonSet, with its sockets in
# /var/run/frr. Herald adds its neighbors and prefixes to what that FRR has, and touches nothing else.
#
# Goes with the component bgp.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - path: frr.yaml
