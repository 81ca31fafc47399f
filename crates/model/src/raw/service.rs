//! Services, as they are written.

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::Deserialize;

use super::{Entries, External, Hidden, OrText, Scalar, SecretSource, Words};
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
    /// The service's name: lower-case letters, digits and hyphens; unique among the services.
    #[serde(default)]
    pub name: At<String>,
    /// The hosts that it runs on.
    #[schemars(with = "Option<Vec<String>>", length(min = 1))]
    pub hosts: Option<At<Vec<At<String>>>>,
    /// It runs on the hosts with this role.
    #[schemars(with = "Option<Role>")]
    pub role: Option<At<String>>,
    /// On so many of those alone, the first in the file.
    #[schemars(range(min = 1))]
    pub replicas: Option<At<i64>>,
    /// How many of the hosts suffice; 1 unless said otherwise.
    #[schemars(range(min = 1))]
    pub needs: Option<At<i64>>,
    /// Where it is, when none of these hosts runs it.
    pub external: Option<At<External>>,
    /// For an external registry: the account that `quorate handover` gives to the platform.
    pub account: Option<At<ServiceAccount>>,
    /// What does not work without it. Default for one that is run, checked or published: control.
    #[schemars(with = "Option<Capability>")]
    pub capability: Option<At<String>>,
    /// How Quorate runs it. Without this, somebody else does.
    pub run: Option<At<Run>>,
    /// An unused address that moves with a service that runs `once`.
    pub vip: Option<At<String>>,
    /// Further TCP ports at which it listens, beside those of `publish` and `health`.
    pub ports: Option<At<Vec<At<OrText<Port>>>>>,
    /// How one sees that a server works. Default: its first port accepts a connection.
    pub health: Option<At<Health>>,
    /// What the gateways pass on to it.
    #[serde(default, deserialize_with = "super::forms::routes")]
    #[schemars(with = "Vec<OrText<Route>>")]
    pub publish: Vec<At<Route>>,
    /// As in Compose: the same as `run.image`.
    pub image: Option<At<String>>,
    /// As in Compose: the same as `run.command`.
    #[schemars(with = "Option<OrText<Vec<Scalar>>>")]
    pub command: Option<At<Words>>,
    /// As in Compose: the same as `run.volumes`.
    pub volumes: Option<At<Vec<At<OrText<Volume>>>>>,
    /// As in Compose: the same as `run.user`.
    #[schemars(with = "Option<Scalar>")]
    pub user: Option<At<String>>,
    /// As in Compose: replaces the image's entrypoint.
    #[schemars(with = "Option<OrText<Vec<Scalar>>>")]
    pub entrypoint: Option<At<Words>>,
    /// Compose's name for `run.env`.
    #[schemars(with = "Option<Entries<Scalar>>")]
    pub environment: Option<At<Entries<At<String>>>>,
    /// Compose's name for `health`.
    pub healthcheck: Option<At<Health>>,
    /// As in Compose: the memory limit, such as 512m.
    #[serde(rename = "mem_limit")]
    #[schemars(with = "Option<Scalar>")]
    pub mem_limit: Option<At<String>>,
    /// As in Compose: `always` or `unless-stopped`. Every service is restarted.
    pub restart: Option<At<String>>,
    /// As in Compose: `host`. Every service uses the host's network.
    #[serde(rename = "network_mode")]
    pub network_mode: Option<At<String>>,
    /// Ignored with a warning: the container is named quorate-SERVICE.
    #[serde(rename = "container_name")]
    pub container_name: Option<At<String>>,
}

/// How Quorate runs a service: exactly one of image, unit and command. In args, command, env and files, {{ name }} stands
/// for what the cluster knows.
#[derive(Debug, Default, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
#[schemars(extend("oneOf" = [{"required": ["image"]}, {"required": ["unit"]}, {"required": ["command"], "not": {"required": ["image"]}}]))]
pub(crate) struct Run {
    /// A container, in the host's network: name@sha256:… from a registry, or an image's id, sha256:….
    pub image: Option<At<String>>,
    /// What runs the container: `podman` (the default), or `docker`, which the hosts must have.
    #[schemars(with = "Option<Runtime>")]
    pub runtime: Option<At<String>>,
    /// A file on each host from which the image of that id is loaded.
    pub archive: Option<At<String>>,
    /// The container's arguments.
    #[schemars(with = "Option<OrText<Vec<Scalar>>>")]
    pub args: Option<At<Words>>,
    /// The container's volumes, as /on/the/host:/inside, or with :ro behind that.
    pub volumes: Option<At<Vec<At<OrText<Volume>>>>>,
    /// A systemd unit that a package brings.
    pub unit: Option<At<String>>,
    /// A program by its absolute path, and its arguments; no shell reads them. With `image`: the same as `args`.
    #[schemars(with = "Option<OrText<Vec<Scalar>>>")]
    pub command: Option<At<Words>>,
    /// Packages of the distribution that are installed first.
    #[serde(default)]
    pub packages: Vec<At<String>>,
    /// Its environment; only root and the service can read it.
    #[schemars(with = "Option<Entries<Scalar>>")]
    pub env: Option<At<Entries<At<String>>>>,
    /// `env` and `environment`, merged by the checks.
    #[serde(skip)]
    pub variables: BTreeMap<String, At<String>>,
    /// Files by their absolute paths, with their text.
    #[serde(default)]
    pub files: BTreeMap<String, At<String>>,
    /// Secrets of its own, for {{ secret.NAME }}.
    #[serde(default)]
    pub secrets: Vec<ServiceSecret>,
    /// The most memory that it may use, in MiB; {{ heapMib }} is three quarters of it.
    #[schemars(range(min = 16, max = 16_777_216))]
    #[serde(default, deserialize_with = "super::forms::mib")]
    pub memory_mib: Option<At<i64>>,
    /// The account that it runs as. Default for a command: one of its own; for a container: the image's. Of a unit: the
    /// account that may read its files with secrets.
    #[schemars(with = "Option<Scalar>")]
    pub user: Option<At<String>>,
    /// The uid and gid of a command's own account. Setting it renumbers an existing account. Default: chosen once for the
    /// cluster.
    #[schemars(range(min = 100, max = 2_147_483_647))]
    pub uid: Option<At<i64>>,
    /// Such as Asia/Shanghai. Default: the host's.
    pub time_zone: Option<At<String>>,
    /// Seconds from its start until its health check must pass; 60 unless said otherwise.
    #[schemars(range(min = 1, max = 3000))]
    #[serde(default, deserialize_with = "super::forms::seconds")]
    pub start_seconds: Option<At<i64>>,
    /// Seconds for which its connections are waited for before it is stopped; 10 unless said otherwise.
    #[schemars(range(min = 0, max = 600))]
    #[serde(default, deserialize_with = "super::forms::seconds")]
    pub drain_seconds: Option<At<i64>>,
    /// A free port at which a new version is started beside the old one, and serves while that is replaced. The server
    /// must listen at {{ port }}.
    #[schemars(range(min = 1, max = 65535))]
    pub spare_port: Option<At<i64>>,
    /// Whether it needs the shared storage, and waits for it. A container with a volume there does.
    pub storage: Option<At<bool>>,
    /// Whether one host alone runs it, and another one takes over. It needs GlusterFS, which keeps a former host away from
    /// its data.
    pub once: Option<At<bool>>,
    /// The same as the service's `ports`.
    pub ports: Option<At<Vec<At<OrText<Port>>>>>,
    /// As in Compose: replaces the image's entrypoint.
    #[schemars(with = "Option<OrText<Vec<Scalar>>>")]
    pub entrypoint: Option<At<Words>>,
    /// Compose's name for `run.env`.
    #[schemars(with = "Option<Entries<Scalar>>")]
    pub environment: Option<At<Entries<At<String>>>>,
    /// Compose's name for `health`.
    pub healthcheck: Option<At<Health>>,
    /// As in Compose: the memory limit, such as 512m.
    #[serde(rename = "mem_limit")]
    #[schemars(with = "Option<Scalar>")]
    pub mem_limit: Option<At<String>>,
    /// As in Compose: `always` or `unless-stopped`. Every service is restarted.
    pub restart: Option<At<String>>,
    /// As in Compose: `host`. Every service uses the host's network.
    #[serde(rename = "network_mode")]
    pub network_mode: Option<At<String>>,
    /// Ignored with a warning: the container is named quorate-SERVICE.
    #[serde(rename = "container_name")]
    pub container_name: Option<At<String>>,
}

/// A port in Compose's long syntax.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct Port {
    /// The port on which the service listens.
    #[schemars(with = "Scalar")]
    pub target: String,
    /// Must equal `target`.
    #[schemars(with = "Option<Scalar>")]
    pub published: Option<String>,
    /// Only `tcp`.
    pub protocol: Option<String>,
}

/// A volume in Compose's long syntax.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct Volume {
    /// Only `bind`.
    #[serde(rename = "type")]
    pub kind: Option<String>,
    /// An absolute path on the host.
    pub source: Option<String>,
    /// The path in the container.
    pub target: String,
    /// Whether it is mounted read-only.
    #[serde(default)]
    pub read_only: bool,
}

/// An account at an external service.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(crate) struct ServiceAccount {
    /// Its name.
    pub user: At<String>,
    /// Where its password comes from.
    pub password_from: At<SecretSource>,
}

/// A secret of a service.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(crate) struct ServiceSecret {
    /// Its name in {{ secret.NAME }}.
    pub name: At<String>,
    /// Where it comes from; generated once for the cluster unless said otherwise.
    pub password_from: Option<At<SecretSource>>,
    #[schemars(skip)]
    #[serde(default, deserialize_with = "Hidden::there")]
    pub password: Option<At<Hidden>>,
}

/// A health check: a page, a port or a command. It must end within a second.
#[derive(Debug, Default, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(crate) struct Health {
    /// The path of a page that answers with a status below 400.
    pub http: Option<At<String>>,
    /// The port of that page, or by itself a port that accepts a connection. Default: the service's first.
    #[schemars(range(min = 1, max = 65535))]
    pub port: Option<At<i64>>,
    /// A program on the host and its arguments, which ends with 0. It runs without privileges, twice a second.
    #[schemars(with = "Option<OrText<Vec<Scalar>>>")]
    pub command: Option<At<Words>>,
    /// Compose's name for `command`: [CMD, …], [CMD-SHELL, …] or a string.
    #[schemars(with = "Option<OrText<Vec<Scalar>>>")]
    pub test: Option<At<Words>>,
    /// As in Compose: extends `run.startSeconds` by this duration.
    #[serde(rename = "start_period")]
    pub start_period: Option<At<String>>,
    /// Ignored with a warning: the timing of checks is fixed.
    #[schemars(with = "Option<Scalar>")]
    pub interval: Option<At<String>>,
    /// Ignored with a warning: the timing of checks is fixed.
    #[schemars(with = "Option<Scalar>")]
    pub timeout: Option<At<String>>,
    /// Ignored with a warning: the timing of checks is fixed.
    #[schemars(with = "Option<Scalar>")]
    pub retries: Option<At<String>>,
}

/// What an endpoint passes on to a service.
#[derive(Debug, Default, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(crate) struct Route {
    /// The endpoint's name; platform unless said otherwise.
    pub endpoint: Option<At<String>>,
    /// The port at which the service listens.
    #[schemars(range(min = 1, max = 65535))]
    pub port: At<i64>,
    /// `http` (the default), `websocket` or `tcp`.
    #[schemars(with = "Option<Protocol>")]
    pub protocol: Option<At<String>>,
    /// The port of the endpoint. Default for tcp: the same as the service's; otherwise all that tcp leaves.
    #[schemars(range(min = 1, max = 65535))]
    pub at: Option<At<i64>>,
    /// Names that clients ask for, such as a.example.com or "*.example.com". Default: any.
    pub hosts: Option<At<Vec<At<String>>>>,
    /// This path and those below it. Default: all.
    pub path: Option<At<String>>,
    /// Seconds for which a server or a WebSocket may be silent; 900 unless said otherwise.
    #[schemars(range(min = 1, max = 604_800))]
    #[serde(default, deserialize_with = "super::forms::seconds")]
    pub timeout_seconds: Option<At<i64>>,
    /// Requests that announce a longer body are refused, in MiB. Default: none is.
    #[schemars(range(min = 1, max = 1_048_576))]
    #[serde(default, deserialize_with = "super::forms::mib")]
    pub max_body_mib: Option<At<i64>>,
    /// Whether a client stays with one server, by its address.
    #[serde(default)]
    pub sticky: bool,
}
