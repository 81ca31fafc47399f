//! Units and paths of the integrity checks, which stop a member whose data differs from the majority's.

use std::net::SocketAddr;
use std::path::{Path, PathBuf};

use minijinja::context;
use model::{Cluster, HostName};
use wire::query::{self, Query};
use wire::{Note, Resource};

use super::instance::{Etcd, INITIAL_CLUSTER_PREFIX};
use crate::component::ClusterFacts;
use crate::shared::agent_config::EtcdAccess;
use crate::shared::{plain_file, render};

/// A file that prevents a member from starting and contains the evidence of corruption. The path is relative to the
/// data directory, so that it moves with the data.
pub const DAMAGE_MARKER: &str = "member/quorate-damaged";

/// The local etcd member's settings for the integrity checks.
pub struct LocalMember {
    pub unit: &'static str,
    pub access: EtcdAccess,
    /// The client addresses of the other members in the cluster file.
    pub peers: Vec<SocketAddr>,
    pub damage_marker: PathBuf,
    /// The environment file that enables etcd's initial corruption check.
    pub initial_check_file: PathBuf,
}

impl LocalMember {
    /// Loads the settings from the unit's environment file. `read` returns the contents of a file on the host.
    pub fn load(unit: &str, read: impl Fn(&str) -> Option<String>) -> Option<Self> {
        let etcd = [Etcd::Own, Etcd::Kubernetes].into_iter().find(|etcd| etcd.unit() == unit)?;
        let settings = read(etcd.env_file())?;
        let value = |prefix: &str| settings.lines().find_map(|line| line.strip_prefix(prefix));
        let address = |url: &str| url.rsplit_once("//")?.1.parse::<SocketAddr>().ok();
        let own = address(value("ETCD_ADVERTISE_CLIENT_URLS=")?)?;
        let members = value(INITIAL_CLUSTER_PREFIX)?.split(',').filter_map(address);
        Some(Self {
            unit: etcd.unit(),
            access: etcd.access(&[own]),
            peers: members.map(|peer| SocketAddr::new(peer.ip(), own.port())).filter(|peer| *peer != own).collect(),
            damage_marker: Path::new(value("ETCD_DATA_DIR=")?).join(DAMAGE_MARKER),
            initial_check_file: etcd.initial_check_file().into(),
        })
    }
}

impl Etcd {
    fn initial_check_file(self) -> String {
        format!("/run/quorate/{}-initial-check.env", self.id())
    }

    fn damage_marker(self, cluster: &Cluster) -> String {
        format!("{}/{DAMAGE_MARKER}", self.data_dir(cluster))
    }

    pub(super) fn damage_query(self, cluster: &Cluster) -> Query<Option<String>> {
        query::file(self.damage_marker(cluster))
    }

    /// The reason why a host's member was stopped as damaged, if it was.
    pub(super) fn damage_note(self, view: ClusterFacts<'_>, host: &HostName) -> Option<Note> {
        let evidence = view.fact(host, &self.damage_query(view.cluster))?.as_ref()?;
        Some(Note::new("etcd-damaged").with("evidence", evidence))
    }

    /// The integrity monitor's unit and the member's drop-in. They take effect at the member's next start.
    pub(super) fn integrity_units(self, cluster: &Cluster) -> [Resource; 2] {
        let monitor = format!("quorate-{}-integrity.service", self.id());
        let values = context! {
            program => wire::PROGRAM, unit => self.unit(), monitor => monitor.as_str(),
            marker => self.damage_marker(cluster), initial_check => self.initial_check_file(),
        };
        [
            (monitor, include_str!("integrity.service.j2")),
            (format!("{}.d/quorate-integrity.conf", self.unit()), include_str!("integrity.conf.j2")),
        ]
        .map(|(name, template)| {
            plain_file(&format!("/etc/systemd/system/{name}"), render(template, values.clone()), vec![])
        })
    }
}
