# What Kubernetes' tests need from the cluster, in the namespaces that they make.

# Some tests reach a Service by its name, and the cluster has no DNS. So a new pod gets the Services of its namespace
# into its /etc/hosts.
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicy
metadata: {name: service-names}
spec:
  paramKind: {apiVersion: v1, kind: Service}
  matchConstraints:
    namespaceSelector:
      matchExpressions: [{key: e2e-framework, operator: Exists}]
    resourceRules:
      - {apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}
  reinvocationPolicy: Never
  mutations:
    - patchType: JSONPatch
      jsonPatch:
        expression: >
          (has(object.spec.hostAliases) ? [] : [JSONPatch{op: "add", path: "/spec/hostAliases", value: []}]) +
          [JSONPatch{op: "add", path: "/spec/hostAliases/-",
            value: Object.spec.hostAliases{ip: params.spec.clusterIP, hostnames: [params.metadata.name]}}]
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicyBinding
metadata: {name: service-names}
spec:
  policyName: service-names
  paramRef: {selector: {}, parameterNotFoundAction: Allow}
---
# The test "should only target nodes with endpoints" asks for its Service's health at every address of a node. These
# nodes have IPv6 addresses too, where kube-proxy answers only for a Service that has that family.
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicy
metadata: {name: dual-stack}
spec:
  matchConstraints:
    namespaceSelector:
      matchExpressions: [{key: e2e-framework, operator: Exists}]
    resourceRules:
      - apiGroups: [""]
        apiVersions: [v1]
        operations: [CREATE]
        resources: [services]
        resourceNames: [external-local-nodes]
  reinvocationPolicy: Never
  mutations:
    - patchType: ApplyConfiguration
      applyConfiguration:
        expression: >
          Object{spec: Object.spec{ipFamilyPolicy: "PreferDualStack"}}
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicyBinding
metadata: {name: dual-stack}
spec: {policyName: dual-stack}
---
# The pods of the rolling updates have no readiness probe, and so refuse connections until they listen. Without a share
# of the processor, that takes many seconds on a busy machine.
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicy
metadata: {name: processor-share}
spec:
  matchConstraints:
    objectSelector:
      matchLabels: {name: test-lb-rolling-update}
    resourceRules:
      - {apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}
  reinvocationPolicy: Never
  mutations:
    - patchType: JSONPatch
      jsonPatch:
        expression: >
          [JSONPatch{op: "add", path: "/spec/containers/0/resources", value: {"requests": {"cpu": "300m"}}}]
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicyBinding
metadata: {name: processor-share}
spec: {policyName: processor-share}
