# Rancher 2 on three hosts. `quorate apply` deploys Kubernetes and installs the platform (docs/platforms/platform-install.md).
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
    - { name: node1, address: 10.88.0.11, roles: [control] }
    - { name: node2, address: 10.88.0.12, roles: [control] }
    - { name: node3, address: 10.88.0.13, roles: [control] }

  endpoints:
    # The Kubernetes API on port 6443, and Rancher on port 443. The first name is Rancher's hostname.
    - { name: control, vip: 10.88.0.100, names: [rancher.example.com] }

  platform:
    kind: rancher
    version: 2.15.0
    kubernetes: 1.36.4
    # These releases replace the distribution's packages, which are often too old.
    upstream: { etcd: 3.6.14, containerd: 2.3.4, runc: 1.4.3, cniPlugins: 1.9.1 }
    # Backs up etcd, which has all of Rancher's data, so that an upgrade can be undone. Mount a separate disk here on node3.
    backup: { to: { directory: { host: node3, path: /mnt/backup } } }
    install: {}                             # put your own Helm values under `values`
