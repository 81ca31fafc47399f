//! The output of a run so far. It is kept untranslated, and is cheap to clone.

use std::collections::BTreeSet;
use std::sync::Arc;

use messages::Texts;
use model::Cluster;
use ops::{Event, Failure, Level, Phase, Preview, Reason, Section, Tolerance};
use planner::Plan;
use planner::health::Health;
use report::{Line, Tone};
use wire::Note;

use super::block::block;
use super::drill::DrillProgress;
use super::plan::PlanProgress;
use super::{health, plan};
use crate::api::{self, Block, Message, Named, RunState, ToleranceChange};

/// The size of a typical entry without diffs.
const ENTRY_BYTES: usize = 1024;
/// More reasons than this would make their box cover the page.
const MAX_REASONS: usize = 3;
/// Notes that ask the operator to back up a key. They arrive as progress, but are shown as warnings.
const KEY_NOTES: [&str; 3] = ["key-made-root", "key-made-backup", "secret-backup-key-rotated"];

/// Renders captured data in the given language.
type Renderer = Arc<dyn Fn(&Texts) -> Vec<Block> + Send + Sync>;

#[derive(Clone)]
enum Entry {
    Fixed(Renderer),
    Plan(PlanProgress),
    Drill(DrillProgress),
}

#[derive(Clone, Default)]
pub struct Transcript {
    entries: Vec<Entry>,
    /// The index of the plan that is being executed.
    executing: Option<usize>,
    /// The index of the first entry that reports the result of the latest plan or drill.
    result_start: Option<usize>,
    /// The indexes of the entries that list failed steps and unhealthy members.
    causes: Vec<usize>,
    /// The index of the caution with which the latest preview ends.
    caution: Option<usize>,
    pub phases: Vec<Phase>,
    /// The transfer in progress, which the next report replaces.
    current_transfer: Option<Renderer>,
    failure: Option<Arc<Failure>>,
    /// The run has failed without attempting a change.
    is_unchanged: bool,
}

impl Transcript {
    pub fn add(&mut self, render: impl Fn(&Texts) -> Vec<Block> + Send + Sync + 'static) {
        self.entries.push(Entry::Fixed(Arc::new(render)));
    }

    pub fn add_lines(&mut self, lines: impl Fn(&Texts) -> Vec<Line> + Send + Sync + 'static) {
        self.add(move |texts| lines(texts).into_iter().map(block).collect());
    }

    pub fn add_text(&mut self, tone: Tone, id: &'static str, arguments: Vec<(&'static str, String)>) {
        self.add_lines(move |texts| vec![Line::new(tone, id, &arguments, texts)]);
    }

    fn add_note(&mut self, level: Level, note: Note) {
        let tone = match level {
            _ if KEY_NOTES.contains(&note.code.as_str()) => Tone::Warning,
            Level::Info | Level::Paragraph | Level::Progress => Tone::Plain,
            Level::Caution | Level::Notice | Level::Warning => Tone::Warning,
        };
        self.add_lines(move |texts| vec![Line::from_note(tone, &note, texts)]);
    }

    fn add_causes(&mut self, lines: impl Fn(&Texts) -> Vec<Line> + Send + Sync + 'static) {
        self.causes.push(self.entries.len());
        self.add_lines(lines);
    }

    fn add_health(&mut self, health: &Health, explained: &BTreeSet<&str>) {
        self.add(health::capabilities_renderer(health));
        self.add_causes(health::problems_renderer(health, explained));
    }

    pub fn add_warnings(&mut self, cluster: Cluster) {
        let warning = |line: Line| Block::Message { tone: api::Tone::Warning, message: line.into() };
        self.add(move |texts| report::warnings::file_warnings(&cluster, texts).into_iter().map(warning).collect());
    }

    pub fn add_plan(&mut self, plan: &Plan, hosts: usize) {
        self.entries.push(Entry::Plan(PlanProgress::new(plan, hosts)));
    }

    pub fn add_tolerance(&mut self, Tolerance { before, after }: &Tolerance) {
        let (before, after) = (before.clone(), after.clone());
        self.add(move |texts| {
            let compared = report::tolerance::compare(before.as_ref().unwrap_or(&after), &after, texts).into_iter();
            let capabilities = compared.map(|it| ToleranceChange {
                capability: Named::capability(it.capability.id(), texts),
                before: it.before.filter(|_| before.is_some()),
                after: it.after,
                tone: match it.trend {
                    std::cmp::Ordering::Less => api::Tone::Bad,
                    std::cmp::Ordering::Equal => api::Tone::Info,
                    std::cmp::Ordering::Greater => api::Tone::Good,
                },
            });
            vec![Block::Tolerance { capabilities: capabilities.collect() }]
        });
    }

    pub fn add_preview(&mut self, preview: &Preview) {
        for section in &preview.sections {
            match section {
                Section::Title(note) => {
                    let note = note.clone();
                    self.add(move |texts| vec![Block::Title { text: texts.note(&note) }]);
                }
                Section::Message(message) => self.add_note(message.level, message.note.clone()),
                Section::FileChange(change) => {
                    let diff = plan::file_diff(change);
                    self.add(move |_| vec![Block::FileDiff { diff: diff.clone() }]);
                }
                Section::Plan { plan, hosts } => self.add_plan(plan, *hosts),
                Section::Tolerance(tolerance) => self.add_tolerance(tolerance),
                Section::Trials { predictions, not_tested } => {
                    self.entries.push(Entry::Drill(DrillProgress::new(predictions, not_tested)));
                }
                // No operation of the console pushes a bundle or imports a database.
                Section::Separator | Section::Content(_) | Section::ImportCheck(_) => {}
            }
        }
        let is_caution = matches!(preview.sections.last(), Some(Section::Message(it)) if it.level == Level::Caution);
        self.caution = is_caution.then(|| self.entries.len() - 1);
    }

    pub fn record(&mut self, event: Event<'_>) {
        match event {
            Event::PhaseStarted(phase) => self.phases.push(phase.clone()),
            Event::PhaseEnded(_) => {
                self.phases.pop();
                self.current_transfer = None;
            }
            Event::Message(message) => self.add_note(message.level, message.note.clone()),
            Event::Preview(preview) => self.add_preview(preview),
            Event::Failed(failure) => {
                // A failure cannot be cloned, so both translations are kept.
                let [english, chinese] = ["en", "zh-CN"].map(|tag| errors(failure, &Texts::choose(Some(tag))));
                self.add(move |texts| {
                    let messages = if texts.is_english() { &english } else { &chinese };
                    let revised = messages.iter().map(|message| Message {
                        text: texts.apply_rewrite(&message.text),
                        commands: message.commands.iter().map(|command| texts.command(command)).collect(),
                        ..message.clone()
                    });
                    revised.map(|message| Block::Message { tone: api::Tone::Bad, message }).collect()
                });
            }
            Event::Unhealthy(health) => self.add_health(health, &BTreeSet::new()),
            Event::Executing(plan) => self.begin_execution(plan),
            Event::Step(event) => self.record_step(event),
            Event::RunEnded { report, announced, deferred, explains_resumption } => {
                if let Some(plan) = self.current_plan() {
                    report.outcomes.iter().for_each(|(step, outcome)| plan.end_step(step, outcome.clone()));
                }
                (self.executing, self.result_start) = (None, Some(self.entries.len()));
                self.add_causes(plan::incomplete_work_renderer(report, announced));
                self.add_health(&report.health, &report::run::explained_components(report, deferred));
                let conclusion = report::run::Conclusion::of(report, explains_resumption);
                self.add_lines(move |texts| vec![conclusion.line(texts)]);
            }
            Event::BackupProgress { host, stage, bytes, total } => {
                let (host, id) = (host.clone(), format!("backup-stage-{stage}"));
                let text = move |texts: &Texts| format!("{host}: {}", texts.plain(&id));
                self.current_transfer =
                    Some(Arc::new(move |texts| vec![Block::Transfer { text: text(texts), bytes, total }]));
            }
            Event::DatabaseBackedUp { backup, removed } => {
                let (backup, removed) = (backup.clone(), removed.to_vec());
                self.add_lines(move |texts| report::backup::backup_result(&backup, &removed, texts));
            }
            Event::FilesBackedUp(backups) => {
                let names = backups.iter().map(|backup| backup.name.as_str()).collect::<Vec<_>>().join(", ");
                self.add_text(Tone::Good, "console-run-files", vec![("names", names)]);
            }
            Event::Drill(progress) => self.current_drill().into_iter().for_each(|drill| drill.record(progress)),
            // No operation of the console restores a snapshot or pushes a bundle.
            Event::SnapshotSelected(_) | Event::PushProgress(_) | Event::Pushed(_) => {}
        }
    }

    /// Selects the previewed plan for progress updates. A later phase's plan has no preview, so it is added.
    fn begin_execution(&mut self, plan: &Plan) {
        (self.result_start, self.caution) = (None, None);
        let is_shown = |entry: &Entry| matches!(entry, Entry::Plan(shown) if shown.is_preview_of(plan));
        self.executing = self.entries.iter().rposition(is_shown);
        if self.executing.is_none() {
            self.executing = Some(self.entries.len());
            self.add_plan(plan, 0);
        }
    }

    fn current_plan(&mut self) -> Option<&mut PlanProgress> {
        match self.entries.get_mut(self.executing?)? {
            Entry::Plan(plan) => Some(plan),
            _ => None,
        }
    }

    fn current_drill(&mut self) -> Option<&mut DrillProgress> {
        self.entries.iter_mut().rev().find_map(|entry| if let Entry::Drill(drill) = entry { Some(drill) } else { None })
    }

    fn record_step(&mut self, event: ops::run::StepEvent) {
        match event {
            ops::run::StepEvent::Resumed { entry } => {
                let arguments = vec![("step", entry.step), ("at", messages::format_utc(entry.at_ms))];
                self.add_text(Tone::Warning, "apply-resumed", arguments);
            }
            ops::run::StepEvent::Noted { note } => self.add_note(Level::Progress, note),
            ops::run::StepEvent::Transfers { step: None, notes } => {
                let line = |note, texts: &Texts| block(Line::from_note(Tone::Plain, &note, texts));
                self.current_transfer =
                    Some(Arc::new(move |texts| notes.iter().map(|note| line(note.clone(), texts)).collect()));
            }
            event => {
                if let Some(plan) = self.current_plan() {
                    plan.record(event);
                }
            }
        }
    }

    pub fn end_drill(&mut self, report: drill::Report) {
        self.current_drill().into_iter().for_each(|drill| drill.end(&report));
        self.result_start = Some(self.entries.len());
        self.add_lines(move |texts| {
            let mut lines = report::drill::summary::findings(&report, texts);
            lines.push(report::drill::summary::verdict(&report, texts));
            lines
        });
    }

    pub fn end(&mut self, failure: Option<Failure>, is_unchanged: bool) {
        self.current_plan().into_iter().for_each(PlanProgress::abandon);
        if let Some(Reason::StaleFile { note, local }) = failure.as_ref().map(|failure| &failure.reason)
            && let Some(deployed) = note.args.get("diff")
        {
            let diff = plan::unified_diff(deployed, local);
            self.add_lines(move |texts| {
                let line = Line::new(Tone::Warning, "console-run-file-difference", &[], texts);
                vec![Line { text: format!("{}\n{diff}", line.text), ..line }]
            });
        }
        (self.phases, self.current_transfer) = (vec![], None);
        (self.failure, self.is_unchanged) = (failure.map(Arc::new), is_unchanged);
    }

    pub fn size(&self) -> usize {
        self.entries.iter().map(|entry| if let Entry::Plan(plan) = entry { plan.size() } else { ENTRY_BYTES }).sum()
    }

    /// The blocks, and the indexes of those that explain the state.
    pub fn render(&self, state: RunState, texts: &Texts) -> (Vec<Block>, Vec<usize>) {
        let (mut blocks, mut problems) = (Vec::new(), Vec::new());
        for (index, entry) in self.entries.iter().enumerate() {
            let rendered = match entry {
                Entry::Fixed(render) => render(texts),
                Entry::Plan(plan) => plan.blocks(texts),
                Entry::Drill(drill) => vec![drill.block(texts)],
            };
            for block in rendered {
                if matches!(block, Block::Message { tone: api::Tone::Warning | api::Tone::Bad, .. }) {
                    problems.push((index, blocks.len()));
                }
                blocks.push(block);
            }
        }
        blocks.extend(self.current_transfer.iter().flat_map(|render| render(texts)));
        (blocks, self.reasons(state, problems))
    }

    /// Selects among the warnings and errors, each given as the index of its entry and of its block.
    fn reasons(&self, state: RunState, mut problems: Vec<(usize, usize)>) -> Vec<usize> {
        problems.retain(|(entry, _)| match state {
            RunState::Waiting => self.caution == Some(*entry),
            RunState::Degraded | RunState::Failed => self.result_start.is_some_and(|start| *entry >= start),
            RunState::Running | RunState::Succeeded | RunState::Cancelled => false,
        });
        // The states of the capabilities are symptoms, unless no step and no member explains them.
        if problems.iter().any(|(entry, _)| self.causes.contains(entry)) {
            problems.retain(|(entry, _)| self.causes.contains(entry));
        }
        problems.into_iter().map(|(_, block)| block).take(MAX_REASONS).collect()
    }

    pub fn phases(&self, texts: &Texts) -> Vec<Named> {
        // `Phase::Run` is displayed as planning, so hide it during execution.
        let is_executing = matches!(self.phases.last(), Some(Phase::Execute { .. }));
        let shown = self.phases.iter().filter(|phase| !is_executing || **phase != Phase::Run);
        shown.map(|phase| phase_title(phase, texts)).collect()
    }

    /// The messages about the result, followed by the errors.
    pub fn outcome(&self, texts: &Texts) -> Vec<Message> {
        let entries = self.entries.iter().skip(self.result_start.unwrap_or(self.entries.len()));
        let blocks = entries.flat_map(|entry| if let Entry::Fixed(render) = entry { render(texts) } else { vec![] });
        let messages =
            blocks.filter_map(|it| if let Block::Message { message, .. } = it { Some(message) } else { None });
        messages.chain(self.errors(texts)).collect()
    }

    pub fn errors(&self, texts: &Texts) -> Vec<Message> {
        let mut all = self.failure.as_ref().map(|failure| errors(failure, texts)).unwrap_or_default();
        all.extend(self.is_unchanged.then(|| Line::new(Tone::Plain, "no-changes", &[], texts).into()));
        all
    }
}

fn errors(failure: &Failure, texts: &Texts) -> Vec<Message> {
    let mut all = crate::error::messages(failure, texts);
    if matches!(failure.reason, Reason::Findings(_)) {
        all.push(Line::new(Tone::Plain, "hosts-not-ready", &[], texts).into());
    }
    all
}

fn phase_title(phase: &Phase, texts: &Texts) -> Named {
    let (id, host) = match phase {
        Phase::Run => ("run", None),
        Phase::Execute { .. } => ("execute", None),
        Phase::SafetyBackup => ("safety-backup", None),
        Phase::UpgradeEngines => ("upgrade-engines", None),
        Phase::Reboot => ("reboot", None),
        Phase::CopyImage => ("copy-image", None),
        Phase::JoinSuccessors => ("join-successors", None),
        Phase::RemoveHosts => ("remove-hosts", None),
        Phase::Reconfigure => ("reconfigure", None),
        Phase::RotatePasswords => ("rotate-passwords", None),
        Phase::RotateBackupKey => ("rotate-backup-key", None),
        Phase::RotateEncryptionKey => ("rotate-encryption-key", None),
        Phase::RotateCa => ("rotate-ca", None),
        Phase::ListBackups => ("list-backups", None),
        Phase::Backup { host } => ("backup", Some(host)),
        Phase::RestoreAsPrimary { host } => ("restore-as-primary", Some(host)),
        Phase::WatchImport | Phase::LoadDump => ("import", None),
        Phase::WatchClone => ("clone", None),
        Phase::RestoreEtcd => ("restore-etcd", None),
        Phase::Push => ("push", None),
        Phase::Drill => ("drill", None),
    };
    let arguments = Vec::from_iter(host.map(|host| ("host", host.to_string())));
    Named { id: id.to_owned(), title: texts.get(&format!("console-phase-{id}"), &arguments) }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn reasons(transcript: &Transcript, state: RunState) -> Vec<String> {
        let (blocks, reasons) = transcript.render(state, &Texts::choose(Some("en")));
        let code = |index: usize| match &blocks[index] {
            Block::Message { message, .. } => message.code.clone(),
            other => panic!("{other:?}"),
        };
        reasons.into_iter().map(code).collect()
    }

    #[test]
    fn the_causes_of_the_latest_result_explain_it_before_its_symptoms() {
        let mut transcript = Transcript::default();
        let cause = |id| move |texts: &Texts| vec![Line::new(Tone::Bad, id, &[], texts)];
        transcript.add_causes(cause("state-lost"));
        transcript.result_start = Some(1);
        transcript.add_text(Tone::Good, "state-healthy", vec![]);
        transcript.add_text(Tone::Warning, "state-degraded", vec![]);
        assert_eq!(reasons(&transcript, RunState::Degraded), ["state-degraded"]);
        (0..=MAX_REASONS).for_each(|_| transcript.add_causes(cause("hosts-not-ready")));
        assert_eq!(reasons(&transcript, RunState::Failed), ["hosts-not-ready"; MAX_REASONS]);
        assert!(reasons(&transcript, RunState::Running).is_empty());
    }

    #[test]
    fn the_final_caution_of_a_preview_explains_its_question() {
        let mut transcript = Transcript::default();
        for (level, expected) in [(Level::Caution, vec!["authority-hand-out"]), (Level::Info, vec![])] {
            let note = Note::new("authority-hand-out").with("path", "root-ca.crt");
            let sections = vec![Section::Separator, Section::Message(ops::Message { level, note })];
            transcript.add_preview(&Preview { sections });
            assert_eq!(reasons(&transcript, RunState::Waiting), expected);
        }
    }
}
