# This is a JSON patch, because a strategic merge would replace the capabilities that other components have added.
- op: test
  path: /spec/template/spec/containers/0/name
  value: speaker
- op: add
  path: /spec/template/spec/containers/0/securityContext/capabilities/add/-
  value: NET_ADMIN
- op: add
  path: /spec/template/spec/containers/0/env/-
  value:
    name: HERALD_SPREAD_ENABLED
    value: "true"
