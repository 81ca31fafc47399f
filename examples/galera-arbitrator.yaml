# Two database hosts, and an arbitrator that votes but stores no data.
# Quorum is two of three votes, so any one of the three hosts may be lost. The arbitrator counts as much as a
# database host: losing it and one of them at once takes the database down, although the survivor has all data.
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
    # Three failure domains: an arbitrator that shared one with a database host would fail with it.
    - { name: node1, address: 10.88.0.11, roles: [control, gateway, database], failureDomain: { rack: a } }
    - { name: node2, address: 10.88.0.12, roles: [control, gateway, database], failureDomain: { rack: b } }
    - { name: node3, address: 10.88.0.13, roles: [control], failureDomain: { rack: c } }

  endpoints:
    - { name: platform, vip: 10.88.0.100, names: [platform.example.com] }
    - { name: database, vip: 10.88.0.101 }

  database:
    galera: { arbitrator: node3 }           # a small host is enough: it stores nothing, but takes part in ordering every write
    schemas:
      - { name: platform }
