//! The constant properties of a component.

use model::Capability;

use super::ca::ComponentCas;
use super::membership::Membership;
use super::monitoring::{Gauge, Metric};
use super::package::Package;

/// Set the fields that apply, and take the rest from [`Self::stateless`] or [`Self::stateful`].
#[derive(Clone, Copy)]
pub struct Descriptor {
    /// The identifier in steps, probes and rules.
    pub id: &'static str,
    pub messages: Messages,
    /// Set if the engine's version must be checked.
    pub engine: Option<Engine>,
    /// The component's Debian packages, for the engine image and for lab hosts.
    pub packages: &'static [Package],
    /// The component whose steps deploy this one, if it has no steps of its own.
    pub deployed_with: Option<&'static str>,
    pub order: Order,
    pub rollout: Rollout,
    /// Its files are installed together with the restart, and reverted if the restart fails.
    pub rolls_back: bool,
    /// Files that a running member gets only together with its restart, so that an invalid one never reaches a second
    /// host.
    pub files_installed_on_restart: &'static [&'static str],
    /// Clients connect through it, and lose their connections soon after it loads a new configuration.
    pub drops_connections: bool,
    /// The systemd unit that serves the data. It is never cleaned up: a cluster file that removes the component from a
    /// host on which this unit has served data is refused.
    pub data_unit: Option<&'static str>,
    /// Data directories that only this component uses. `destroy` lists them, and removes them with `--delete-data`.
    pub data_directories: &'static [&'static str],
    /// Each refusal in its [`Membership::plan`] concerns one host, and never the group or its size.
    pub refusals_are_per_host: bool,
    /// A replacement host may copy its data after the old host has left, if the group cannot have both as members.
    pub replacement_joins_later: bool,
    /// The component's endpoints, each with its capability. Unless the cluster file routes an endpoint through another
    /// component, the endpoint's virtual IP is configured after this component, and only on a host that passes the
    /// health check named [`Self::id`].
    pub endpoints: &'static [(&'static str, Capability)],
    /// The kernel's names for the processes that listen on its ports.
    pub processes: &'static [&'static str],
    pub metrics: &'static [Metric],
    pub gauges: &'static [Gauge],
    /// Its own CAs, in addition to the cluster's.
    pub cas: Option<ComponentCas>,
}

impl Descriptor {
    /// For a component that stores no data on its hosts.
    pub const fn stateless(id: &'static str, rollout: Rollout) -> Self {
        Self {
            id,
            messages: Messages { english: "", chinese: "" },
            engine: None,
            packages: &[],
            deployed_with: None,
            order: Order::ANY,
            rollout,
            rolls_back: false,
            files_installed_on_restart: &[],
            drops_connections: false,
            data_unit: None,
            data_directories: &[],
            refusals_are_per_host: true,
            replacement_joins_later: false,
            endpoints: &[],
            processes: &[],
            metrics: &[],
            gauges: &[],
            cas: None,
        }
    }

    /// For a component `C` whose `unit` serves data. It must implement [`Membership`], or an empty member could start
    /// alongside existing data.
    pub const fn stateful<C: Membership>(id: &'static str, rollout: Rollout, unit: &'static str) -> Self {
        Self { data_unit: Some(unit), refusals_are_per_host: false, ..Self::stateless(id, rollout) }
    }
}

/// Messages for the operator, in Fluent syntax. They are merged into the CLI's catalogue.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Messages {
    pub english: &'static str,
    pub chinese: &'static str,
}

/// How many hosts a change may disrupt at once.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Rollout {
    /// Changes disrupt nothing, so hosts change in parallel.
    NonDisruptive,
    /// One host at a time; each must be ready before the next one changes.
    OneByOne,
}

/// The position of a component's steps in a plan. The lists contain component identifiers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Order {
    /// Components whose steps on the same host precede this component's start.
    pub after: &'static [&'static str],
    /// Components whose steps on every host precede this component's start.
    pub after_everywhere: &'static [&'static str],
    /// Components that are configured on the same host before this component starts, but that start later.
    pub after_configuring: &'static [&'static str],
    /// Components whose new version must work on every host before running instances of this one are reconfigured.
    pub after_upgrade_of: &'static [&'static str],
    /// The reverse of [`Self::after`], so that existing components need not refer to a new one. A component with
    /// [endpoints](Descriptor::endpoints) always precedes the virtual IPs.
    pub before: &'static [&'static str],
    /// The reverse of [`Self::after_everywhere`].
    pub before_everywhere: &'static [&'static str],
    /// This component is configured before the others on its host, and runs before the host gets a certificate.
    pub prepares_host: bool,
    /// This component adds a package repository. That happens after the components in [`Self::after`] are configured,
    /// and before any package is installed on the host.
    pub configures_package_source: bool,
    /// Its packages or binaries may come from the bundle, which `apply --from` pushes first in a cluster with Kubernetes.
    pub needs_bundle: bool,
}

impl Order {
    /// No constraints.
    pub const ANY: Self = Self {
        after: &[],
        after_everywhere: &[],
        after_configuring: &[],
        after_upgrade_of: &[],
        before: &[],
        before_everywhere: &[],
        prepares_host: false,
        configures_package_source: false,
        needs_bundle: false,
    };
}

/// The server software behind a component, such as etcd. Versions are `(major, minor)`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Engine {
    /// The package that determines its version.
    pub package: &'static str,
    /// The oldest supported version.
    pub oldest: (u32, u32),
    pub tested: &'static [(u32, u32)],
    pub upgrade_path: UpgradePath,
    /// Files in which the engine records the version that last opened its data. Empty if it refuses newer data itself.
    pub version_files: &'static [&'static str],
}

/// How a running group reaches a newer minor or major version of its engine.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum UpgradePath {
    Any,
    /// To the next minor version only. Some minor versions must first reach the release in `min_patch_versions`.
    OneMinor {
        min_patch_versions: &'static [(u32, u32, u32)],
    },
    /// Each member keeps its own data, because it cannot copy from a member of another version.
    NoStateTransfer,
}
