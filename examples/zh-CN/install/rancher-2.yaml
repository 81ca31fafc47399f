# 三台主机上的 Rancher 2。`quorate apply` 会部署 Kubernetes 并安装平台（docs/zh-CN/platforms/platform-install.md）。
# `quorate survive` 会列出因主机故障而中断的部分。离线站点见 docs/zh-CN/get-started/bootstrap.md。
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
    - { name: node1, address: 10.88.0.11, roles: [control] }
    - { name: node2, address: 10.88.0.12, roles: [control] }
    - { name: node3, address: 10.88.0.13, roles: [control] }

  endpoints:
    # Kubernetes API 使用 6443 端口，Rancher 使用 443 端口。第一个域名是 Rancher 的主机名。
    - { name: control, vip: 10.88.0.100, names: [rancher.example.com] }

  platform:
    kind: rancher
    version: 2.15.0
    kubernetes: 1.36.4
    # 用这些版本代替发行版的软件包，后者往往过旧。
    upstream: { etcd: 3.6.14, containerd: 2.3.4, runc: 1.4.3, cniPlugins: 1.9.1 }
    # 备份存放 Rancher 全部数据的 etcd，以便撤销升级。请在 node3 的此路径挂载独立的磁盘。
    backup: { to: { directory: { host: node3, path: /mnt/backup } } }
    install: {}                             # 自定义的 Helm 配置写在 `values` 下
