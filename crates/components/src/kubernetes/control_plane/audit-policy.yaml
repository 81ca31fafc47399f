# Written by Quorate. Replace it with `platform.audit.policy` in the cluster file. The first matching rule applies.
apiVersion: audit.k8s.io/v1
kind: Policy
omitStages: [RequestReceived]
rules:
  # Every access to Secrets, and all access to running containers. Bodies would contain the secret values.
  - level: Metadata
    resources:
      - group: ""
        resources: [secrets, pods/exec, pods/attach, pods/portforward, pods/log, pods/proxy, services/proxy, nodes/proxy]
  # Other reads, including health checks and discovery.
  - level: None
    verbs: [get, list, watch, head]
  # Heartbeats, leader election, events and delegated authentication.
  - level: None
    resources:
      - { group: coordination.k8s.io, resources: [leases] }
      - { group: "", resources: [events] }
      - { group: events.k8s.io, resources: [events] }
      - { group: authentication.k8s.io, resources: [tokenreviews] }
      - { group: authorization.k8s.io }
  # Status reports of kubelets and controllers.
  - level: None
    userGroups: ["system:nodes", "system:serviceaccounts:kube-system"]
    resources:
      - { group: "", resources: ["*/status"] }
      - { group: apps, resources: ["*/status"] }
      - { group: autoscaling, resources: ["*/status"] }
      - { group: batch, resources: ["*/status"] }
      - { group: policy, resources: ["*/status"] }
  # Changes of permissions, with their content.
  - level: Request
    resources:
      - { group: rbac.authorization.k8s.io }
  - level: Metadata
