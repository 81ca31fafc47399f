# Rainbond 5.17 on three hosts. `quorate apply` deploys Kubernetes and installs the platform (docs/platforms/platform-install.md).
# `quorate survive` lists the parts that a lost host interrupts. For an air-gapped site, see docs/get-started/bootstrap.md.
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
    # Backs up the database, etcd and the shared files, so that an upgrade can be undone. Mount a separate disk here on node3.
    backup: { to: { directory: { host: node3, path: /mnt/backup } } }

  storage:
    glusterfs: {}                           # needs a dedicated filesystem at /srv/glusterfs
    backup: true

  platform:
    kind: rainbond
    version: 5.17.3
    kubernetes: 1.20.3                      # Rainbond 5.17 supports 1.19 to 1.27
    storageClass: shared
    install: {}                             # put your own Helm values under `values`
