# yunionio/ocboot, lib/ocboot.py at commit 1dd7669f (with k3s; about 3.11). It checks no types: they follow
# its defaults and uses. Every node needs host or hostname, unless use_local; either will do, so neither is marked.
bastion_host: {host: text, hostname: text, user: text}
mariadb_node: any
mariadb_ha_nodes: any
clickhouse_node: any
registry_node: any
primary_master_node!: {
  host: text, hostname: text, use_local: flag, user: text, port: text | number, node_ip: text,
  host_networks: text, enable_hugepage: flag,
  vrrp_priority: number, vrrp_interface: text, vrrp_vip: text, vrrp_router_id: number,
  controlplane_host!: text, controlplane_port: text | number, as_host: flag, as_host_on_vm: flag,
  registry_mirrors: [text], insecure_registries: [text], skip_docker_config: flag,
  high_availability: flag, keepalived_version_tag: text, iso_install_mode: flag,
  enable_eip_man: flag, enable_lbagent: flag, offline_deploy: flag,
  onecloud_version!: text, operator_version: text, product_version: FullStack | CMP | Edge,
  db_host!: text, db_port: text | number, db_user: text, db_password!: text,
  onecloud_user: text, onecloud_user_password: text, use_ee: flag, image_repository: text,
  restore_mode: flag, enable_minio: flag, offline_nodes: [text], user_dns: [text],
  ip_autodetection_method: text, pod_network_cidr: text, service_cidr: text, service_dns_domain: text}
master_nodes: {
  hosts!: [{
    host: text, hostname: text, use_local: flag, user: text, port: text | number, node_ip: text,
    host_networks: text, enable_hugepage: flag,
    vrrp_priority: number, vrrp_interface: text, vrrp_vip: text, vrrp_router_id: number}],
  controlplane_host!: text, controlplane_port: text | number, as_host: flag, as_host_on_vm: flag,
  registry_mirrors: [text], insecure_registries: [text], skip_docker_config: flag,
  high_availability: flag, keepalived_version_tag: text, iso_install_mode: flag,
  enable_eip_man: flag, enable_lbagent: flag, offline_deploy: flag,
  onecloud_version: text, node_ip: text, as_controller: flag, controlplane_ssh_port: text | number,
  join_token: text, join_certificate_key: text, ntpd_server: text}
worker_nodes: {
  hosts!: [{
    host: text, hostname: text, use_local: flag, user: text, port: text | number, node_ip: text,
    host_networks: text, enable_hugepage: flag,
    vrrp_priority: number, vrrp_interface: text, vrrp_vip: text, vrrp_router_id: number}],
  controlplane_host!: text, controlplane_port: text | number, as_host: flag, as_host_on_vm: flag,
  registry_mirrors: [text], insecure_registries: [text], skip_docker_config: flag,
  high_availability: flag, keepalived_version_tag: text, iso_install_mode: flag,
  enable_eip_man: flag, enable_lbagent: flag, offline_deploy: flag,
  onecloud_version: text, node_ip: text, as_controller: flag, controlplane_ssh_port: text | number,
  join_token: text, join_certificate_key: text, ntpd_server: text}
