# Lets the speaker load the eBPF program of the node rules, which keeps connections in a move where nftables cannot: with
# Cilium in place of kube-proxy, and on Talos. It has no effect without the component node-rules or spread.
#
# List it after the component frr-on-node, which replaces the list of capabilities.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - path: speaker.yaml
    target:
      kind: DaemonSet
      name: speaker
