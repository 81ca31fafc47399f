# A database that loses no acknowledged write, behind two balancers: clients that write go to the primary, clients that
# only read to a replica within the lag limit.
# The primary's agent reports whether it is writable, so no session stays on a former primary. A replica serves
# reads while its agent reports that it is replicating and at most maxLagSeconds behind. If no replica
# qualifies, the primary serves reads.
# Without `through: haproxy` the primary holds the address of the database itself, as in replication.yaml; database-read may
# be used in that setup too.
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
    - { name: node1, address: 10.88.0.11, roles: [control, database], failureDomain: { rack: a } }
    - { name: node2, address: 10.88.0.12, roles: [control, database], failureDomain: { rack: b } }
    - { name: node3, address: 10.88.0.13, roles: [control, database], failureDomain: { rack: c } }
    - { name: node4, address: 10.88.0.14, roles: [gateway, balancer], failureDomain: { rack: a } }
    - { name: node5, address: 10.88.0.15, roles: [gateway, balancer], failureDomain: { rack: b } }

  endpoints:
    - { name: platform, vip: 10.88.0.100, names: [platform.example.com] }
    - { name: database, vip: 10.88.0.101, through: haproxy, names: [db.example.com] }
    - { name: database-read, vip: 10.88.0.102, names: [db-read.example.com] }

  database:
    replication:
      maxLagSeconds: 10                     # a replica with more lag serves no reads
    schemas:
      - { name: platform }
