# Lets Services ask for spreading, and allows the speaker to write the necessary nftables rules on its node.
#
# List it after the component frr-on-node, which replaces the list of capabilities.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - path: speaker.yaml
    target:
      kind: DaemonSet
      name: speaker
