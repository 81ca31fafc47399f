# The engine image, one network and a certificate from the cluster CA. node4 is a candidate for no role.
# common.yaml follows.
apiVersion: quorate.dev/v1alpha1
kind: Cluster
metadata: { name: demo }
spec:
  ssh: { user: root, keyFile: ~/.ssh/id_ed25519 }
  engines: private/engines.img
  networks: [{ name: lan, cidr: 10.88.0.0/24 }]
  hosts:
    - { name: node1, address: 10.88.0.11, roles: [control, gateway, database, storage] }
    - { name: node2, address: 10.88.0.12, roles: [control, gateway, database, storage] }
    - { name: node3, address: 10.88.0.13, roles: [control, gateway, database, storage] }
    - { name: node4, address: 10.88.0.14, roles: [build] }
  endpoints:
    - { name: platform, vip: 10.88.0.100, names: [platform.example.com], tls: { redirect: false } }
    - { name: database, vip: 10.88.0.101 }
  database:
    galera: {}
