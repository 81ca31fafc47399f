# DCE 5.0 with a standby for its bootstrap host, following its guide (火种节点高可用方案).
# According to the guide, when the bootstrap host is lost, the standby serves images, charts and files under the same name.
# The guide switches DNS manually. Here a virtual IP moves to the healthy host; use
# `dns: { name: bootstrap.example.com }` instead of `vip` and `names` to follow the guide.
apiVersion: quorate.dev/v1alpha1
kind: Cluster
metadata:
  name: dce
spec:
  ssh:
    user: root
    keyFile: ~/.ssh/id_ed25519

  networks:
    - { name: lan, cidr: 10.88.0.0/24 }

  hosts:
    # The first host with the role bootstrap runs the installer. The standby may also be a control plane node.
    - { name: node4, address: 10.88.0.14, roles: [bootstrap] }
    - { name: node1, address: 10.88.0.11, roles: [control, compute, bootstrap] }
    - { name: node2, address: 10.88.0.12, roles: [control, compute] }
    - { name: node3, address: 10.88.0.13, roles: [control, compute] }

  endpoints:
    - { name: bootstrap, vip: 10.88.0.102, names: [bootstrap.example.com] }
    # Two unused addresses for DCE's own MetalLB. Without them it uses node ports.
    - { name: platform, external: { address: 10.88.0.100 }, ports: [443] }
    - { name: insight, external: { address: 10.88.0.101 }, ports: [4317] }

  time: {}                                  # the control hosts act as the cluster's NTP servers

  platform:                                 # installed by dce5-installer: `quorate handover` generates its configuration
    kind: dce
    version: "5.0"
    offline:
      directory: /home/offline
      iso: /home/system.iso
      packages: /home/os-pkgs.tar.gz
