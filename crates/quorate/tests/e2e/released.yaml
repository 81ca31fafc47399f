apiVersion: quorate.dev/v1alpha1
kind: Cluster
metadata: { name: demo }
spec:
  ssh: { user: root, keyFile: ~/.ssh/id_ed25519 }
  networks: [{ name: lan, cidr: 10.88.0.0/24 }]
  hosts:
    - { name: node1, address: 10.88.0.11, roles: [control, gateway, database, storage] }
    - { name: node2, address: 10.88.0.12, roles: [control, gateway, database, storage] }
    - { name: node3, address: 10.88.0.13, roles: [control, gateway, database, storage] }
  endpoints:
    - { name: platform, vip: 10.88.0.100 }
    - { name: database, vip: 10.88.0.101 }
  database:
    galera: {}
    schemas: [{ name: platform }]
  storage:
    glusterfs: {}
    mounts: [{ path: /grdata }]
    backup: true
  services:
    - name: web
      role: control
      run:
        command: [/usr/bin/python3, -m, http.server, -p, HTTP/1.1, -d, /usr/share/dpkg, "{{ port }}"]
        storage: true
      health: { http: / }
      publish: [{ port: 8080 }]
