//! Restores a snapshot on one etcd member, and has the others join it.

use std::collections::BTreeSet;
use std::path::PathBuf;

use components::kubernetes::authorities::unenrol;
use model::Cluster;
use planner::Plan;
use runner::actions::snapshot::{self, GroupStatus, Steps};
use runner::{Fleet, Report};
use wire::Note;
use wire::etcd::snapshot::EtcdInstance;

use super::checksum::is_intact;
use super::etcd::EtcdTarget;
use super::{encryption, kubernetes};
use crate::cluster_file::{ClusterFile, comma_separated};
use crate::failure::Failure;
use crate::frontend::Phase;
use crate::preview::{Level, Preview};
use crate::run::{self, Approval, Mode, RunOptions};
use crate::session::{Session, boxed};

#[derive(Clone, Debug)]
pub struct RestoreOptions {
    pub snapshot: PathBuf,
    pub kubernetes: bool,
    /// Proceed even if members have, or may have, data.
    pub replace: bool,
}

/// Restores the snapshot, and returns the report of the run in which the other members join.
pub async fn restore(session: &Session, file: &ClusterFile, options: &RestoreOptions) -> Result<Report, Failure> {
    restore_as(session, file, options, &options.snapshot.display().to_string()).await
}

/// Like [`restore`]. The preview calls the snapshot `name`.
pub(super) async fn restore_as(
    session: &Session,
    file: &ClusterFile,
    options: &RestoreOptions,
    name: &str,
) -> Result<Report, Failure> {
    let etcd = check_snapshot(file, options)?;
    session.require_applied(file).await?;
    let mode = Mode { approval: Approval::ShowOnly, ..Mode::default() };
    let prepared = boxed(|| PreparedRestore::new(session, file, options.clone(), etcd, mode)).await?;
    session.confirm_workflow(&preview(file, &prepared, name)).await?;
    boxed(|| prepared.execute(session, file, vec![])).await
}

/// A restore that has passed all checks. No host has been changed yet.
pub(crate) struct PreparedRestore {
    options: RestoreOptions,
    etcd: EtcdTarget,
    pub fleet: Fleet,
    members: GroupStatus,
    /// The mode of the run in which the other members join.
    mode: Mode,
    ca_warning: Option<Note>,
    /// What that run restarts or changes apart from etcd.
    pending_warning: Option<Note>,
}

impl PreparedRestore {
    /// Prepares a Kubernetes restore for a workflow that has its own confirmation, and has compared the file with the
    /// applied one.
    pub async fn for_kubernetes(
        session: &Session,
        file: &ClusterFile,
        snapshot: PathBuf,
        mode: Mode,
    ) -> Result<Self, Failure> {
        let options = RestoreOptions { snapshot, kubernetes: true, replace: true };
        let etcd = check_snapshot(file, &options)?;
        Self::new(session, file, options, etcd, mode).await
    }

    async fn new(
        session: &Session,
        file: &ClusterFile,
        options: RestoreOptions,
        etcd: EtcdTarget,
        mode: Mode,
    ) -> Result<Self, Failure> {
        let (cluster, from) = (&file.cluster, options.snapshot.as_path());
        let mut fleet = session.connect(file).await?;
        let members = snapshot::group_status(etcd.component(), cluster, &mut fleet).await?;
        runner::state::lock::require_reachable_majority(cluster, &fleet)?;
        if members.facts.values().all(|facts| facts.state.is_none()) {
            return Err(Failure::input(Note::new("snapshot-nothing-there")));
        }
        let ((authorities, ca_warning), encryption_keys) = match etcd.has_kubernetes {
            true => {
                let (authorities, keys) = kubernetes::current_pki(&mut fleet).await?;
                (kubernetes::cas_to_restore(from, &authorities)?, encryption::keys_to_import(from, &keys)?)
            }
            false => ((None, None), None),
        };
        let with_data = comma_separated(members.with_data.iter().chain(&members.absent));
        if !with_data.is_empty() && !options.replace {
            return Err(Failure::input(match members.is_serving {
                true => Note::new("snapshot-etcd-works").with("hosts", with_data),
                false => fleet.add_connection_errors(Note::new("snapshot-etcd-has-data").with("hosts", with_data)),
            }));
        }
        let mode = Mode { restored_cas: authorities, encryption_keys, ..mode };
        let rejoin = check_rejoin(session, file, &mode).await?;
        let pending_warning = pending_changes_warning(cluster, &rejoin, etcd.component().unwrap_or(components::ETCD));
        Ok(Self { options, etcd, fleet, members, mode, ca_warning, pending_warning })
    }

    fn minor_version_warning(&self, file: &ClusterFile) -> Option<Note> {
        kubernetes::minor_version_warning(&self.options.snapshot, file.cluster.kubernetes.as_ref()?.minor)
    }

    /// The warnings for the preview of another workflow.
    pub fn cautions(&self, file: &ClusterFile) -> impl Iterator<Item = Note> {
        [self.minor_version_warning(file), self.ca_warning.clone()].into_iter().flatten().chain(self.side_effects(file))
    }

    fn side_effects(&self, file: &ClusterFile) -> impl Iterator<Item = Note> {
        let singletons = singleton_warning(&file.cluster).filter(|_| self.etcd.instance == EtcdInstance::Cluster);
        [singletons, self.pending_warning.clone(), database_warning(&self.members)].into_iter().flatten()
    }

    /// Performs the restore. `extra_steps` run after the data has been replaced, and before Kubernetes starts again.
    pub async fn execute(self, session: &Session, file: &ClusterFile, extra_steps: Steps) -> Result<Report, Failure> {
        let (cluster, Self { options, etcd, mut fleet, members, mode, .. }) = (&file.cluster, self);
        let replaces_cas = mode.restored_cas.is_some();
        // A plain `apply` cannot continue until the `.pki` file has been imported.
        let needs_pki = replaces_cas || mode.encryption_keys.is_some();
        let extra_steps = [if replaces_cas { unenrol(cluster) } else { vec![] }, extra_steps].concat();
        let (from, holder) = (options.snapshot.as_path(), session.settings.lock_holder());
        let restore =
            snapshot::restore(etcd.component(), cluster, &mut fleet, &members.facts, (from, extra_steps), holder);
        let recover_with = session.phase(Phase::RestoreEtcd, restore).await?;
        drop(fleet);
        let flag = recover_with.as_ref().map(|host| format!(" --recover-with {host}")).unwrap_or_default();
        let apply = Note::new("snapshot-then-apply").with("word", flag);
        let cancelled = Failure::cancelled(if needs_pki { Note::new("kubernetes-restore-again") } else { apply });
        if session.is_cancelled() {
            return Err(cancelled);
        }
        session.report(Level::Info, Note::new("snapshot-restored"));
        let report = run::run(session, file, &RunOptions { recover_with, ..RunOptions::default() }, mode).await?;
        if let Some(note) = database_warning(&members) {
            session.report(Level::Notice, note);
        }
        report.ok_or(cancelled)
    }
}

fn check_snapshot(file: &ClusterFile, options: &RestoreOptions) -> Result<EtcdTarget, Failure> {
    let from = &options.snapshot;
    if !is_intact(from)? {
        return Err(Failure::input(Note::new("snapshot-damaged").with("path", from.display())));
    }
    let etcd = EtcdTarget::select(&file.cluster, options.kubernetes)?;
    if file.cluster.kubernetes.is_some()
        && kubernetes::has_kubernetes_data(from).is_ok_and(|has| has != etcd.has_kubernetes)
    {
        let note = Note::new("kubernetes-other-snapshot").with("path", from.display());
        return Err(Failure::input(note.with("of", if etcd.has_kubernetes { "other" } else { "kubernetes" })));
    }
    Ok(etcd)
}

/// Checks the run in which the members rejoin, before any data is replaced.
async fn check_rejoin(session: &Session, file: &ClusterFile, mode: &Mode) -> Result<Plan, Failure> {
    let (inputs, mut fleet) = crate::inputs::load(session, file, &RunOptions::default(), mode).await?;
    runner::execution::forecast::after_restore(&inputs, &mut fleet).await.map_err(|error| file.failure(error))
}

fn preview(file: &ClusterFile, prepared: &PreparedRestore, name: &str) -> Preview {
    let PreparedRestore { etcd, fleet, members, ca_warning, .. } = prepared;
    let mut preview = Preview::default();
    if etcd.instance == EtcdInstance::Cluster {
        preview.add(Level::Info, Note::new("snapshot-restore").with("path", name));
    }
    if etcd.has_kubernetes {
        preview.add(Level::Info, Note::new("snapshot-restore-kubernetes").with("path", name));
        preview.add_cautions(prepared.minor_version_warning(file));
        let has_volumes = file.cluster.kubernetes.is_some() && file.cluster.storage.is_some();
        preview.add_cautions(has_volumes.then(|| Note::new("kubernetes-restore-volumes")));
        let nodes = file.cluster.nodes();
        let absent =
            comma_separated(nodes.iter().map(|node| &node.name).filter(|name| !fleet.links.contains_key(*name)));
        if has_volumes && !absent.is_empty() {
            preview.add(Level::Caution, Note::new("kubernetes-restore-unreachable").with("hosts", absent));
        }
    }
    preview.add_cautions(ca_warning.clone());
    if !members.absent.is_empty() {
        let note = if members.majority_absent {
            Note::new("snapshot-absent")
        } else if etcd.has_kubernetes {
            Note::new("snapshot-absent-minority-kubernetes")
        } else {
            Note::new("snapshot-absent-minority")
        };
        preview.add(Level::Info, note.with("hosts", comma_separated(&members.absent)));
    }
    preview.add_cautions(prepared.side_effects(file));
    preview
}

fn database_warning(members: &GroupStatus) -> Option<Note> {
    let hosts = comma_separated(&members.required_but_unreachable);
    (!hosts.is_empty()).then(|| Note::new("snapshot-database-waits").with("hosts", hosts))
}

/// A singleton stops when its lease cannot be renewed.
fn singleton_warning(cluster: &Cluster) -> Option<Note> {
    let singletons = cluster.services.iter().filter(|it| it.is_singleton());
    let names = Vec::from_iter(singletons.map(|it| it.name.as_str())).join(", ");
    (!names.is_empty()).then(|| Note::new("snapshot-singletons-stop").with("services", names))
}

/// The members rejoin in an ordinary run, which also applies every change that is still pending on a host.
fn pending_changes_warning(cluster: &Cluster, rejoin: &Plan, etcd: &str) -> Option<Note> {
    let pending = rejoin.steps.iter().filter(|step| step.component != etcd && !step.changes.is_empty());
    let parts = BTreeSet::from_iter(pending.flat_map(|step| step.disrupted_parts(cluster)));
    let parts = Vec::from_iter(parts).join(", ");
    (!parts.is_empty()).then(|| Note::new("snapshot-applies-pending").with("componentList", parts))
}

#[cfg(test)]
mod tests {
    use planner::plan::{ChangeKind, PlannedChange, Stage, Step};

    use super::*;

    fn restart(component: &str, unit: &str) -> Step {
        let change =
            PlannedChange { key: format!("unit:{unit}"), kind: ChangeKind::Restart, changes: vec![], drift: false };
        Step {
            id: format!("{component}/node1/run"),
            number: 0,
            component: component.to_owned(),
            host: "node1".into(),
            stage: Stage::Run,
            resources: vec![],
            changes: vec![change],
            needs: vec![],
            awaits: vec![],
            disturbs: true,
            blocked: None,
            limit_s: 0,
        }
    }

    #[test]
    fn the_confirmation_names_the_singletons_and_the_pending_changes() {
        let services = "  services:
    - { name: web, role: control, run: { command: [/bin/web] } }
    - { name: jobs, role: control, run: { once: true, command: [/bin/jobs] } }
  storage: { glusterfs: {}, mounts: [{ path: /shared }] }
";
        let preset = model::preset(model::Preset::ThreeNode).replace("roles: [control", "roles: [storage, control");
        let cluster = model::parse(&(preset + services)).unwrap();
        assert_eq!(singleton_warning(&cluster).unwrap().args["services"], "jobs");
        let pending = |steps| {
            let (cluster_name, absent, leftovers, differs, remarks) = Default::default();
            let plan = Plan { cluster: cluster_name, steps, absent, leftovers, differs, remarks };
            pending_changes_warning(&cluster, &plan, "etcd").map(|note| note.args["componentList"].clone())
        };
        let (etcd, web) = (restart("etcd", "etcd.service"), restart("service", &wire::service::unit("web")));
        assert_eq!(pending(vec![etcd.clone()]), None);
        assert_eq!(pending(vec![etcd, web]).as_deref(), Some("service/web"));
    }
}
