# Every new pod must be admitted by a server that is not there.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata: { name: down }
webhooks:
  - name: down.example.com
    clientConfig: { url: "https://127.0.0.1:9" }
    rules: [{ apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods] }]
    admissionReviewVersions: [v1]
    sideEffects: None
