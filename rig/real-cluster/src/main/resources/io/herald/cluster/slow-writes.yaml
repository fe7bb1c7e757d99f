apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata:
  name: slow-writes
webhooks:
  - name: slow-writes.herald.test
    clientConfig:
      url: ${URL}
      caBundle: ${AUTHORITY}
    rules:
      - operations: [CREATE, UPDATE, DELETE]
        apiGroups: ["*"]
        apiVersions: ["*"]
        resources: ["*/*"]
    # This fault only delays, so a failure of the webhook must not refuse a write.
    failurePolicy: Ignore
    timeoutSeconds: 30
    sideEffects: None
    admissionReviewVersions: [v1]
