apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: herald-allocator-only
  labels:
    app.kubernetes.io/name: herald
spec:
  # Errors are ignored, so that a problem with the parameter object cannot keep other controllers from writing a status.
  failurePolicy: Ignore
  # The allocator publishes its node's name in a ConfigurationState. The Lease has that name too, but the API server keeps
  # using a stale copy of the Lease after the policy is removed and installed again.
  paramKind:
    apiVersion: metallb.io/v1beta1
    kind: ConfigurationState
  matchConstraints:
    resourceRules:
      - apiGroups: [""]
        apiVersions: [v1]
        operations: [UPDATE]
        resources: [services/status]
  matchConditions:
    - name: a-speaker
      expression: request.userInfo.username == 'system:serviceaccount:' + params.metadata.namespace + ':speaker'
  variables:
    # This list holds the allocator's node. It is empty, which allows all writes, until an allocator has published it.
    - name: allocating
      expression: >-
        has(params.status) && has(params.status.conditions) ?
        params.status.conditions.filter(c, c.type == 'allocating').map(c, c.message) : []
  validations:
    - expression: >-
        variables.allocating.size() == 0 ||
        'authentication.kubernetes.io/node-name' in request.userInfo.extra &&
        request.userInfo.extra['authentication.kubernetes.io/node-name'][0] in variables.allocating
      messageExpression: >-
        'only the speaker on ' + variables.allocating[0] + ' allocates'
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: herald-allocator-only
  labels:
    app.kubernetes.io/name: herald
spec:
  policyName: herald-allocator-only
  paramRef:
    name: controller
    namespace: herald-system
    parameterNotFoundAction: Allow
  validationActions: [Deny]
