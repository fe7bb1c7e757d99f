# Lets the speakers mark pods on dead nodes as not ready. The policy in ../policy restricts this permission.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - cluster-role.yaml
  - cluster-role-binding.yaml
