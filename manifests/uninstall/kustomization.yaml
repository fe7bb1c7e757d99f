# Lists the objects to delete in order to remove Herald but keep its configuration. The Namespace stays, with its pools,
# ConfigMaps and Secrets. The CRDs stay too, because deleting them would delete every pool.
#
#   kubectl delete --ignore-not-found -k manifests/uninstall
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - objects.yaml
