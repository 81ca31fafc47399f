# Rainbond 5.1 on few servers: roles share hosts (复用式), following its HA guide.
# The guide requires three manage nodes, because of etcd; as many gateways behind a virtual IP; two compute nodes or
# more; storage on two or more; and an external database, because the built-in one stays on the first manage node and
# is a single point of failure for cluster management.
#
# Each storage host needs a dedicated filesystem at /srv/glusterfs.
apiVersion: quorate.dev/v1alpha1
kind: Cluster
metadata:
  name: rainbond-shared
spec:
  ssh:
    user: root
    keyFile: ~/.ssh/id_ed25519              # the private key; the guide names the public one by mistake

  networks:
    - { name: lan, cidr: 10.88.0.0/24 }

  hosts:
    - { name: manage1, address: 10.88.0.11, roles: [control, gateway] }
    - { name: manage2, address: 10.88.0.12, roles: [control, gateway] }
    - { name: manage3, address: 10.88.0.13, roles: [control, gateway] }
    - { name: compute1, address: 10.88.0.14, roles: [compute, storage] }
    - { name: compute2, address: 10.88.0.15, roles: [compute, storage] }

  endpoints:
    # Managers and gateways share hosts, so one virtual IP is enough for both. The names are those of /etc/hosts.
    - name: platform
      vip: 10.88.0.100
      portsBy: platform
      ports: [80, 443, 6060, 7070, 8443]
      names:
        - kubeapi.goodrain.me
        - goodrain.me
        - repo.goodrain.me
        - lang.goodrain.me
        - maven.goodrain.me
        - region.goodrain.me

  database:
    # Two primaries behind their own virtual IP. Their administrator is responsible for failover.
    external: { host: 10.88.0.201, user: rainbond, passwordFrom: { env: RAINBOND_DB_PASSWORD } }

  storage:
    # Mounted at /grdata on manage and compute hosts. Either storage host may be lost: manage1 becomes their arbiter.
    glusterfs: { replicas: 2 }

  time: {}                                  # the control hosts act as the cluster's NTP servers
  platform: { kind: rainbond, version: 5.1 } # installed by grctl
  etcd: { by: platform }                    # grctl installs etcd, and no other component needs one

  services:
    # The console (rbd-app-ui), run as an application of the platform with two replicas; by default, it runs on
    # manage1 only.
    - { name: console, hosts: [compute1, compute2], capability: control }
