# Packages, separate networks, a managed firewall and the operator's own certificate. As the sixth host, node6 takes no
# part in the agents' exchange of reports. common.yaml follows.
apiVersion: quorate.dev/v1alpha1
kind: Cluster
metadata: { name: demo }
spec:
  ssh: { user: root, keyFile: ~/.ssh/id_ed25519 }
  firewall: managed
  networks:
    - { name: cluster, cidr: 10.88.0.0/24 }
    - { name: service, cidr: 10.88.1.0/24 }
  hosts:
    - { name: node1, address: 10.88.0.11, serviceAddresses: [10.88.1.11], externalAddress: 10.88.2.11, roles: [control, gateway, database, storage] }
    - { name: node2, address: 10.88.0.12, serviceAddresses: [10.88.1.12], externalAddress: 10.88.2.12, roles: [control, gateway, database, storage] }
    - { name: node3, address: 10.88.0.13, serviceAddresses: [10.88.1.13], externalAddress: 10.88.2.13, roles: [control, gateway, database, storage] }
    - { name: node4, address: 10.88.0.14, roles: [compute] }
    - { name: node5, address: 10.88.0.15, roles: [compute] }
    - { name: node6, address: 10.88.0.16, roles: [compute] }
  endpoints:
    - name: platform
      vip: 10.88.1.100
      names: [platform.example.com]
      tls: { redirect: false, certificateFile: ~/private/site.crt, keyFile: ~/private/site.key }
    - { name: database, vip: 10.88.1.101 }
  database:
    replication: {}
