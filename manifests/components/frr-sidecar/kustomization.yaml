# Runs FRR in each speaker's pod. Each daemon has its own container, so the kubelet restarts it if it exits. The speaker
# configures the daemons through their sockets, which are in a shared in-memory volume. "bin/image frr" builds the image.
#
# Use it together with the component bgp.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - path: frr.yaml
