# Runs FRR in a DaemonSet of its own, so that its sessions outlive the speakers. Each daemon has its own container, so the
# kubelet restarts it if it exits. "bin/image frr" builds the image.
#
# Use it together with the component bgp.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - daemonset.yaml
patches:
  - path: speaker.yaml
