//! A request to remove hosts ([`RemovalRequest`]), and its form after the first checks ([`CheckedRemoval`]).

use std::collections::BTreeMap;

use model::{Cluster, HostName};
use planner::host_removal::{covers_capabilities, missing_groups, with_successors};
use runner::Fleet;
use wire::{Facts, Note, code};

use crate::cluster_file::ClusterFile;
use crate::connect::{RequiredHosts, with_logins_of};
use crate::failure::Failure;
use crate::run::RunOptions;
use crate::session::Session;

#[derive(Clone, Debug, Default)]
pub struct RemoveOptions {
    /// The hosts that do not respond are permanently lost.
    pub lost: bool,
    /// Delete etcd's data on the removed hosts.
    pub delete_data: bool,
    /// Skip the CA rotation.
    pub skip_ca_rotation: bool,
    /// No operator is present to distribute a new root certificate to external clients.
    pub unattended: bool,
    /// Options for the runs that add the successors and reconfigure the remaining hosts.
    pub run: RunOptions,
}

pub(super) struct RemovalRequest<'a> {
    pub session: &'a Session,
    pub original: &'a ClusterFile,
    /// The edited cluster file: without the removed hosts, and with their successors (replacement hosts).
    pub next: ClusterFile,
    pub options: RemoveOptions,
}

impl RemovalRequest<'_> {
    pub async fn connect(&self, file: &ClusterFile) -> Result<(ClusterFile, Fleet), Failure> {
        // Another machine may answer at the address of a lost host. Nothing is sent to it.
        let required = if self.options.lost { RequiredHosts::AnyHost } else { RequiredHosts::AllHosts };
        self.session.connect_applied_quietly(file, required).await
    }

    pub fn for_runner<'a>(
        &'a self,
        applied: &'a ClusterFile,
        hosts: &'a [HostName],
    ) -> runner::actions::removal::Removal<'a> {
        let RemoveOptions { lost, delete_data, skip_ca_rotation: keep_authorities, .. } = self.options;
        let (before, after) = (&applied.cluster, &self.next.cluster);
        runner::actions::removal::Removal {
            before,
            after,
            hosts,
            lost,
            needs_ca_rotation: !keep_authorities,
            delete_data,
        }
    }

    /// The file with both the hosts and their successors. An interrupted replacement reuses its applied file.
    fn transition(&self, applied: &ClusterFile, hosts: &[HostName]) -> Option<ClusterFile> {
        let next = &self.next.cluster;
        let has_started = |host| applied.cluster.successor(host).is_some_and(|new| next.host(&new.name).is_some());
        let (text, cluster) = match hosts.iter().any(has_started) {
            true => (applied.text.clone(), applied.cluster.clone()),
            false => with_successors(&applied.text, &self.next.text)?,
        };
        // The SSH settings and the path of the image are specific to this machine.
        Some(applied.with_version(Cluster { engines: next.engines.clone(), ..with_logins_of(cluster, next) }, text))
    }
}

/// A removal that the running cluster allows.
pub(super) struct CheckedRemoval<'a> {
    pub request: RemovalRequest<'a>,
    pub applied: ClusterFile,
    pub fleet: Fleet,
    pub hosts: Vec<HostName>,
    pub facts: BTreeMap<HostName, Facts>,
    /// The file with which successors join before the hosts leave.
    pub transition: Option<ClusterFile>,
}

impl<'a> CheckedRemoval<'a> {
    pub async fn check(
        mut request: RemovalRequest<'a>,
        applied: ClusterFile,
        mut fleet: Fleet,
        hosts: Vec<HostName>,
    ) -> Result<Self, Failure> {
        let refuses = |(host, note): &(&HostName, &Note)| note.code == code::HOST_REFUSES && !hosts.contains(host);
        if let Some((_, note)) = fleet.absent.iter().find(refuses) {
            return Err(Failure::failed(note.clone()));
        }
        let facts = runner::actions::removal::check_feasible(&request.for_runner(&applied, &hosts), &mut fleet).await?;
        let (saved, generation) = (request.original, &mut request.options.run.from_generation);
        *generation = runner::resolve_base((&saved.cluster, &saved.text), &saved.directory, &facts, *generation)
            .map_err(|error| saved.failure(error))?;
        let has_started =
            facts.values().filter_map(|f| f.state.as_ref()).any(|s| !s.leaving.is_empty() || !s.left.is_empty());
        let transition = if request.options.lost || has_started { None } else { request.transition(&applied, &hosts) };
        // If successors take over everything, the outage check is deferred until they have joined.
        let is_fully_replaced = transition.as_ref().is_some_and(|ClusterFile { cluster, .. }| {
            covers_capabilities(cluster, &request.next.cluster)
                && hosts.iter().all(|host| missing_groups(cluster, host).is_empty())
        });
        if !is_fully_replaced {
            runner::actions::removal::check_no_outage(&request.for_runner(&applied, &hosts), &mut fleet).await?;
        }
        Ok(Self { request, applied, fleet, hosts, facts, transition })
    }

    /// The cluster at the time when the hosts leave.
    pub fn cluster_before_removal(&self) -> &Cluster {
        &self.transition.as_ref().unwrap_or(&self.applied).cluster
    }

    /// Warns if the backup target differs from that of `before`. The advice differs for a lost host, from which backups
    /// cannot be copied.
    pub fn backup_target_warning(&self, before: &Cluster) -> Option<Note> {
        let moved = planner::backups_move(before, &self.request.next.cluster)?;
        let is_lost_source =
            |host: &HostName| self.fleet.absent.contains_key(host) && moved.args.get("from") == Some(&host.0);
        Some(if self.hosts.iter().any(is_lost_source) { moved.with("stays", "lost") } else { moved })
    }
}
