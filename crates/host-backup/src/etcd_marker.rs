//! Records in etcd that the cluster has had backups. The backup host may be lost with its directory, and its successor
//! could not otherwise distinguish lost backups from a new cluster.

use std::time::{Duration, Instant};

use wire::backup::BackupHistory;

use super::context::Context;

/// Two requests must fit into one probe.
const TIMEOUT: Duration = Duration::from_millis(600);

/// The marker for one kind of backup. Failures to reach etcd are retried with the next status update.
pub(super) struct Marker<'a> {
    context: &'a Context,
    kind: &'static str,
}

impl<'a> Marker<'a> {
    pub fn database(context: &'a Context) -> Self {
        Self { context, kind: "database" }
    }

    pub fn files(context: &'a Context) -> Self {
        Self { context, kind: "files" }
    }

    fn connect(&self) -> Option<(host_etcd::Client, String)> {
        let Context { config, credentials, .. } = self.context;
        // A new cluster may be restored from a snapshot of its predecessor's etcd.
        let cluster = credentials.cluster.as_ref().filter(|_| !config.etcd.is_empty())?;
        let client = host_etcd::Client::new(&components::etcd_agent_access(&config.etcd)).ok()?;
        Some((client, format!("quorate/backups/{cluster}/{}", self.kind)))
    }

    pub fn exists(&self) -> bool {
        let range = self.connect().and_then(|(client, key)| client.range(&key, Instant::now() + TIMEOUT).ok());
        range.is_some_and(|range| !range.entries.is_empty())
    }

    /// Updates `known` from the marker in etcd. Call this before listing the target, or a first backup that finishes in
    /// between would look lost.
    pub fn merge_from_etcd(&self, known: BackupHistory) -> BackupHistory {
        if known == BackupHistory::NoneYet && self.exists() { BackupHistory::Recorded } else { known }
    }

    /// Returns the new state after a successful listing of the target, and writes the marker if backups are `present`.
    pub fn update_after_listing(&self, known: BackupHistory, present: bool) -> BackupHistory {
        let record =
            || self.connect().is_some_and(|(client, key)| client.put(&key, b"taken", Instant::now() + TIMEOUT).is_ok());
        match (known, present) {
            (BackupHistory::NoneYet, false) => BackupHistory::NoneYet,
            (_, false) => BackupHistory::Lost,
            (_, true) if known == BackupHistory::Recorded || record() => BackupHistory::Recorded,
            (_, true) => BackupHistory::Seen,
        }
    }
}
