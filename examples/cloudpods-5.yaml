# Cloudpods on five hosts, following its HA guide (5节点版).
# According to the guide, any one of the three control hosts and, at the same time, any one of the two database hosts may be
# lost. Two database hosts can achieve that only with replication that etcd arbitrates: Galera would need a vote
# on a control host, and losing that one together with a database host would lose its quorum.
apiVersion: quorate.dev/v1alpha1
kind: Cluster
metadata:
  name: cloudpods-5
spec:
  ssh:
    user: root
    keyFile: ~/.ssh/id_ed25519

  networks:
    - { name: lan, cidr: 10.88.0.0/24 }

  hosts:
    # compute: the control hosts also run virtual machines (Enable Controlplane Host Agent).
    - { name: node1, address: 10.88.0.11, roles: [control, gateway, compute] }
    - { name: node2, address: 10.88.0.12, roles: [control, gateway, compute] }
    - { name: node3, address: 10.88.0.13, roles: [control, gateway, compute] }
    - { name: db1, address: 10.88.0.14, roles: [database] }
    - { name: db2, address: 10.88.0.15, roles: [database] }

  endpoints:
    - { name: platform, vip: 10.88.0.100, by: platform, ports: [80, 443, 6443], names: [cloud.example.com] }
    - { name: database, vip: 10.88.0.101, names: [db.example.com] }

  database:
    replication: {}
    schemas:
      - { name: cloudpods }

  time: {}                                  # the control hosts act as the cluster's NTP servers

  platform: { kind: cloudpods, version: 3.11.9 }   # installed by ocboot: `quorate handover` generates its configuration

  services:
    # MinIO stores the images in four members on local disks, so one of the three hosts has two. Reads survive the loss
    # of any one host, but uploads stop without that one. `quorate status` names it once Cloudpods is installed.
    - { name: minio, hosts: [node1, node2, node3], needs: 2, capability: artifacts }
