# Three hosts with three networks: one between the hosts, one for clients, and one for SSH.
# A host that loses its link to the service network gives up its virtual IPs. See docs/deploy/networks.md.
apiVersion: quorate.dev/v1alpha1
kind: Cluster
metadata:
  name: demo
spec:
  ssh:
    user: root
    keyFile: ~/.ssh/id_ed25519

  networks:
    - { name: cluster, cidr: 10.88.0.0/24 }
    - { name: service, cidr: 10.88.1.0/24 }
    - { name: management, cidr: 10.88.2.0/24 }

  hosts:
    # Configure the addresses on the hosts first. Any of them may be on a bond or a VLAN.
    - name: node1
      address: 10.88.0.11                   # etcd, replication and other traffic between the hosts
      serviceAddresses: [10.88.1.11]        # the interface for virtual IPs
      externalAddress: 10.88.2.11           # SSH from your machine
      roles: [control, gateway, database]
    - name: node2
      address: 10.88.0.12
      serviceAddresses: [10.88.1.12]
      externalAddress: 10.88.2.12
      roles: [control, gateway, database]
    - name: node3
      address: 10.88.0.13
      serviceAddresses: [10.88.1.13]
      externalAddress: 10.88.2.13
      roles: [control, gateway, database]

  endpoints:
    # Each virtual IP is put on the interface that has the host's address in the same network.
    - { name: platform, vip: 10.88.1.100, names: [platform.example.com] }
    - { name: database, vip: 10.88.1.101 }

  database:
    replication: {}
    schemas:
      - { name: platform }
