# Rainbond 5.17 with all its dependencies in one file: Kubernetes, its etcd, the database and shared files.
# After `quorate apply`, `quorate handover` prints the remaining Helm commands. These dependencies survive any one host.
# Rainbond runs some of its own pods only once, so a host failure interrupts them; `quorate status` lists them.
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
    # The control hosts run the control plane; gateway, compute and build hosts are workers.
    - { name: node1, address: 10.88.0.11, roles: [control, gateway, compute, build, database, storage] }
    - { name: node2, address: 10.88.0.12, roles: [control, gateway, compute, build, database, storage] }
    - { name: node3, address: 10.88.0.13, roles: [control, gateway, compute, build, database, storage] }

  endpoints:
    - { name: platform, vip: 10.88.0.100, portsBy: platform, ports: [80, 443, 6060, 7070, 8443], names: [rainbond.example.com] }
    - { name: database, vip: 10.88.0.101 }
    - { name: control, vip: 10.88.0.102 }

  database:
    replication: {}
    schemas: [{ name: console }, { name: region }]

  storage:
    glusterfs: {}                           # needs a dedicated filesystem at /srv/glusterfs

  platform: { kind: rainbond, version: 5.17, kubernetes: 1.27.16, storageClass: shared }

  services:
    # Rainbond's built-in registry runs on one host.
    - { name: registry, external: { address: registry.example.com }, capability: artifacts }
