//! The definitions of everything that Quorate deploys. No I/O. The [`component`] crate describes the interface, and how to
//! add a component.
//!
//! Each layer imports only those below it:
//!
//! 1. `overview`, `requirement`, [`installed`], [`logs`], [`authorities`] and [`validators`] query all components
//!    together.
//! 2. `builtin` lists the components.
//! 3. `agent`, `watchdog` and `vip` aggregate other components.
//! 4. The other components have one directory each. They share files that implement no component, such as `backup/placement.rs`.
//!    The platforms have a crate of their own, [`platforms`], which imports no other component.
//! 5. [`component::shared`] has identifiers, unit names, placement and helpers. Its `Catalog` lets a component query all others.
//! 6. [`component`] is the interface.

mod agent;
pub mod authorities;
mod backup;
mod builtin;
pub mod console;
mod database;
mod etcd;
mod firewall;
mod gateway;
pub mod history;
mod identity;
pub mod installed;
mod kernel;
pub mod kubernetes;
mod leftovers;
mod link;
pub mod logs;
mod lvs;
mod names;
pub mod notify;
mod outside;
mod overview;
mod reach;
pub mod registry;
mod requirement;
mod selinux;
mod service;
mod singleton;
mod storage;
mod time;
pub mod validators;
mod vip;
mod watchdog;

pub use ::component;
use component::shared;
use platforms as platform;

pub use agent::CONFIGURATION as AGENT_CONFIGURATION;
pub use agent::forwarder::{
    ADDRESS as RELAY_FORWARDER_ADDRESS, DIRECT_READING as RELAY_DIRECT_READING, UNIT as RELAY_FORWARDER_UNIT,
};
pub use agent::recovery::UNIT as GALERA_RECOVERY_UNIT;
pub use backup::RESTORE_ORPHANS;
pub use backup::placement::{
    backup_hosts as backup_access_hosts, backup_hosts_down_error as backup_hosts_unreachable_error,
    control_plane_backup_hosts as backup_control_plane_nodes, database_not_backed_up as database_backup_warning,
    kubernetes_not_backed_up as kubernetes_backup_warning, local_backup_dir as local_backup_directory,
    no_backup_hosts_error as backups_unavailable_error,
};
pub use builtin::{add, all};
pub use component::{
    Agreement, AlertImpact, AlertRule, COPY_TIMEOUT_S, Caller, Capability, ClusterFacts, ClusterResources, Component,
    Deployable, Descriptor, Disruption, Engine, FailureModel, Finding, Gauge, HealthCheck, HostFacts, Losses,
    Membership, MembershipPlan, Messages, Metric, Monitoring, Order, Port, Preflight, Reports, Rollout, Rule, Severity,
    Snapshots, Start, UpgradePath, VipRoles, declare_component, min_replication_members, quorum, unit_failures,
};
pub use database::balancer::SOCKET as BALANCER_SOCKET;
pub use database::external::{CA_FILE as EXTERNAL_CA_FILE, version as external_version};
pub use database::galera::group::{
    BOOTSTRAP_ENV_FILE as GALERA_BOOTSTRAP_ENV_FILE, GROUP_PORT as GALERA_PORT, REDUCED_GROUP_CODE,
    node_name as galera_node_name,
};
pub use database::galera::{
    DONORS_ENV_FILE as GALERA_DONORS, EVICTED_MARKER as GALERA_EVICTED, NON_INNODB_TABLES as GALERA_NON_INNODB_TABLES,
    PENDING_DATA_DIR as GALERA_PENDING, PRESERVED_DATA_DIR as GALERA_PRESERVED, advice as galera_advice,
    may_serve_stale_reads,
};
pub use database::mode::{
    add_server_secrets, serves_without_election as database_serves_without_election, uses_maxscale,
};
pub use database::replication::replicas::Replicas;
pub use database::server;
pub use etcd::alarms::{CORRUPT as ETCD_CORRUPT, FULL as ETCD_FULL};
pub use etcd::instance::{
    ENV_FILE as ETCD_ENV_FILE, LOCAL_ONLY_FILE as ETCD_LOCAL_ONLY, UNITS as ETCD_UNITS, data_dir as etcd_data,
};
pub use etcd::integrity::{DAMAGE_MARKER as ETCD_DAMAGE_MARKER, LocalMember as LocalEtcdMember};
pub use etcd::{
    access as etcd_access, agent_access as etcd_agent_access, etcdctl_environment,
    kubernetes_access as kube_etcd_access, local_address as etcd_local_address, local_data_dir as etcd_local_data_dir,
    local_only_note as etcd_local_only_note, probes_coordination_quorum,
};
pub use gateway::certificates::certificate_path as gateway_certificate;
pub use gateway::proxy::{HEALTH_PATH as GATEWAY_HEALTH_PATH, config_path as gateway_configuration};
pub use kubernetes::runtime::binary_directories;
pub use link::primary_link_probe;
pub use model::reserved;
pub use names::request_dictionary;
pub use overview::{
    attach_inputs, by_id, by_leaf, capabilities, capability_of, component_number, components_on_host, console_clash,
    export, external_balancer, external_facts, external_query, firewall_rules, global_predecessors, handover,
    held_with_inbound_blocked, hosts_of, hosts_with_data, is_part, logins, messages, monitored_external_dependencies,
    needing_bundle, needs_services, predecessors, published, secrets, service_clash, undeployable, used_by_hosts,
    with_dependencies,
};
pub use platform::handover::queries as handover_queries;
pub use platform::installer::wants_etcd_secret;
pub use platform::listeners::listener_probe_name;
pub use platform::site::{Handover, Site};
pub use platform::{inspection, installer_account, placement, release};
pub use reach::export::Balancer;
pub use reach::{PublishedPort, gateways_of};
pub use requirement::{AFFECTED, Requirement, Scope, Subject, named_services, requirements, scopes};
pub use service::{service_packages, stopped as stopped_service, unit as service_unit, unreachable_routes, uploads};
pub use shared::addresses::{HOSTS_FILE, address as endpoint_address, endpoint_name};
pub use shared::credentials::agent_certificate;
pub use shared::ids::{
    AGENT, ETCD, FENCE, GLUSTERFS, KUBELET, LEFTOVERS, LINK, MOUNT, RELEASE, SERVICE, TIME, VIP, service_leaf,
};
pub use shared::links::link_leaf_for_vip;
pub use shared::memo::memoized;
pub use shared::packages::version_numbers;
pub use shared::services::is_health_checked_unit;
pub use shared::units::{
    AGENT as AGENT_UNIT, BALANCER as BALANCER_UNIT, GATEWAY as GATEWAY_UNIT, IMPORT as IMPORT_UNIT,
};
pub use shared::{agent_config, directory, plain_file, render};
pub use singleton::config::SingletonConfig;
pub use singleton::lease_controller::active_host;
pub use storage::mounts::STORAGE_HEALTH_CHECK;
pub use storage::storage_class::storage_class;
pub use vip::{AffectedAddress, CONFIGURATION as VIP_SETTINGS, DROP_IN as VIP_DROP_IN, UNIT as VIP_UNIT};
pub use watchdog::vip_depends_on_unit;
