# Kubernetes：三台控制平面节点位于虚拟 IP 之后，另有两个工作节点（docs/zh-CN/deploy/kubernetes.md）。
# 可以失去任意一台主机：API 在几秒内恢复应答，Pod 继续运行。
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
    # control 主机是控制平面节点，compute 主机是工作节点；一台主机可以两者兼任。
    - { name: node1, address: 10.88.0.11, roles: [control] }
    - { name: node2, address: 10.88.0.12, roles: [control] }
    - { name: node3, address: 10.88.0.13, roles: [control] }
    - { name: node4, address: 10.88.0.14, roles: [compute] }
    - { name: node5, address: 10.88.0.15, roles: [compute] }

  endpoints:
    - { name: control, vip: 10.88.0.100, names: [api.example.com] }

  platform: { kind: kubernetes, version: 1.36.4, upstream: { etcd: 3.6.14, containerd: 2.3.4, runc: 1.4.3, cniPlugins: 1.9.1 } }
  # `upstream` 安装这些上游版本，而不使用往往过旧的发行版软件包。
  # 如需每小时把快照保存到挂载在最后一台控制平面节点的磁盘上，请在 `platform` 中加入：
  # backup: { to: { directory: { path: /mnt/backup } } }
