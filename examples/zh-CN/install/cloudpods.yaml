# 三台主机上的 Cloudpods 4。`quorate apply` 会部署 Kubernetes 并安装平台（docs/zh-CN/platforms/platform-install.md）。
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
    - { name: node1, address: 10.88.0.11, roles: [control, compute, database, storage] }
    - { name: node2, address: 10.88.0.12, roles: [control, compute, database, storage] }
    - { name: node3, address: 10.88.0.13, roles: [control, compute, database, storage] }

  endpoints:
    - { name: control, vip: 10.88.0.100 }   # Kubernetes API 使用 6443 端口，Cloudpods 使用 443 端口
    - { name: database, vip: 10.88.0.101 }

  database:
    replication: {}
    # 备份数据库、etcd 和共享文件，以便撤销升级。请在 node3 的此路径挂载独立的磁盘。
    backup: { to: { directory: { host: node3, path: /mnt/backup } } }

  storage:
    glusterfs: {}                           # 需要在 /srv/glusterfs 挂载专用文件系统
    mounts: [{ path: /opt/cloud/workspace/data/glance }]   # Cloudpods 在此保存镜像
    backup: true

  platform:
    kind: cloudpods
    version: 4.0.3
    kubernetes: 1.34.3
    # 用这些版本代替发行版的软件包，后者往往过旧。
    upstream: { etcd: 3.5.33, containerd: 2.3.4, runc: 1.4.3, cniPlugins: 1.9.1 }
    storageClass: shared
    install: {}                             # 自定义的 Helm 配置写在 `values` 下
