# Cloudpods 4 on three hosts. `quorate apply` deploys Kubernetes and installs the platform (docs/platforms/platform-install.md).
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
    - { name: node1, address: 10.88.0.11, roles: [control, compute, database, storage] }
    - { name: node2, address: 10.88.0.12, roles: [control, compute, database, storage] }
    - { name: node3, address: 10.88.0.13, roles: [control, compute, database, storage] }

  endpoints:
    - { name: control, vip: 10.88.0.100 }   # the Kubernetes API on port 6443, and Cloudpods on port 443
    - { name: database, vip: 10.88.0.101 }

  database:
    replication: {}
    # Backs up the database, etcd and the shared files, so that an upgrade can be undone. Mount a separate disk here on node3.
    backup: { to: { directory: { host: node3, path: /mnt/backup } } }

  storage:
    glusterfs: {}                           # needs a dedicated filesystem at /srv/glusterfs
    mounts: [{ path: /opt/cloud/workspace/data/glance }]   # Cloudpods stores its images here
    backup: true

  platform:
    kind: cloudpods
    version: 4.0.3
    kubernetes: 1.34.3
    # These releases replace the distribution's packages, which are often too old.
    upstream: { etcd: 3.5.33, containerd: 2.3.4, runc: 1.4.3, cniPlugins: 1.9.1 }
    storageClass: shared
    install: {}                             # put your own Helm values under `values`
