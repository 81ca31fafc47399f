//! Adds persistent rules to a host's firewall if the cluster file requests it, and removes them again.
//!
//! The operator's own rules are not changed. ufw and firewalld persist rules themselves. nftables loads one file as one
//! transaction, so Quorate's rules are appended to that file: every reload, by the unit or by hand, includes them, and
//! they are never missing in between.

use std::fs;
use std::path::PathBuf;

use serde::{Deserialize, Serialize};
use wire::{Difference, FirewallRule, Note, code};

use super::frontends::{self, Frontend, RULE_COMMENT, RuleLocation};
use super::{Blocked, docker, find_blocked, nftables_file, policies};
use crate::Error;
use crate::command::{self, DEFAULT_TIMEOUT};
use crate::resources::{has_block, put_block, remove_block, with_block};
use crate::store::{OriginalState, Store};

const BLOCK_MARKER: &str = "openings";
const ORIGINAL_STATE_KEY: &str = "openings:firewall";
const RECORD_FILE: &str = "openings.json";

/// The record of the added rules, from which the commands that remove them are derived.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
struct AddedRules {
    #[serde(rename = "keeper")]
    frontend: Frontend,
    openings: Vec<FirewallRule>,
    place: RuleLocation,
    /// The file with the rules of nftables, unless it is the default one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    file: Option<PathBuf>,
}

impl AddedRules {
    fn rules_file(&self) -> PathBuf {
        self.file.clone().unwrap_or_else(nftables_file::default_path)
    }
}

/// Whether persistent rules can be added. That requires a known file or frontend that loads them.
pub(super) fn is_manageable(blocked: &Blocked) -> bool {
    match blocked.frontend {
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

/// Blocked traffic that a run must handle. Optional traffic is ignored if Quorate cannot manage the firewall.
fn find_actionable_blocked(openings: &[FirewallRule]) -> Option<Blocked> {
    find_blocked(openings)
        .filter(|blocked| is_manageable(blocked) || blocked.refused.iter().any(|opening| !opening.optional))
}

pub fn observe(store: &Store, openings: &[FirewallRule]) -> Result<Difference, Error> {
    let opened: Option<AddedRules> = store.read(RECORD_FILE)?;
    let blocked = find_actionable_blocked(openings);
    let is_persisted = |o: &AddedRules| {
        o.frontend != Frontend::Nftables || has_block(&o.rules_file(), BLOCK_MARKER, &nftables_block(o))
    };
    Ok(match (opened, blocked) {
        (None, None) => Difference::None,
        (Some(opened), None) if opened.openings == openings && is_persisted(&opened) => Difference::None,
        (None, Some(_)) => Difference::Missing,
        (Some(_), blocked) => Difference::Differs(vec![wire::Change {
            aspect: "refused".to_owned(),
            before: blocked.map(|s| super::describe_blocked(&s)).unwrap_or_default(),
            after: String::new(),
        }]),
    })
}

/// Fails if required traffic is blocked by a firewall to which no persistent rule can be added.
pub fn ensure_manageable(openings: &[FirewallRule]) -> Result<(), Error> {
    let unmanageable = find_actionable_blocked(openings).filter(|blocked| !is_manageable(blocked));
    unmanageable.map_or(Ok(()), |blocked| Err(blocked_error(code::FIREWALL_UNMANAGED, &blocked)))
}

/// Adds rules for all required traffic, even if it passes now, because the operator may remove the rules that allow it.
pub fn apply(store: &Store, cluster: &str, openings: &[FirewallRule]) -> Result<(), Error> {
    ensure_manageable(openings)?;
    let mut blocked = find_actionable_blocked(openings);
    store.record_original(cluster, ORIGINAL_STATE_KEY, || Ok(OriginalState::Nothing))?;
    // Docker often runs alongside another firewall. Only that other firewall is recorded.
    if docker::add_rules(openings)? {
        blocked = find_actionable_blocked(openings);
    }
    if let Some(blocked) = blocked.as_ref().filter(|blocked| blocked.frontend == Frontend::Docker) {
        return Err(blocked_error("firewall-still-refuses", blocked));
    }
    let before: Option<AddedRules> = store.read(RECORD_FILE)?;
    let (frontend, mut place) = match (&blocked, &before) {
        (Some(blocked), _) => (blocked.frontend, blocked.location.clone()),
        (None, Some(before)) => (before.frontend, before.place.clone()),
        (None, None) => return Ok(()),
    };
    let same_frontend = before.as_ref().filter(|b| b.frontend == frontend);
    place.chains.extend(same_frontend.into_iter().flat_map(|b| b.place.chains.clone()));
    place.forward_chains.extend(same_frontend.into_iter().flat_map(|b| b.place.forward_chains.clone()));
    place.lacks_policies = frontend == Frontend::Firewalld && policies::are_unsupported(openings);
    let file = if frontend == Frontend::Nftables { nftables_file::path() } else { None };
    let file = file
        .or_else(|| same_frontend.map(AddedRules::rules_file))
        .filter(|file| *file != nftables_file::default_path());
    let opened = AddedRules { frontend, openings: openings.to_vec(), place, file };
    // Recorded before the first change. Removing a recorded rule that was never added is harmless.
    store.write(RECORD_FILE, &opened)?;
    match frontend {
        Frontend::Nftables => add_nftables_rules(&opened)?,
        Frontend::Ufw => {
            for rule in frontends::ufw_rules(openings) {
                ufw(&rule, &["comment", RULE_COMMENT])?;
            }
        }
        Frontend::Firewalld => {
            policies::add_rules(openings, &opened.place)?;
            for (zone, rules) in frontends::rules_by_zone(openings, &opened.place) {
                change_rich_rules(zone.as_deref(), &rules, "add")?;
            }
        }
        Frontend::Iptables | Frontend::Docker => {}
    }
    if let Some(before) = &before {
        remove_stale_rules(before, Some(&opened))?;
    }
    find_actionable_blocked(openings)
        .map_or(Ok(()), |remaining| Err(blocked_error("firewall-still-refuses", &remaining)))
}

/// Removes the added rules, and returns whether there were any.
pub fn revert(store: &Store) -> Result<bool, Error> {
    let closed = docker::remove_rules()?;
    let Some(opened) = store.read::<AddedRules>(RECORD_FILE)? else { return Ok(closed) };
    remove_stale_rules(&opened, None)?;
    // Delete the record, so that the rules are added again if the cluster file requests them later.
    let record = store.root().join(RECORD_FILE);
    fs::remove_file(&record).map_err(Error::file("cannot remove", record))?;
    Ok(true)
}

fn blocked_error(code: &str, blocked: &Blocked) -> Error {
    let lines = blocked.frontend.allow_commands(&blocked.refused, &blocked.location).join("\n");
    let note = Note::new(code).with("by", blocked.frontend.name()).with("what", super::describe_blocked(blocked));
    Error::Noted(note.with("lines", lines))
}

/// Removes the rules of `before` that `now` no longer has.
fn remove_stale_rules(before: &AddedRules, now: Option<&AddedRules>) -> Result<(), Error> {
    let now = now.filter(|now| now.frontend == before.frontend);
    match before.frontend {
        // If nftables is still the frontend, its rules were already replaced as a whole.
        Frontend::Nftables if now.is_none() => {
            remove_block(&before.rules_file(), BLOCK_MARKER)?;
            let deletions = deletion_commands(&before.place);
            if deletions.is_empty() { Ok(()) } else { nft(&deletions) }
        }
        Frontend::Nftables if now.is_some_and(|now| now.file != before.file) => {
            remove_block(&before.rules_file(), BLOCK_MARKER)
        }
        Frontend::Ufw => {
            let wanted = now.map(|n| frontends::ufw_rules(&n.openings)).unwrap_or_default();
            for rule in frontends::ufw_rules(&before.openings).iter().filter(|r| !wanted.contains(r)) {
                let mut deletion = rule.clone();
                deletion.insert(usize::from(rule.first().is_some_and(|word| word == "route")), "delete".to_owned());
                // The operator may already have deleted the rule, which is not an error.
                if let Err(error) = ufw(&deletion, &[]) {
                    tracing::warn!(%error, "cannot delete a ufw rule; it may already be gone");
                }
            }
            Ok(())
        }
        Frontend::Firewalld => {
            policies::remove_stale_rules(
                (&before.openings, &before.place),
                now.map(|now| (now.openings.as_slice(), &now.place)),
            )?;
            let wanted = now.map(|n| frontends::rules_by_zone(&n.openings, &n.place)).unwrap_or_default();
            let default = now.map(|_| default_zone()).transpose()?.unwrap_or_default();
            for (zone, mut rules) in frontends::rules_by_zone(&before.openings, &before.place) {
                rules.retain(|rule| !frontends::has_rule(&wanted, zone.as_deref(), &default, rule));
                change_rich_rules(zone.as_deref(), &rules, "remove")?;
            }
            Ok(())
        }
        Frontend::Nftables | Frontend::Iptables | Frontend::Docker => Ok(()),
    }
}

/// The block at the end of the nftables file. It first declares its tables and chains: if one were missing, the whole
/// file would fail to load.
fn nftables_block(opened: &AddedRules) -> String {
    let mut lines = Vec::new();
    for (table, chain) in opened.place.all_chains() {
        lines.push(format!("add table {table}"));
        lines.push(format!("add chain {table} {chain}"));
    }
    lines.extend(frontends::nft_insert_commands(&opened.openings, &opened.place));
    lines.join("\n") + "\n"
}

fn add_nftables_rules(opened: &AddedRules) -> Result<(), Error> {
    let rules = &opened.rules_file();
    crate::validate::check_file(rules, with_block(rules, BLOCK_MARKER, &nftables_block(opened))?)?;
    put_block(rules, BLOCK_MARKER, &nftables_block(opened))?;
    // A file that does not load would leave the host without a firewall after its next start. So it is checked in place
    // too, for hosts on which a temporary copy could not be checked.
    if let Err(error) = command::run_checked("nft", &["--check", "--file", &rules.to_string_lossy()], DEFAULT_TIMEOUT) {
        remove_block(rules, BLOCK_MARKER)?;
        return Err(error);
    }
    let mut changes = deletion_commands(&opened.place);
    changes.extend(frontends::nft_insert_commands(&opened.openings, &opened.place));
    nft(&changes)
}

/// The commands that delete the active rules with Quorate's comment.
fn deletion_commands(place: &RuleLocation) -> Vec<String> {
    let mark = format!("comment \"{RULE_COMMENT}\"");
    let mut deletions = Vec::new();
    for (table, chain) in place.all_chains() {
        let args: Vec<&str> =
            ["--handle", "list", "chain"].into_iter().chain(table.split(' ')).chain([&**chain]).collect();
        // If the chain no longer exists, there is nothing to delete.
        let listed = command::run_checked("nft", &args, DEFAULT_TIMEOUT).map(|o| o.stdout).unwrap_or_default();
        for handle in listed.lines().filter(|l| l.contains(&mark)).filter_map(|l| l.rsplit_once("# handle ")) {
            deletions.push(format!("delete rule {table} {chain} handle {}", handle.1.trim()));
        }
    }
    deletions
}

/// Applies all changes in one transaction.
fn nft(changes: &[String]) -> Result<(), Error> {
    command::run_checked("nft", &[&changes.join("\n")], DEFAULT_TIMEOUT).map(drop)
}

fn ufw(rule: &[String], extra_args: &[&str]) -> Result<(), Error> {
    let args: Vec<&str> = rule.iter().map(String::as_str).chain(extra_args.iter().copied()).collect();
    command::run_checked("ufw", &args, DEFAULT_TIMEOUT).map(drop)
}

fn default_zone() -> Result<String, Error> {
    command::run_checked("firewall-cmd", &["--get-default-zone"], DEFAULT_TIMEOUT)
        .map(|output| output.stdout.trim().to_owned())
}

/// Changes the permanent and the runtime configuration. A reload would discard the operator's runtime-only rules.
fn change_rich_rules(zone: Option<&str>, rules: &[String], verb: &str) -> Result<(), Error> {
    if rules.is_empty() {
        return Ok(());
    }
    let zone = zone.map(|z| format!("--zone={z}"));
    let rules: Vec<String> = rules.iter().map(|r| format!("--{verb}-rich-rule={r}")).collect();
    for permanent in [Some("--permanent"), None] {
        let args: Vec<&str> =
            permanent.into_iter().chain(zone.as_deref()).chain(rules.iter().map(String::as_str)).collect();
        command::run_checked("firewall-cmd", &args, DEFAULT_TIMEOUT)?;
    }
    Ok(())
}
