# A site without internet: two equal hosts serve images, charts, files and packages to all others (docs/bootstrap.md).
# When the one that serves is lost, the other one has the same, under the same name.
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
    # In its place, the line that `quorate bundle create` prints.
    signer: AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA
    mirrors: [registry.example.com]
    # Clients may push images of their own:
    # uploads: true
