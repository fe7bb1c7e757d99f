apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: herald-keep-pools
  labels:
    app.kubernetes.io/name: herald
spec:
  # The API server evaluates the policy once for each pool, so it allows every deletion if there are no pools.
  paramKind:
    apiVersion: metallb.io/v1beta1
    kind: IPAddressPool
  # The policy fails if the IPAddressPool CRD is missing. That is ignored, because there are then no pools to protect.
  failurePolicy: Ignore
  # The defaults of this field are spelled out, or "kubectl apply" would report a change each time.
  matchConstraints:
    matchPolicy: Equivalent
    namespaceSelector: {}
    objectSelector: {}
    resourceRules:
      - apiGroups: [apiextensions.k8s.io]
        apiVersions: [v1]
        operations: [DELETE]
        scope: "*"
        resources: [customresourcedefinitions]
        resourceNames:
          - ipaddresspools.metallb.io
          - l2advertisements.metallb.io
          - bgppeers.metallb.io
          - bgpadvertisements.metallb.io
          - bfdprofiles.metallb.io
          - communities.metallb.io
      - apiGroups: [""]
        apiVersions: [v1]
        operations: [DELETE]
        scope: "*"
        resources: [namespaces]
        resourceNames: [herald-system, metallb-system]
  validations:
    - expression: >-
        request.resource.resource == 'namespaces' && request.name != params.metadata.namespace
      messageExpression: >-
        'the pool ' + params.metadata.name + ' and all other configuration would go with it; to remove Herald alone, ' +
        'kubectl delete -k manifests/uninstall; to delete it all, first delete the pools. Deleting the manifests ' +
        'also deletes this policy, so a second attempt would succeed'
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: herald-keep-pools
  labels:
    app.kubernetes.io/name: herald
spec:
  policyName: herald-keep-pools
  paramRef:
    namespace: herald-system
    selector: {}
    parameterNotFoundAction: Allow
  validationActions: [Deny]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: herald-keep-pools-of-metallb
  labels:
    app.kubernetes.io/name: herald
spec:
  policyName: herald-keep-pools
  paramRef:
    namespace: metallb-system
    selector: {}
    parameterNotFoundAction: Allow
  validationActions: [Deny]
