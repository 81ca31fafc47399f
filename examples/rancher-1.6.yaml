# Rancher 1.6 as a practice guide describes it (rancher 1.6 实践指南-2): agents → LVS pair → nginx → servers → MaxScale →
# Galera. It tolerates the loss of any one LVS director, nginx, server or database host; MaxScale may run alone
# on a database host and is then a single point of failure; workloads do not depend on any of this.
# To make MaxScale redundant: `vip: 10.88.0.101, candidates: [db1, db2]` in place of `host: db1`.
#
# MaxScale needs your own package source; without one, use that virtual IP with `through: haproxy`. The gateways
# run HAProxy instead of nginx. After `quorate apply`, `quorate handover` prints the commands that start Rancher.
apiVersion: quorate.dev/v1alpha1
kind: Cluster
metadata:
  name: rancher
spec:
  ssh:
    user: root
    keyFile: ~/.ssh/id_ed25519

  networks:
    - { name: lan, cidr: 10.88.0.0/24 }

  hosts:
    - { name: lvs1, address: 10.88.0.11, roles: [balancer] }
    - { name: lvs2, address: 10.88.0.12, roles: [balancer] }
    - { name: nginx1, address: 10.88.0.21, roles: [gateway] }
    - { name: nginx2, address: 10.88.0.22, roles: [gateway] }
    # rancher/server: 8080 for agents and users, 9345 between servers, each with its own --advertise-address.
    - { name: server1, address: 10.88.0.31, roles: [control] }
    - { name: server2, address: 10.88.0.32, roles: [control] }
    # Rancher 1.6 keeps everything in its database; Quorate's etcd runs on this group because it has three hosts.
    - { name: db1, address: 10.88.0.41, roles: [database, etcd] }
    - { name: db2, address: 10.88.0.42, roles: [database, etcd] }
    - { name: db3, address: 10.88.0.43, roles: [database, etcd] }
    - { name: worker1, address: 10.88.0.51, roles: [compute] }
    - { name: worker2, address: 10.88.0.52, roles: [compute] }

  endpoints:
    # Agents register to this name only, so servers can be replaced without reconfiguring them.
    - name: platform
      vip: 10.88.0.100
      through: lvs
      lvs: { scheduler: rr, persistenceSeconds: 3600 }
      names: [rancher.example.com]
    # --db-host is a name, never an address.
    - { name: database, host: db1, through: maxscale, ports: [4105], names: [cattledb] }

  database:
    galera: {}
    schemas:
      - { name: cattle, charset: utf8, collation: utf8_general_ci }
    # Quorate creates an account that MaxScale uses to monitor the members and read the user list.

  platform: { kind: rancher }               # docker run rancher/server

  services:
    - name: rancher
      role: control
      ports: [9345]
      health: { http: /ping }
      publish: [{ port: 8080, protocol: websocket, sticky: true }]
