# The node rules with the eBPF program, as on Talos. The speakers' nft fails on the statement dup, as a kernel without that module does.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../../../../../../target/manifests/overlays/node-rules
components:
  - ../../../../../../target/manifests/components/ebpf
configMapGenerator:
  - name: without-dup
    namespace: herald-system
    files: [nft]
patches:
  - target: {kind: DaemonSet, name: speaker}
    patch: |-
      apiVersion: apps/v1
      kind: DaemonSet
      metadata: {name: speaker}
      spec:
        template:
          spec:
            containers:
              - name: speaker
                volumeMounts:
                  - {name: without-dup, mountPath: /usr/sbin/nft, subPath: nft}
                  - {name: nft, mountPath: /opt/nft}
                  - {name: busybox, mountPath: /opt/busybox}
            volumes:
              - {name: without-dup, configMap: {name: without-dup, defaultMode: 0755}}
              - {name: nft, hostPath: {path: /usr/sbin/nft}}
              - {name: busybox, hostPath: {path: /bin/busybox}}
