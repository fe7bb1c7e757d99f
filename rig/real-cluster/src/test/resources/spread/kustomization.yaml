# The overlay spread of the built image, with virtual MAC addresses allowed in the pool "lan".
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../../../../../../target/manifests/overlays/spread
patches:
  - target: {kind: DaemonSet, name: speaker}
    patch: |-
      - op: add
        path: /spec/template/spec/containers/0/env/-
        value: {name: HERALD_VIRTUAL_MACS_POOLS, value: lan}
