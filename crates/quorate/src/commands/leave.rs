//! Hosts that leave, be it by `node remove`, `node replace` or a file that names them no longer: successors join, the hosts
//! go, the others are told, and the authorities are replaced.

use std::collections::BTreeMap;
use std::io::IsTerminal;
use std::process::ExitCode;

use model::{Cluster, HostName};
use planner::leave::{NOT_IN_FILE, dropped, groups, lacking, with_successors};
use planner::tolerance;
use runner::Fleet;
use runner::remove::{Removal, harmless, possible, remove};
use ssh::Limits;
use tokio::runtime::Runtime;
use tokio::sync::watch;
use wire::{Facts, Note};

use crate::args::{ApplyArgs, GoingArgs, PlanArgs};
use crate::commands::apply::{self, Aim};
use crate::commands::node::{checked, known, rewrite, saved_meanwhile};
use crate::commands::{plan, secret};
use crate::context::{self, Context, Who};
use crate::failure::{Failure, Message};
use crate::interrupt::until_ctrl_c;
use crate::render::WARN;
use crate::text::Texts;
use crate::{exit, files, render, running};

/// What is asked for.
struct Wish {
    /// The file as it is saved.
    saved: Context,
    /// The file as it is to be.
    text: String,
    after: Cluster,
    lost: bool,
    delete_data: bool,
    keep_authorities: bool,
    /// How the hosts are brought to a file.
    run: ApplyArgs,
}

/// The cluster as it runs.
struct Running {
    context: Context,
    fleet: Fleet,
    runtime: Runtime,
}

/// A removal that nothing speaks against.
struct Leaving {
    wish: Wish,
    running: Running,
    hosts: Vec<HostName>,
    facts: BTreeMap<HostName, Facts>,
    /// The file in which successors join before the hosts go.
    both: Option<Context>,
}

/// Takes these hosts out, and changes the file to `text`. `first` comes after the question, before anything is changed.
pub fn by_name(
    saved: Context,
    names: &[&str],
    text: String,
    going: GoingArgs,
    first: impl FnOnce() -> Result<(), Failure>,
    texts: &Texts,
) -> Result<ExitCode, Failure> {
    let GoingArgs { file, lost, delete_data, keep_authorities, yes } = going;
    let after = checked(&file.file, &text, texts)?;
    let wish = Wish { saved, text, after, lost, delete_data, keep_authorities, run: apply::of_file(file, yes) };
    let hosts: Vec<HostName> = names.iter().map(|name| HostName::from(*name)).collect();
    let running = wish.connect(wish.saved.clone(), texts)?;
    let before = &running.context.cluster;
    let written: Vec<_> = hosts.iter().filter_map(|name| Some(wish.saved.cluster.host(name)?.address)).collect();
    let applied = |host: &model::Host| hosts.contains(&host.name) || written.contains(&host.address);
    if written.len() == hosts.len() && !before.hosts.iter().any(applied) {
        rewrite(&wish.run.file.file, &wish.saved.text, &wish.text, "nothing")?;
        println!("{}", texts.get("node-never-applied", &[("hosts", names.join(", "))]));
        return Ok(ExitCode::SUCCESS);
    }
    known(before, &hosts)?;
    let also = dropped(before, &wish.after).into_iter().filter(|host| !hosts.contains(&host.name));
    let also: Vec<_> = also.map(|host| host.name.as_str()).collect();
    if !also.is_empty() {
        let all = [names, also.as_slice()].concat().join(",");
        let note = Note::new("node-also-left").with("hosts", also.join(", ")).with("all", all);
        return Err(Failure::note(exit::USAGE, note));
    }
    Leaving::of(wish, running, hosts)?.carry_out(first, texts)
}

/// Whether a file is refused only for the hosts that it no longer names.
pub fn is_all_that_lacks(refusal: &Failure) -> bool {
    matches!(&refusal.message, Message::Findings(all) if all.iter().all(|finding| finding.note.code == NOT_IN_FILE))
}

/// `apply` of such a file.
pub fn by_file(run: ApplyArgs, refusal: Failure, texts: &Texts) -> Result<ExitCode, Failure> {
    let saved = Context::load(&run.file.file, texts)?;
    not_in(saved, run, texts)?.ok_or(refusal)?.carry_out(|| Ok(()), texts)
}

/// `plan` of such a file. The refusal stands until the operator says that they are meant to leave.
pub fn plan(saved: Context, args: &PlanArgs, refusal: Failure, texts: &Texts) -> Result<ExitCode, Failure> {
    let (details, from_generation, engines) = (args.details, args.from_generation, args.engines.clone());
    let run = ApplyArgs { details, from_generation, engines, ..apply::of_file(args.file.clone(), false) };
    let Some(leaving) = not_in(saved, run, texts)? else { return Err(refusal) };
    leaving.show(texts)?;
    if args.remove_hosts { Ok(ExitCode::SUCCESS) } else { Err(refusal) }
}

/// `None`: those that the file lacks were never in one, and only their engine knows them.
fn not_in(saved: Context, run: ApplyArgs, texts: &Texts) -> Result<Option<Leaving>, Failure> {
    let (text, after, keep_authorities) = (saved.text.clone(), saved.cluster.clone(), run.keep_authorities);
    let wish = Wish { saved, text, after, lost: false, delete_data: false, keep_authorities, run };
    let running = wish.connect(wish.saved.clone(), texts)?;
    let hosts: Vec<_> = dropped(&running.context.cluster, &wish.after).iter().map(|host| host.name.clone()).collect();
    if hosts.is_empty() { Ok(None) } else { Leaving::of(wish, running, hosts).map(Some) }
}

impl Wish {
    fn connect(&self, by: Context, texts: &Texts) -> Result<Running, Failure> {
        // Where a lost host was, another machine may answer: it is none of the cluster's, and nothing is sent to it.
        let who = if self.lost { Who::Any } else { Who::All };
        let (context, runtime, fleet) = running::as_applied(who, by, (&self.run.file, Limits::default()), drop, texts)?;
        Ok(Running { context, fleet, runtime })
    }

    /// Whoever has a host's disks has its certificates, and only a new root shuts them out. Nobody can tell clients outside
    /// of it, so they are worth more than a host that has deleted its keys.
    fn distrusts(&self) -> bool {
        !self.keep_authorities && (self.lost || !self.after.is_trusted_outside())
    }

    fn removal<'a>(&'a self, before: &'a Cluster, hosts: &'a [HostName]) -> Removal<'a> {
        let (lost, delete_data) = (self.lost, self.delete_data);
        Removal { before, after: &self.after, hosts, lost, distrusted: self.distrusts(), delete_data }
    }

    /// The file in which successors stand beside the hosts. That of a replacement which was cut off is applied once more.
    fn both(&self, applied: &Context, hosts: &[HostName]) -> Option<Context> {
        if hosts.iter().any(|host| applied.cluster.successor(host).is_some_and(|h| self.after.host(&h.name).is_some()))
        {
            return Some(applied.clone());
        }
        let (text, cluster) = with_successors(&applied.text, &self.text)?;
        Some(applied.clone().with_file(running::with_logins_of(cluster, &self.saved.cluster), text, false))
    }
}

impl Leaving {
    fn of(wish: Wish, mut running: Running, hosts: Vec<HostName>) -> Result<Self, Failure> {
        let Running { context, fleet, runtime } = &mut running;
        let refuses = |(host, note): &(&HostName, &Note)| note.code == "host-refuses" && !hosts.contains(host);
        if let Some((_, note)) = fleet.absent.iter().find(refuses) {
            return Err(Failure::note(exit::FAILED, note.clone()));
        }
        let removal = wish.removal(&context.cluster, &hosts);
        let facts = runtime.block_on(possible(&removal, fleet))?;
        let begun =
            facts.values().filter_map(|f| f.state.as_ref()).any(|s| !s.leaving.is_empty() || !s.left.is_empty());
        let both = if wish.lost || begun { None } else { wish.both(context, &hosts) };
        // Where successors have all the data, it shows only once they are there.
        if !both.as_ref().is_some_and(|both| hosts.iter().all(|host| lacking(&both.cluster, host).is_empty())) {
            runtime.block_on(harmless(&removal, fleet))?;
        }
        Ok(Self { wish, running, hosts, facts, both })
    }

    fn names(&self) -> String {
        self.hosts.iter().map(HostName::as_str).collect::<Vec<_>>().join(", ")
    }

    /// What is to happen, in its order.
    fn show(&self, texts: &Texts) -> Result<(), Failure> {
        let Self { wish, hosts, .. } = self;
        let (before, both) = (&self.running.context.cluster, self.both.as_ref().map(|both| &both.cluster));
        if let Some(both) = &self.both {
            self.show_joining(both, texts)?;
        }
        let question = if wish.lost { "node-remove-lost" } else { "node-remove" };
        println!("{}", texts.get(question, &[("hosts", self.names())]));
        for host in hosts.iter().filter_map(|host| before.host(host)) {
            let of: Vec<_> = groups(before, host).map(|c| texts.plain(&format!("component-{}", c.id()))).collect();
            if !of.is_empty() {
                println!("{}", texts.get("node-leaves", &[("host", host.name.to_string()), ("groups", of.join(", "))]));
            }
        }
        let later = dropped(&wish.after, both.unwrap_or(before));
        for host in &later {
            let arguments = [("host", host.name.to_string()), ("address", host.address.to_string())];
            println!("{}", texts.get("node-successor", &arguments));
        }
        for successor in both
            .iter()
            .flat_map(|both| hosts.iter().filter(|h| !lacking(both, h).is_empty()).filter_map(|h| both.successor(h)))
        {
            println!("{}", texts.get("node-successor-copies", &[("host", successor.name.to_string())]));
        }
        if !dropped(&wish.after, before).is_empty() {
            let absent: Vec<_> = self.running.fleet.absent.keys().collect();
            for note in tolerance::of_replacement(before, both, &wish.after, hosts, &absent) {
                println!("{WARN}!{WARN:#} {}", texts.note(&note));
            }
        }
        if wish.distrusts() {
            println!("{}", texts.plain("node-lost-then"));
            secret::warn_of_restarts(&wish.after, texts);
            secret::warn_of_kubernetes(before, texts);
        } else if !wish.keep_authorities {
            println!("{WARN}!{WARN:#} {}", texts.plain("node-authorities-stay"));
        }
        plan::survives(Some(before), &wish.after, texts)
    }

    fn show_joining(&self, both: &Context, texts: &Texts) -> Result<(), Failure> {
        let run = &self.wish.run;
        let (from_generation, engines) = (run.from_generation, run.engines.clone());
        let args = PlanArgs { from_generation, engines, ..plan::of_file(run.file.clone(), vec![]) };
        let (runtime, planned) = plan::make(both, &args, Aim::default(), texts)?;
        for (former, host) in self.hosts.iter().filter_map(|former| Some((former, both.cluster.successor(former)?))) {
            let (address, former) = (("address", host.address.to_string()), ("former", former.to_string()));
            println!("{}", texts.get("node-successor-first", &[("host", host.name.to_string()), address, former]));
        }
        // The pager's Ctrl-C needs the runtime to listen.
        let _listening = runtime.enter();
        render::plan::show(&both.cluster, &planned.plan, run.details, texts);
        println!("\n{}", texts.plain("node-after-that"));
        Ok(())
    }

    fn carry_out(mut self, first: impl FnOnce() -> Result<(), Failure>, texts: &Texts) -> Result<ExitCode, Failure> {
        self.show(texts)?;
        let Wish { saved, run, .. } = &self.wish;
        if !(run.yes || (std::io::stdin().is_terminal() && context::ask_yes(&texts.plain("apply-question")))) {
            return Err(Failure::note(exit::USAGE, Note::new("apply-declined")));
        }
        if run.file.file.is_file() && files::cluster(&run.file.file)? != saved.text {
            return Err(saved_meanwhile(&run.file.file, "nothing"));
        }
        // What else somebody has written into the file was not shown yet.
        let all_shown = saved.cluster == self.running.context.cluster;
        first()?;
        if let Some(both) = self.both.take() {
            self.join(both, texts)?;
        }
        let stopped = self.go(texts)?;
        let names = self.names();
        let Self { mut wish, running, .. } = self;
        drop(running);
        if wish.text != wish.saved.text {
            rewrite(&wish.run.file.file, &wish.saved.text, &wish.text, "left")?;
        }
        if stopped {
            return Err(Failure::note(exit::INTERRUPTED, Note::new("remove-then-apply").with("hosts", names)));
        }
        wish.run.yes |= all_shown;
        tell_the_others(&wish, names, texts)
    }

    /// Successors join, and the cluster is looked at again.
    fn join(&mut self, both: Context, texts: &Texts) -> Result<(), Failure> {
        let run =
            ApplyArgs { yes: true, from_generation: self.wish.run.from_generation.take(), ..self.wish.run.clone() };
        let report = apply::bring_to(&both, run, Aim { shown: true, ..Aim::default() }, texts)?;
        let stopped = report.as_ref().is_none_or(|report| report.stopped);
        if stopped || report.is_none_or(|report| !report.complete()) {
            let code = if stopped { exit::INTERRUPTED } else { exit::FAILED };
            return Err(Failure::note(code, Note::new("node-not-joined").with("hosts", self.names())));
        }
        self.running = self.wish.connect(both, texts)?;
        let Running { context, fleet, runtime } = &mut self.running;
        let removal = self.wish.removal(&context.cluster, &self.hosts);
        self.facts = runtime.block_on(possible(&removal, fleet))?;
        Ok(runtime.block_on(harmless(&removal, fleet))?)
    }

    /// The hosts go; whether the operator wants no more than that.
    fn go(&mut self, texts: &Texts) -> Result<bool, Failure> {
        let Running { context, fleet, runtime } = &mut self.running;
        let removal = self.wish.removal(&context.cluster, &self.hosts);
        let (stopper, stop) = watch::channel(false);
        let listening = runtime.spawn(until_ctrl_c(stopper, texts.plain("node-remove-stopping")));
        let tell = |note: Note| println!("{}", texts.note(&note));
        let removed = runtime.block_on(remove(&removal, fleet, &self.facts, context::holder(), &stop, tell));
        listening.abort();
        removed?;
        Ok(*stop.borrow())
    }
}

/// Brings those that stay to the file, and shuts out those that have left.
fn tell_the_others(wish: &Wish, names: String, texts: &Texts) -> Result<ExitCode, Failure> {
    println!("{}", texts.plain("node-removed"));
    let untold = |code| Failure::note(code, Note::new("remove-then-apply").with("hosts", &names));
    let report = match apply::carry_out(wish.run.clone(), Aim::default(), texts) {
        Ok(Some(report)) => report,
        Ok(None) => return Err(untold(exit::INTERRUPTED)),
        Err(Failure { code, message: Message::Note(note) }) if note.code == "apply-declined" => {
            return Err(untold(code));
        }
        Err(other) => return Err(other),
    };
    if !wish.distrusts() {
        if !wish.lost {
            println!("{}", texts.get("node-keys-deleted", &[("hosts", names)]));
        }
        return Ok(apply::ended(&report));
    }
    if !report.complete() || report.stopped {
        let code = if report.stopped { exit::INTERRUPTED } else { exit::FAILED };
        return Err(Failure::note(code, Note::new("node-lost-then-rotate").with("hosts", names)));
    }
    // Its keys are deleted, so this can wait until all hosts are back: `status` asks for it.
    if !wish.lost && !report.absent.is_empty() {
        println!("{WARN}!{WARN:#} {}", texts.note(&Note::new("authority-owed").with("hosts", names)));
        return Ok(apply::ended(&report));
    }
    println!("\n{}", texts.get("node-lost-certificates", &[("hosts", names)]));
    secret::replace_authorities(&wish.run.file, true, texts)
}
