# Rainbond 5.17 on Kubernetes as its guide recommends: the built-in services of rainbond-5.17.yaml replaced by external
# ones, etcd shared with Kubernetes, and the console moved into the cluster. Any one host may be lost, but Rainbond's
# single-replica pods on it are interrupted; `quorate status` lists them.
# `quorate survive` shows which capabilities depend on the external services.
apiVersion: quorate.dev/v1alpha1
kind: Cluster
metadata:
  name: rainbond
spec:
  ssh:
    user: root
    keyFile: ~/.ssh/id_ed25519

  networks:
    - { name: lan, cidr: 10.88.0.0/24 }

  hosts:
    - { name: node1, address: 10.88.0.11, roles: [control, gateway, compute, build] }
    - { name: node2, address: 10.88.0.12, roles: [control, gateway, compute, build] }
    - { name: node3, address: 10.88.0.13, roles: [control, gateway, compute, build] }

  endpoints:
    # An existing load balancer, which must reach every gateway on all of these ports.
    - { name: platform, external: { address: 10.88.0.200 }, portsBy: platform, ports: [80, 443, 6060, 7070, 8443], names: [rainbond.example.com] }

  database:
    # MySQL 5.7 or 8.0, in the same local network; `quorate check --hosts` and `quorate apply` verify this.
    external: { host: mysql.example.com, user: rainbond, passwordFrom: { env: RAINBOND_DB_PASSWORD } }
    # utf8mb4; created if they are missing and the account has the privilege.
    schemas: [{ name: console }, { name: region }]

  storage:
    external: { address: nas.example.com }  # NFS v3 or v4 with locks and no_root_squash

  time: {}                                  # the control hosts act as the cluster's NTP servers

  platform: { kind: rainbond, version: 5.17 } # installed by its own installer

  services:
    - { name: registry, external: { address: registry.example.com }, capability: artifacts }
    # Moved into the cluster (控制台高可用): rescheduled to any host that is left.
    - { name: console, hosts: [node1, node2, node3], capability: control }
