# 三台主机、三个网络：分别用于主机之间的通信、客户端访问和 SSH。
# 主机与业务网络的链路中断后，会释放其虚拟 IP。参见 docs/zh-CN/deploy/networks.md。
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
    # 请先在主机上配置这些地址。任何地址都可以位于 bond 或 VLAN 上。
    - name: node1
      address: 10.88.0.11                   # etcd、复制等主机之间的流量
      serviceAddresses: [10.88.1.11]        # 承载虚拟 IP 的网卡
      externalAddress: 10.88.2.11           # 从本机发起的 SSH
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
    # 虚拟 IP 配置在主机同一网络地址所在的网卡上。
    - { name: platform, vip: 10.88.1.100, names: [platform.example.com] }
    - { name: database, vip: 10.88.1.101 }

  database:
    replication: {}
    schemas:
      - { name: platform }
