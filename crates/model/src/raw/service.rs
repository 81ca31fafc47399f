//! The `services` section of the cluster file.

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::Deserialize;

use super::{CommandLine, DiscardedSecret, Entries, External, FileEntry, OrText, Scalar, SecretSource};
use crate::capability::Capability;
use crate::service::{Protocol, Runtime};
use crate::types::Role;
use crate::yaml::At;

/// A service: exactly one of hosts, role and external.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
#[schemars(extend("oneOf" = [{"required": ["hosts"]}, {"required": ["role"]}, {"required": ["external"]}]))]
#[schemars(extend("required" = ["name"]))]
pub(crate) struct Service {
    /// Unique name of lower-case letters, digits and hyphens; at most 28 characters with `run`.
    ///
    /// Example: `console`
    #[serde(default)]
    pub name: At<String>,
    /// Hosts that run the service.
    ///
    /// Example: `[node1, node2]`
    #[schemars(with = "Option<Vec<String>>", length(min = 1))]
    pub hosts: Option<At<Vec<At<String>>>>,
    /// Runs the service on the hosts with this role.
    ///
    /// Example: `control`
    #[schemars(with = "Option<Role>")]
    pub role: Option<At<String>>,
    /// With `role`: number of hosts to use, in file order.
    ///
    /// Default: all
    /// Example: `2`
    #[schemars(range(min = 1))]
    pub replicas: Option<At<i64>>,
    /// Minimum number of working instances.
    ///
    /// Default: `1`
    /// Example: `2`
    #[schemars(range(min = 1))]
    pub needs: Option<At<i64>>,
    /// Address of a service outside the cluster.
    ///
    /// Example: `{ address: hub.example.com }`
    pub external: Option<At<External>>,
    /// Login of an external registry, for `handover`: `user` and `passwordFrom`. The password is stored on the control
    /// hosts, readable only by root.
    ///
    /// Default: none
    /// Example: `{ user: rainbond, passwordFrom: { env: HUB } }`
    /// See: docs/platforms/overview.md#generate-the-configuration-and-run-the-installer
    pub account: Option<At<ServiceAccount>>,
    /// Capability that depends on the service: `control`, `coordination`, `database`, `reads`, `ingress`, `artifacts`,
    /// `storage`, `export` or `workloads`.
    ///
    /// Default: `control`; required for one that is only calculated
    /// Example: `artifacts`
    /// See: docs/operate/monitoring.md#capabilities
    #[schemars(with = "Option<Capability>")]
    pub capability: Option<At<String>>,
    /// Runtime settings.
    ///
    /// Default: externally managed
    pub run: Option<At<Run>>,
    /// Unused address that moves with a singleton service.
    ///
    /// Default: none
    /// Example: `10.88.0.105`
    /// See: docs/deploy/services.md#run-a-singleton-active-passive-service
    pub vip: Option<At<String>>,
    /// TCP listening ports, in addition to those in `publish` and `health`.
    ///
    /// Default: none
    /// Example: `[9345]`
    pub ports: Option<At<Vec<At<OrText<Port>>>>>,
    /// Health check.
    ///
    /// Default: its first port accepts a connection; without a port, its unit is active
    /// Example: `{ http: /ping }`
    pub health: Option<At<Health>>,
    /// List of gateway routes.
    ///
    /// Default: none
    /// Example: `[{ port: 8080 }]`
    #[serde(default, deserialize_with = "super::forms::routes")]
    #[schemars(with = "Vec<OrText<Route>>")]
    pub publish: Vec<At<Route>>,
    /// Compose alias of `run.image`.
    pub image: Option<At<String>>,
    /// Compose alias of `run.command`.
    #[schemars(with = "Option<OrText<Vec<Scalar>>>")]
    pub command: Option<At<CommandLine>>,
    /// Compose alias of `run.volumes`.
    pub volumes: Option<At<Vec<At<OrText<Volume>>>>>,
    /// Compose alias of `run.user`.
    #[schemars(with = "Option<Scalar>")]
    pub user: Option<At<String>>,
    /// Compose alias of `run.entrypoint`.
    #[schemars(with = "Option<OrText<Vec<Scalar>>>")]
    pub entrypoint: Option<At<CommandLine>>,
    /// Compose alias of `run.env`.
    #[schemars(with = "Option<Entries<Scalar>>")]
    pub environment: Option<At<Entries<At<String>>>>,
    /// Compose alias of `health`.
    pub healthcheck: Option<At<Health>>,
    /// Compose key: memory limit.
    ///
    /// Example: `512m`
    #[serde(rename = "mem_limit")]
    #[schemars(with = "Option<Scalar>")]
    pub mem_limit: Option<At<String>>,
    /// Compose key: `always` or `unless-stopped`. Services are always restarted.
    pub restart: Option<At<String>>,
    /// Compose key: only `host`. All services use the host network.
    #[serde(rename = "network_mode")]
    pub network_mode: Option<At<String>>,
    /// Compose key, ignored with a warning. The container is named `quorate-SERVICE`.
    #[serde(rename = "container_name")]
    pub container_name: Option<At<String>>,
}

/// Runtime settings: exactly one of `image`, `unit` and `command`. Variables (`{{ name }}`) are expanded in `args`,
/// `command`, `env` and `files`.
#[derive(Debug, Default, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
#[schemars(extend("oneOf" = [{"required": ["image"]}, {"required": ["unit"]}, {"required": ["command"], "not": {"required": ["image"]}}]))]
pub(crate) struct Run {
    /// Container image, pinned by registry digest or image ID.
    ///
    /// Example: `NAME@sha256:…`, `sha256:…`
    pub image: Option<At<String>>,
    /// With `image`: `podman`, or `docker`, which must already be installed.
    ///
    /// Default: `podman`
    /// Example: `docker`
    #[schemars(with = "Option<Runtime>")]
    pub runtime: Option<At<String>>,
    /// With an image ID: archive on each host to load the image from.
    ///
    /// Default: none
    /// Example: `/srv/web.tar`
    pub archive: Option<At<String>>,
    /// With `image`: the container's arguments.
    ///
    /// Default: the image's
    /// Example: `[--port, 8080]`
    #[schemars(with = "Option<OrText<Vec<Scalar>>>")]
    pub args: Option<At<CommandLine>>,
    /// With `image`: bind mounts as `HOST:CONTAINER`, with `:ro` if read-only. A missing host path is created, owned by
    /// `user` if that is numeric.
    ///
    /// Default: none
    /// Example: `["/srv/web:/data"]`
    pub volumes: Option<At<Vec<At<OrText<Volume>>>>>,
    /// Systemd unit installed by a package.
    ///
    /// Example: `keystone.service`
    pub unit: Option<At<String>>,
    /// Absolute path of an executable, and its arguments; no shell is used. With `image`, an alias of `args`.
    ///
    /// Example: `[/opt/web/server, 8080]`
    #[schemars(with = "Option<OrText<Vec<Scalar>>>")]
    pub command: Option<At<CommandLine>>,
    /// Distribution packages to install first.
    ///
    /// Default: none
    /// Example: `[python3-flask]`
    #[serde(default)]
    pub packages: Vec<At<String>>,
    /// Environment variables, with single-line values. Only root and the service can read them.
    ///
    /// Default: none
    /// Example: `{ NODE: "{{ host.name }}" }`
    #[schemars(with = "Option<Entries<Scalar>>")]
    pub env: Option<At<Entries<At<String>>>>,
    /// `env` and `environment`, merged by the checks.
    #[serde(skip)]
    pub variables: BTreeMap<String, At<String>>,
    /// Map from absolute path to file content, or to `{ source: PATH }` for a local file or directory. With
    /// `private: true` next to `source`, only root and the service can read the copy. In a container, the files are
    /// mounted read-only.
    ///
    /// Default: none
    /// Example: `{ /etc/web.conf: "debug = 0", /opt/web: { source: dist } }`
    /// See: docs/deploy/services.md#upload-local-files-and-directories
    #[serde(default, rename = "files")]
    #[schemars(with = "BTreeMap<String, OrText<FileSource>>")]
    pub file_entries: BTreeMap<String, FileEntry>,
    /// The entries of `files` with inline content, separated by the checks.
    #[serde(skip)]
    pub files: BTreeMap<String, At<String>>,
    /// The entries of `files` with a source.
    #[serde(skip)]
    pub sources: BTreeMap<String, At<FileSource>>,
    /// List of the service's secrets.
    ///
    /// Default: none
    /// Example: `[{ name: token }]`
    #[serde(default)]
    pub secrets: Vec<ServiceSecret>,
    /// Memory limit in MiB, 16 to 16777216. `{{ heapMib }}` is 75% of this limit.
    ///
    /// Default: no limit
    /// Example: `2048`
    #[schemars(range(min = 16, max = 16_777_216))]
    #[serde(default, deserialize_with = "super::forms::mib")]
    pub memory_mib: Option<At<i64>>,
    /// Account that runs the service; with `unit`, the account that may read its files with secrets.
    ///
    /// Default: `command`: `svc-NAME`; `image`: the image's; `unit`: root
    /// Example: `keystone`
    #[schemars(with = "Option<Scalar>")]
    pub user: Option<At<String>>,
    /// With `command` and without `user`: the uid and gid of `svc-NAME`. Setting it renumbers an existing account.
    ///
    /// Default: chosen once for the cluster
    /// Example: `61000`
    /// See: docs/deploy/services.md#fix-mismatched-service-uids
    #[schemars(range(min = 100, max = 2_147_483_647))]
    pub uid: Option<At<i64>>,
    /// Time zone of the service.
    ///
    /// Default: the host's
    /// Example: `Asia/Shanghai`
    pub time_zone: Option<At<String>>,
    /// Startup timeout for the health check to pass, 1 to 3000.
    ///
    /// Default: `60`
    /// Example: `300`
    #[schemars(range(min = 1, max = 3000))]
    #[serde(default, deserialize_with = "super::forms::seconds")]
    pub start_seconds: Option<At<i64>>,
    /// Time to wait for open connections before a stop, 0 to 600.
    ///
    /// Default: `10`
    /// Example: `60`
    #[schemars(range(min = 0, max = 600))]
    #[serde(default, deserialize_with = "super::forms::seconds")]
    pub drain_seconds: Option<At<i64>>,
    /// Free port on which a new version runs alongside the old one. The service must listen on `{{ port }}`.
    ///
    /// Default: none
    /// Example: `8081`
    /// See: docs/deploy/services.md#update-with-zero-downtime
    #[schemars(range(min = 1, max = 65535))]
    pub spare_port: Option<At<i64>>,
    /// Makes the service depend on, and wait for, the shared storage.
    ///
    /// Default: `true` for a container with a volume there, else `false`
    /// Example: `true`
    /// See: docs/deploy/storage.md#mount-the-storage-and-use-it-from-a-service
    pub storage: Option<At<bool>>,
    /// Runs a singleton (active-passive) service on one host at a time; requires shared storage.
    ///
    /// Default: `false`
    /// Example: `true`
    /// See: docs/deploy/services.md#run-a-singleton-active-passive-service
    pub once: Option<At<bool>>,
    /// Alias of the service's `ports`.
    pub ports: Option<At<Vec<At<OrText<Port>>>>>,
    /// With `image`: replaces the image's entrypoint.
    ///
    /// Default: the image's
    /// Example: `[/bin/web]`
    #[schemars(with = "Option<OrText<Vec<Scalar>>>")]
    pub entrypoint: Option<At<CommandLine>>,
    /// Compose alias of `run.env`.
    #[schemars(with = "Option<Entries<Scalar>>")]
    pub environment: Option<At<Entries<At<String>>>>,
    /// Compose alias of `health`.
    pub healthcheck: Option<At<Health>>,
    /// Compose key: memory limit.
    ///
    /// Example: `512m`
    #[serde(rename = "mem_limit")]
    #[schemars(with = "Option<Scalar>")]
    pub mem_limit: Option<At<String>>,
    /// Compose key: `always` or `unless-stopped`. Services are always restarted.
    pub restart: Option<At<String>>,
    /// Compose key: only `host`. All services use the host network.
    #[serde(rename = "network_mode")]
    pub network_mode: Option<At<String>>,
    /// Compose key, ignored with a warning. The container is named `quorate-SERVICE`.
    #[serde(rename = "container_name")]
    pub container_name: Option<At<String>>,
}

/// A file or directory on the operator's machine.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(crate) struct FileSource {
    /// Path of the file or directory, relative to the cluster file.
    ///
    /// Example: `dist`
    pub source: At<String>,
    /// Only root and the service can read the copy.
    ///
    /// Default: `false`
    /// Example: `true`
    #[serde(default)]
    pub private: bool,
}

/// A port in Compose's long syntax.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct Port {
    /// Port on which the service listens.
    #[schemars(with = "Scalar")]
    pub target: String,
    /// Must equal `target`.
    #[schemars(with = "Option<Scalar>")]
    pub published: Option<String>,
    /// Only `tcp` is supported.
    pub protocol: Option<String>,
}

/// A volume in Compose's long syntax.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct Volume {
    /// Only `bind` is supported.
    #[serde(rename = "type")]
    pub kind: Option<String>,
    /// Absolute path on the host.
    pub source: Option<String>,
    /// Path in the container.
    pub target: String,
    /// Mounts the volume read-only.
    ///
    /// Default: `false`
    #[serde(default)]
    pub read_only: bool,
}

/// An account at an external service.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(crate) struct ServiceAccount {
    /// Registry user name.
    pub user: At<String>,
    /// Source of the registry password.
    pub password_from: At<SecretSource>,
}

/// A secret of a service.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(crate) struct ServiceSecret {
    /// Name of the secret in `{{ secret.NAME }}`.
    ///
    /// Example: `token`
    pub name: At<String>,
    /// Source of the value.
    ///
    /// Default: generated once
    /// Example: `{ env: TOKEN }`
    pub password_from: Option<At<SecretSource>>,
    #[schemars(skip)]
    #[serde(default, deserialize_with = "DiscardedSecret::deserialize_present")]
    pub password: Option<At<DiscardedSecret>>,
}

/// An HTTP, gRPC, TCP or command health check. It must finish within one second.
#[derive(Debug, Default, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(crate) struct Health {
    /// HTTP path that must return a status below 400.
    ///
    /// Example: `/ping`
    pub http: Option<At<String>>,
    /// Service name that the standard gRPC health service must report as serving; `""` for the whole server.
    ///
    /// Example: `shop.Orders`
    pub grpc: Option<At<String>>,
    /// Port for `http` or `grpc`; without them, a connection check.
    ///
    /// Default: the service's first port
    /// Example: `8081`
    #[schemars(range(min = 1, max = 65535))]
    pub port: Option<At<i64>>,
    /// Executable on the host, and its arguments. It runs as the user `quorate` and must exit with 0. It runs twice per
    /// second.
    ///
    /// Example: `[/opt/web/check]`
    #[schemars(with = "Option<OrText<Vec<Scalar>>>")]
    pub command: Option<At<CommandLine>>,
    /// Compose alias of `command`: `[CMD, …]`, `[CMD-SHELL, …]` or a string.
    #[schemars(with = "Option<OrText<Vec<Scalar>>>")]
    pub test: Option<At<CommandLine>>,
    /// Compose key: duration added to `run.startSeconds`.
    #[serde(rename = "start_period")]
    pub start_period: Option<At<String>>,
    /// Compose key, ignored with a warning. Health check timing is fixed.
    #[schemars(with = "Option<Scalar>")]
    pub interval: Option<At<String>>,
    /// Compose key, ignored with a warning. Health check timing is fixed.
    #[schemars(with = "Option<Scalar>")]
    pub timeout: Option<At<String>>,
    /// Compose key, ignored with a warning. Health check timing is fixed.
    #[schemars(with = "Option<Scalar>")]
    pub retries: Option<At<String>>,
}

/// A gateway route from an endpoint to a service.
#[derive(Debug, Default, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(crate) struct Route {
    /// Endpoint that clients connect to; not a database endpoint or one assigned to the platform.
    ///
    /// Default: `platform`
    /// Example: `control`
    pub endpoint: Option<At<String>>,
    /// The port at which the service listens.
    ///
    /// Example: `8080`
    #[schemars(range(min = 1, max = 65535))]
    pub port: At<i64>,
    /// Protocol of the route. `tcp` cannot use a TLS port.
    ///
    /// Default: `http`
    /// Example: `websocket`
    #[schemars(with = "Option<Protocol>")]
    pub protocol: Option<At<String>>,
    /// One of the endpoint's `ports`.
    ///
    /// Default: `tcp`: same as `port`; otherwise all ports without a `tcp` route
    /// Example: `6443`
    #[schemars(range(min = 1, max = 65535))]
    pub at: Option<At<i64>>,
    /// Host names to match; not with `tcp`.
    ///
    /// Default: any
    /// Example: `[a.example.com, "*.example.com"]`
    pub hosts: Option<At<Vec<At<String>>>>,
    /// Path prefix to match, forwarded unchanged; not with `tcp`.
    ///
    /// Default: all
    /// Example: `/api`
    pub path: Option<At<String>>,
    /// Idle timeout for a backend, a WebSocket or a gRPC stream, 1 to 604800.
    ///
    /// Default: `900`; for `grpc`, `86400`
    /// Example: `3600`
    #[schemars(range(min = 1, max = 604_800))]
    #[serde(default, deserialize_with = "super::forms::seconds")]
    pub timeout_seconds: Option<At<i64>>,
    /// Maximum declared request body size, 1 to 1048576. Larger requests get status 413; not with `tcp` or `grpc`.
    ///
    /// Default: no limit
    /// Example: `100`
    #[schemars(range(min = 1, max = 1_048_576))]
    #[serde(default, deserialize_with = "super::forms::mib")]
    pub max_body_mib: Option<At<i64>>,
    /// Session affinity by client address.
    ///
    /// Default: `false`
    /// Example: `true`
    #[serde(default)]
    pub sticky: bool,
    /// Makes the gateways connect to the service with TLS.
    ///
    /// Default: no TLS
    /// Example: `{ serverName: web.internal }`
    /// See: docs/deploy/services.md#encrypt-traffic-to-the-instances
    pub backend_tls: Option<At<BackendTls>>,
}

/// TLS from the gateways to a service.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(crate) struct BackendTls {
    /// DNS name that is sent as SNI. Every instance's certificate must cover it.
    ///
    /// Default: the first of the route's `hosts` that is not a wildcard
    /// Example: `web.internal`
    pub server_name: Option<At<String>>,
    /// PEM text of the root CA certificates to trust, at most 64 KiB.
    ///
    /// Default: the host's trust store
    pub ca: Option<At<String>>,
    /// With `false`, any certificate is accepted.
    ///
    /// Default: `true`
    /// Example: `false`
    pub verify: Option<At<bool>>,
}
