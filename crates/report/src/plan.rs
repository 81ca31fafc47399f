//! The wording of a plan.

use messages::Texts;
use model::HostName;
use planner::{ChangeKind, Plan, PlannedChange, Step};
use wire::encryption::KEYRING;
use wire::kubernetes::PKI;
use wire::service::SecretPiece;
use wire::{Change, Resource};

use crate::{Line, Tone};

const DATABASE_KEY_PREFIXES: [&str; 3] = ["schema:", "account:", "table:"];

/// The lines before the steps: skipped hosts, and whether the others are up to date. `hosts` is the cluster's size.
pub fn introduction(plan: &Plan, hosts: usize, texts: &Texts) -> Vec<Line> {
    let mut lines: Vec<_> =
        plan.absent.iter().map(|(host, note)| crate::run::skipped_host(host, note, texts)).collect();
    let reached = hosts.saturating_sub(plan.absent.len());
    if plan.is_empty() && reached > 0 {
        lines.push(Line::new(Tone::Good, "plan-empty", &[("hosts", reached.to_string())], texts));
    }
    lines
}

/// The lines after the steps.
pub fn remarks(plan: &Plan, texts: &Texts) -> Vec<Line> {
    let mut lines = Vec::new();
    let is_cleaned =
        |host: &HostName| plan.steps.iter().any(|s| s.host == *host && s.component == components::LEFTOVERS);
    for (host, keys) in plan.leftovers.iter().filter(|(host, _)| !is_cleaned(host)) {
        let arguments = [("host", host.to_string()), ("keys", keys.join(", "))];
        lines.push(Line::new(Tone::Warning, "plan-leftovers", &arguments, texts));
    }
    for unchanged in &plan.differs {
        let shown: Vec<_> =
            unchanged.changes.iter().map(|c| format!("{} {} ({})", c.aspect, c.before, c.after)).collect();
        let arguments = [("key", unchanged.key.clone()), ("differences", shown.join(", "))];
        lines.push(Line::new(Tone::Plain, "plan-differs", &arguments, texts));
    }
    lines.extend(plan.remarks.iter().map(|note| Line::from_note(Tone::Warning, note, texts)));
    lines
}

/// The number of steps and hosts, unless the plan is empty.
pub fn total(plan: &Plan, texts: &Texts) -> Option<Line> {
    let blocked = plan.steps.iter().filter(|s| s.blocked.is_some()).count();
    let arguments = [
        ("steps", plan.steps.len().to_string()),
        ("hosts", plan.steps_per_host().len().to_string()),
        ("blocked", blocked.to_string()),
    ];
    let id = if blocked == 0 { "plan-total" } else { "plan-summary" };
    (!plan.is_empty()).then(|| Line::new(Tone::Plain, id, &arguments, texts))
}

/// The untranslated ID of a kind of change.
pub fn kind_id(kind: ChangeKind) -> &'static str {
    match kind {
        ChangeKind::Create => "create",
        ChangeKind::Change => "change",
        ChangeKind::Start => "start",
        ChangeKind::Stop => "stop",
        ChangeKind::Restart => "restart",
        ChangeKind::Reload => "reload",
        ChangeKind::Enable => "enable",
        ChangeKind::Remove => "remove",
    }
}

pub fn verb(change: &PlannedChange, texts: &Texts) -> String {
    // A database server that is not running cannot be queried, and may have the object already.
    let may_exist =
        change.kind == ChangeKind::Create && DATABASE_KEY_PREFIXES.iter().any(|kind| change.key.starts_with(kind));
    texts.plain(&format!("change-{}", if may_exist { "ensure" } else { kind_id(change.kind) }))
}

/// Whether the change reverts an edit that was made on the host.
pub fn reverts_drift(change: &PlannedChange) -> bool {
    change.drift && change.kind == ChangeKind::Change
}

/// Whether the aspect's `before` and `after` are the texts of a file, to be shown as a diff.
pub fn is_content(aspect: &Change) -> bool {
    aspect.aspect == "content" && !is_hidden(aspect)
}

/// Whether the host reported placeholders instead of values that may be secret.
fn is_hidden(aspect: &Change) -> bool {
    ["another", "other secrets"].contains(&aspect.before.as_str()) && aspect.after == "the cluster's"
}

/// Describes an aspect of a change other than a file's text, such as its mode.
pub fn explain(change: &PlannedChange, aspect: &Change, texts: &Texts) -> Option<String> {
    match aspect {
        _ if is_content(aspect) => None,
        _ if is_hidden(aspect) && change.key == format!("file:{PKI}/{KEYRING}") => {
            Some(texts.plain("change-encryption-keys"))
        }
        _ if is_hidden(aspect) => Some(texts.get("change-hidden", &[("aspect", aspect.aspect.clone())])),
        Change { aspect, before, after, .. } if !after.is_empty() => Some(format!("{aspect}: {before} → {after}")),
        _ => (aspect.aspect == "unknown").then(|| aspect.before.clone()),
    }
}

/// The text of a file for which the host reported no diff. Secrets appear by name. The current text of a file that may
/// hold secrets never leaves its host.
pub fn new_content(step: &Step, change: &PlannedChange) -> Option<String> {
    let masked = |piece: &SecretPiece| match piece {
        SecretPiece::Text(text) => text.clone(),
        SecretPiece::Secret(name, _) => format!("<secret {name}>"),
    };
    match step.resources.iter().find(|resource| resource.key() == change.key)? {
        Resource::File { content, .. } | Resource::ServerSettings { content, .. } | Resource::Block { content, .. } => {
            (change.kind == ChangeKind::Create).then(|| content.clone())
        }
        Resource::SecretFile { pieces, .. } => Some(pieces.iter().map(masked).collect()),
        _ => None,
    }
}
