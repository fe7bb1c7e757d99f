# Has every Service of Kubernetes' tests ask for spreading, also those that become load balancers later.
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicy
metadata: {name: spread-all}
spec:
  matchConstraints:
    namespaceSelector:
      matchExpressions: [{key: e2e-framework, operator: Exists}]
    resourceRules:
      - {apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [services]}
  reinvocationPolicy: Never
  mutations:
    - patchType: ApplyConfiguration
      applyConfiguration:
        expression: >
          Object{metadata: Object.metadata{annotations: {"herald.io/spread": "true"}}}
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicyBinding
metadata: {name: spread-all}
spec: {policyName: spread-all}
