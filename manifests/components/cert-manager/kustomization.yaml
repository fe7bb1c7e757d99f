# Makes the speakers use a key from cert-manager instead of generating their own. Install cert-manager first.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - certificate.yaml
patches:
  - path: speaker.yaml
