# Kubernetes with three control plane nodes behind a virtual IP, and two workers (docs/deploy/kubernetes.md).
# Any one host may be lost: the API recovers within seconds, and pods keep running.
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
    # The control hosts run the control plane, and the compute hosts are workers; a host may be both.
    - { name: node1, address: 10.88.0.11, roles: [control] }
    - { name: node2, address: 10.88.0.12, roles: [control] }
    - { name: node3, address: 10.88.0.13, roles: [control] }
    - { name: node4, address: 10.88.0.14, roles: [compute] }
    - { name: node5, address: 10.88.0.15, roles: [compute] }

  endpoints:
    - { name: control, vip: 10.88.0.100, names: [api.example.com] }

  platform: { kind: kubernetes, version: 1.36.4, upstream: { etcd: 3.6.14, containerd: 2.3.4, runc: 1.4.3, cniPlugins: 1.9.1 } }
  # `upstream` installs these releases instead of the distribution's packages, which are often too old.
  # For hourly snapshots on a disk that is mounted on the last control host, add to `platform`:
  # backup: { to: { directory: { path: /mnt/backup } } }
