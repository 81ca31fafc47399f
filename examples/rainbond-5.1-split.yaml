# Rainbond 5.1 with a server for each role (完全拆分), following its HA guide.
# The same requirements as in rainbond-5.1-shared.yaml. Managers and gateways are separate, so each group has a virtual IP.
#
# Each storage host needs a dedicated filesystem at /srv/glusterfs.
apiVersion: quorate.dev/v1alpha1
kind: Cluster
metadata:
  name: rainbond-split
spec:
  ssh:
    user: root
    keyFile: ~/.ssh/id_ed25519              # the private key; the guide names the public one by mistake

  networks:
    - { name: lan, cidr: 10.88.0.0/24 }

  hosts:
    - { name: manage1, address: 10.88.0.11, roles: [control] }
    - { name: manage2, address: 10.88.0.12, roles: [control] }
    - { name: manage3, address: 10.88.0.13, roles: [control] }
    - { name: gateway1, address: 10.88.0.21, roles: [gateway] }     # as many as manage nodes
    - { name: gateway2, address: 10.88.0.22, roles: [gateway] }
    - { name: gateway3, address: 10.88.0.23, roles: [gateway] }
    - { name: compute1, address: 10.88.0.31, roles: [compute] }
    - { name: compute2, address: 10.88.0.32, roles: [compute] }
    - { name: storage1, address: 10.88.0.41, roles: [storage] }
    - { name: storage2, address: 10.88.0.42, roles: [storage] }

  endpoints:
    # The managers' address: the region's API, websockets, and the names of /etc/hosts.
    - name: control
      vip: 10.88.0.101
      portsBy: platform
      ports: [8443, 6060]
      names:
        - kubeapi.goodrain.me
        - goodrain.me
        - repo.goodrain.me
        - lang.goodrain.me
        - maven.goodrain.me
        - region.goodrain.me
    # The gateways' address: applications.
    - { name: platform, vip: 10.88.0.100, portsBy: platform, ports: [80, 443], names: [apps.example.com] }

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
