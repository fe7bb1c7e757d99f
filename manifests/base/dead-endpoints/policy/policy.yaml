# Allows the speakers' service account only two changes to a pod's status: marking a pod on another node as not ready, and
# removing that mark. The policy deliberately has no parameter object. If that object were missing, the API server would
# reject the writes of every kubelet too.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: herald-dead-endpoints
  annotations:
    # Argo CD and Flux must not delete the policy, or the permission could outlive it. Alone, the policy has no effect.
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    kustomize.toolkit.fluxcd.io/prune: disabled
    argocd.argoproj.io/sync-wave: "-2"
  labels:
    app.kubernetes.io/name: herald
spec:
  # The defaults of this field are spelled out, or "kubectl apply" would report a change each time.
  matchConstraints:
    matchPolicy: Equivalent
    namespaceSelector: {}
    objectSelector: {}
    resourceRules:
      - apiGroups: [""]
        apiVersions: [v1]
        operations: [UPDATE]
        scope: "*"
        resources: [pods/status]
  matchConditions:
    # The condition matches in any namespace, because a kustomization can move the permission but not this expression.
    - name: a-speaker
      expression: "request.userInfo.username.endsWith(':speaker')"
  variables:
    - name: own
      expression: >-
        'authentication.kubernetes.io/node-name' in request.userInfo.extra
        ? request.userInfo.extra['authentication.kubernetes.io/node-name'][0] : ''
    - name: node
      expression: "has(object.spec.nodeName) ? object.spec.nodeName : ''"
    - name: was
      expression: "has(oldObject.status.conditions) ? oldObject.status.conditions : []"
    - name: is
      expression: "has(object.status.conditions) ? object.status.conditions : []"
    - name: withdrawn
      expression: >-
        variables.was.exists_one(c, c.type == 'Ready' && c.status == 'True') &&
        variables.is.exists_one(c,
          c.type == 'Ready' && c.status == 'False' && has(c.reason) && c.reason == 'HeraldNodeIsSilent')
    - name: takenBack
      expression: >-
        variables.was.exists_one(c,
          c.type == 'Ready' && c.status == 'False' && has(c.reason) && c.reason == 'HeraldNodeIsSilent') &&
        variables.is.exists_one(c, c.type == 'Ready' && c.status == 'True') &&
        variables.is.exists(c, c.type == 'ContainersReady' && c.status == 'True') &&
        (!has(object.spec.readinessGates) || object.spec.readinessGates.all(gate,
          variables.is.exists(c, c.type == gate.conditionType && c.status == 'True')))
  validations:
    - expression: >-
        variables.own != '' && variables.node != '' &&
        (variables.node != variables.own && variables.withdrawn || variables.takenBack)
      message: a speaker may only declare a pod of another node not ready, and take that back for a pod that is otherwise ready
    - expression: >-
        variables.is.size() == variables.was.size() &&
        variables.is.all(c, c.type == 'Ready' || c in variables.was)
      message: a speaker may change no condition but Ready
    # Compare the status key by key, so that the check also covers fields that later Kubernetes releases add.
    - expression: >-
        dyn(object.status).all(k, k == 'conditions' ||
          k in dyn(oldObject.status) && dyn(object.status)[k] == dyn(oldObject.status)[k]) &&
        dyn(oldObject.status).all(k, k in dyn(object.status))
      message: a speaker may change nothing else in a pod's status
    - expression: >-
        dyn(object.metadata).all(k, k in ['managedFields', 'resourceVersion', 'generation'] ||
          k in dyn(oldObject.metadata) && dyn(object.metadata)[k] == dyn(oldObject.metadata)[k]) &&
        dyn(oldObject.metadata).all(k, k == 'managedFields' || k in dyn(object.metadata))
      message: a speaker may change nothing in a pod's metadata
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: herald-dead-endpoints
  annotations:
    # Argo CD and Flux must not delete the binding, or the permission could outlive it. Alone, the binding has no effect.
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    kustomize.toolkit.fluxcd.io/prune: disabled
    argocd.argoproj.io/sync-wave: "-2"
  labels:
    app.kubernetes.io/name: herald
spec:
  policyName: herald-dead-endpoints
  validationActions: [Deny]
