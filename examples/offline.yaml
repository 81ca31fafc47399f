# An air-gapped site: two identical hosts serve images, charts, files and packages to all others (docs/get-started/bootstrap.md).
# If the active host fails, the standby serves the same content under the same name.
apiVersion: quorate.dev/v1alpha1
kind: Cluster
metadata:
  name: demo
spec:
  ssh:
    user: root
    keyFile: ~/.ssh/id_ed25519

  networks:
    - { name: lan, cidr: 10.88.0.0/24 }

  hosts:
    # The first host with the role bootstrap is the primary, the second its standby.
    - { name: node1, address: 10.88.0.11, roles: [control, bootstrap] }
    - { name: node2, address: 10.88.0.12, roles: [control, bootstrap] }
    - { name: node3, address: 10.88.0.13, roles: [control] }

  endpoints:
    - { name: bootstrap, vip: 10.88.0.102, names: [bootstrap.example.com] }

  bootstrap:
    # Replace this with the line that `quorate bundle create` prints.
    signer: AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA
    mirrors: [registry.example.com]
    # To let clients push their own images:
    # uploads: true
