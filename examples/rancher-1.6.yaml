# Rancher 1.6 as a practice guide describes it (rancher 1.6 实践指南-2): agents → LVS pair → nginx → servers → MaxScale →
# Galera. Its claims: nothing is lost with any one LVS director, nginx, server or database host; MaxScale may run alone
# on a database host and is then a single point of failure; what runs on the workers does not need any of this.
# The remedy for MaxScale: `vip: 10.88.0.101, candidates: [db1, db2]` in place of `host: db1`.
#
# MaxScale needs a package source of yours that has it; without one, write the remedy with `through: haproxy`. The gateways
# are HAProxy in nginx' place. After `quorate apply`, `quorate handover` prints the commands that start Rancher.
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
    # rancher/server: 8080 for agents and people, 9345 among themselves, each with an --advertise-address of its own.
    - { name: server1, address: 10.88.0.31, roles: [control] }
    - { name: server2, address: 10.88.0.32, roles: [control] }
    # Rancher 1.6 keeps everything in its database; Quorate's etcd is where there are three of a kind.
    - { name: db1, address: 10.88.0.41, roles: [database, etcd] }
    - { name: db2, address: 10.88.0.42, roles: [database, etcd] }
    - { name: db3, address: 10.88.0.43, roles: [database, etcd] }
    - { name: worker1, address: 10.88.0.51, roles: [compute] }
    - { name: worker2, address: 10.88.0.52, roles: [compute] }

  endpoints:
    # Agents register to this name only, so servers come and go without touching them.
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
    # MaxScale looks at the members, and at who may log in, with an account of its own that Quorate makes.

  platform: { kind: rancher }               # docker run rancher/server

  services:
    - name: rancher
      role: control
      ports: [9345]
      health: { http: /ping }
      publish: [{ port: 8080, protocol: websocket, sticky: true }]
