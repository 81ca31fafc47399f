//! Connections to the hosts of a cluster file, or to those of the file that was applied last.

use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use model::Cluster;
use runner::Fleet;
use runner::connection::fleet::ConnectOutcome;
use ssh::{Binary, HostBinaries, Limits, OnUnknownKey, Trust};
use wire::{ClusterState, Note};

use crate::action::ConnectionInfo;
use crate::cluster_file::ClusterFile;
use crate::failure::Failure;
use crate::preview::{Level, Preview, Question};
use crate::secrets;
use crate::session::Session;
use crate::settings::UnknownHostKeys;

/// The timeout for a host to return the cluster state.
const STATE_TIMEOUT: Duration = Duration::from_secs(3);

/// Which hosts must accept the login and present their pinned key. An unreachable host is never an error here.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RequiredHosts {
    /// For changes: a host that refuses the connection must be examined before any host is changed.
    AllHosts,
    /// For reading, or when a lost host is removed.
    AnyHost,
}

impl Session {
    /// Connects for a change, with the default time limits.
    pub async fn connect(&self, file: &ClusterFile) -> Result<Fleet, Failure> {
        self.connect_with(file, RequiredHosts::AllHosts, Limits::default()).await
    }

    pub async fn connect_with(
        &self,
        file: &ClusterFile,
        required: RequiredHosts,
        limits: Limits,
    ) -> Result<Fleet, Failure> {
        let targets = match file.targets.get() {
            Some(targets) => targets,
            None => {
                let targets = secrets::ssh_targets(self, &file.cluster).await?;
                file.targets.get_or_init(|| targets)
            }
        };
        let fleet = self.connect_targets(targets, &file.directory, &file.cluster.name, required, limits).await?;
        if let Some(action) = &self.action {
            let route = ConnectionInfo {
                targets: targets.clone(),
                directory: file.directory.clone(),
                binaries: self.host_binaries(&file.directory)?,
            };
            action.attach(&file.cluster, &fleet, route);
        }
        Ok(fleet)
    }

    fn track_changes(&self, fleet: Fleet) -> Fleet {
        fleet.links.values().for_each(|link| link.track_changes(&self.changes));
        fleet
    }

    pub(crate) fn host_binaries(&self, directory: &Path) -> Result<HostBinaries, Failure> {
        let own = match &self.settings.binary {
            Some(binary) => Some(binary.clone()),
            None => Binary::current(&directory.join("program")).map_err(|error| Failure::failed(error.to_string()))?,
        };
        Ok(HostBinaries::new(own, self.settings.host_binaries.clone(), directory))
    }

    /// Connects to these targets, with the host keys that are pinned in the cluster's `directory`.
    pub(crate) async fn connect_targets(
        &self,
        targets: &[ssh::Target],
        directory: &Path,
        cluster: &str,
        required: RequiredHosts,
        limits: Limits,
    ) -> Result<Fleet, Failure> {
        let binaries = self.host_binaries(directory)?;
        let unknown = self.settings.unknown_host_keys;
        let policy = match unknown {
            UnknownHostKeys::Accept => OnUnknownKey::AcceptNew,
            UnknownHostKeys::Ask => OnUnknownKey::Ask,
            UnknownHostKeys::Refuse => OnUnknownKey::Refuse,
        };
        // A bastion's key is seen before those of the hosts behind it, so each hop may need its own prompt.
        let mut questions = if unknown == UnknownHostKeys::Ask { ssh::config::MAX_JUMPS + 2 } else { 0 };
        loop {
            let trust = Arc::new(Trust::open(directory.join("known_hosts"), policy)?);
            trust.warnings().iter().for_each(|note| self.warn_once(note.clone()));
            match runner::connection::fleet::connect(targets.to_vec(), Arc::clone(&trust), limits, &binaries).await {
                ConnectOutcome::Fleet(fleet) => return Ok(self.track_changes(fleet)),
                ConnectOutcome::Refused(fleet, _)
                    if required == RequiredHosts::AnyHost && !fleet.links.is_empty() && !fleet.lacks_host_binary() =>
                {
                    return Ok(self.track_changes(fleet));
                }
                ConnectOutcome::Refused(_, error) => return Err(error.into()),
                ConnectOutcome::UnknownKeys(keys) if questions > 0 => {
                    questions -= 1;
                    let question = Question::TrustHostKeys(keys.clone());
                    self.confirm(&Preview::default(), question, Note::new("host-keys-declined")).await?;
                    trust.pin(&keys)?;
                }
                ConnectOutcome::UnknownKeys(keys) => {
                    let listed: Vec<_> =
                        keys.iter().map(|key| format!("{} {} {}", key.host, key.algorithm, key.fingerprint)).collect();
                    let note = match was_destroyed(directory) {
                        true => Note::new("cluster-taken-back").with("cluster", cluster),
                        false => Note::new("host-keys-unknown"),
                    };
                    return Err(Failure::input(note.with("keys", listed.join(", "))));
                }
            }
        }
    }

    /// Connects to the cluster as it was applied last, and returns that version. Reports if `file` differs from it.
    pub async fn connect_applied(
        &self,
        file: &ClusterFile,
        required: RequiredHosts,
        limits: Limits,
    ) -> Result<(ClusterFile, Fleet), Failure> {
        self.find_applied(file, required, limits, true).await
    }

    /// Like [`Self::connect_applied`] with the default limits, but reports no difference. For workflows that edit the
    /// file.
    pub(crate) async fn connect_applied_quietly(
        &self,
        file: &ClusterFile,
        required: RequiredHosts,
    ) -> Result<(ClusterFile, Fleet), Failure> {
        self.find_applied(file, required, Limits::default(), false).await
    }

    pub(crate) async fn find_applied(
        &self,
        file: &ClusterFile,
        required: RequiredHosts,
        limits: Limits,
        report_difference: bool,
    ) -> Result<(ClusterFile, Fleet), Failure> {
        let mut fleet = self.connect_with(file, required, limits).await?;
        let Some((cluster, state)) = differing_version(file, &mut fleet).await else {
            return Ok((file.clone(), fleet));
        };
        let base = runner::base_generation(&file.directory);
        if report_difference && let Some(note) = file_mismatch_notice(&file.text, base, &state.file, state.generation) {
            self.report(Level::Notice, note);
        }
        if report_difference
            && let Some(note) = pending_readdress_notice(&cluster, &file.cluster, |host| fleet.links.contains_key(host))
        {
            self.report(Level::Notice, note);
        }
        let same_hosts = hosts(&cluster).eq(hosts(&file.cluster));
        let mut applied = file.with_version(with_logins_of(cluster, &file.cluster), state.file);
        if same_hosts {
            applied.targets = Arc::clone(&file.targets);
        } else {
            drop(fleet);
            fleet = self.connect_with(&applied, required, limits).await?;
        }
        Ok((applied, fleet))
    }

    /// Refuses a file that was not applied last: conclusions from it would not hold for the running cluster.
    pub async fn require_applied(&self, file: &ClusterFile) -> Result<(), Failure> {
        match differing_version(file, &mut self.connect(file).await?).await {
            Some((_, state)) if !runner::state::revision::is_equivalent(&file.text, &state.file) => {
                Err(not_applied(&state))
            }
            _ => Ok(()),
        }
    }

    /// Like [`Self::require_applied`], but ignores differences in `engines`.
    pub(crate) async fn require_applied_except_engines(&self, file: &ClusterFile) -> Result<(), Failure> {
        let Some((applied, state)) = differing_version(file, &mut self.connect(file).await?).await else {
            return Ok(());
        };
        let applied = Cluster { engines: file.cluster.engines.clone(), ..with_logins_of(applied, &file.cluster) };
        if applied == file.cluster { Ok(()) } else { Err(not_applied(&state)) }
    }
}

/// Fails if this binary is too old to change the cluster. For workflows that prompt or act before they take the run
/// lock, which checks this too.
pub(crate) async fn require_may_change(fleet: &mut Fleet) -> Result<(), Note> {
    runner::observe::health::stored_records(fleet, STATE_TIMEOUT).await.version_refusal.map_or(Ok(()), Err)
}

/// A notice if `text` differs from the applied file. Each operator has their own SSH settings, so those are ignored.
/// `base` is the revision that `text` is based on.
pub(crate) fn file_mismatch_notice(text: &str, base: Option<u64>, applied: &str, generation: u64) -> Option<Note> {
    let base = match base {
        Some(base) if base == generation => "current",
        Some(base) if base < generation => "older",
        _ => "unknown",
    };
    let note = Note::new("file-differs").with("generation", generation).with("base", base);
    (!runner::state::revision::is_equivalent(text, applied)).then_some(note)
}

/// A notice about hosts that respond at a new address. They would otherwise be reported only as unreachable.
fn pending_readdress_notice(
    applied: &Cluster,
    file: &Cluster,
    is_connected: impl Fn(&model::HostName) -> bool,
) -> Option<Note> {
    let mut moved = planner::readdress::moves(applied, file);
    moved.retain(|host| host.is_readdressed() && is_connected(&model::HostName::from(host.name.as_str())));
    (!moved.is_empty()).then(|| Note::new("relocation-pending").with("hosts", wire::host_move::names(&moved)))
}

fn not_applied(state: &ClusterState) -> Failure {
    Failure::input(Note::new("file-not-applied").with("generation", state.generation))
}

/// The cluster as it was applied last, if the file describes another one.
async fn differing_version(file: &ClusterFile, fleet: &mut Fleet) -> Option<(Cluster, ClusterState)> {
    let state = runner::observe::health::stored_state_and_progress(fleet, STATE_TIMEOUT).await.0;
    runner::save_base_if_current(&file.directory, &file.text, state.as_ref());
    let state = state.filter(|state| state.file != file.text)?;
    let applied = model::parse(&state.file).ok()?;
    (applied != file.cluster).then_some((applied, state))
}

fn hosts(cluster: &Cluster) -> impl Iterator<Item = (&model::HostName, std::net::IpAddr)> {
    cluster.hosts.iter().map(|host| (&host.name, host.address))
}

/// Copies the SSH settings from the operator's file, because they may have changed since the last `apply`.
pub(crate) fn with_logins_of(mut applied: Cluster, file: &Cluster) -> Cluster {
    for host in &mut applied.hosts {
        if let Some(current) = file.hosts.iter().find(|other| other.address == host.address) {
            host.ssh = current.ssh.clone();
        }
    }
    applied
}

/// `destroy` keeps a cluster's journals, but deletes its pinned host keys and `memory.json`.
fn was_destroyed(directory: &Path) -> bool {
    let exists = |name| directory.join(name).exists();
    exists("runs") && !exists("known_hosts") && !exists("memory.json")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_destroyed_cluster_is_recognized_by_its_state_directory() {
        let directory = tempfile::tempdir().unwrap();
        assert!(!was_destroyed(directory.path()), "never applied from here");
        std::fs::create_dir(directory.path().join("runs")).unwrap();
        assert!(was_destroyed(directory.path()));
        std::fs::write(directory.path().join("known_hosts"), "").unwrap();
        assert!(!was_destroyed(directory.path()), "applied again, and a host is new");
    }

    #[test]
    fn a_pending_readdress_is_reported_only_if_the_new_address_responds() {
        let applied = model::parse(model::preset(model::Preset::ThreeNode)).unwrap();
        let (mut readdressed, mut renamed) = (applied.clone(), applied.clone());
        readdressed.hosts[0].address = [192, 0, 2, 1].into();
        renamed.hosts[0].name = "db1".into();
        for (case, file, is_connected, expected) in [
            ("moved", &readdressed, true, Some(applied.hosts[0].name.to_string())),
            ("outdated file", &readdressed, false, None),
            ("renamed", &renamed, true, None),
            ("unchanged", &applied, true, None),
        ] {
            let hosts =
                pending_readdress_notice(&applied, file, |_| is_connected).map(|note| note.args["hosts"].clone());
            assert_eq!(hosts, expected, "{case}");
        }
    }

    #[test]
    fn other_ssh_settings_are_not_reported_as_a_difference() {
        let preset = model::preset(model::Preset::ThreeNode);
        let with_login = |user: &str| {
            let mut document = model::read::<serde_json::Value>(preset).unwrap();
            document["spec"]["ssh"] = serde_json::json!({ "keyFile": format!("/home/{user}/key") });
            document.to_string()
        };
        assert_ne!(model::parse(&with_login("li")).unwrap(), model::parse(&with_login("wang")).unwrap());
        assert_eq!(file_mismatch_notice(&with_login("li"), None, &with_login("wang"), 1), None);
        assert!(file_mismatch_notice(model::preset(model::Preset::Single), None, preset, 1).is_some());
    }

    #[test]
    fn the_file_mismatch_notice_says_whether_the_base_revision_is_current() {
        for (base, expected) in [(Some(1), "older"), (Some(2), "current"), (Some(3), "unknown"), (None, "unknown")] {
            assert_eq!(file_mismatch_notice("mine", base, "theirs", 2).unwrap().args["base"], expected);
        }
    }
}
