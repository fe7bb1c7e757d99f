# Herald that spreads the Services with the annotation herald.io/spread over all nodes.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../../base
components:
  - ../../components/spread
