//! Backups at an operator's word: which host does it, and what becomes of it.

use std::collections::BTreeMap;
use std::time::Duration;

use ::backup::{Maker, choose};
use model::{Cluster, HostName};
use wire::backup::{BackupReply, BackupRequest};
use wire::{Note, code};

use crate::fleet::{Fleet, comma_separated};
use crate::link::Link;
use crate::{Error, call};

/// For answers that need no more than a look.
const LOOK: Duration = Duration::from_secs(60);
/// For work on a whole database.
const WORK: Duration = Duration::from_secs(24 * 3600);
const PAUSE: Duration = Duration::from_millis(500);

/// Hosts that can make, list and restore this cluster's backups, in the order in which they come forward.
pub fn makers(cluster: &Cluster) -> Result<Vec<HostName>, Error> {
    let hosts = components::by_id("backup").map(|c| c.hosts(cluster)).unwrap_or_default();
    if hosts.is_empty() {
        return Err(Note::new("backup-not-asked-for").into());
    }
    Ok(hosts.into_iter().map(|h| h.name.clone()).collect())
}

/// Those that can read what lies there, which may be snapshots of etcd alone.
pub fn readers(cluster: &Cluster) -> Result<Vec<HostName>, Error> {
    let hosts: Vec<_> = components::backup_keepers(cluster).into_iter().map(|host| host.name.clone()).collect();
    if hosts.is_empty() { Err(components::without_backups(cluster).into()) } else { Ok(hosts) }
}

/// The same for the shared files.
pub fn makers_of_files(cluster: &Cluster) -> Result<&[HostName], Error> {
    Some(cluster.files_makers())
        .filter(|hosts| !hosts.is_empty())
        .ok_or_else(|| Note::new("files-not-asked-for").into())
}

/// What work should go to a host that does what.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum For {
    /// Any that is reached will do.
    Reading,
    /// One that has the data; better not the one that clients write to.
    Copying,
    /// The one that clients write to; or any other that passes writes on to it, if that one does not reach the
    /// backups.
    Writing,
    /// One that has the shared files.
    Files,
    /// A master of Kubernetes, where one takes snapshots.
    Snapshots,
}

/// The host for a piece of work.
pub async fn host_for(cluster: &Cluster, fleet: &mut Fleet, work: For) -> Result<Link, Error> {
    if work == For::Files {
        let makers = makers_of_files(cluster)?;
        let hosts = comma_separated(makers.iter());
        let reached = makers.iter().find_map(|maker| fleet.links.get(maker));
        return reached
            .cloned()
            .ok_or_else(|| fleet.explain(Note::new("files-hosts-down").with("hosts", hosts)).into());
    }
    let masters = components::backup_masters(cluster);
    let makers = match work {
        For::Reading => readers(cluster)?,
        For::Snapshots if !masters.is_empty() => masters.iter().map(|host| host.name.clone()).collect(),
        _ => makers(cluster)?,
    };
    let absent = |fleet: &Fleet| Error::from(why_nobody(cluster, &makers, fleet));
    if matches!(work, For::Reading | For::Snapshots) {
        return makers.iter().find_map(|m| fleet.links.get(m)).cloned().ok_or_else(|| absent(fleet));
    }
    let answers = fleet.ask_all(LOOK, |h| makers.contains(h).then(call::backup_maker)).await;
    let mut seen = BTreeMap::new();
    for (host, answer) in answers {
        match answer {
            Ok(maker) => {
                seen.insert(host.to_string(), maker);
            }
            // Not deployed there yet, or with a damaged file: worth more than silence.
            Err(note) if !note.is_disconnect() => return Err(note.into()),
            _ => {}
        }
    }
    let names: Vec<String> = makers.iter().map(ToString::to_string).collect();
    let served = choose(&names, &seen);
    let any_member = cluster.database.as_ref().is_some_and(|d| d.mode.written_anywhere());
    let chosen = match work {
        For::Writing => loader(&names, &seen).or_else(|| served.clone().filter(|_| any_member)),
        _ => served.clone(),
    };
    match (chosen.and_then(|c| fleet.links.get(&HostName(c))), served) {
        (Some(link), _) => Ok(link.clone()),
        // A copy takes no writes, and the host that does cannot read the backups.
        (None, Some(host)) if work == For::Writing => {
            Err(Note::new(code::BACKUP_LOAD_ELSEWHERE).with("host", host).into())
        }
        _ => Err(absent(fleet)),
    }
}

/// Why none of these hosts can do anything with backups: which are down, and what that means.
fn why_nobody(cluster: &Cluster, makers: &[HostName], fleet: &Fleet) -> Note {
    let down: Vec<_> = makers.iter().filter_map(|m| Some((m, fleet.absent.get(m)?))).collect();
    let Some((_, error)) = down.first().filter(|_| down.len() == makers.len()) else {
        let silent = comma_separated(makers.iter().filter(|m| !fleet.absent.contains_key(*m)));
        return Note::new("backup-none-serves").with("hosts", silent);
    };
    let hosts = comma_separated(down.iter().map(|(h, _)| *h));
    components::backup_keepers_down(cluster, &hosts).with_note("error", error)
}

/// The host that clients write to, if it reaches the backups.
fn loader(names: &[String], seen: &BTreeMap<String, Maker>) -> Option<String> {
    names.iter().find(|n| seen.get(*n).is_some_and(|s| s.serves && s.writes)).cloned()
}

/// Asks one host for something that may take long; `seen` hears meanwhile what it is doing, with bytes, and about how
/// many there will be.
pub async fn ask(
    link: &Link,
    request: BackupRequest,
    seen: impl Fn(&str, u64, Option<u64>),
) -> Result<BackupReply, Error> {
    let work = link.call(call::backup(request), WORK);
    tokio::pin!(work);
    // Soon at first, so that short work too says what it is.
    let mut pause = PAUSE / 8;
    loop {
        tokio::select! {
            answer = &mut work => return answer.map_err(|note| link.attribute(note)),
            () = tokio::time::sleep(pause) => {
                pause = PAUSE.min(pause * 2);
                let progress = link.call(call::backup(BackupRequest::Progress), LOOK).await;
                if let Ok(BackupReply::Progress { stage, bytes, total }) = progress {
                    seen(&stage, bytes, total);
                }
            }
        }
    }
}
