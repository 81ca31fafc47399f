# Objects precede the CRD and the namespace that they need.
apiVersion: example.com/v1
kind: Widget
metadata: { name: first, namespace: site }
spec: { size: 1 }
---
apiVersion: v1
kind: Secret
metadata: { name: login, namespace: site }
stringData: { password: correct-horse }
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: { name: widgets.example.com }
spec:
  group: example.com
  scope: Namespaced
  names: { plural: widgets, kind: Widget }
  versions:
    - name: v1
      served: true
      storage: true
      schema: { openAPIV3Schema: { type: object, x-kubernetes-preserve-unknown-fields: true } }
---
apiVersion: v1
kind: Namespace
metadata: { name: site }
