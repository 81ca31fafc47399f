//! Progress of a run: one overall bar, and one line for each running step.

use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

use indicatif::{MultiProgress, ProgressBar, ProgressDrawTarget, ProgressStyle};
use messages::Texts;
use ops::run::{StepEvent as Event, StepOutcome};

/// Rate-limits progress lines when the output is not a terminal, and so cannot be redrawn.
pub struct LineTimer(Option<Instant>);

impl LineTimer {
    /// The delay before the first line, and between lines.
    const INTERVAL: Duration = Duration::from_secs(15);

    /// On a terminal, no line is ever due.
    pub fn new() -> Self {
        Self((!std::io::IsTerminal::is_terminal(&std::io::stderr())).then(|| Instant::now() + Self::INTERVAL))
    }

    pub fn is_due(&mut self) -> bool {
        let due = self.0.is_some_and(|next| Instant::now() >= next);
        if due {
            self.0 = Some(Instant::now() + Self::INTERVAL);
        }
        due
    }
}

/// The progress lines of the transfers that one step waits for.
struct Transfers {
    lines: Vec<ProgressBar>,
    timer: LineTimer,
}

/// Progress bars on a terminal. Without a terminal, each finished step prints a line.
pub struct Progress {
    bars: MultiProgress,
    total: ProgressBar,
    active: BTreeMap<String, ProgressBar>,
    /// Keyed by the step that waits for them.
    transfers: BTreeMap<Option<String>, Transfers>,
    /// The lines already printed. A later pass of the run may report the same outcome again.
    printed: BTreeSet<String>,
    ended_steps: BTreeSet<String>,
    is_terminal: bool,
}

impl Progress {
    pub fn new() -> Self {
        let terminal = std::io::IsTerminal::is_terminal(&std::io::stderr());
        let target = if terminal { ProgressDrawTarget::stderr() } else { ProgressDrawTarget::hidden() };
        let bars = MultiProgress::with_draw_target(target);
        let total = bars.add(ProgressBar::new(0));
        let style = ProgressStyle::with_template("{bar:30} {pos}/{len} {elapsed}");
        total.set_style(style.unwrap_or_else(|_| ProgressStyle::default_bar()));
        Self {
            bars,
            total,
            active: BTreeMap::new(),
            transfers: BTreeMap::new(),
            printed: BTreeSet::new(),
            ended_steps: BTreeSet::new(),
            is_terminal: terminal,
        }
    }

    pub fn begin(&self, steps: usize) {
        self.total.set_length(steps as u64);
        self.total.reset_elapsed();
        self.total.enable_steady_tick(Duration::from_millis(200));
    }

    /// Clears the bars, and keeps the printed lines.
    pub fn end(&self) {
        for bar in self.active.values().chain(self.transfers.values().flat_map(|wait| &wait.lines)) {
            bar.finish_and_clear();
        }
        self.total.finish_and_clear();
    }

    pub fn is_drawn(&self) -> bool {
        self.total.length().is_some_and(|steps| steps > 0)
    }

    /// Reports the number of steps that must finish after Ctrl-C.
    pub fn stopping(&self, texts: &Texts) {
        let steps = self.active.len().to_string();
        self.print_line(&texts.get("apply-stopping", &[("steps", steps)]));
    }

    pub fn suspend(&self, print: impl FnOnce()) {
        self.bars.suspend(print);
    }

    /// Sets the line of a running or waiting step.
    fn set_line(&mut self, step: &str, message: String) {
        self.active.entry(step.to_owned()).or_insert_with(|| spinner(&self.bars)).set_message(message);
    }

    fn show_transfers(&mut self, step: Option<String>, counts: Vec<String>) {
        let new = || Transfers { lines: vec![], timer: LineTimer::new() };
        let mut wait = self.transfers.remove(&step).unwrap_or_else(new);
        wait.lines.iter().skip(counts.len()).for_each(ProgressBar::finish_and_clear);
        if counts.is_empty() {
            return;
        }
        if wait.timer.is_due() {
            counts.iter().for_each(|line| self.print_line(&format!("… {line}")));
        }
        wait.lines.resize_with(counts.len(), || spinner(&self.bars));
        wait.lines.iter().zip(counts).for_each(|(line, count)| line.set_message(count));
        self.transfers.insert(step, wait);
    }

    pub fn show(&mut self, event: &Event, texts: &Texts) {
        match event {
            Event::Started { step } => self.set_line(step, step.clone()),
            Event::Resumed { entry } => {
                self.print_line(
                    &texts
                        .get("apply-resumed", &[("step", entry.step.clone()), ("at", super::format_utc(entry.at_ms))]),
                );
            }
            Event::Noted { note } => self.print_line(&texts.note(note)),
            Event::Waiting { step, note } => {
                let message = texts.get("step-waits", &[("step", step.clone()), ("what", texts.first_clause(note))]);
                if self.is_terminal { self.set_line(step, message) } else { self.print_line(&format!("… {message}")) }
            }
            Event::Transfers { step, notes } => {
                self.show_transfers(step.clone(), notes.iter().map(|note| texts.note(note)).collect());
            }
            Event::Ended { step, outcome } => {
                if self.ended_steps.insert(step.clone()) {
                    self.set_position(self.ended_steps.len() as u64);
                }
                self.ended(step, outcome, texts);
            }
        }
    }

    /// Sets the position, and extends the bar if a later pass of the run has added steps.
    fn set_position(&self, steps: u64) {
        if self.total.length().is_some_and(|known| known < steps) {
            self.total.set_length(steps);
        }
        self.total.set_position(steps);
    }

    /// Prints a step's outcome. Steps that never started because of another problem appear only in the final report.
    fn ended(&mut self, step: &str, outcome: &StepOutcome, texts: &Texts) {
        if let Some(bar) = self.active.remove(step) {
            bar.finish_and_clear();
        }
        let line = match outcome {
            StepOutcome::Done { took_ms, .. } => format!("✔ {step}  {took_ms} ms"),
            StepOutcome::Failed(note) => format!("✘ {step}: {}", texts.note(note)),
            StepOutcome::Blocked(note) if !report::run::is_run_abort(note) => format!("■ {step}: {}", texts.note(note)),
            StepOutcome::Blocked(_) | StepOutcome::Skipped { .. } => return,
        };
        if self.printed.insert(line.clone()) {
            self.print_line(&line);
        }
    }

    fn print_line(&self, line: &str) {
        if self.is_terminal {
            let _ = self.bars.println(line);
        } else {
            eprintln!("{line}");
        }
    }
}

fn spinner(bars: &MultiProgress) -> ProgressBar {
    let bar = bars.add(ProgressBar::new_spinner());
    // Truncated to the terminal's width, because a wrapped line would not be cleared.
    if let Ok(style) = ProgressStyle::with_template("{spinner} {wide_msg}") {
        bar.set_style(style);
    }
    bar.enable_steady_tick(Duration::from_millis(120));
    bar
}
