# Rainbond 5.1 on few servers: roles share hosts (复用式), after its guide for high availability.
# The guide's claims: three manage nodes, because of etcd; as many gateways behind a virtual IP; two compute nodes or
# more; storage on two or more; and a database outside, because the built-in one stays on the first manage node and
# takes the management of the cluster with it.
#
# Each storage host needs a filesystem of its own at /srv/glusterfs.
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
    # Two masters behind a virtual IP of their own: their keeper's promise, not this file's.
    external: { host: 10.88.0.201, user: rainbond, passwordFrom: { env: RAINBOND_DB_PASSWORD } }

  storage:
    # Mounted at /grdata on manage and compute hosts. Either storage host may be lost: manage1 becomes their arbiter.
    glusterfs: { replicas: 2 }

  time: {}                                  # the control hosts are the site's source of time
  platform: { kind: rainbond, version: 5.1 } # installed by grctl
  etcd: { by: platform }                    # grctl brings one, and nothing here needs another

  services:
    # The console (rbd-app-ui), run as an application of the platform with two replicas; as installed, it would be on
    # manage1 alone.
    - { name: console, hosts: [compute1, compute2], capability: control }
