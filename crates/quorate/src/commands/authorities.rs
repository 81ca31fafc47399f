//! New certificate authorities, for `secret rotate` and after a host has left: three runs, and what they cost.

use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::sync::atomic::Ordering;

use components::kubernetes::authorities::replace;
use messages::Texts;
use model::Cluster;
use runner::keyring::{self, ROOT_CERTIFICATE};
use runner::outside;
use runner::renew::{Phase, Renew};
use ssh::Limits;
use wire::Note;
use wire::kubernetes::{CA, ETCD_CA};

use crate::args::FileArgs;
use crate::commands::apply::{self, Aim};
use crate::commands::secret::whole;
use crate::commands::status;
use crate::context::{self, Context};
use crate::failure::Failure;
use crate::render::WARN;
use crate::{exit, interrupt};

/// A replacement, from wherever an earlier attempt was cut off.
pub struct Replacement {
    cluster: Cluster,
    /// Whether the servers for clients outside keep their root.
    outside_stays: bool,
    /// The key with which they would, and which is missing.
    pub lacks_key: Option<PathBuf>,
    /// Hosts that have left since it began, and so know the new authorities too.
    known_to: Vec<String>,
    /// `None`: the last step was begun.
    phase: Option<Phase>,
    cause: Cause,
    /// Those of Kubernetes' authorities that go too.
    of_kubernetes: Vec<&'static str>,
    /// The root that they have, and where its key is kept.
    outside_root: String,
    directory: PathBuf,
    /// Where the new root is, if clients outside need it.
    for_outside: Option<PathBuf>,
}

/// Why there is a replacement.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Cause {
    /// Hosts have left: what they did not know can stay.
    Removal,
    Word {
        keep_outside: bool,
    },
}

impl Replacement {
    /// One that is owed stays what it was announced as.
    pub fn of(file: &FileArgs, cause: Cause, texts: &Texts) -> Result<Self, Failure> {
        let keep_outside = cause == Cause::Word { keep_outside: true };
        let context = Context::load(&file.file, texts)?;
        let (runtime, mut fleet) = context.connect(file, Limits::default(), texts)?;
        let state = runtime.block_on(runner::status::kept_state(&mut fleet))?;
        let phase = Some(Phase::of(&state.secrets)).filter(|_| !(state.secrets.forgetting && state.lost.is_empty()));
        let (due, trusted) = (outside::stays_in_what_is_due(&state), context.cluster.is_trusted_outside());
        if keep_outside && trusted && due == Some(false) {
            return Err(Failure::note(exit::USAGE, Note::new("authority-outside-due")));
        }
        let begins = phase == Some(Phase::Settled);
        let missing = outside::missing_key(&state.secrets, &context.directory);
        if let Some(path) = missing.filter(|_| keep_outside && trusted && begins) {
            let note = Note::new("authority-outside-needs-key").with("path", path.display());
            return Err(Failure::note(exit::USAGE, note));
        }
        let lacks_key = outside::lacks_key(&state.secrets, &context.directory).filter(|_| begins);
        let stays = match begins {
            true => due.unwrap_or(keep_outside) && lacks_key.is_none(),
            false => state.secrets.outside.as_ref().is_some_and(|outside| !outside.ends),
        };
        let of_kubernetes = replace::due(&state.secrets, begins && cause != Cause::Removal);
        Ok(Self {
            cause,
            of_kubernetes,
            outside_stays: trusted && stays,
            lacks_key,
            for_outside: (trusted && !stays).then(|| context.directory.join(ROOT_CERTIFICATE)),
            outside_root: outside::root(&state.secrets).to_owned(),
            directory: context.directory,
            known_to: if begins { vec![] } else { state.lost },
            cluster: context.cluster,
            phase,
        })
    }

    /// What it costs.
    pub fn warn(&self, texts: &Texts) {
        self.lacks_key.iter().for_each(|path| warn_of_key(path, texts));
        warn_of_restarts(&self.cluster, self.outside_stays, texts);
        warn_of_kubernetes(&self.cluster, &self.of_kubernetes, texts);
    }

    fn next_phase(&self) -> Renew {
        Renew::Authorities { outside: !self.outside_stays, of_engines: self.cause != Cause::Removal }
    }

    /// The first run that is left. The later ones restart the same servers.
    pub fn first_run(&self) -> Renew {
        if self.phase == Some(Phase::Settled) { self.next_phase() } else { Renew::AsBegun }
    }

    /// Runs the confirmed rotation. `unattended`: no operator is there to distribute the new root certificate.
    pub fn carry_out(self, file: &FileArgs, unattended: bool, texts: &Texts) -> Result<ExitCode, Failure> {
        // What was begun is brought to all hosts before the next step.
        let steps = ["authority-announce", "authority-replace", "authority-forget"];
        let left = match self.phase {
            Some(Phase::Settled | Phase::Announced) => &steps[..],
            Some(Phase::Replaced) => &steps[1..],
            None => &steps[2..],
        };
        let mut next = self.first_run();
        let interrupted = interrupt::noted(texts.plain("authority-stopping"));
        for step in left {
            if interrupted.load(Ordering::SeqCst) {
                return Err(Failure::note(exit::INTERRUPTED, Note::new("authority-unfinished")));
            }
            no_foreign_member(file, texts)?;
            println!("\n{}", texts.plain(step));
            let aim = Aim { renew: std::mem::replace(&mut next, self.next_phase()), shown: true, ..Aim::default() };
            let ended = apply::carry_out(apply::of_file(file.clone(), true), aim, texts)?;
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
        if !self.known_to.is_empty() {
            println!("\n{}", texts.get("authority-once-more", &[("hosts", self.known_to.join(", "))]));
            let next = Self::of(file, Cause::Removal, texts)?;
            next.warn(texts);
            return next.carry_out(file, unattended, texts);
        }
        if self.outside_stays {
            let path = keyring::root_key_file(&self.directory, &self.outside_root).display().to_string();
            println!("\n{}", texts.get("authority-replaced-inside", &[("path", path)]));
        } else {
            println!("\n{}", texts.plain("authority-replaced"));
        }
        if let Some(path) = &self.for_outside {
            println!("{WARN}!{WARN:#} {}", texts.get("authority-handed-out", &[("path", path.display().to_string())]));
        }
        if self.cluster.kubernetes.is_some() && !self.of_kubernetes.is_empty() {
            println!("{WARN}!{WARN:#} {}", texts.plain("kubernetes-kubeconfigs-ended"));
        }
        Ok(ExitCode::SUCCESS)
    }
}

/// Where the root for clients outside would stay, if this key were there.
pub fn warn_of_key(path: &Path, texts: &Texts) {
    println!("{WARN}!{WARN:#} {}", texts.get("authority-outside-no-key", &[("path", path.display().to_string())]));
}

/// Such as a lost host that was switched on again: it would drop out of its group just when a member restarts.
pub fn no_foreign_member(file: &FileArgs, texts: &Texts) -> Result<(), Failure> {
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

/// What it costs that these of its authorities go.
pub fn warn_of_kubernetes(cluster: &Cluster, going: &[&str], texts: &Texts) {
    let said = [
        (!going.is_empty(), "kubernetes-authorities-go"),
        (going.contains(&CA), "kubernetes-tokens-go"),
        (going.contains(&ETCD_CA) && components::wants_etcd_secret(cluster), "kubernetes-etcd-secret-goes"),
    ];
    for (_, said) in said.into_iter().filter(|(holds, _)| *holds && cluster.kubernetes.is_some()) {
        println!("{WARN}!{WARN:#} {}", texts.plain(said));
    }
}
