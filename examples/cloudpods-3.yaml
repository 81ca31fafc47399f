# Cloudpods on three hosts, after its guide for high availability (3节点版).
# The guide's claim: database and platform are made highly available on node1 and node2, with a virtual IP for each;
# node3 runs the control plane and holds no virtual IP. Either of node1 and node2 may be lost, not both.
# What it does not say: node3 has the third vote of etcd, so node3 together with one of the others is an outage too.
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
    # compute: the control hosts carry virtual machines too (Enable Controlplane Host Agent).
    - { name: node1, address: 10.88.0.11, roles: [control, gateway, database, compute] }
    - { name: node2, address: 10.88.0.12, roles: [control, gateway, database, compute] }
    - { name: node3, address: 10.88.0.13, roles: [control, compute] }

  endpoints:
    # ocboot lets any master hold the platform's address, node3 too; whoever is the primary holds the database's.
    - { name: platform, vip: 10.88.0.100, by: platform, ports: [80, 443, 6443], names: [cloud.example.com] }
    - { name: database, vip: 10.88.0.101, names: [db.example.com] }

  database:
    replication: {}                         # two hosts cannot run Galera: it needs a third vote
    schemas:
      - { name: cloudpods }

  time: {}                                  # the control hosts are the site's source of time

  platform: { kind: cloudpods, version: 3.11.9 }   # installed by ocboot: `quorate handover` writes its input

  services:
    # MinIO keeps the images and moves to another host when its own is lost.
    - { name: minio, hosts: [node1, node2, node3], capability: artifacts }
