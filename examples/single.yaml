# One host with all roles: to try Quorate out, or to start small and add hosts later.
# It tolerates no failure, and `quorate check` and `quorate plan` report this.
apiVersion: quorate.dev/v1alpha1
kind: Cluster
metadata:
  name: solo                                # `quorate destroy` asks for this name
spec:
  ssh:
    user: root                              # another user works too: see `sudo` in three-node.yaml
    keyFile: ~/.ssh/id_ed25519              # default: this key and those in ssh-agent

  networks:
    - { name: lan, cidr: 10.88.0.0/24 }

  hosts:
    # control: etcd and the control plane. gateway: serves the platform endpoint. database: runs MariaDB.
    - { name: node1, address: 10.88.0.11, roles: [control, gateway, database] }

  endpoints:
    # Clients use these addresses from the start, so adding hosts later does not affect them.
    - { name: platform, vip: 10.88.0.100, names: [platform.example.com] }
    - { name: database, vip: 10.88.0.101 }

  database:
    single: {}                              # one MariaDB server; with three database hosts, write `galera: {}`
    schemas:
      - { name: platform }                  # creates an account of the same name with a generated password
