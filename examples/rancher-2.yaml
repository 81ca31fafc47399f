# Rancher 2 on Quorate's Kubernetes, with one replica on each host. It needs no database and no ingress controller.
# After `quorate apply`, `quorate handover` writes the values for its Helm chart and prints the remaining commands.
# Kubernetes survives the loss of any one host. Some requests to Rancher fail until that node is marked as not ready.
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
    # Without compute hosts, the control plane nodes run the pods.
    - { name: node1, address: 10.88.0.11, roles: [control] }
    - { name: node2, address: 10.88.0.12, roles: [control] }
    - { name: node3, address: 10.88.0.13, roles: [control] }

  endpoints:
    # The Kubernetes API on port 6443, and Rancher on port 443. The first name is Rancher's hostname.
    - { name: control, vip: 10.88.0.100, names: [rancher.example.com] }

  # `upstream` installs these releases instead of the distribution's packages, which are often too old.
  platform: { kind: rancher, version: 2.15.0, kubernetes: 1.36.4, upstream: { etcd: 3.6.14, containerd: 2.3.4, runc: 1.4.3, cniPlugins: 1.9.1 } }
