# Three hosts that each have all roles: the smallest cluster that tolerates the failure of any one host.
# etcd and Galera need a majority, two of the three; that is why two hosts would tolerate no more than one.
apiVersion: quorate.dev/v1alpha1
kind: Cluster
metadata:
  name: demo                                # `quorate destroy` asks for this name
spec:
  ssh:
    user: root
    keyFile: ~/.ssh/id_ed25519              # default: this key and those in ssh-agent
    # Instead of root, an account that may use sudo:
    #   user: admin
    #   sudo: { passwordFrom: { prompt: sudo password } }     # omit `sudo` if it needs no password
    # Instead of a key, a password, which is never written into this file:
    #   passwordFrom: { env: SSH_PASSWORD }                   # or { file: ~/.ssh/password }, or { prompt: … }
    # Each setting can be overridden per host.

  networks:
    - { name: lan, cidr: 10.88.0.0/24 }

  hosts:
    # control: etcd and the control plane. gateway: serves the platform endpoint. database: runs Galera.
    # Hosts with the same failure domain are expected to fail together: spread the hosts over several.
    - { name: node1, address: 10.88.0.11, roles: [control, gateway, database], failureDomain: { rack: a } }
    - { name: node2, address: 10.88.0.12, roles: [control, gateway, database], failureDomain: { rack: b } }
    - { name: node3, address: 10.88.0.13, roles: [control, gateway, database], failureDomain: { rack: c } }

  endpoints:
    # Clients connect to a virtual IP, which moves to a healthy host.
    # The addresses must be unused and inside the network. Roles determine which hosts can hold them (`candidates`).
    - { name: platform, vip: 10.88.0.100, names: [platform.example.com] }
    - { name: database, vip: 10.88.0.101 }

  database:
    galera: {}                              # every database host holds all data; an acknowledged write is on all of them
    schemas:
      - { name: platform }                  # creates an account of the same name with a generated password
