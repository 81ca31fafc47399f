# rancher/rke: RancherKubernetesEngineConfig in types/rke_types.go at commit 00ecd611, by its yaml tags.
# Required keys and allowed values: cluster/validation.go at commit 04530487.
nodes!:
  - {address!: text, user!: text, role!: [controlplane | etcd | worker], port: text,
     nodeName: text, internal_address: text, hostname_override: text, docker_socket: text,
     ssh_agent_auth: flag, ssh_key: text, ssh_key_path: text, ssh_cert: text, ssh_cert_path: text,
     labels: any, taints: [any]}
authentication: {strategy: text, sans: [text], webhook: {config_file: text, cache_timeout: text}}
ingress: {
  provider: nginx | none, network_mode: hostNetwork | hostPort | none, http_port: number, https_port: number,
  dns_policy: ClusterFirst | ClusterFirstWithHostNet | None | Default,
  options: any, node_selector: any, extra_args: any, update_strategy: any, tolerations: [any],
  extra_envs: [any], extra_volumes: [any], extra_volume_mounts: [any],
  default_backend: flag, default_ingress_class: flag,
  default_http_backend_priority_class_name: text, nginx_ingress_controller_priority_class_name: text}
services: {
  etcd: any, scheduler: any, kubeproxy: any,
  kube-api: {
    image: text, extra_args: any, extra_args_array: any, extra_binds: [text], extra_env: [text],
    win_extra_args: any, win_extra_args_array: any, win_extra_binds: [text], win_extra_env: [text],
    service_cluster_ip_range: text, service_node_port_range: text, pod_security_configuration: text,
    always_pull_images: flag, secrets_encryption_config: any, admission_configuration: any,
    event_rate_limit: {enabled: flag, configuration: any},
    audit_log: {enabled: flag, configuration: {
      max_age: number, max_backup: number, max_size: number, path: text, format: text, policy: any}}},
  kube-controller: {
    image: text, extra_args: any, extra_args_array: any, extra_binds: [text], extra_env: [text],
    win_extra_args: any, win_extra_args_array: any, win_extra_binds: [text], win_extra_env: [text],
    cluster_cidr: text, service_cluster_ip_range: text},
  kubelet: {
    image: text, extra_args: any, extra_args_array: any, extra_binds: [text], extra_env: [text],
    win_extra_args: any, win_extra_args_array: any, win_extra_binds: [text], win_extra_env: [text],
    cluster_domain: text, cluster_dns_server: text, infra_container_image: text,
    fail_swap_on: flag, generate_serving_certificate: flag}}
cluster_name: text
kubernetes_version: text
ssh_key_path: text
ssh_cert_path: text
prefix_path: text
win_prefix_path: text
addons: text
cri_dockerd_stream_server_address: text
cri_dockerd_stream_server_port: text
ssh_agent_auth: flag
ignore_docker_version: flag
enable_cri_dockerd: flag
rotate_encryption_key: flag
addons_include: [text]
addon_job_timeout: number
private_registries: [{url: text, user: text, password: text, is_default: flag, ecr_credential_plugin: any}]
authorization: {mode: text, options: any}
network: any
system_images: any
cloud_provider: any
bastion_host: any
monitoring: any
restore: any
rotate_certificates: any
dns: any
upgrade_strategy: any
