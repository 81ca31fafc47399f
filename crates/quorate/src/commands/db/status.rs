//! `quorate db status`: who is primary, who has every acknowledged write, and what the loss of each host would mean now.

use std::process::ExitCode;

use clap::Args;
use components::Replicas;
use messages::Texts;
use ops::Failure;
use planner::health::State;
use wire::database::replication::{MemberState, Status};

use crate::args::FileArgs;
use crate::render::{BOLD, table};
use crate::terminal::{self, View};
use crate::{exit, render};

#[derive(Debug, Args)]
pub struct DbStatusArgs {
    #[command(flatten)]
    pub file: FileArgs,
    /// Print JSON
    #[arg(long)]
    pub json: bool,
}

pub async fn run(args: &DbStatusArgs, texts: &Texts) -> Result<ExitCode, Failure> {
    let (session, file) = terminal::open(&args.file, View::json(args.json), texts)?;
    let (cluster, mut fleet) = ops::database::connect_replicated(&session, &file).await?;
    let (health, needed) = runner::database::health(&cluster, &mut fleet).await;
    let problems: Vec<_> = needed.iter().flat_map(|component| component.notes.clone()).collect();
    let (state, margin, notes) = health.map_or((State::Lost, None, vec![]), |h| (h.state, h.margin, h.notes));
    let unserved = if state == State::Lost { notes.as_slice() } else { &[] };
    let no_failover = notes.iter().any(|note| note.code == wire::NO_FAILOVER);
    let (told, silent) = runner::database::statuses(&cluster, &fleet).await;
    // As in `status`, a failed member counts even if the failure tolerance is unchanged.
    let state = if problems.is_empty() && silent.is_empty() { state } else { state.max(State::Degraded) };
    let replicas = Replicas::new(&cluster, &told);
    let record = replicas.record();
    let works = |component: &str, host: &model::HostName| {
        // The members of a read-only etcd fail their probes, but still vote.
        let failed = !no_failover && needed.iter().any(|c| c.component == component && c.failed.contains(host));
        !failed && !fleet.absent.contains_key(host)
    };
    let if_lost = |host: &model::HostName| {
        if no_failover && record.is_some_and(|r| r.primary == host.0 || r.sync.contains(&host.0)) {
            return wire::Note::new("db-fate-no-failover");
        }
        replicas.if_lost(host, &cluster, &works)
    };
    if args.json {
        let hosts: serde_json::Map<_, _> = replicas
            .all()
            .map(|(host, status)| {
                let lost = if_lost(host);
                (host.to_string(), serde_json::json!({ "status": status, "silent": silent.get(host), "ifLost": lost }))
            })
            .collect();
        let all = serde_json::json!({
            "primary": replicas.primary(), "record": record, "hosts": hosts, "unserved": unserved,
            "state": state, "margin": margin, "notes": notes, "problems": problems,
        });
        render::json(&all);
    } else {
        if let Some(record) = record {
            let sync = match (record.sync.is_empty(), replicas.blocks()) {
                (false, _) => record.sync.join(", "),
                (true, false) => texts.plain("db-nobody"),
                (true, true) => texts.plain("db-nobody-waits"),
            };
            let arguments = [("epoch", record.epoch.to_string()), ("primary", record.primary.clone()), ("sync", sync)];
            let leads = replicas.primary().is_some_and(|p| p.0 == record.primary);
            println!("{}\n", texts.get(if leads { "db-record" } else { "db-record-last" }, &arguments));
        }
        let heading = ["db-column-host", "db-column-role", "db-column-log", "db-column-lag", "db-column-if-lost"];
        let mut rows = vec![heading.map(|c| texts.plain(c)).to_vec()];
        for (host, status) in replicas.all() {
            let (role, log, lag) = match status {
                Some(status) => {
                    let alone = if replicas.blocks() { "db-role-primary-waits" } else { "db-role-primary-alone" };
                    (
                        role(status, alone, record.is_some_and(|r| r.sync.contains(&host.0)), texts),
                        log(status),
                        lag(status),
                    )
                }
                None => (texts.plain("db-role-silent"), "-".into(), "-".into()),
            };
            rows.push(vec![host.to_string(), role, log, lag, texts.note(&if_lost(host))]);
        }
        for (place, line) in table(&rows).into_iter().enumerate() {
            if place == 0 { println!("{BOLD}{line}{BOLD:#}") } else { println!("{line}") }
        }
        let troubled = problems.iter().filter(|(host, _)| !silent.contains_key(host)).map(|(host, note)| (host, note));
        // Some notes begin with the host themselves.
        let of_host = |(host, note): (&model::HostName, &wire::Note)| {
            let text = texts.note(note);
            if text.starts_with(host.as_str()) { text } else { format!("{host}: {text}") }
        };
        let said = silent.iter().chain(troubled).map(of_host).chain(notes.iter().map(|note| texts.note(note)));
        for (number, text) in said.enumerate() {
            println!("{}{text}", if number == 0 { "\n" } else { "" });
        }
    }
    Ok(exit::of_state(state))
}

fn role(status: &Status, alone: &str, synchronous: bool, texts: &Texts) -> String {
    let why = status.why.as_deref().map(|why| texts.reason(why)).unwrap_or_default();
    let word = match status.state {
        MemberState::Primary if status.asynchronous => texts.plain(alone),
        MemberState::Primary => texts.plain("db-role-primary"),
        MemberState::Following if !why.is_empty() => return texts.get("db-role-waiting", &[("why", why)]),
        MemberState::Following if synchronous => texts.plain("db-role-synchronous"),
        MemberState::Following => texts.plain("db-role-asynchronous"),
        MemberState::Promoting => return texts.get("db-role-promoting", &[("why", why)]),
        MemberState::HandingOver => texts.plain("db-role-handing-over"),
        MemberState::Fencing => return texts.get("db-role-fencing", &[("why", why)]),
        MemberState::Starting => texts.plain("db-role-starting"),
    };
    if status.coordinated { word } else { format!("{word} {}", texts.plain("db-role-uncoordinated")) }
}

fn log(status: &Status) -> String {
    if status.server.position.is_empty() { "-".to_owned() } else { status.server.position.clone() }
}

fn lag(status: &Status) -> String {
    status.server.lag_ms.map_or_else(|| "-".to_owned(), |ms| format!("{:.1} s", ms as f64 / 1000.0))
}
