# The speakers use the host network and raw sockets, which only the Pod Security level "privileged" allows.
apiVersion: v1
kind: Namespace
metadata:
  name: herald-system
  annotations:
    # These annotations keep Argo CD and Flux from pruning the namespace, which would delete the pools in it.
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    kustomize.toolkit.fluxcd.io/prune: disabled
  labels:
    app.kubernetes.io/name: herald
    pod-security.kubernetes.io/enforce: privileged
    pod-security.kubernetes.io/audit: privileged
    pod-security.kubernetes.io/warn: privileged
