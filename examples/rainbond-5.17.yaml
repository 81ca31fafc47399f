# Rainbond 5.17 on Kubernetes, three hosts that each have all roles, with its built-in services left as they are.
# Its guide recommends external services, as each built-in one runs on one host, which the scheduler picks: file storage
# (NFS), etcd, the registry and MySQL; and the console is a container on one host. Despite three hosts, most capabilities
# depend on a single one. `quorate survive` lists them; rainbond-5.17-external.yaml fixes this.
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
    # Manage, compute and etcd share hosts; builds too (with SSDs).
    - { name: node1, address: 10.88.0.11, roles: [control, gateway, compute, build] }
    - { name: node2, address: 10.88.0.12, roles: [control, gateway, compute, build] }
    - { name: node3, address: 10.88.0.13, roles: [control, gateway, compute, build] }

  endpoints:
    # Without an external load balancer: keepalived on the gateways, one of which holds the address.
    - { name: platform, vip: 10.88.0.100, portsBy: platform, ports: [80, 443, 6060, 7070, 8443], names: [rainbond.example.com] }

  time: {}                                  # the control hosts act as the cluster's NTP servers

  platform: { kind: rainbond, version: 5.17 } # installed by its own installer

  services:
    # Find their current hosts with `kubectl -n rbd-system get pods -o wide`.
    - { name: nfs, hosts: [node1], capability: storage }
    - { name: etcd, hosts: [node2], capability: coordination }
    - { name: registry, hosts: [node3], capability: artifacts }
    - { name: mysql, hosts: [node2], capability: database }
    - { name: console, hosts: [node1], capability: control }
