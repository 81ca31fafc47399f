//! New certificate authorities, for `secret rotate` and after a host has left: three runs, and what they cost.

use std::path::PathBuf;
use std::process::ExitCode;
use std::sync::atomic::Ordering;

use model::Cluster;
use runner::keyring::ROOT_CERTIFICATE;
use runner::renew::{Phase, Renew};
use ssh::Limits;
use wire::{ClusterState, Note};

use crate::args::FileArgs;
use crate::commands::apply::{self, Aim};
use crate::commands::secret::whole;
use crate::commands::status;
use crate::context::{self, Context};
use crate::failure::Failure;
use crate::render::WARN;
use crate::text::Texts;
use crate::{exit, interrupt};

/// A replacement, from wherever an earlier attempt was cut off.
pub struct Replacement {
    pub cluster: Cluster,
    /// Whether the servers for clients outside keep their root.
    pub outside_stays: bool,
    phase: Phase,
    /// Where the new root is, if clients outside need it.
    for_outside: Option<PathBuf>,
}

impl Replacement {
    /// One that is owed stays what it was announced as.
    pub fn of(file: &FileArgs, keep_outside: bool, texts: &Texts) -> Result<Self, Failure> {
        let context = Context::load(&file.file, texts)?;
        let (runtime, mut fleet) = context.connect(file, Limits::default(), texts)?;
        let state = runtime.block_on(runner::status::kept_state(&mut fleet))?;
        let phase = Phase::of(&state.secrets);
        let due = runner::outside::stays_in_what_is_due(&state);
        if keep_outside && due == Some(false) && context.cluster.is_trusted_outside() {
            return Err(Failure::note(exit::USAGE, Note::new("authority-outside-due")));
        }
        let stays = due.unwrap_or(keep_outside) && has_key(&state, &context, texts);
        let (outside, root) = (context.cluster.is_trusted_outside(), context.directory.join(ROOT_CERTIFICATE));
        let for_outside = (outside && !stays).then_some(root);
        Ok(Self { outside_stays: outside && stays, cluster: context.cluster, phase, for_outside })
    }

    /// `agreed`: the operator has said yes to it already. `unattended`: nobody is there to hand the new root out.
    pub fn carry_out(
        self,
        file: &FileArgs,
        (agreed, unattended): (bool, bool),
        texts: &Texts,
    ) -> Result<ExitCode, Failure> {
        let onward = Renew::Authorities { outside: !self.outside_stays };
        // What was begun is brought to all hosts before the next step.
        let steps = ["authority-announce", "authority-replace", "authority-forget"];
        let (left, mut next) = match self.phase {
            Phase::Settled => (&steps[..], onward.clone()),
            Phase::Announced => (&steps[..], Renew::AsBegun),
            Phase::Replaced => (&steps[1..], Renew::AsBegun),
        };
        let interrupted = interrupt::noted(texts.plain("authority-stopping"));
        for (done, step) in left.iter().enumerate() {
            if interrupted.load(Ordering::SeqCst) {
                return Err(Failure::note(exit::INTERRUPTED, Note::new("authority-unfinished")));
            }
            no_foreign_member(file, texts)?;
            println!("\n{}", texts.plain(step));
            let aim = Aim { renew: std::mem::replace(&mut next, onward.clone()), ..Aim::default() };
            let ended = apply::carry_out(apply::of_file(file.clone(), agreed || done > 0), aim, texts)?;
            let code =
                if ended.as_ref().is_none_or(|report| report.stopped) { exit::INTERRUPTED } else { exit::FAILED };
            if !whole(ended) {
                return Err(Failure::note(code, Note::new("authority-unfinished")));
            }
            if let Some(path) = self.for_outside.as_ref().filter(|_| *step == steps[0]) {
                println!(
                    "\n{WARN}!{WARN:#} {}",
                    texts.get("authority-hand-out", &[("path", path.display().to_string())])
                );
                if !unattended && !context::ask_yes(&texts.plain("authority-hand-out-question")) {
                    return Err(Failure::note(exit::USAGE, Note::new("authority-paused").with("path", path.display())));
                }
            }
        }
        let ended = if self.outside_stays { "authority-replaced-inside" } else { "authority-replaced" };
        println!("\n{}", texts.plain(ended));
        if let Some(path) = &self.for_outside {
            println!("{WARN}!{WARN:#} {}", texts.get("authority-handed-out", &[("path", path.display().to_string())]));
        }
        warn_of_kubernetes(&self.cluster, texts);
        Ok(ExitCode::SUCCESS)
    }
}

/// Whether the root for clients outside has its key here, where it needs one to stay. Says so if not.
pub fn has_key(state: &ClusterState, context: &Context, texts: &Texts) -> bool {
    let lacks = runner::outside::lacks_key(&state.secrets, &context.directory);
    if lacks {
        let path = ("path", context.directory.display().to_string());
        println!("{WARN}!{WARN:#} {}", texts.get("authority-outside-no-key", &[path]));
    }
    !lacks
}

/// Such as a lost host that was switched on again: it would drop out of its group just when a member restarts.
fn no_foreign_member(file: &FileArgs, texts: &Texts) -> Result<(), Failure> {
    let health = status::look(file, texts)?;
    let notes: Vec<_> =
        health.components.into_iter().flat_map(|component| component.notes).map(|(_, note)| note).collect();
    let told = |(code, argument): (&str, &str)| notes.iter().find(|note| note.code == code)?.args.get(argument);
    match [(wire::STRANGER, "address"), (wire::FOREIGN_MEMBER, "addresses")].into_iter().find_map(told) {
        Some(addresses) => {
            Err(Failure::note(exit::FAILED, Note::new("authority-foreign-member").with("addresses", addresses)))
        }
        None => Ok(()),
    }
}

/// What a new root costs beyond restarts that nobody notices.
pub fn warn_of_restarts(cluster: &Cluster, outside_stays: bool, texts: &Texts) {
    let alone = cluster.database_members().len() == 1 || cluster.etcd_members().len() == 1;
    let costs = [
        (alone, "authority-pauses"),
        (cluster.glusterfs().is_some_and(|volume| volume.tls), "authority-locks"),
        (cluster.is_trusted_outside() && !outside_stays, "authority-outside"),
    ];
    for (_, said) in costs.into_iter().filter(|(holds, _)| *holds) {
        println!("{WARN}!{WARN:#} {}", texts.plain(said));
    }
    if outside_stays {
        println!("{}", texts.plain("authority-outside-stays"));
    }
}

/// Wherever an operator could believe that a lost host opens nothing any more.
pub fn warn_of_kubernetes(cluster: &Cluster, texts: &Texts) {
    if cluster.kubernetes.is_some() {
        println!("{WARN}!{WARN:#} {}", texts.plain("kubernetes-authorities-stay"));
    }
}
