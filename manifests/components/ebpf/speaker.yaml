# This is a JSON patch, because a strategic merge would replace the capabilities that other components have added.
- op: test
  path: /spec/template/spec/containers/0/name
  value: speaker
- op: add
  path: /spec/template/spec/containers/0/securityContext/capabilities/add/-
  value: BPF
# The program's tables are pinned below /sys/fs/bpf/herald, so that they outlive the pod.
- op: add
  path: /spec/template/spec/containers/0/volumeMounts/-
  value:
    name: bpf
    mountPath: /sys/fs/bpf
# The volume has no type and no mount propagation, so that the pod also starts on a node that has mounted nothing there.
- op: add
  path: /spec/template/spec/volumes/-
  value:
    name: bpf
    hostPath:
      path: /sys/fs/bpf
