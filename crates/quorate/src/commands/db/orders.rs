//! `quorate db switchover`, `db failover` and `db reinit`: orders to the agents, each looked at first and followed until
//! it is done.

use std::io::IsTerminal;
use std::process::ExitCode;
use std::time::Duration;

use clap::Args;
use clap_complete::engine::ArgValueCandidates;
use components::Replicas;
use messages::Texts;
use model::HostName;
use wire::Note;
use wire::database::replication::{Ask, MemberState};

use super::Connected;
use crate::args::FileArgs;
use crate::failure::Failure;
use crate::usage::complete;
use crate::{context, exit};

/// A host may first have to become synchronous.
const SWITCHOVER: Duration = Duration::from_secs(70);
const FORCE: Duration = Duration::from_secs(60);
/// A copy of everything.
const REINIT: Duration = Duration::from_secs(24 * 3600);

#[derive(Debug, Args)]
pub struct SwitchoverArgs {
    #[command(flatten)]
    pub file: FileArgs,
    /// The new primary; defaults to the synchronous replica
    #[arg(long, value_name = "HOST", add = ArgValueCandidates::new(complete::hosts))]
    pub to: Option<String>,
}

#[derive(Debug, Args)]
pub struct FailoverArgs {
    #[command(flatten)]
    pub file: FileArgs,
    /// Accept possible data loss; required, because safe failovers happen automatically
    #[arg(long)]
    pub force: bool,
    /// The host to promote; defaults to the most up-to-date one
    #[arg(long, value_name = "HOST", add = ArgValueCandidates::new(complete::hosts))]
    pub to: Option<String>,
    /// Skip the confirmation prompt
    #[arg(long, short)]
    pub yes: bool,
}

#[derive(Debug, Args)]
pub struct ReinitArgs {
    /// The replica to reinitialize
    #[arg(value_name = "HOST", add = ArgValueCandidates::new(complete::hosts))]
    pub host: String,
    #[command(flatten)]
    pub file: FileArgs,
    /// Skip the confirmation prompt
    #[arg(long, short)]
    pub yes: bool,
}

/// Hands the lead over to a host that has everything.
pub fn switchover(args: &SwitchoverArgs, texts: &Texts) -> Result<ExitCode, Failure> {
    let path = &args.file.file;
    if !path.exists() && path.extension().is_none() {
        return Err(Failure::note(exit::USAGE, Note::new("db-switchover-to").with("host", path.display())));
    }
    let connected = Connected::to(&args.file, texts)?;
    let successor = runner::database::successor(&connected.context.cluster, &connected.fleet, args.to.as_deref());
    let (from, to) = connected.runtime.block_on(successor).map_err(|note| Failure::note(exit::FAILED, note))?;
    connected.order(&from, Ask::Switchover { to: Some(to.0.clone()) })?;
    let waits =
        [("host", to.to_string()), ("primary", from.to_string()), ("seconds", SWITCHOVER.as_secs().to_string())];
    eprintln!("{}", texts.get("db-switching", &waits));
    let done = connected.until_primary(&to, SWITCHOVER, "db-switched", texts)?;
    if !connected.runtime.block_on(runner::database::until_synchronous(&connected.context.cluster, &connected.fleet)) {
        eprintln!("{}", texts.get("db-switched-alone", &[("host", to.to_string())]));
    }
    Ok(done)
}

/// Makes a host primary that may lack acknowledged writes.
pub fn failover(args: &FailoverArgs, texts: &Texts) -> Result<ExitCode, Failure> {
    if !args.force {
        return Err(Failure::note(exit::USAGE, Note::new("db-failover-needs-force")));
    }
    let connected = Connected::to(&args.file, texts)?;
    let (told, silent) = connected.statuses();
    let refused = |note| Failure::note(exit::FAILED, note);
    let replicas = Replicas::new(&connected.context.cluster, &told);
    let to = replicas.force(args.to.as_deref()).map_err(refused)?;
    let record = replicas.record();
    let listed = |hosts: String| if hosts.is_empty() { "-".to_owned() } else { hosts };
    let arguments = [
        ("host", to.to_string()),
        ("log", told.get(&to).map(|s| s.server.position.clone()).unwrap_or_default()),
        ("primary", record.map(|r| r.primary.clone()).unwrap_or_default()),
        ("sync", listed(record.map(|r| r.sync.join(", ")).unwrap_or_default())),
        ("silent", listed(silent.keys().map(HostName::as_str).collect::<Vec<_>>().join(", "))),
    ];
    println!("{}", texts.get("db-failover-warning", &arguments));
    confirm(args.yes, texts)?;
    connected.order(&to, Ask::Force {})?;
    connected.until_primary(&to, FORCE, "db-forced", texts)
}

/// Replaces a host's data by a copy.
pub fn reinit(args: &ReinitArgs, texts: &Texts) -> Result<ExitCode, Failure> {
    let connected = Connected::to(&args.file, texts)?;
    let (told, _) = connected.statuses();
    let host = Replicas::new(&connected.context.cluster, &told)
        .reinit(&args.host)
        .map_err(|note| Failure::note(exit::FAILED, note))?;
    println!("{}", texts.get("db-reinit-warning", &[("host", host.to_string())]));
    confirm(args.yes, texts)?;
    let before = told.get(&host).map(|s| s.server.instance.clone());
    connected.order(&host, Ask::Rebuild {})?;
    let cluster = &connected.context.cluster;
    let follows = |told: &_| {
        let recopied = |h: &std::collections::BTreeMap<HostName, wire::database::replication::Status>| {
            h.get(&host).map(|s| s.server.instance.clone()) != before
        };
        Replicas::new(cluster, told).follows(&host) && recopied(told)
    };
    connected.report(REINIT, follows, "db-reinitialised", &host, texts)
}

fn confirm(yes: bool, texts: &Texts) -> Result<(), Failure> {
    let agreed = yes || (std::io::stdin().is_terminal() && context::ask_yes(&texts.plain("db-go-on")));
    if agreed { Ok(()) } else { Err(Failure::note(exit::USAGE, Note::new("db-declined"))) }
}

impl Connected {
    fn until_primary(&self, to: &HostName, limit: Duration, done: &str, texts: &Texts) -> Result<ExitCode, Failure> {
        let leads = |told: &std::collections::BTreeMap<HostName, wire::database::replication::Status>| {
            told.get(to).is_some_and(|s| s.state == MemberState::Primary)
        };
        self.report(limit, leads, done, to, texts)
    }

    fn report(
        &self,
        limit: Duration,
        satisfied: impl Fn(&std::collections::BTreeMap<HostName, wire::database::replication::Status>) -> bool,
        done: &str,
        host: &HostName,
        texts: &Texts,
    ) -> Result<ExitCode, Failure> {
        let looking = runner::database::until(&self.context.cluster, &self.fleet, limit, satisfied);
        match self.runtime.block_on(looking) {
            Some(took) => {
                let took = format!("{:.1}", took.as_secs_f64());
                println!("{}", texts.get(done, &[("host", host.to_string()), ("seconds", took)]));
                Ok(ExitCode::from(exit::DONE))
            }
            None => {
                let note = Replicas::new(&self.context.cluster, &self.statuses().0).not_done(host, limit.as_secs());
                Err(Failure::note(exit::FAILED, note))
            }
        }
    }
}
