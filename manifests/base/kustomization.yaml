# Herald in a namespace of its own. kubectl apply -k installs it; kubectl kustomize shows it.
# Nothing here needs a newer kubectl than 1.20, which is Debian 12's.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - namespace.yaml
  - crds/ipaddresspools.yaml
  - crds/l2advertisements.yaml
  - crds/bgppeers.yaml
  - crds/bgpadvertisements.yaml
  - crds/bfdprofiles.yaml
  - crds/communities.yaml
  - crds/servicel2statuses.yaml
  - crds/servicebgpstatuses.yaml
  - crds/configurationstates.yaml
  - rbac/service-account.yaml
  - rbac/cluster-role.yaml
  - rbac/cluster-role-binding.yaml
  - rbac/role.yaml
  - rbac/role-binding.yaml
  - rbac/viewer-cluster-role.yaml
  - rbac/viewer-role.yaml
  - service.yaml
  - daemonset.yaml
