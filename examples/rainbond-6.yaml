# Rainbond 6 on Quorate's Kubernetes and shared storage. These two and the virtual IPs survive the loss of any one host.
# Rainbond's message queue has one replica, and is unavailable until it is rescheduled. MinIO and the monitor are
# StatefulSets with one replica: after the loss of their host, they stay down until it returns or you run `quorate node fence`.
# After `quorate apply`, `quorate handover` writes the values for its Helm chart and prints the remaining commands.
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
    - { name: node1, address: 10.88.0.11, roles: [control, gateway, compute, build, storage] }
    - { name: node2, address: 10.88.0.12, roles: [control, gateway, compute, build, storage] }
    - { name: node3, address: 10.88.0.13, roles: [control, gateway, compute, build, storage] }

  endpoints:
    - { name: platform, vip: 10.88.0.100, portsBy: platform, ports: [80, 443, 6060, 7070, 8443], names: [rainbond.example.com] }
    - { name: control, vip: 10.88.0.102 }

  database:
    # A highly available MySQL 8.0. Rainbond does not document support for MariaDB.
    external: { host: mysql.example.com, user: rainbond, passwordFrom: { env: RAINBOND_DB_PASSWORD } }
    schemas: [{ name: console }, { name: region }]

  storage:
    glusterfs: {}                           # needs a dedicated filesystem at /srv/glusterfs

  # `upstream` installs these releases instead of the distribution's packages, which are often too old.
  platform: { kind: rainbond, version: 6.9.3, kubernetes: 1.36.4, storageClass: shared, upstream: { etcd: 3.6.14, containerd: 2.3.4, runc: 1.4.3, cniPlugins: 1.9.1 } }

  services:
    - { name: registry, external: { address: registry.example.com }, capability: artifacts }
