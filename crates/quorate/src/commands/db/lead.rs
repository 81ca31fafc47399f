//! Lending the lead of a replicated database to the host whose directory has the backups: only a primary takes what is
//! loaded, and only that host can read them.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use components::Replicas;
use messages::Texts;
use model::{Cluster, HostName};
use runner::Fleet;
use runner::backup::{For, host_for};
use wire::backup::{BackupReply, BackupRequest};
use wire::database::replication::{Ask, MemberState, Status};
use wire::{Note, code};

use super::backup::{Connected, odd};
use crate::exit;
use crate::failure::Failure;
use crate::render::BackupProgress;

/// A host may first have to become synchronous, after a load that it has yet to apply.
const SWITCHOVER: Duration = Duration::from_secs(70);
const PAUSE: Duration = Duration::from_secs(1);

/// Who had the lead, and who has it for now.
pub(super) struct Lent {
    from: HostName,
    to: HostName,
}

/// The host that must lead for something to be loaded, where it does not yet. Refused, where it could not take the lead now.
pub(super) fn needed(connected: &mut Connected, texts: &Texts) -> Result<Option<HostName>, Failure> {
    let chosen = connected.runtime.block_on(host_for(&connected.context.cluster, &mut connected.fleet, For::Writing));
    let host = match chosen {
        Ok(_) => return Ok(None),
        Err(runner::Error::Noted(note)) if note.code == code::BACKUP_LOAD_ELSEWHERE => note.args.get("host").cloned(),
        Err(error) => return Err(error.into()),
    };
    let cluster = &connected.context.cluster;
    let able = connected.runtime.block_on(runner::database::successor(cluster, &connected.fleet, host.as_deref()));
    able.map(|(_, to)| Some(to)).map_err(|why| cannot_promote(why, texts))
}

/// Prints the context separately, so that `--json` reports the code of the cause.
fn cannot_promote(why: Note, texts: &Texts) -> Failure {
    eprintln!("{}", texts.plain("restore-cannot-promote"));
    Failure::note(exit::FAILED, why)
}

/// Has the host restore, and hands it the lead once it asks for that: all that can be refused has been looked at by then.
/// Afterwards the lead goes back.
pub(super) fn ask(
    connected: &Connected,
    to: &HostName,
    request: BackupRequest,
    texts: &Texts,
) -> Result<(HostName, BackupReply), Failure> {
    let (cluster, fleet) = (&connected.context.cluster, &connected.fleet);
    let Some(link) = fleet.links.get(to) else { return Err(odd(to)) };
    let progress = BackupProgress::new(texts);
    let (tell, mut told) = tokio::sync::watch::channel(false);
    let asked = told.clone();
    let seen = |stage: &str, bytes, total| {
        if stage == "lead" {
            tell.send_replace(true);
        }
        progress.show(to, stage, bytes, total);
    };
    let (answer, lent) = connected.runtime.block_on(async {
        let work = runner::backup::ask(link, request, seen);
        let lending = async {
            let _ = told.wait_for(|asked| *asked).await;
            lend(cluster, fleet, to).await
        };
        let leaving = progress.leave_on_ctrl_c(to, "restore-needs-lead");
        tokio::pin!(work, lending, leaving);
        let mut lent = None;
        let answer = loop {
            tokio::select! {
                answer = &mut work => break answer,
                handed = &mut lending, if lent.is_none() => lent = Some(handed),
                never = &mut leaving => match never {},
            }
        };
        // Asked for, the lead is on its way, whatever came of the work: only who has it can give it back.
        if lent.is_none() && *asked.borrow() {
            lent = Some(lending.await);
        }
        (answer, lent)
    });
    progress.end();
    match lent {
        Some(Ok(lent)) => give_back(connected, &lent, texts),
        // Why it did not get the lead says more than that it has none.
        Some(Err(note)) if answer.is_err() => return Err(cannot_promote(note, texts)),
        _ => {}
    }
    Ok((to.clone(), answer?))
}

/// Hands the lead over and sees it taken.
async fn lend(cluster: &Cluster, fleet: &Fleet, to: &HostName) -> Result<Lent, Note> {
    let (from, to) = runner::database::successor(cluster, fleet, Some(to.as_str())).await?;
    runner::database::order(fleet, &from, Ask::Switchover { to: Some(to.0.clone()) }).await?;
    let leads = |told: &BTreeMap<HostName, Status>| told.get(&to).is_some_and(|s| s.state == MemberState::Primary);
    match runner::database::until(cluster, fleet, SWITCHOVER, leads).await {
        Some(_) => Ok(Lent { from, to }),
        None => {
            let (told, _) = runner::database::statuses(cluster, fleet).await;
            Err(Replicas::new(cluster, &told).not_done(&to, SWITCHOVER.as_secs()))
        }
    }
}

/// Hands the lead back, once the host that had it is fit for it again. Where that fails the database works all the same, and
/// the operator is told who leads; a host that has gone is no leader any more.
fn give_back(connected: &Connected, lent: &Lent, texts: &Texts) {
    let deadline = Instant::now() + SWITCHOVER;
    let (cluster, fleet) = (&connected.context.cluster, &connected.fleet);
    while let Err(why) = connected.runtime.block_on(lend(cluster, fleet, &lent.from)) {
        let (told, _) = connected.runtime.block_on(runner::database::statuses(cluster, fleet));
        if !told.contains_key(&lent.to) {
            return;
        }
        if Instant::now() >= deadline || why.code == code::DB_SUCCESSOR_RESTS {
            let arguments = [("host", lent.to.to_string()), ("before", lent.from.to_string())];
            return eprintln!("{}", texts.get("restore-lead-stays", &arguments));
        }
        std::thread::sleep(PAUSE);
    }
    if !connected.runtime.block_on(runner::database::until_synchronous(cluster, fleet)) {
        eprintln!("{}", texts.get("db-switched-alone", &[("host", lent.from.to_string())]));
    }
}
