# Installs Herald in the namespace herald-system. Apply it with "kubectl apply -k", or view it with "kubectl kustomize".
# This kustomization must work with kubectl 1.20, which is the version in Debian 12.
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
  - keep-pools/policy.yaml
  - dead-endpoints/policy/policy.yaml
  - dead-endpoints/right/cluster-role.yaml
  - dead-endpoints/right/cluster-role-binding.yaml
  - service.yaml
  - daemonset.yaml
