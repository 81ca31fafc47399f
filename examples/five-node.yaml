# Five hosts, separating the control plane load from the database load.
# node1 to node3 are the front end: etcd, the gateway and the balancers in front of the database.
# node3 to node5 hold the data. node3 does both: Galera needs a third vote, and a database of two members would
# stop with the first failure. With a sixth host, move node3's database role there.
# It tolerates the failure of any one host, and of one of node1 and node2 together with one of node4 and node5.
apiVersion: quorate.dev/v1alpha1
kind: Cluster
metadata:
  name: five
spec:
  ssh:
    user: root
    keyFile: ~/.ssh/id_ed25519              # default: this key and those in ssh-agent

  networks:
    - { name: lan, cidr: 10.88.0.0/24 }

  hosts:
    # Each of etcd and Galera has one member per rack, so a rack that loses power takes one vote of each.
    - { name: node1, address: 10.88.0.11, roles: [control, gateway, balancer], failureDomain: { rack: a } }
    - { name: node2, address: 10.88.0.12, roles: [control, gateway, balancer], failureDomain: { rack: b } }
    - { name: node3, address: 10.88.0.13, roles: [control, gateway, balancer, database], failureDomain: { rack: c } }
    - { name: node4, address: 10.88.0.14, roles: [database], failureDomain: { rack: a } }
    - { name: node5, address: 10.88.0.15, roles: [database], failureDomain: { rack: b } }

  endpoints:
    # The hosts with the role gateway hold the first address, those with the role balancer the second.
    - { name: platform, vip: 10.88.0.100, names: [platform.example.com, console.example.com] }
    # Only two of the three balancers can hold the address, which simplifies troubleshooting.
    - { name: database, vip: 10.88.0.101, candidates: [node1, node2], names: [db.example.com] }

  database:
    galera:
      bufferPoolMib: 1024                   # about half the memory of a dedicated host
      gcacheMib: 512                        # writes a member can miss and still rejoin without a full state transfer
      maxConnections: 500
    schemas:
      - { name: platform }                  # creates an account of the same name with a generated password
