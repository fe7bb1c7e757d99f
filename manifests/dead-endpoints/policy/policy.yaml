# What the speakers' account may do to a pod's status: declare a pod of another node not ready, take such a mark back,
# and nothing else. There is no parameter object on purpose: were it missing, the API server would
# refuse every kubelet's writes, too.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: herald-dead-endpoints
  annotations:
    # Argo CD and Flux must not delete this, or the permission could outlive it. Alone it has no effect.
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    kustomize.toolkit.fluxcd.io/prune: disabled
  labels:
    app.kubernetes.io/name: herald
spec:
  matchConstraints:
    resourceRules:
      - apiGroups: [""]
        apiVersions: [v1]
        operations: [UPDATE]
        resources: [pods/status]
  matchConditions:
    - name: a-speaker
      expression: >-
        request.userInfo.username in
        ['system:serviceaccount:herald-system:speaker', 'system:serviceaccount:metallb-system:speaker']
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
    # By key, so that this holds for fields of later Kubernetes releases as well.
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
    # Argo CD and Flux must not delete this, or the permission could outlive it. Alone it has no effect.
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    kustomize.toolkit.fluxcd.io/prune: disabled
  labels:
    app.kubernetes.io/name: herald
spec:
  policyName: herald-dead-endpoints
  validationActions: [Deny]
