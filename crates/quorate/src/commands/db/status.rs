//! `quorate db status`: the role and position of each database server, and how to recover from an outage.

use std::collections::BTreeMap;
use std::process::ExitCode;

use clap::Args;
use messages::Texts;
use model::HostName;
use ops::Failure;
use ops::database::status::{DatabaseStatus, GaleraStatus, Recovery, ReplicationStatus, Server, ServerState, Topology};
use wire::Note;
use wire::database::replication::{MemberState, Status};
use wire::text::printable;

use crate::args::FileArgs;
use crate::render::{BOLD, WARN, table};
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
    let status = ops::database::status::status(&session, &file).await?;
    if args.json {
        render::json(&status);
    } else {
        show(&status, texts);
    }
    Ok(exit::of_state(status.state))
}

fn show(status: &DatabaseStatus, texts: &Texts) {
    match &status.topology {
        Topology::Replication(it) => print_replication(it, texts),
        Topology::Galera(it) => print_galera(it, texts),
        Topology::Single { hosts } => print_single(hosts, texts),
        Topology::External { address } => println!("{}", texts.get("db-external", &[("address", address.clone())])),
    }
    let problems = status.problems.iter().filter(|(host, _)| !status.unreachable.contains_key(host));
    // Some notes already begin with the host name.
    let with_host = |(host, note): (&HostName, &Note)| {
        let text = texts.note(note);
        if text.starts_with(host.as_str()) { text } else { format!("{host}: {text}") }
    };
    let host_lines = status.unreachable.iter().chain(problems.map(|(host, note)| (host, note))).map(with_host);
    let import = status.import.as_ref().map(ops::import::summary);
    let import = import.map(|summary| Note::new("import-in-db-status").with_note("summary", &summary));
    let paragraphs =
        host_lines.chain(status.notes.iter().chain(&status.transfers).chain(&import).map(|note| texts.note(note)));
    for (number, line) in paragraphs.collect::<Vec<_>>().iter().flat_map(|text| text.lines()).enumerate() {
        println!("{}{}", if number == 0 { "\n" } else { "" }, printable(line));
    }
    if let Topology::Galera(galera) = &status.topology
        && let Some(Recovery { advice, risks, .. }) = &galera.recovery
    {
        println!("\n{BOLD}{}{BOLD:#}", printable(&texts.note(advice)));
        risks.iter().for_each(|risk| println!("{WARN}!{WARN:#} {}", texts.note(risk)));
    }
}

fn print_table(columns: &[&str], rows: impl Iterator<Item = Vec<String>>, texts: &Texts) {
    let heading = columns.iter().map(|column| texts.plain(column)).collect();
    for (index, line) in table(&Vec::from_iter(std::iter::once(heading).chain(rows))).into_iter().enumerate() {
        if index == 0 { println!("{BOLD}{line}{BOLD:#}") } else { println!("{line}") }
    }
}

fn print_galera(status: &GaleraStatus, texts: &Texts) {
    let summary = match (&status.recovery, &status.writer) {
        (Some(_), _) => texts.plain("db-galera-down"),
        (None, Some(writer)) => texts.get("db-galera-writer", &[("host", printable(writer.as_str()).into_owned())]),
        (None, None) => texts.plain("db-galera-no-writer"),
    };
    println!("{summary}\n");
    let row = |(host, member): (&HostName, &Server)| {
        let uuid = printable(member.uuid.as_deref().unwrap_or("-")).into_owned();
        let seqno = member.seqno.map_or_else(|| "-".to_owned(), |seqno| seqno.to_string());
        vec![host.to_string(), state_label(member.state, texts), uuid, seqno]
    };
    let columns = ["db-column-host", "db-column-state", "db-column-uuid", "db-column-seqno"];
    print_table(&columns, status.hosts.iter().map(row), texts);
}

fn print_single(hosts: &BTreeMap<HostName, Server>, texts: &Texts) {
    println!("{}\n", texts.plain("db-single"));
    let rows = hosts.iter().map(|(host, server)| vec![host.to_string(), state_label(server.state, texts)]);
    print_table(&["db-column-host", "db-column-state"], rows, texts);
}

fn state_label(state: ServerState, texts: &Texts) -> String {
    texts.plain(match state {
        ServerState::Running => "db-state-running",
        ServerState::Synced => "db-state-synced",
        ServerState::Donor => "db-state-donor",
        ServerState::Joining => "db-state-joining",
        ServerState::NonPrimary => "db-state-non-primary",
        ServerState::Inconsistent => "db-state-inconsistent",
        ServerState::Starting => "db-state-starting",
        ServerState::Stopped => "db-state-stopped",
        ServerState::Crashed => "db-state-crashed",
        ServerState::Invalidated => "db-state-invalidated",
        ServerState::Empty => "db-state-empty",
        ServerState::Unreachable => "db-state-unreachable",
    })
}

fn print_replication(
    ReplicationStatus { primary, record, hosts, durability, blocks }: &ReplicationStatus,
    texts: &Texts,
) {
    if let Some(record) = record {
        let sync = match (record.sync.is_empty(), blocks) {
            (false, _) => record.sync.join(", "),
            (true, false) => texts.plain("db-nobody"),
            (true, true) => texts.plain("db-nobody-waits"),
        };
        let arguments = [("epoch", record.epoch.to_string()), ("primary", record.primary.clone()), ("sync", sync)];
        let is_current = primary.as_ref().is_some_and(|primary| primary.0 == record.primary);
        let is_unresponsive = hosts.iter().any(|(host, replica)| host.0 == record.primary && replica.status.is_none());
        let summary = match (is_current, is_unresponsive) {
            (true, _) => "db-record",
            (false, true) => "db-record-unreachable",
            (false, false) => "db-record-last",
        };
        let durability = match durability {
            model::Durability::ReplicaDisk => "db-durability-disk",
            model::Durability::ReplicaMemory => "db-durability-memory",
        };
        println!("{}\n{}\n", printable(&texts.get(summary, &arguments)), texts.plain(durability));
    }
    let unreplicated_role = if *blocks { "db-role-primary-waits" } else { "db-role-primary-alone" };
    let rows = hosts.iter().map(|(host, replica)| {
        let synchronous = record.as_ref().is_some_and(|record| record.sync.contains(&host.0));
        let (role, log, lag) = match &replica.status {
            Some(status) => {
                (role_label(status, unreplicated_role, synchronous, texts), log_position(status), lag(status))
            }
            None => (texts.plain("db-role-silent"), "-".into(), "-".into()),
        };
        vec![host.to_string(), role, log, lag, texts.note(&replica.if_lost)]
    });
    let columns = ["db-column-host", "db-column-role", "db-column-log", "db-column-lag", "db-column-if-lost"];
    print_table(&columns, rows, texts);
}

fn role_label(status: &Status, unreplicated_role: &str, synchronous: bool, texts: &Texts) -> String {
    let why = status.why.as_deref().map(|why| texts.reason(why)).unwrap_or_default();
    let label = match status.state {
        MemberState::Primary if status.asynchronous => texts.plain(unreplicated_role),
        MemberState::Primary => texts.plain("db-role-primary"),
        MemberState::Following if !why.is_empty() => return texts.get("db-role-waiting", &[("why", why)]),
        MemberState::Following if synchronous => texts.plain("db-role-synchronous"),
        MemberState::Following => texts.plain("db-role-asynchronous"),
        MemberState::Promoting => return texts.get("db-role-promoting", &[("why", why)]),
        MemberState::HandingOver => texts.plain("db-role-handing-over"),
        MemberState::Fencing => return texts.get("db-role-fencing", &[("why", why)]),
        MemberState::Starting => texts.plain("db-role-starting"),
    };
    if status.coordinated { label } else { format!("{label} {}", texts.plain("db-role-uncoordinated")) }
}

fn log_position(status: &Status) -> String {
    if status.server.position.is_empty() { "-".to_owned() } else { printable(&status.server.position).into_owned() }
}

fn lag(status: &Status) -> String {
    status.server.lag_ms.map_or_else(|| "-".to_owned(), |ms| format!("{:.1} s", ms as f64 / 1000.0))
}
