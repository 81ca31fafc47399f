# The tests append the `platform` key as one line of JSON.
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
    - { name: node1, address: 10.88.0.11, roles: [control, compute, database, storage] }
    - { name: node2, address: 10.88.0.12, roles: [control, compute, database, storage] }
    - { name: node3, address: 10.88.0.13, roles: [bootstrap, control, compute, database, storage] }
  endpoints:
    - { name: bootstrap, host: node3, names: [bootstrap.example.com] }
    - { name: control, vip: 10.88.0.100 }
    - { name: database, vip: 10.88.0.101 }
  bootstrap: { signer: pending, mirrors: [registry.k8s.io, registry.invalid] }
  database:
    replication: {}
    backup: { to: { directory: { path: /srv/backup } } }
  storage:
    glusterfs: { systemDisk: true }
    mounts: [{ path: /opt/cloud/workspace/data/glance }]
    backup: true
