//! Removes secrets from the output that a failure quotes: a program that fails may print its own configuration.

mod collector;
pub mod files;

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use futures_util::future::join_all;
use model::{Cluster, HostName};
use secret::{REDACTED, Redactor, Secret};
use wire::Note;
use wire::state::ClusterSecrets;

pub use self::collector::Collector;
use crate::connection::link::Link;

/// The separator with which hosts join log lines in a note.
const LINE_SEPARATOR: &str = "; ";
/// The names of the note arguments that quote a unit's journal or a command's output.
const OUTPUT_ARGUMENTS: [&str; 3] = ["log", "log_lines", "said"];
/// Applies to each of the two requests for a host's private files.
const READ_TIMEOUT: Duration = Duration::from_secs(15);

pub(crate) fn quotes_output(note: &Note) -> bool {
    note.args.keys().any(|name| name.rsplit('.').next().is_some_and(|name| OUTPUT_ARGUMENTS.contains(&name)))
}

/// Redacts the cluster's secrets, the contents of `files`, and everything that matches a pattern.
pub(crate) fn scrub(note: Note, cluster: &Cluster, secrets: &ClusterSecrets, files: &[Secret]) -> Note {
    let mut collector = Collector::new(Redactor::default(), [cluster]);
    secrets.values().iter().for_each(|secret| collector.add_secret(secret.expose()));
    files.iter().map(Secret::expose).collect::<BTreeSet<_>>().iter().for_each(|content| collector.add_file(content));
    map_arguments(note, &|_, text| redact_joined(&collector.redactor, text))
}

/// Redacts the failure of a step on `host`, including the contents of the services' private files. If these cannot be
/// read, all quoted output is withheld.
pub(crate) async fn scrub_failure(
    note: Note,
    cluster: &Cluster,
    secrets: &ClusterSecrets,
    links: &BTreeMap<HostName, Link>,
    host: &HostName,
) -> Note {
    // A rollback may have removed a copy that came from another host of the service.
    let services: Vec<_> =
        files::services_with_private_sources(cluster).filter(|it| it.hosts().contains(host)).collect();
    let peers = links.iter().filter(|(name, _)| *name == host || services.iter().any(|it| it.hosts().contains(*name)));
    let reads =
        peers.map(|(name, link)| async move { (name, files::read_private_files(cluster, link, READ_TIMEOUT).await) });
    let (mut contents, mut is_complete) = (Vec::new(), true);
    for (name, copies) in join_all(reads).await {
        match copies {
            Ok((copies, _)) => contents.extend(copies),
            Err(_) => is_complete &= name != host,
        }
    }
    let (code, cluster, secrets) = (note.code.clone(), cluster.clone(), secrets.clone());
    // Redacting large files takes seconds, and must not block the renewal of the run lock.
    let scrubbed = tokio::task::spawn_blocking(move || {
        let local = files::local_private_sources(&cluster);
        let note = if is_complete && local.is_ok() { note } else { withhold_quotes(note) };
        contents.extend(local.into_iter().flatten());
        scrub(note, &cluster, &secrets, &contents)
    });
    scrubbed.await.unwrap_or_else(|_| Note::new(&code))
}

fn withhold_quotes(note: Note) -> Note {
    map_arguments(note, &|name, text| if OUTPUT_ARGUMENTS.contains(&name) { REDACTED } else { text }.to_owned())
}

/// Splits joined log lines first, because the patterns and the detection of private keys work line by line.
fn redact_joined(redactor: &Redactor, text: &str) -> String {
    let lines = redactor.redact(&text.replace(LINE_SEPARATOR, "\n"));
    let mut lines = lines.split('\n');
    let parts = text
        .split('\n')
        .map(|part| lines.by_ref().take(part.split(LINE_SEPARATOR).count()).collect::<Vec<_>>().join(LINE_SEPARATOR));
    parts.collect::<Vec<_>>().join("\n")
}

/// Maps each argument's name and text to a new text. A nested note is rebuilt, because it is also stored as text.
fn map_arguments(note: Note, change: &dyn Fn(&str, &str) -> String) -> Note {
    let own = note.args.iter().filter(|(name, _)| !name.contains('.'));
    own.fold(note.clone(), |changed, (name, text)| match note.inner(name) {
        Some(inner) => changed.with_note(name, &map_arguments(inner, change)),
        None => changed.with(name, change(name, text)),
    })
}

#[cfg(test)]
mod tests {
    use model::{Listing, SourceContents, SourceEntry};

    use super::*;

    fn cluster() -> (Cluster, ClusterSecrets) {
        let run = "{ command: [/opt/server], files: { /etc/web.conf: { source: web.conf, private: true } } }";
        let preset = model::preset(model::Preset::ThreeNode);
        let cluster =
            model::parse(&format!("{preset}  services: [{{ name: web, role: control, run: {run} }}]\n")).unwrap();
        let (mut secrets, _) =
            crate::credentials::secrets::generate(&cluster, time::OffsetDateTime::now_utc()).unwrap();
        secrets.passwords.insert("a".into(), Secret::new("abab密码; cdcd".into()));
        (cluster, secrets)
    }

    fn rolled_back(log: &str) -> Note {
        let why = Note::new(wire::code::UNIT_FAILED).with("log", log).with("log_lines", log.replace("; ", "\n"));
        Note::new("rollback-done").with_note("why", &why)
    }

    #[test]
    fn only_the_secrets_in_a_quoted_log_are_redacted() {
        let (cluster, secrets) = cluster();
        let files = [Secret::new("dsn: mysql://u:planted@db/x\nseed\tlong value\n".into())];
        let key = format!("{}; exiting now", "Ab1+".repeat(16));
        for (log, expected) in [
            ("bad line dsn: mysql://u:planted@db/x; exiting", "bad line #; exiting"),
            ("got planted; seed long value", "got #; #"),
            ("password: unknown; exiting\nnow", "password: #; exiting\nnow"),
            ("a:abab密码; cdcd b:abab密…; and so…", "a:#; # b:#…; and so…"),
            (&key, "#; exiting now"),
        ] {
            let scrubbed = scrub(rolled_back(log), &cluster, &secrets, &files);
            assert_eq!(scrubbed, rolled_back(&expected.replace('#', REDACTED)));
        }
    }

    #[tokio::test]
    async fn local_private_sources_are_redacted_and_the_log_is_withheld_if_unreadable() {
        let (directory, (mut cluster, secrets)) = (tempfile::tempdir().unwrap(), cluster());
        let root = directory.path().join("web.conf");
        std::fs::write(&root, "seed = planted\n").unwrap();
        let entry = SourceEntry::File { sha256: String::new(), size: 15, executable: false };
        let source = cluster.services[0].run.as_mut().unwrap().sources.values_mut().next().unwrap();
        source.contents =
            SourceContents::Local { listing: Listing([(String::new(), entry)].into()), root: root.clone() };
        let (note, links, host) = (rolled_back("got planted"), BTreeMap::new(), &cluster.hosts[0].name);
        assert!(quotes_output(&note));
        assert_eq!(scrub_failure(note.clone(), &cluster, &secrets, &links, host).await, rolled_back("got [redacted]"));
        std::fs::remove_file(root).unwrap();
        assert_eq!(scrub_failure(note, &cluster, &secrets, &links, host).await, rolled_back(REDACTED));
    }
}
