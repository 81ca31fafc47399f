# Cloudpods for managing other clouds, on Quorate's Kubernetes and database. These two survive any one host.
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
    # The control hosts run the control plane, and the compute hosts are workers.
    - { name: node1, address: 10.88.0.11, roles: [control, compute, database] }
    - { name: node2, address: 10.88.0.12, roles: [control, compute, database] }
    - { name: node3, address: 10.88.0.13, roles: [control, compute, database] }

  endpoints:
    - { name: control, vip: 10.88.0.100 }   # Kubernetes' API at port 6443, Cloudpods' console at 443
    - { name: database, vip: 10.88.0.101 }

  database:
    replication: {}

  platform: { kind: cloudpods, version: 3.11.9, kubernetes: 1.24.17 }
