//! Restores a backup into a scratch instance, optionally to a point in time, and loads parts of it into the live database.

use std::collections::BTreeSet;
use std::path::PathBuf;

use model::{Cluster, HostName};
use runner::actions::backup::HostPurpose;
use secret::Secret;
use ssh::Limits;
use wire::Note;
use wire::backup::{
    BackupReply, BackupRequest, DataAge, ListedBackup, Load, LoadScope, LoadTable, RecoveryTarget, RestoreResult,
};

use super::client::{BackupClient, not_configured, unexpected_reply};
use super::selection::{self, LoadSelection};
use super::{galera_restore, promotion};
use crate::cluster_file::ClusterFile;
use crate::connect::{RequiredHosts, require_may_change};
use crate::failure::Failure;
use crate::preview::{Level, Preview, Question};
use crate::service;
use crate::session::{Session, boxed};

#[derive(Clone, Debug)]
pub struct RestoreOptions {
    /// A backup's name, or `latest` for the last one before the recovery target.
    pub backup: String,
    pub until: RecoveryTarget,
    pub load: LoadSelection,
    /// A file with the backup key, if neither the cluster nor this machine has it.
    pub key_file: Option<PathBuf>,
}

pub async fn restore(
    session: &Session,
    file: &ClusterFile,
    options: &RestoreOptions,
) -> Result<RestoreResult, Failure> {
    restore_stopping(session, file, options, &[]).await
}

/// Like [`restore`], and stops `services` for the load. They are stopped only after the checks and the confirmation, so
/// that a refused restore causes no outage. They stay stopped, whatever the result.
pub async fn restore_stopping(
    session: &Session,
    file: &ClusterFile,
    options: &RestoreOptions,
    services: &[String],
) -> Result<RestoreResult, Failure> {
    let (load, until) = (selection::validate(&options.load).map_err(Failure::input)?, options.until.clone());
    runner::actions::backup::backup_hosts(&file.cluster).map_err(not_configured)?;
    // A promotion sends a host name to the agents, which know only the names in the applied file.
    let (applied, mut fleet) =
        boxed(|| session.connect_applied(file, RequiredHosts::AllHosts, Limits::default())).await?;
    require_may_change(&mut fleet).await?;
    let mut client = BackupClient { session, file: &applied, fleet };
    let identity = client.keys(options.key_file.as_deref()).await?;
    let listed = client.list().await;
    if listed.is_err() && load.is_some() {
        finish_interrupted_swap(&client).await;
    }
    let backups = listed?.backups;
    let backup = select_backup(&options.backup, &until, &backups).map_err(Failure::input)?;
    if let Some(record) = backups.iter().map(|b| &b.record).find(|r| r.name == backup && r.without_primary) {
        session
            .report(Level::Progress, Note::new("restore-may-lack").with("backup", &backup).with("host", &record.host));
    }
    let source = RestoreSource { backup, until, identity };
    let Some(load) = load else { return source.test_restore(&mut client).await };
    let Checked { promoted, age } = source.check(&mut client, &load).await?;
    let mut preview = preview(&source.backup, &source.until, &load, promoted.as_ref());
    if describe_other_services(&applied.cluster, &load, services).is_some() {
        let stopped = boxed(|| service::stopped(&applied.cluster, &mut client.fleet)).await;
        preview.add_cautions(describe_other_services(&applied.cluster, &load, &[services, &stopped].concat()));
    }
    preview.add_cautions(age.map(|age| describe_omitted_writes(&load, age)));
    session.confirm(&preview, Question::LoadBackup, Note::new("restore-declined")).await?;
    if services.is_empty() {
        return source.load(&mut client, load, promoted).await;
    }
    boxed(|| service::stop(session, file, services)).await?;
    let loaded = source.load(&mut client, load, promoted).await;
    loaded.inspect_err(|_| session.report(Level::Warning, services_stay_stopped(services)))
}

/// Reminds the operator of the services that were stopped for a restore.
pub fn services_stay_stopped(services: &[String]) -> Note {
    name_services(Note::new("restore-services-stay-stopped"), services)
}

fn name_services(note: Note, services: &[String]) -> Note {
    note.with("services", services.join(", ")).with("word", services.join(" "))
}

/// The result of [`RestoreSource::check`].
pub(crate) struct Checked {
    /// The host that will restore, if it must be promoted for the load.
    pub promoted: Option<HostName>,
    age: Option<DataAge>,
}

/// The backup and recovery target to restore, with the keys that may decrypt the backup.
pub(crate) struct RestoreSource {
    pub backup: String,
    pub until: RecoveryTarget,
    pub identity: Secret,
}

impl RestoreSource {
    fn request(&self, load: Option<Load>, needs_promotion: bool) -> BackupRequest {
        let Self { backup, until, identity } = self;
        BackupRequest::Restore {
            backup: backup.clone(),
            until: until.clone(),
            identity: identity.clone(),
            load,
            lead: needs_promotion,
        }
    }

    /// Restores into a scratch instance only, which puts no load on the writer.
    pub async fn test_restore(&self, client: &mut BackupClient<'_>) -> Result<RestoreResult, Failure> {
        client.session.check_cancelled()?;
        parse_restore_reply(
            client.request(HostPurpose::Copying, self.request(None, false)).await,
            Note::new("restore-trial-cut-off"),
        )
    }

    /// Validates the request on the host that will restore.
    pub async fn check(&self, client: &mut BackupClient<'_>, load: &Load) -> Result<Checked, Failure> {
        let promoted = promotion::candidate(client).await?;
        let link = match &promoted {
            Some(host) => client.fleet.links.get(host).cloned().ok_or_else(|| unexpected_reply(host))?,
            None => client.host_for(HostPurpose::Writing).await?,
        };
        let (backup, until, identity) = (self.backup.clone(), self.until.clone(), self.identity.clone());
        let request =
            BackupRequest::CheckRestore { backup, until, identity, load: load.clone(), lead: promoted.is_some() };
        match runner::actions::backup::request_with_progress(&link, request, |_, _, _| ()).await? {
            BackupReply::RestoreChecked { age } => Ok(Checked { promoted, age }),
            _ => Err(unexpected_reply(&link.host)),
        }
    }

    /// Restores and loads into the live database. `promoted` comes from [`Self::check`].
    pub async fn load(
        &self,
        client: &mut BackupClient<'_>,
        load: Load,
        promoted: Option<HostName>,
    ) -> Result<RestoreResult, Failure> {
        client.session.check_cancelled()?;
        let if_disconnected = Note::new("restore-cut-off").with("what", source_and_target_names(&load).1);
        let request = self.request(Some(load), promoted.is_some());
        let result = match promoted {
            Some(host) => promotion::restore_as_primary(client, &host, request).await.map(|reply| (host, reply)),
            None if client.file.cluster.database.as_ref().is_some_and(|it| it.mode.is_multi_primary()) => {
                // The restoring member would also finish the swap, but it may not be the writer.
                finish_interrupted_swap(client).await;
                let link = client.host_for(HostPurpose::Writing).await?;
                galera_restore::restore_on_member(client, link, request).await
            }
            None => client.request(HostPurpose::Writing, request).await,
        };
        parse_restore_reply(result, if_disconnected)
    }
}

fn parse_restore_reply(
    reply: Result<(HostName, BackupReply), Failure>,
    if_disconnected: Note,
) -> Result<RestoreResult, Failure> {
    match reply.map_err(|failure| failure.on_disconnect(if_disconnected))? {
        (_, BackupReply::Restored(restored)) => Ok(restored),
        (host, _) => Err(unexpected_reply(&host)),
    }
}

/// Completes or rolls back an interrupted swap of live and restored tables. They reject writes until then, so this runs
/// even if the backups are unreachable.
async fn finish_interrupted_swap(client: &BackupClient<'_>) {
    for link in client.file.cluster.database_members().iter().filter_map(|host| client.fleet.links.get(&host.name)) {
        match runner::actions::backup::request_with_progress(link, BackupRequest::Settle, |_, _, _| ())
            .await
            .map_err(Failure::from)
        {
            Ok(BackupReply::Settled { notes }) => {
                notes.into_iter().for_each(|note| client.session.report(Level::Warning, note));
            }
            Ok(_) => {}
            Err(failure) => {
                failure.note().into_iter().for_each(|note| client.session.report(Level::Warning, note.clone()))
            }
        }
    }
}

fn preview(backup: &str, until: &RecoveryTarget, load: &Load, promoted: Option<&HostName>) -> Preview {
    let note = match (&load.piece, load.replace) {
        (LoadScope::Tables(_), false) => Note::new("restore-load-tables-warning"),
        (LoadScope::Tables(_), true) => Note::new("restore-replace-tables-warning"),
        (_, false) => Note::new("restore-load-warning"),
        (_, true) => Note::new("restore-replace-warning"),
    };
    let (from, to) = source_and_target_names(load);
    let note = note.with("schema", from).with("under", to).with("backup", backup);
    let mut preview = Preview::of(Level::Info, note.with_note("until", &describe_recovery_target(until)));
    if let Some(host) = promoted {
        preview.add(Level::Info, Note::new("restore-lead-warning").with("host", host));
    }
    preview
}

/// The writes that a replacement discards, or that a copy lacks.
fn describe_omitted_writes(load: &Load, DataAge { as_of_s, age_s }: DataAge) -> Note {
    let note = if load.replace { Note::new("restore-discards") } else { Note::new("restore-lacks") };
    let period = Note::new("restore-period").with("minutes", age_s.div_ceil(60).max(1)).with("hours", age_s / 3600);
    let note = note.with("what", source_and_target_names(load).0).with_note("period", &period);
    note.with("since_ms", as_of_s.saturating_mul(1000))
}

/// Names the services that use the replaced data, unless they are or will be `stopped`.
fn describe_other_services(cluster: &Cluster, load: &Load, stopped: &[String]) -> Option<Note> {
    let schemas: Vec<_> = match &load.piece {
        LoadScope::Tables(tables) => tables.iter().map(|table| table.schema.as_str()).collect(),
        whole => whole.schemas().into_iter().map(|(_, live)| live).collect(),
    };
    let users = schemas.into_iter().flat_map(|schema| service::using_schema(cluster, schema)).map(str::to_owned);
    let others = Vec::from_iter(BTreeSet::from_iter(users.filter(|name| !stopped.contains(name))));
    (load.replace && !others.is_empty()).then(|| name_services(Note::new("restore-services-in-use"), &others))
}

/// Parses a time, a GTID or `latest`. The default is the time of the backup.
pub fn parse_recovery_target(text: Option<&str>) -> Result<RecoveryTarget, Failure> {
    let Some(text) = text else { return Ok(RecoveryTarget::Backup) };
    // Chinese input methods type full-width digits and punctuation.
    let ascii: String = text.chars().map(|c| model::ascii_equivalent(c).unwrap_or(c)).collect();
    backup::parse_until(&ascii).ok_or_else(|| Failure::input(Note::new("backup-bad-moment").with("value", text)))
}

/// Describes the parsed target, so that the operator notices a wrong time zone before confirming.
pub fn describe_recovery_target(until: &RecoveryTarget) -> Note {
    match until {
        RecoveryTarget::Backup => Note::new("restore-as-backed-up"),
        RecoveryTarget::Latest => Note::new("restore-target-latest"),
        RecoveryTarget::Time(at_s) => Note::new("restore-target-time").with("at_ms", at_s.saturating_mul(1000)),
        RecoveryTarget::Gtid(gtid) => Note::new("restore-target-gtid").with("gtid", gtid),
    }
}

/// The names of the loaded schemas or tables, in the backup and in the live database.
fn source_and_target_names(load: &Load) -> (String, String) {
    let schemas = load.piece.schemas().into_iter().map(|(schema, new_name)| (schema.to_owned(), new_name.to_owned()));
    let (from, to): (Vec<_>, Vec<_>) = match &load.piece {
        LoadScope::Tables(tables) => {
            let qualified = |t: &LoadTable| (format!("{}.{}", t.schema, t.table), format!("{}.{}", t.schema, t.under));
            tables.iter().map(qualified).unzip()
        }
        _ => schemas.unzip(),
    };
    (from.join(", "), to.join(", "))
}

/// The backup with that name, or the one that `latest` resolves to.
fn select_backup(name: &str, until: &RecoveryTarget, backups: &[ListedBackup]) -> Result<String, Note> {
    let found = match name {
        "latest" => backup::latest_backup(until, backups),
        _ => backups.iter().find(|b| b.record.name == name),
    };
    // A GTID target is compared only with this cluster's backups, if it has any.
    let rank = |b: &ListedBackup| (b.of_another && matches!(until, RecoveryTarget::Gtid(_)), b.record.ended_s);
    let first = backups.iter().filter(|b| b.failed.is_none()).map(rank).min().map(|(_, ended_s)| ended_s);
    found.map(|b| b.record.name.clone()).ok_or_else(|| match (name, first) {
        ("latest", Some(at_s)) => Note::new("backup-none-before").with("first", backup::format_time(at_s)),
        ("latest", None) if backups.is_empty() => Note::new("backup-none-yet"),
        ("latest", None) => Note::new("backup-all-damaged"),
        _ => Note::new("backup-none-such").with("backup", name),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn table(name: &str, replace: bool) -> Load {
        let selection = LoadSelection { tables: vec![name.to_owned()], replace, ..LoadSelection::default() };
        selection::validate(&selection).unwrap().unwrap()
    }

    #[test]
    fn the_omitted_minutes_are_rounded_up() {
        for (replace, age_s, code, minutes) in [
            (true, 0, "restore-discards", "1"),
            (true, 661, "restore-discards", "12"),
            (false, 60, "restore-lacks", "1"),
        ] {
            let note = describe_omitted_writes(&table("shop.orders", replace), DataAge { as_of_s: 7, age_s });
            assert_eq!([&note.code, &note.args["what"], &note.args["since_ms"]], [code, "shop.orders", "7000"]);
            assert_eq!(note.inner("period").unwrap().args["minutes"], minutes);
        }
    }

    #[test]
    fn a_replacement_names_the_services_that_it_does_not_stop() {
        let service = "  services:
    - { name: web, role: control, run: { command: [/bin/web], env: { URL: '{{ database.platform.url }}' } } }
";
        let cluster = model::parse(&format!("{}{service}", model::preset(model::Preset::ThreeNode))).unwrap();
        for (name, replace, stopped, expected) in [
            ("platform.t", true, vec![], Some("web")),
            ("platform.t", true, vec!["web".to_owned()], None),
            ("platform.t", false, vec![], None),
            ("other.t", true, vec![], None),
        ] {
            let note = describe_other_services(&cluster, &table(name, replace), &stopped);
            assert_eq!(note.as_ref().map(|note| note.args["services"].as_str()), expected, "{name}");
        }
    }
}
