//! Hosts that leave, be it by `node remove`, `node replace` or a file that names them no longer: successors join, the hosts
//! go, the others are told, and the authorities are replaced.

mod forecast;
mod show;

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::process::ExitCode;

use messages::Texts;
use model::{Cluster, HostName};
use planner::leave::{NOT_ENDED, NOT_IN_FILE, NOT_JOINED, added, covers, dropped, joining, lacking, with_successors};
use runner::remove::{Removal, harmless, possible, remove, succeeded};
use runner::{Fleet, Report};
use ssh::Limits;
use tokio::runtime::Runtime;
use tokio::sync::watch;
use wire::{Facts, Note, code};

use crate::args::{ApplyArgs, FileArgs, GoingArgs, PlanArgs};
use crate::commands::apply::{self, Aim};
use crate::commands::authorities::{Cause, Replacement};
use crate::commands::node::{checked, known, rewrite, saved_meanwhile};
use crate::commands::{engines, storage, upgrade};
use crate::context::{self, Context, Who};
use crate::failure::{Failure, Message};
use crate::interrupt::until_ctrl_c;
use crate::render::WARN;
use crate::{exit, files, running};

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

/// Takes these hosts out, and changes the file to `text`.
pub fn by_name(
    saved: Context,
    names: &[&str],
    text: String,
    (going, engines): (GoingArgs, Option<PathBuf>),
    texts: &Texts,
) -> Result<ExitCode, Failure> {
    let GoingArgs { file, lost, delete_data, keep_authorities, from_generation, yes } = going;
    let after = checked(&file.file, &text, texts)?;
    let run = ApplyArgs { from_generation, engines, ..apply::of_file(file, yes) };
    let wish = Wish { saved, text, after, lost, delete_data, keep_authorities, run };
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
    let also: Vec<_> = also.collect();
    if let Some(refusal) = also.iter().copied().find_map(unended) {
        return Err(refusal);
    }
    let also: Vec<_> = also.iter().map(|host| host.name.as_str()).collect();
    if !also.is_empty() {
        let all = [names, also.as_slice()].concat().join(",");
        let note = Note::new("node-also-left").with("hosts", also.join(", ")).with("all", all);
        return Err(Failure::note(exit::USAGE, note));
    }
    let written_by_hand: Vec<_> = added(before, &wish.saved.cluster).iter().map(|host| host.name.clone()).collect();
    if !written_by_hand.is_empty() {
        could_join(&wish.next(), &written_by_hand, &wish.run.file, texts)?;
    }
    Leaving::of(wish, running, hosts, texts)?.carry_out(texts)
}

/// Why a host that the file does not name cannot be replaced, if it is a successor itself.
pub fn of_successor(saved: Context, host: &str, file: &FileArgs, texts: &Texts) -> Option<Failure> {
    let (applied, ..) = running::as_applied(Who::Any, saved, (file, Limits::default()), drop, texts).ok()?;
    unended(applied.cluster.host(&host.into())?)
}

fn unended(successor: &model::Host) -> Option<Failure> {
    let note = Note::new("node-other-successor").with("host", successor.replaces.as_ref()?);
    Some(Failure::note(exit::USAGE, note.with("successor", &successor.name)))
}

/// Whether a file is refused only for the hosts that it no longer names.
pub fn only_drops_hosts(refusal: &Failure) -> bool {
    matches!(&refusal.message, Message::Findings(all) if all.iter().all(|finding| [NOT_IN_FILE, NOT_ENDED].contains(&finding.note.code.as_str())))
}

/// `apply` of such a file.
pub fn by_file(run: ApplyArgs, refusal: Failure, texts: &Texts) -> Result<ExitCode, Failure> {
    let saved = Context::load(&run.file.file, texts)?;
    of_dropped(saved, run, texts)?.ok_or(refusal)?.carry_out(texts)
}

/// `plan` of such a file. The refusal stands until the operator says that they are meant to leave.
pub fn plan(saved: Context, args: &PlanArgs, refusal: Failure, texts: &Texts) -> Result<ExitCode, Failure> {
    let (details, from_generation, engines) = (args.details, args.from_generation, args.engines.clone());
    let run = ApplyArgs { details, from_generation, engines, ..apply::of_file(args.file.clone(), false) };
    let Some(leaving) = of_dropped(saved, run, texts)? else { return Err(refusal) };
    leaving.show(texts)?;
    if args.remove_hosts { Ok(ExitCode::SUCCESS) } else { Err(refusal) }
}

/// `None`: those that the file lacks were never in one, and only their engine knows them.
fn of_dropped(saved: Context, run: ApplyArgs, texts: &Texts) -> Result<Option<Leaving>, Failure> {
    let (text, after, keep_authorities) = (saved.text.clone(), saved.cluster.clone(), run.keep_authorities);
    let wish = Wish { saved, text, after, lost: false, delete_data: false, keep_authorities, run };
    let running = wish.connect(wish.saved.clone(), texts)?;
    let hosts: Vec<_> = dropped(&running.context.cluster, &wish.after).iter().map(|host| host.name.clone()).collect();
    if hosts.is_empty() {
        return Ok(None);
    }
    let new: Vec<_> = added(&running.context.cluster, &wish.after).iter().map(|host| host.name.clone()).collect();
    if !new.is_empty() {
        let mut next = wish.saved.clone();
        engines::wanted(wish.run.engines.as_deref(), &wish.run.file.file, &mut next.cluster, texts)?;
        could_join(&next, &new, &wish.run.file, texts)?;
    }
    Leaving::of(wish, running, hosts, texts).map(Some)
}

/// Nobody leaves for these hosts of the next file unless they are there, and nothing about them keeps them out.
pub fn could_join(next: &Context, hosts: &[HostName], file: &FileArgs, texts: &Texts) -> Result<(), Failure> {
    let (runtime, mut fleet) = next.connect(file, Limits::default(), texts)?;
    let silent = hosts.iter().filter(|host| fleet.absent.contains_key(*host)).find_map(|host| next.cluster.host(host));
    if let Some(host) = silent {
        let note = Note::new("node-successor-silent").with("host", &host.name).with("address", host.address);
        return Err(Failure::note(exit::FAILED, fleet.explain(note)));
    }
    match runtime.block_on(runner::keeps_out(&next.cluster, &mut fleet, hosts)) {
        none if none.is_empty() => Ok(()),
        findings => Err(runner::Error::NotReady(findings).into()),
    }
}

impl Wish {
    /// The cluster by the file as it is to be.
    fn next(&self) -> Context {
        self.saved.clone().with_file(self.after.clone(), self.text.clone(), false)
    }

    fn connect(&self, by: Context, texts: &Texts) -> Result<Running, Failure> {
        // Where a lost host was, another machine may answer: it is none of the cluster's, and nothing is sent to it.
        let who = if self.lost { Who::Any } else { Who::All };
        let (context, runtime, fleet) = running::as_applied(who, by, (&self.run.file, Limits::default()), drop, texts)?;
        Ok(Running { context, fleet, runtime })
    }

    fn removal<'a>(&'a self, before: &'a Cluster, hosts: &'a [HostName]) -> Removal<'a> {
        let (lost, delete_data) = (self.lost, self.delete_data);
        Removal { before, after: &self.after, hosts, lost, distrusted: !self.keep_authorities, delete_data }
    }

    /// The file in which successors stand beside the hosts. That of a replacement which was cut off is applied once more.
    fn with_successors(&self, applied: &Context, hosts: &[HostName]) -> Option<Context> {
        let begun = |host| applied.cluster.successor(host).is_some_and(|new| self.after.host(&new.name).is_some());
        let (text, cluster) = match hosts.iter().any(begun) {
            true => (applied.text.clone(), applied.cluster.clone()),
            false => with_successors(&applied.text, &self.text)?,
        };
        // How one logs in and where the image lies is this machine's to know.
        let cluster = Cluster { engines: self.after.engines.clone(), ..running::with_logins_of(cluster, &self.after) };
        Some(applied.clone().with_file(cluster, text, false))
    }
}

impl Leaving {
    fn of(mut wish: Wish, mut running: Running, hosts: Vec<HostName>, texts: &Texts) -> Result<Self, Failure> {
        let Running { context, fleet, runtime } = &mut running;
        let refuses = |(host, note): &(&HostName, &Note)| note.code == code::HOST_REFUSES && !hosts.contains(host);
        if let Some((_, note)) = fleet.absent.iter().find(refuses) {
            return Err(Failure::note(exit::FAILED, note.clone()));
        }
        let facts = runtime.block_on(possible(&wish.removal(&context.cluster, &hosts), fleet))?;
        let Context { cluster, text, directory, .. } = &wish.saved;
        let based_on = runner::based_on((cluster, text), directory, &facts, wish.run.from_generation);
        wish.run.from_generation = based_on.map_err(|e| Failure::of_run(e, text, texts))?;
        let begun =
            facts.values().filter_map(|f| f.state.as_ref()).any(|s| !s.leaving.is_empty() || !s.left.is_empty());
        let both = if wish.lost || begun { None } else { wish.with_successors(context, &hosts) };
        // Where successors can keep everything going, it shows only once they are there.
        if !both.as_ref().is_some_and(|both| {
            covers(&both.cluster, &wish.after) && hosts.iter().all(|host| lacking(&both.cluster, host).is_empty())
        }) {
            runtime.block_on(harmless(&wish.removal(&context.cluster, &hosts), fleet))?;
        }
        Ok(Self { wish, running, hosts, facts, both })
    }

    fn names(&self) -> String {
        self.hosts.iter().map(HostName::as_str).collect::<Vec<_>>().join(", ")
    }

    /// Backups cannot be copied from a lost host, so the advice differs.
    fn mark_lost_backups(&self, moved: Note) -> Note {
        let mut lost = self.hosts.iter().filter(|host| self.running.fleet.absent.contains_key(*host));
        if lost.any(|host| moved.args.get("from") == Some(&host.0)) { moved.with("stays", "lost") } else { moved }
    }

    fn carry_out(mut self, texts: &Texts) -> Result<ExitCode, Failure> {
        self.show(texts)?;
        let Wish { saved, run, .. } = &self.wish;
        apply::confirm(run.yes, texts)?;
        if run.file.file.is_file() && files::cluster(&run.file.file)? != saved.text {
            return Err(saved_meanwhile(&run.file.file, "nothing"));
        }
        let checked_ahead = self.can_forecast();
        // Without a forecast, other edits of the file have not been shown and need their own confirmation.
        let all_shown = checked_ahead || saved.cluster == self.running.context.cluster;
        let backups_move = planner::backups_move(&self.running.context.cluster, &self.wish.after)
            .map(|note| self.mark_lost_backups(note));
        self.equip(texts)?;
        if let Some(both) = self.both.take() {
            self.join(both, texts)?;
            if !checked_ahead {
                self.forecast_after_join(texts)?;
            }
        }
        let stopped = self.go(texts)?;
        let names = self.names();
        let Self { mut wish, running, .. } = self;
        drop(running);
        if wish.text != wish.saved.text {
            rewrite(&wish.run.file.file, &wish.saved.text, &wish.text, "left")?;
        }
        if stopped {
            return Err(Failure::note(exit::INTERRUPTED, Note::new(code::REMOVE_THEN_APPLY).with("hosts", names)));
        }
        let unattended = wish.run.yes;
        wish.run.yes |= all_shown;
        let mut report = tell_the_others(&wish, &names, all_shown, texts)?;
        // Or the cluster would be without any until the next one is due. The authorities take longer, and are owed if cut off.
        let mut no_backup = None;
        if let Some(moved) = backups_move.filter(|_| report.complete() && !report.stopped) {
            println!("\n{}", texts.plain("node-backup"));
            let files =
                || wish.after.files_makers().iter().take(1).try_for_each(|_| storage::back_up(&wish.run.file, texts));
            if let Err(why) = upgrade::back_up(&wish.after, &wish.run.file, texts).and_then(|()| files()) {
                why.print(texts);
                no_backup = Some(Failure::note(exit::DEGRADED, Note { code: "node-no-backup".into(), ..moved }));
            } else {
                // The run ended degraded, because the new target had no backup.
                report.health = super::status::look(&wish.run.file, texts)?;
            }
        }
        let ended = shut_out(&wish, &report, (names, unattended), texts)?;
        no_backup.map_or(Ok(ended), Err)
    }

    /// New hosts get the image with the engines while nobody has left for them.
    fn equip(&self, texts: &Texts) -> Result<(), Failure> {
        let Wish { saved, after, run, .. } = &self.wish;
        // Those that join first get it with that run.
        let present = &self.both.as_ref().unwrap_or(&self.running.context).cluster;
        let new: Vec<_> = joining(present, after).iter().map(|host| host.name.clone()).collect();
        if new.is_empty() {
            return Ok(());
        }
        let source = engines::wanted(run.engines.as_deref(), &run.file.file, &mut after.clone(), texts)?;
        let (runtime, mut fleet) = self.wish.next().connect(&run.file, Limits::default(), texts)?;
        Ok(runtime.block_on(runner::engines::equip(
            &mut fleet,
            &new,
            source.as_ref(),
            after.signer(),
            &saved.directory,
        ))?)
    }

    /// Successors join, and the cluster is looked at again.
    fn join(&mut self, both: Context, texts: &Texts) -> Result<(), Failure> {
        let run =
            ApplyArgs { yes: true, from_generation: self.wish.run.from_generation.take(), ..self.wish.run.clone() };
        let report = apply::bring_to(&both, run, Aim { shown: true, ..Aim::default() }, texts)?;
        let stopped = report.as_ref().is_none_or(|report| report.stopped);
        if stopped || report.is_none_or(|report| !report.complete()) {
            let code = if stopped { exit::INTERRUPTED } else { exit::FAILED };
            let successors = self.hosts.iter().filter_map(|host| Some(both.cluster.successor(host)?.name.as_str()));
            let note = Note::new(NOT_JOINED).with("successor", successors.collect::<Vec<_>>().join(","));
            return Err(Failure::note(code, note.with("host", self.names())));
        }
        self.running = self.wish.connect(both, texts)?;
        let Running { context, fleet, runtime } = &mut self.running;
        let removal = self.wish.removal(&context.cluster, &self.hosts);
        self.facts = runtime.block_on(possible(&removal, fleet))?;
        Ok(runtime.block_on(succeeded(&removal, fleet))?)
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

/// Brings those that stay to the file.
fn tell_the_others(wish: &Wish, names: &str, shown: bool, texts: &Texts) -> Result<Report, Failure> {
    println!("{}", texts.plain("node-removed"));
    let untold = |code| Failure::note(code, Note::new(code::REMOVE_THEN_APPLY).with("hosts", names));
    match apply::carry_out(
        wish.run.clone(),
        Aim { shown, rotation_follows: !wish.keep_authorities, ..Aim::default() },
        texts,
    ) {
        Ok(Some(report)) => Ok(report),
        Ok(None) => Err(untold(exit::INTERRUPTED)),
        Err(Failure { code, message: Message::Note(note) }) if note.code == code::APPLY_DECLINED => Err(untold(code)),
        Err(other) => {
            other.print(texts);
            Err(untold(other.code))
        }
    }
}

/// After that, those that have left are refused.
fn shut_out(
    wish: &Wish,
    report: &Report,
    (names, unattended): (String, bool),
    texts: &Texts,
) -> Result<ExitCode, Failure> {
    if wish.keep_authorities {
        let keys = if wish.lost { "node-keys-kept" } else { "node-keys-deleted" };
        println!("{}", texts.get(keys, &[("hosts", names)]));
        return Ok(apply::ended(report));
    }
    if !report.complete() || report.stopped {
        let code = if report.stopped { exit::INTERRUPTED } else { exit::FAILED };
        return Err(Failure::note(code, Note::new("node-lost-then-rotate").with("hosts", names)));
    }
    // Its keys are deleted, so this can wait until all hosts are back: `status` asks for it.
    if !wish.lost && !report.absent.is_empty() {
        println!(
            "{WARN}!{WARN:#} {}",
            texts.note(&Note::new(code::AUTHORITY_OWED).with("hosts", names).with("outside", "other"))
        );
        return Ok(apply::ended(report));
    }
    let replacement = Replacement::of(&wish.run.file, Cause::Removal, texts)?;
    // So can this, which would cut clients off that nobody is there to tell.
    if let Some(path) = replacement.lacks_key.as_ref().filter(|_| unattended && !wish.lost) {
        let note = Note::new("authority-waits-for-key").with("hosts", names).with("path", path.display());
        println!("{WARN}!{WARN:#} {}", texts.note(&note));
        return Ok(apply::ended(report));
    }
    println!("\n{}", texts.get("node-now-authorities", &[("hosts", names)]));
    replacement.carry_out(&wish.run.file, unattended, texts)
}
