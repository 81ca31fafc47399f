# Three hosts that each have all roles, with a database that loses no acknowledged write.
# One host is the primary. The second is a synchronous replica that receives every write before it is acknowledged. The third
# is an asynchronous replica that replaces the second if it fails. The agents fail over using a lease in etcd, and
# the primary holds the database's virtual IP itself.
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
    - { name: node1, address: 10.88.0.11, roles: [control, gateway, database], failureDomain: { rack: a } }
    - { name: node2, address: 10.88.0.12, roles: [control, gateway, database], failureDomain: { rack: b } }
    - { name: node3, address: 10.88.0.13, roles: [control, gateway, database], failureDomain: { rack: c } }

  endpoints:
    - { name: platform, vip: 10.88.0.100, names: [platform.example.com] }
    - { name: database, vip: 10.88.0.101 }

  database:
    replication:
      timing: safe                          # an unresponsive primary is replaced after 5 s; fast: 2 s, for quick networks and disks
      onReplicaLoss: degrade                # without a replica, writes continue after a short pause; block: they wait
    schemas:
      - { name: platform }
