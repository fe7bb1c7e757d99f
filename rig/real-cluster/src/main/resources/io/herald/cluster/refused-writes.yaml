apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata:
  name: refused-writes
webhooks:
  - name: ${NAME}
    clientConfig:
      # Nothing listens on this port in the API server's network namespace.
      url: https://127.0.0.1:9/
    rules:
      - operations: [CREATE, UPDATE]
        scope: Namespaced
        apiGroups: ["*"]
        apiVersions: ["*"]
        resources: ["*"]
    # Policy engines exempt these namespaces so that Kubernetes itself keeps working.
    namespaceSelector:
      matchExpressions:
        - key: kubernetes.io/metadata.name
          operator: NotIn
          values: [kube-system, kube-node-lease]
    failurePolicy: Fail
    sideEffects: None
    admissionReviewVersions: [v1]
