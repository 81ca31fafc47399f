//! Fetches the binary logs of other database hosts into this host's backup directory. While the local server is down,
//! or after it was rebuilt, its logs do not continue from the latest backup, so the recovery point would not advance.

use backup::{Binlog, UnreachableTarget, select_binlogs};
use host_database::agent;
use host_database::replication::{Donor, LogSelection, fetch_logs};
use host_etcd::EtcdAccess;
use host_system::Error;
use host_system::tls::TlsFiles;
use wire::backup::{BackupRecord, RecoveryTarget};

use super::context::Context;
use super::encrypted_objects::write_encrypted;
use super::target::Target;

/// Whether the database has a primary and replicas.
pub(super) fn is_replicated() -> bool {
    agent::replication().is_some()
}

/// Whether this cluster's archived logs continue from its latest backup up to `until_s`. True if there is no backup.
pub(super) fn logs_reach(context: &Context, until_s: i64) -> Result<bool, Error> {
    let Some(latest) = latest_own_backup(context)? else { return Ok(true) };
    let logs = context.ownership(false).logs_for(&latest, context.binlogs()?);
    Ok(matches!(
        select_binlogs(&latest, &RecoveryTarget::Time(until_s), &logs),
        Ok(_) | Err(UnreachableTarget::BeforeBackup)
    ))
}

fn latest_own_backup(context: &Context) -> Result<Option<BackupRecord>, Error> {
    Ok(context.backups()?.into_iter().rfind(|b| !b.of_another).map(|b| b.record))
}

/// Archives another host's logs since the latest backup, and returns the time that they reach. `None` if there is no
/// other host, or if the hosts upload their logs to S3 themselves.
pub(super) fn archive_logs(context: &Context) -> Result<Option<i64>, Error> {
    let (Some(agents), Target::Directory(_)) = (agent::replication(), &context.target) else { return Ok(None) };
    let since_s = latest_own_backup(context)?.map_or(0, |record| record.begun_s);
    let archived: Vec<Binlog> =
        context.binlogs()?.into_iter().filter(|l| l.cluster == context.credentials.cluster).collect();
    let last = |host: &str| archived.iter().filter(|l| l.host == host).max_by_key(|l| (l.from_s, l.sequence));
    let mut hosts: Vec<_> = agents.addresses.iter().filter(|(host, _)| **host != context.config.host).collect();
    // Prefer the host with the most recent archived log.
    hosts.sort_by_key(|(host, _)| std::cmp::Reverse(last(host).map(|l| l.to_s)));
    let EtcdAccess { ca, certificate, key, .. } = agents.etcd;
    let trust = TlsFiles { ca, certificate, key };
    let mut last_error = None;
    for (host, address) in hosts {
        let donor = Donor { host: host.clone(), address: (*address, agents.copy_port).into() };
        let wanted = LogSelection { since_s, after: last(host).map(|l| (l.from_s, l.sequence)) };
        let mut until_s = last(host).map(|l| l.to_s);
        let fetched = fetch_logs(&donor, &trust, wanted, |log, mut content| {
            let cluster = context.credentials.cluster.clone();
            let binlog =
                Binlog { host: host.clone(), from_s: log.from_s, sequence: log.sequence, to_s: log.to_s, cluster };
            write_encrypted(context, &binlog.object_name(), &mut content)?;
            until_s = Some(log.to_s);
            Ok(())
        });
        match fetched {
            Ok(()) => return Ok(until_s),
            Err(error) => last_error = Some(error),
        }
    }
    last_error.map_or(Ok(None), Err)
}
