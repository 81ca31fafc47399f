# Your own service on three hosts, with a Galera database and TLS gateways. It stays available when any one host
# fails, and a change under `run` triggers a rolling update.
apiVersion: quorate.dev/v1alpha1
kind: Cluster
metadata:
  name: shop
spec:
  ssh:
    user: root
    keyFile: ~/.ssh/id_ed25519

  networks:
    - { name: lan, cidr: 10.88.0.0/24 }

  hosts:
    - { name: node1, address: 10.88.0.11, roles: [control, gateway, database] }
    - { name: node2, address: 10.88.0.12, roles: [control, gateway, database] }
    - { name: node3, address: 10.88.0.13, roles: [control, gateway, database] }

  endpoints:
    # Without `certificateFile` and `keyFile` the cluster CA issues the certificate.
    - { name: platform, vip: 10.88.0.100, names: [shop.example.com], tls: { redirect: false } }
    - { name: database, vip: 10.88.0.101 }

  database:
    galera: {}
    schemas:
      - { name: shop }

  services:
    - name: shop
      role: control
      run:
        # Placeholder for your application. Use `image` for a container, or `unit` for a packaged systemd unit.
        command: [/usr/bin/python3, -m, http.server, 8080, --directory, /srv/shop]
        packages: [python3]
        memoryMib: 256
        env:
          DATABASE_URL: "mysql://{{ database.shop.url }}"
        files:
          /srv/shop/index.html: |
            {{ cluster }} on {{ host.name }}
      health: { http: / }
      publish:
        - { port: 8080 }
