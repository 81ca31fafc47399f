    # The rest of both sites. Only the first operator has the directory `private`.
    timeZone: Asia/Shanghai
    settings: { innodb_open_files: 1000 }
    backup: { to: { directory: { host: node1, path: /srv/backup } } }
    schemas:
      - { name: platform, passwordFrom: { file: ~/private/password } }
      - { name: reports }
  storage:
    glusterfs: { replicas: 3 }
    mounts: [{ path: /shared, roles: [storage] }]
    backup: true
  console: {}
  notify:
    webhook: { urlFrom: { file: ~/private/hook } }
  services:
    - name: web
      hosts: [node1, SERVICE_HOST]
      health: { http: /ping }
      publish: [{ port: 8080 }]
      run:
        command: [/bin/sh, /opt/web/run]
        drainSeconds: 4
        secrets: [{ name: token }]
        env: { HOST: "{{ host.name }}", ODD: "{{ secret.token }}" }
        files: { /opt/web: { source: private/dist } }
    - name: store
      role: control
      vip: STORE_VIP
      ports: [8081]
      health: { http: / }
      run:
        once: true
        storage: true
        user: root
        command: [/usr/bin/python3, /opt/store.py]
        files: { /opt/store.py: { source: private/store.py } }
