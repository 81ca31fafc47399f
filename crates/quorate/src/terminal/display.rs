//! Shows the events of a workflow, with a progress indicator for the current phase.

use std::io::IsTerminal;
use std::sync::{Mutex, MutexGuard, PoisonError};

use indicatif::{ProgressBar, ProgressStyle};
use messages::Texts;
use ops::registry::PushEvent;
use ops::{Event, Phase};

use crate::render::progress::{LineTimer, Progress};
use crate::render::report::{AlreadyShown, outputs_are_merged};
use crate::render::{self, BackupProgress};

pub struct Display {
    pub texts: Texts,
    pub json: bool,
    pub details: bool,
    state: Mutex<State>,
}

#[derive(Default)]
struct State {
    /// Outermost first.
    phases: Vec<Phase>,
    /// Whether any phase that [handles Ctrl-C](handles_ctrl_c) has begun.
    needs_graceful_stop: bool,
    steps: Option<Progress>,
    backup: Option<BackupProgress>,
    push: Option<(ProgressBar, LineTimer)>,
    /// The transfers that a command waits for outside a run.
    transfers: Option<Progress>,
}

/// Whether Ctrl-C must not simply kill the process in this phase.
pub fn handles_ctrl_c(phase: &Phase) -> bool {
    matches!(phase, Phase::Run | Phase::Push | Phase::WatchImport | Phase::WatchClone) || stop_message(phase).is_some()
}

/// The ID and `host` argument of the message to show after a cancellation in this phase.
pub fn stop_message(phase: &Phase) -> Option<(&'static str, String)> {
    Some(match phase {
        Phase::Reboot => ("reboot-stopping", String::new()),
        Phase::RemoveHosts => ("node-remove-stopping", String::new()),
        Phase::RotateCa => ("authority-stopping", String::new()),
        Phase::RestoreEtcd => ("snapshot-finishing", String::new()),
        Phase::LoadDump => ("import-stopping-load", String::new()),
        Phase::Drill => ("drill-stopping", String::new()),
        Phase::Backup { host } => ("backup-goes-on", host.to_string()),
        Phase::RestoreAsPrimary { host } => ("restore-needs-lead", host.to_string()),
        _ => return None,
    })
}

impl Display {
    pub fn new(texts: Texts, json: bool, details: bool) -> Self {
        Self { texts, json, details, state: Mutex::default() }
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub fn show(&self, event: Event<'_>) {
        let (texts, mut state) = (&self.texts, self.state());
        match event {
            Event::PhaseStarted(phase) => state.start(phase),
            Event::PhaseEnded(phase) => state.end(phase),
            Event::Message(message) => {
                let print = || render::preview::message(message, self.json, texts);
                match (&state.backup, &state.transfers) {
                    (Some(backup), _) => backup.suspend(print),
                    (None, Some(transfers)) => transfers.suspend(print),
                    (None, None) => print(),
                }
            }
            Event::Preview(preview) => drop(render::preview::show(preview, self.details, texts)),
            Event::Unhealthy(health) => render::status::show(health, texts),
            Event::Executing(_) => {}
            Event::Failed(failure) => render::failure::show(failure, texts),
            Event::Step(ops::run::StepEvent::Transfers { notes, .. }) if state.steps.is_none() && notes.is_empty() => {
                state.transfers.take().iter().for_each(Progress::end);
            }
            Event::Step(step @ ops::run::StepEvent::Transfers { .. }) if state.steps.is_none() => {
                state.transfers.get_or_insert_with(Progress::new).show(&step, texts);
            }
            Event::Step(step) => state.steps.iter_mut().for_each(|steps| steps.show(&step, texts)),
            Event::RunEnded { report, announced, deferred, explains_resumption } => {
                let (absent, follow) = (announced.iter().cloned().collect(), deferred.to_vec());
                let already_shown = AlreadyShown {
                    unreachable: absent,
                    deferred: follow,
                    failures: outputs_are_merged(),
                    explains_resumption,
                };
                render::report::show(report, &already_shown, texts);
            }
            Event::BackupProgress { host, stage, bytes, total } => {
                state.backup.iter_mut().for_each(|backup| backup.show(host, stage, (bytes, total), texts));
            }
            Event::DatabaseBackedUp { backup, removed } => render::backup::show_backup_result(backup, removed, texts),
            Event::FilesBackedUp(backups) => render::backup::files(backups, render::now_s(), texts),
            Event::SnapshotSelected(snapshot) => {
                render::backup::snapshot_table(std::slice::from_ref(snapshot), render::now_s(), texts);
            }
            Event::PushProgress(step) => {
                state.push.iter_mut().for_each(|(bar, timer)| show_push(bar, timer, step, texts))
            }
            Event::Pushed(survey) => render::registry::show_status(survey, texts),
            Event::Drill(progress) => render::drill::trial_progress(progress, texts),
        }
    }

    /// Tells the operator how the workflow will stop after a cancellation.
    pub fn announce_stop(&self) {
        let state = self.state();
        for (id, host) in state.phases.iter().filter_map(stop_message) {
            let print = || eprintln!("{}", self.texts.get(id, &[("host", host)]));
            match (&state.backup, state.steps.as_ref().or(state.transfers.as_ref())) {
                (Some(backup), _) => backup.suspend(print),
                (None, Some(steps)) => steps.suspend(print),
                (None, None) => print(),
            }
        }
        match &state.steps {
            Some(steps) => steps.stopping(&self.texts),
            None if !state.phases.iter().any(handles_ctrl_c) => Progress::new().stopping(&self.texts),
            None => {}
        }
    }

    pub fn needs_graceful_stop(&self) -> bool {
        self.state().needs_graceful_stop
    }

    /// Moves the cursor back up after Ctrl-C. The progress indicator fills its last line, so the echoed `^C` wraps onto
    /// a new line.
    pub fn after_ctrl_c(&self) {
        let state = self.state();
        let drawn =
            state.backup.is_some() || state.transfers.is_some() || state.steps.as_ref().is_some_and(Progress::is_drawn);
        if drawn && std::io::stdin().is_terminal() && std::io::stderr().is_terminal() {
            eprint!("\r\x1b[K\x1b[A");
        }
    }

    /// Removes all progress indicators.
    pub fn clear(&self) {
        let mut state = self.state();
        state.transfers.take().iter().for_each(Progress::end);
        while let Some(phase) = state.phases.last().cloned() {
            state.end(&phase);
        }
    }
}

impl State {
    fn start(&mut self, phase: &Phase) {
        self.phases.push(phase.clone());
        self.needs_graceful_stop |= handles_ctrl_c(phase);
        match phase {
            Phase::Run => self.steps = Some(Progress::new()),
            Phase::Execute { steps } => self.steps.iter().for_each(|progress| progress.begin(*steps)),
            Phase::ListBackups | Phase::Backup { .. } | Phase::RestoreAsPrimary { .. } => {
                self.backup = Some(BackupProgress::new());
            }
            Phase::Push => {
                let style =
                    ProgressStyle::with_template("{bar:30} {binary_bytes}/{binary_total_bytes} {binary_bytes_per_sec}");
                let bar = ProgressBar::new(0).with_style(style.unwrap_or_else(|_| ProgressStyle::default_bar()));
                self.push = Some((bar, LineTimer::new()));
            }
            _ => {}
        }
    }

    fn end(&mut self, phase: &Phase) {
        self.phases.pop();
        // Backup and push phases contain no other phases, so any phase end closes their indicators.
        self.backup.take().iter().for_each(BackupProgress::end);
        self.push.take().iter().for_each(|(bar, _)| bar.finish_and_clear());
        self.steps.take_if(|_| *phase == Phase::Run).iter().for_each(Progress::end);
    }
}

fn show_push(bar: &ProgressBar, timer: &mut LineTimer, step: PushEvent<'_>, texts: &Texts) {
    match step {
        PushEvent::Lacks { host, bytes } => {
            let arguments = [("host", host.to_owned()), ("size", render::backup::format_size(bytes))];
            bar.suspend(|| println!("{}", texts.get("bootstrap-lacks", &arguments)));
            bar.inc_length(bytes);
        }
        PushEvent::Sent(bytes) => {
            bar.inc(bytes);
            if timer.is_due() {
                let amount = wire::transfer::bytes_note(bar.position(), bar.length());
                eprintln!("… {}", texts.get("push-progress", &[("amount", texts.note(&amount))]));
            }
        }
        PushEvent::Activated => {}
    }
}
