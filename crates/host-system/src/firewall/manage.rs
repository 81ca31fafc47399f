//! Opening a host's firewall so that it lasts, where the cluster file asks for it, and shutting it again.
//!
//! The operator's own rules stay as they are. ufw and firewalld keep what they are told. nftables loads
//! one file as one transaction, so the openings stand at that file's end: whoever loads it again, by the unit or by
//! hand, loads them too, and there is no moment without them.

use std::fs;
use std::path::PathBuf;

use serde::{Deserialize, Serialize};
use wire::{Difference, Note, Opening, code};

use super::frontends::{self, Frontend, MARK, Place};
use super::{Shut, docker, look, nftables_file, policies};
use crate::Error;
use crate::command::{self, SHORT};
use crate::resources::{holds_block, put_block, remove_block, with_block};
use crate::store::{Before, Store};

const MARKER: &str = "openings";
const KEY: &str = "openings:firewall";
const RECORD: &str = "openings.json";

/// What was opened, to be shut again by the same words.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
struct Opened {
    #[serde(rename = "keeper")]
    frontend: Frontend,
    openings: Vec<Opening>,
    place: Place,
    /// The file with the rules of nftables, unless it is the default one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    file: Option<PathBuf>,
}

impl Opened {
    fn rules_file(&self) -> PathBuf {
        self.file.clone().unwrap_or_else(nftables_file::default_path)
    }
}

/// Whether it can be opened so that it lasts: not where nobody knows what loads the rules.
pub(super) fn possible(shut: &Shut) -> bool {
    match shut.frontend {
        Frontend::Ufw | Frontend::Firewalld | Frontend::Docker => true,
        Frontend::Iptables => false,
        Frontend::Nftables => {
            nftables_file::path().and_then(|file| fs::read_to_string(file).ok()).is_some_and(|rules| {
                let mut lines = rules.lines().map(str::trim_start).filter(|l| !l.starts_with('#'));
                lines.any(|l| l.contains("hook input") || l.contains("hook forward") || l.starts_with("include"))
            })
        }
    }
}

/// What a run must deal with. Optional traffic does not stop it at a firewall that Quorate cannot manage.
fn blocking(openings: &[Opening]) -> Option<Shut> {
    look(openings).filter(|shut| possible(shut) || shut.refused.iter().any(|opening| !opening.optional))
}

pub fn observe(store: &Store, openings: &[Opening]) -> Result<Difference, Error> {
    let opened: Option<Opened> = store.read(RECORD)?;
    let shut = blocking(openings);
    let lasts = |o: &Opened| o.frontend != Frontend::Nftables || holds_block(&o.rules_file(), MARKER, &block(o));
    Ok(match (opened, shut) {
        (None, None) => Difference::None,
        (Some(opened), None) if opened.openings == openings && lasts(&opened) => Difference::None,
        (None, Some(_)) => Difference::Missing,
        (Some(_), shut) => Difference::Differs(vec![wire::Change {
            aspect: "refused".to_owned(),
            before: shut.map(|s| super::named(&s)).unwrap_or_default(),
            after: String::new(),
        }]),
    })
}

/// Fails if required traffic is blocked by a firewall to which no persistent rule can be added.
pub fn ensure_manageable(openings: &[Opening]) -> Result<(), Error> {
    let unmanageable = blocking(openings).filter(|shut| !possible(shut));
    unmanageable.map_or(Ok(()), |shut| Err(refused(code::FIREWALL_UNMANAGED, &shut)))
}

/// Opens all of them: which of them the operator has opened himself, and may shut again, is not known.
pub fn apply(store: &Store, cluster: &str, openings: &[Opening]) -> Result<(), Error> {
    ensure_manageable(openings)?;
    let mut shut = blocking(openings);
    store.own(cluster, KEY, || Ok(Before::Nothing))?;
    // Docker often runs alongside another firewall, which is the one on record.
    if docker::open(openings)? {
        shut = blocking(openings);
    }
    if let Some(shut) = shut.as_ref().filter(|shut| shut.frontend == Frontend::Docker) {
        return Err(refused("firewall-still-refuses", shut));
    }
    let before: Option<Opened> = store.read(RECORD)?;
    let (frontend, mut place) = match (&shut, &before) {
        (Some(shut), _) => (shut.frontend, shut.place.clone()),
        (None, Some(before)) => (before.frontend, before.place.clone()),
        (None, None) => return Ok(()),
    };
    let same = before.as_ref().filter(|b| b.frontend == frontend);
    place.chains.extend(same.into_iter().flat_map(|b| b.place.chains.clone()));
    place.forward_chains.extend(same.into_iter().flat_map(|b| b.place.forward_chains.clone()));
    place.lacks_policies = frontend == Frontend::Firewalld && policies::are_missing(openings);
    let file = if frontend == Frontend::Nftables { nftables_file::path() } else { None };
    let file = file.or_else(|| same.map(Opened::rules_file)).filter(|file| *file != nftables_file::default_path());
    let opened = Opened { frontend, openings: openings.to_vec(), place, file };
    // Before the first change: what is on record and not there is taken back without harm.
    store.write(RECORD, &opened)?;
    match frontend {
        Frontend::Nftables => open_nftables(&opened)?,
        Frontend::Ufw => {
            for rule in frontends::ufw(openings) {
                ufw(&rule, &["comment", MARK])?;
            }
        }
        Frontend::Firewalld => {
            policies::open(openings, &opened.place)?;
            for (zone, rules) in frontends::rules_by_zone(openings, &opened.place) {
                each_rich_rule(zone.as_deref(), &rules, "add")?;
            }
        }
        Frontend::Iptables | Frontend::Docker => {}
    }
    if let Some(before) = &before {
        shut_again(before, Some(&opened))?;
    }
    blocking(openings).map_or(Ok(()), |still| Err(refused("firewall-still-refuses", &still)))
}

/// Shuts what was opened; whether there was anything.
pub fn take_back(store: &Store) -> Result<bool, Error> {
    let closed = docker::close()?;
    let Some(opened) = store.read::<Opened>(RECORD)? else { return Ok(closed) };
    shut_again(&opened, None)?;
    // What is not on record was never opened, should the file ask for it again.
    let record = store.root().join(RECORD);
    fs::remove_file(&record).map_err(Error::file("cannot remove", record))?;
    Ok(true)
}

fn refused(code: &str, shut: &Shut) -> Error {
    let lines = shut.frontend.lines(&shut.refused, &shut.place).join("\n");
    let note = Note::new(code).with("by", shut.frontend.name()).with("what", super::named(shut));
    Error::Noted(note.with("lines", lines))
}

/// Takes back what was opened before and is not wanted now.
fn shut_again(before: &Opened, now: Option<&Opened>) -> Result<(), Error> {
    let now = now.filter(|now| now.frontend == before.frontend);
    match before.frontend {
        // The rules of a frontend that goes on were replaced as a whole.
        Frontend::Nftables if now.is_none() => {
            remove_block(&before.rules_file(), MARKER)?;
            let deletions = marked(&before.place);
            if deletions.is_empty() { Ok(()) } else { nft(&deletions) }
        }
        Frontend::Nftables if now.is_some_and(|now| now.file != before.file) => {
            remove_block(&before.rules_file(), MARKER)
        }
        Frontend::Ufw => {
            let wanted = now.map(|n| frontends::ufw(&n.openings)).unwrap_or_default();
            for rule in frontends::ufw(&before.openings).iter().filter(|r| !wanted.contains(r)) {
                let mut deletion = rule.clone();
                deletion.insert(usize::from(rule.first().is_some_and(|word| word == "route")), "delete".to_owned());
                // One that the operator has deleted is gone, and that is all.
                if let Err(error) = ufw(&deletion, &[]) {
                    tracing::warn!(%error, "cannot delete a ufw rule; it may already be gone");
                }
            }
            Ok(())
        }
        Frontend::Firewalld => {
            policies::close((&before.openings, &before.place), now.map(|now| (now.openings.as_slice(), &now.place)))?;
            let wanted = now.map(|n| frontends::rules_by_zone(&n.openings, &n.place)).unwrap_or_default();
            let default = now.map(|_| default_zone()).transpose()?.unwrap_or_default();
            for (zone, mut rules) in frontends::rules_by_zone(&before.openings, &before.place) {
                rules.retain(|rule| !frontends::has_rule(&wanted, zone.as_deref(), &default, rule));
                each_rich_rule(zone.as_deref(), &rules, "remove")?;
            }
            Ok(())
        }
        Frontend::Nftables | Frontend::Iptables | Frontend::Docker => Ok(()),
    }
}

/// The end of nftables' file. What is added first is there already, or the whole file could not be loaded.
fn block(opened: &Opened) -> String {
    let mut lines = Vec::new();
    for (table, chain) in opened.place.all_chains() {
        lines.push(format!("add table {table}"));
        lines.push(format!("add chain {table} {chain}"));
    }
    lines.extend(frontends::insertions(&opened.openings, &opened.place));
    lines.join("\n") + "\n"
}

fn open_nftables(opened: &Opened) -> Result<(), Error> {
    let rules = &opened.rules_file();
    crate::validate::file(rules, with_block(rules, MARKER, &block(opened))?)?;
    put_block(rules, MARKER, &block(opened))?;
    // A file that does not load would leave the host without a firewall after its next start. So it is checked
    // in place too, for hosts on which the candidate could not be staged.
    if let Err(error) = command::succeed("nft", &["--check", "--file", &rules.to_string_lossy()], SHORT) {
        remove_block(rules, MARKER)?;
        return Err(error);
    }
    let mut changes = marked(&opened.place);
    changes.extend(frontends::insertions(&opened.openings, &opened.place));
    nft(&changes)
}

/// Deletes the live rules that bear Quorate's mark.
fn marked(place: &Place) -> Vec<String> {
    let mark = format!("comment \"{MARK}\"");
    let mut deletions = Vec::new();
    for (table, chain) in place.all_chains() {
        let words: Vec<&str> =
            ["--handle", "list", "chain"].into_iter().chain(table.split(' ')).chain([&**chain]).collect();
        // No such chain: somebody has taken all of it away.
        let listed = command::succeed("nft", &words, SHORT).map(|o| o.stdout).unwrap_or_default();
        for handle in listed.lines().filter(|l| l.contains(&mark)).filter_map(|l| l.rsplit_once("# handle ")) {
            deletions.push(format!("delete rule {table} {chain} handle {}", handle.1.trim()));
        }
    }
    deletions
}

/// All of them, as one transaction.
fn nft(changes: &[String]) -> Result<(), Error> {
    command::succeed("nft", &[&changes.join("\n")], SHORT).map(drop)
}

fn ufw(rule: &[String], after: &[&str]) -> Result<(), Error> {
    let words: Vec<&str> = rule.iter().map(String::as_str).chain(after.iter().copied()).collect();
    command::succeed("ufw", &words, SHORT).map(drop)
}

fn default_zone() -> Result<String, Error> {
    command::succeed("firewall-cmd", &["--get-default-zone"], SHORT).map(|output| output.stdout.trim().to_owned())
}

/// Now and for good, without loading firewalld again: that would throw away what the operator has opened for now.
fn each_rich_rule(zone: Option<&str>, rules: &[String], verb: &str) -> Result<(), Error> {
    if rules.is_empty() {
        return Ok(());
    }
    let zone = zone.map(|z| format!("--zone={z}"));
    let rules: Vec<String> = rules.iter().map(|r| format!("--{verb}-rich-rule={r}")).collect();
    for permanent in [Some("--permanent"), None] {
        let words: Vec<&str> =
            permanent.into_iter().chain(zone.as_deref()).chain(rules.iter().map(String::as_str)).collect();
        command::succeed("firewall-cmd", &words, SHORT)?;
    }
    Ok(())
}
