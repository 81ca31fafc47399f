# Helm never upgrades this directory. The tests change the description with each version.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: { name: notes.lab.quorate.dev }
spec:
  group: lab.quorate.dev
  scope: Namespaced
  names: { kind: Note, plural: notes }
  versions:
    - name: v1
      served: true
      storage: true
      schema:
        openAPIV3Schema: { description: v4.0.3, type: object, properties: { text: { type: string } } }
