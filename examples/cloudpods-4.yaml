# Cloudpods on four hosts, following its HA guide (4节点版).
# According to the guide, any one of the three control hosts may be lost; when the database host is lost, so is the platform.
# There is one virtual IP, the platform's. The database has a name that resolves to its host, so its address cannot
# move: with a second database host, the name stays and only this file changes.
apiVersion: quorate.dev/v1alpha1
kind: Cluster
metadata:
  name: cloudpods-4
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
    - { name: node4, address: 10.88.0.14, roles: [database] }

  endpoints:
    - { name: platform, vip: 10.88.0.100, by: platform, ports: [80, 443, 6443], names: [cloud.example.com] }
    - { name: database, host: node4, names: [db.example.com] }

  database:
    single: {}                              # one server: reported as a single point of failure
    schemas:
      - { name: cloudpods }

  time: {}                                  # the control hosts act as the cluster's NTP servers

  platform: { kind: cloudpods, version: 3.11.9 }   # installed by ocboot: `quorate handover` generates its configuration

  services:
    # MinIO stores the images in four members on local disks, so one of the three hosts has two. Reads survive the loss
    # of any one host, but uploads stop without that one. `quorate status` names it once Cloudpods is installed.
    - { name: minio, hosts: [node1, node2, node3], needs: 2, capability: artifacts }
