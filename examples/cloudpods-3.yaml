# Cloudpods on three hosts, following its HA guide (3节点版).
# According to the guide, database and platform are made highly available on node1 and node2, with a virtual IP for each;
# node3 runs the control plane and holds no virtual IP. Either of node1 and node2 may be lost, not both.
# Note that node3 is the third etcd member, so losing it together with another host also causes an outage.
apiVersion: quorate.dev/v1alpha1
kind: Cluster
metadata:
  name: cloudpods-3
spec:
  ssh:
    user: root
    keyFile: ~/.ssh/id_ed25519

  networks:
    - { name: lan, cidr: 10.88.0.0/24 }

  hosts:
    # compute: the control hosts also run virtual machines (Enable Controlplane Host Agent).
    - { name: node1, address: 10.88.0.11, roles: [control, gateway, database, compute] }
    - { name: node2, address: 10.88.0.12, roles: [control, gateway, database, compute] }
    - { name: node3, address: 10.88.0.13, roles: [control, compute] }

  endpoints:
    # ocboot lets any control host, including node3, hold the platform's address. The primary holds the database's.
    - { name: platform, vip: 10.88.0.100, by: platform, ports: [80, 443, 6443], names: [cloud.example.com] }
    - { name: database, vip: 10.88.0.101, names: [db.example.com] }

  database:
    replication: {}                         # two hosts cannot run Galera: it needs a third vote
    schemas:
      - { name: cloudpods }

  time: {}                                  # the control hosts act as the cluster's NTP servers

  platform: { kind: cloudpods, version: 3.11.9 }   # installed by ocboot: `quorate handover` generates its configuration

  services:
    # MinIO stores the images in four members on local disks, so one of the three hosts has two. Reads survive the loss
    # of any one host, but uploads stop without that one. `quorate status` names it once Cloudpods is installed.
    - { name: minio, hosts: [node1, node2, node3], needs: 2, capability: artifacts }
