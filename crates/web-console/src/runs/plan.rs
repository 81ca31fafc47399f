//! A plan with its diffs and the progress of its steps.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use messages::Texts;
use model::HostName;
use ops::config::FileChange;
use ops::run::{Report, StepEvent as Event, StepOutcome};
use planner::{ChangeKind, Plan, PlannedChange, Stage, Step};
use report::{Line, Tone, plan as words};
use similar::{ChangeTag, TextDiff};
use wire::Note;

use super::block::block;
use crate::api::{Block, ChangeView, Named, PlanRemark, StepState, StepView};

/// The estimated size of a step or a change, without its diff.
const ITEM_BYTES: usize = 200;

#[derive(Clone)]
pub struct PlanProgress {
    snapshot: Arc<PlanSnapshot>,
    /// By step ID. Replanning during the run may add steps.
    progress: BTreeMap<String, Progress>,
}

/// The immutable part of a plan's display, so that diffs are calculated once.
struct PlanSnapshot {
    /// The plan without its resources, because only their diffs are shown.
    plan: Plan,
    host_count: usize,
    /// For each change of each step.
    diffs: Vec<Vec<Option<String>>>,
    size: usize,
}

#[derive(Clone)]
enum Progress {
    /// The notes describe the current wait or transfer.
    Running(Vec<Note>),
    Ended(StepOutcome),
    /// The run ended without the step's result.
    Abandoned,
}

pub fn unified_diff(before: &str, after: &str) -> String {
    TextDiff::from_lines(before, after).unified_diff().missing_newline_hint(false).to_string()
}

/// Compares the original lines and shows the redacted ones, so that a changed secret is still a change.
pub fn file_diff(change: &FileChange) -> String {
    let ([before, after], redacted) = (change.expose(), change.redacted());
    let [before, after] = [before, after].map(|text| text.lines().collect::<Vec<_>>());
    let [old, new] = redacted.each_ref().map(|text| text.lines().collect::<Vec<_>>());
    let mut lines = Vec::new();
    for hunk in TextDiff::from_slices(&before, &after).unified_diff().iter_hunks() {
        lines.push(hunk.header().to_string());
        for line in hunk.iter_changes() {
            let (side, index) =
                if line.tag() == ChangeTag::Delete { (&old, line.old_index()) } else { (&new, line.new_index()) };
            lines.extend(index.and_then(|index| side.get(index)).map(|text| format!("{}{text}", line.tag())));
        }
    }
    lines.join("\n")
}

/// Names a step after its most disruptive change to units, or else after its stage.
fn step_name(component: &str, stage: &str, changes: &[PlannedChange], texts: &Texts) -> String {
    for kind in [ChangeKind::Restart, ChangeKind::Stop, ChangeKind::Start, ChangeKind::Reload] {
        let units = changes.iter().filter(|it| it.kind == kind).filter_map(|it| it.key.strip_prefix("unit:"));
        let units: Vec<_> = units.map(|unit| unit.trim_end_matches(".service").to_owned()).collect();
        if !units.is_empty() {
            let units = report::warnings::join_abbreviated(units.into_iter());
            return texts.get(&format!("console-step-{}", words::kind_id(kind)), &[("units", units)]);
        }
    }
    texts.plain(match stage {
        _ if component == components::LEFTOVERS => "console-step-remove",
        _ if changes.iter().any(|change| change.key.starts_with("package:")) => "console-step-install",
        _ if stage == Stage::Configure.id() => "console-step-configure",
        _ if stage == Stage::Once.id() => "console-step-once",
        _ => "console-step-run",
    })
}

/// The unified diff of a change, as in `quorate plan --details`.
fn diff(step: &Step, change: &PlannedChange) -> Option<String> {
    let edits = change.changes.iter().filter(|aspect| words::is_content(aspect));
    let edits = edits.map(|aspect| unified_diff(&aspect.before, &aspect.after));
    let diff: String = edits.chain(words::new_content(step, change).map(|text| unified_diff("", &text))).collect();
    (!diff.is_empty()).then_some(diff)
}

impl PlanProgress {
    /// `hosts` is the size of the cluster, which matters only for an empty plan.
    pub fn new(plan: &Plan, hosts: usize) -> Self {
        let mut plan = plan.clone();
        plan.steps.sort_by_key(|step| step.number);
        let diffs: Vec<Vec<_>> =
            plan.steps.iter().map(|step| step.changes.iter().map(|change| diff(step, change)).collect()).collect();
        for step in &mut plan.steps {
            (step.resources, step.awaits, step.needs) = Default::default();
            step.changes.iter_mut().for_each(|change| change.changes.retain(|aspect| !words::is_content(aspect)));
        }
        let changes: usize = diffs.iter().flatten().map(|diff| ITEM_BYTES + diff.as_ref().map_or(0, String::len)).sum();
        let size = changes + ITEM_BYTES * plan.steps.len();
        Self { snapshot: Arc::new(PlanSnapshot { plan, host_count: hosts, diffs, size }), progress: BTreeMap::new() }
    }

    pub fn size(&self) -> usize {
        self.snapshot.size
    }

    /// Whether no step has started, and `plan` has the same changes in the same steps.
    pub fn is_preview_of(&self, plan: &Plan) -> bool {
        fn changes(plan: &Plan) -> BTreeMap<&str, Vec<&str>> {
            plan.steps
                .iter()
                .map(|step| (&*step.id, step.changes.iter().map(|change| &*change.key).collect()))
                .collect()
        }
        self.progress.is_empty() && changes(&self.snapshot.plan) == changes(plan)
    }

    pub fn record(&mut self, event: Event) {
        let (step, progress) = match event {
            Event::Started { step } => (step, Progress::Running(vec![])),
            Event::Waiting { step, note } => (step, Progress::Running(vec![note])),
            Event::Transfers { step: Some(step), notes } => match self.progress.get(&step) {
                // The last transfer update may arrive after the step's result.
                Some(Progress::Ended(_)) if notes.is_empty() => return,
                _ => (step, Progress::Running(notes)),
            },
            Event::Ended { step, outcome } => (step, Progress::Ended(outcome)),
            Event::Transfers { step: None, .. } | Event::Resumed { .. } | Event::Noted { .. } => return,
        };
        self.progress.insert(step, progress);
    }

    pub fn end_step(&mut self, step: &str, outcome: StepOutcome) {
        self.progress.insert(step.to_owned(), Progress::Ended(outcome));
    }

    pub fn abandon(&mut self) {
        let running = self.progress.values_mut().filter(|progress| matches!(progress, Progress::Running(_)));
        running.for_each(|progress| *progress = Progress::Abandoned);
    }

    pub fn blocks(&self, texts: &Texts) -> Vec<Block> {
        let PlanSnapshot { plan, host_count: hosts, diffs, .. } = &*self.snapshot;
        let planned = plan.steps.iter().zip(diffs).map(|(step, diffs)| {
            let name = step_name(&step.component, step.stage.id(), &step.changes, texts);
            let view = self.step_view(&step.id, &step.component, step.host.as_str(), name, texts);
            let blocked = step.blocked.as_ref().filter(|_| view.state == StepState::Pending);
            StepView {
                disruptive: step.disturbs,
                detail: blocked.map(|note| texts.note(note)).or(view.detail),
                changes: step
                    .changes
                    .iter()
                    .zip(diffs)
                    .map(|(it, diff)| change_view(it, diff.clone(), texts))
                    .collect(),
                ..view
            }
        });
        let known: BTreeSet<_> = plan.steps.iter().map(|step| &step.id).collect();
        let added = self.progress.keys().filter(|id| !known.contains(id)).map(|id| {
            let mut parts = id.split('/');
            let [component, host, stage] = std::array::from_fn(|_| parts.next().unwrap_or_default());
            self.step_view(id, component, host, step_name(component, stage, &[], texts), texts)
        });
        let mut blocks: Vec<_> = words::introduction(plan, *hosts, texts).into_iter().map(block).collect();
        let remarks = words::remarks(plan, texts).into_iter();
        if plan.is_empty() {
            blocks.extend(remarks.map(block));
        } else {
            // The steps may be collapsed, so their reasons are repeated where the operator confirms.
            let blocked = plan.steps.iter().filter(|step| !self.progress.contains_key(&step.id));
            let blocked = blocked.filter_map(|step| {
                Some(Line::from_note(Tone::Bad, step.blocked.as_ref()?, texts).with_subject(&step.id))
            });
            // The page shows the totals itself, except for the number of blocked steps.
            let total = words::total(plan, texts).filter(|_| plan.steps.iter().any(|step| step.blocked.is_some()));
            blocks.push(Block::Plan {
                steps: planned.chain(added).collect(),
                remarks: blocked.chain(remarks).chain(total).map(PlanRemark::from).collect(),
            });
        }
        blocks
    }

    fn step_view(&self, id: &str, component: &str, host: &str, name: String, texts: &Texts) -> StepView {
        let (state, detail, took_ms) = match self.progress.get(id) {
            None => (StepState::Pending, None, None),
            Some(Progress::Running(notes)) => {
                let notes: Vec<_> = notes.iter().map(|note| texts.note(note)).collect();
                (StepState::Running, (!notes.is_empty()).then(|| notes.join(&texts.plain("page-semicolon"))), None)
            }
            Some(Progress::Abandoned) => (StepState::Failed, None, None),
            Some(Progress::Ended(StepOutcome::Done { took_ms, .. })) => (StepState::Done, None, Some(*took_ms)),
            Some(Progress::Ended(StepOutcome::Blocked(note))) if report::run::is_run_abort(note) => {
                (StepState::Skipped, Some(texts.note(note)), None)
            }
            Some(Progress::Ended(StepOutcome::Failed(note) | StepOutcome::Blocked(note))) => {
                // The log and the hint are in the run's report.
                (StepState::Failed, Some(texts.summary(note)), None)
            }
            Some(Progress::Ended(StepOutcome::Skipped { needs })) => {
                (StepState::Skipped, Some(texts.get("step-skipped", &[("needs", needs.clone())])), None)
            }
        };
        let (id, component, host) = (id.to_owned(), Named::component(component, texts), host.to_owned());
        StepView { id, name, component, host, disruptive: false, state, detail, took_ms, changes: vec![] }
    }
}

fn change_view(change: &PlannedChange, diff: Option<String>, texts: &Texts) -> ChangeView {
    ChangeView {
        kind: Named { id: words::kind_id(change.kind).to_owned(), title: words::verb(change, texts) },
        resource: change.key.clone(),
        drift: words::reverts_drift(change),
        details: change.changes.iter().filter_map(|aspect| words::explain(change, aspect, texts)).collect(),
        diff,
    }
}

/// Renders the skipped hosts and unfinished steps of a run. Omits the `announced` hosts, which the plan has shown.
pub fn incomplete_work_renderer(report: &Report, announced: &[HostName]) -> impl Fn(&Texts) -> Vec<Line> + use<> {
    let (mut absent, mut outcomes) = (report.absent.clone(), report.outcomes.clone());
    absent.retain(|host, _| !announced.contains(host));
    outcomes.retain(|_, outcome| !matches!(outcome, StepOutcome::Done { .. }));
    move |texts| {
        let hosts = absent.iter().map(|(host, note)| report::run::skipped_host(host, note, texts));
        hosts.chain(report::run::incomplete_steps(&outcomes, texts)).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api;

    #[test]
    fn a_step_is_named_after_its_units_or_its_stage() {
        let texts = Texts::choose(Some("en"));
        let (start, restart) = (("unit:a.service", ChangeKind::Start), ("unit:b.service", ChangeKind::Restart));
        for (component, stage, changes, id) in [
            ("etcd", Stage::Configure, vec![("file:/a", ChangeKind::Create)], "configure"),
            ("etcd", Stage::Configure, vec![("package:etcd", ChangeKind::Create)], "install"),
            ("etcd", Stage::Run, vec![start, restart], "restart"),
            ("etcd", Stage::Run, vec![], "run"),
            ("etcd", Stage::Once, vec![], "once"),
            (components::LEFTOVERS, Stage::Run, vec![("file:/a", ChangeKind::Remove)], "remove"),
        ] {
            let change =
                |(key, kind): (&str, _)| PlannedChange { key: key.into(), kind, changes: vec![], drift: false };
            let changes: Vec<_> = changes.into_iter().map(change).collect();
            let expected = texts.get(&format!("console-step-{id}"), &[("units", "b".to_owned())]);
            assert_eq!(step_name(component, stage.id(), &changes, &texts), expected);
        }
    }

    #[test]
    fn the_file_diff_shows_that_a_secret_has_changed_without_its_value() {
        let file = |password, port| {
            let run = format!("      run:\n        command: [/opt/web]\n        env:\n          DB_PASS: {password}\n");
            let service =
                format!("  services:\n    - name: web\n      role: control\n{run}      health: {{ port: {port} }}\n");
            model::preset(model::Preset::ThreeNode).to_owned() + &service
        };
        let before = file("planted1", 8080);
        assert!(FileChange::between(&before, &before.replace('\n', "\r\n")).is_none());
        let diff = file_diff(&FileChange::between(&before, &file("planted2", 8081)).unwrap());
        let changed: Vec<_> = diff.lines().filter(|line| line.starts_with(['-', '+'])).collect();
        assert!(diff.starts_with("@@") && !diff.contains("planted") && changed.len() == 4, "{diff}");
        assert_eq!(changed[2..], ["+          DB_PASS: [redacted]", "+      health: { port: 8081 }"]);
    }

    #[test]
    fn a_remark_of_the_planner_is_a_warning() {
        let step = Step {
            id: "etcd/a/run".to_owned(),
            number: 1,
            component: "etcd".to_owned(),
            host: "a".into(),
            stage: Stage::Run,
            resources: vec![],
            changes: vec![],
            needs: vec![],
            awaits: vec![],
            disturbs: false,
            blocked: None,
            limit_s: 1,
        };
        let remarks = vec![Note::new("plan-backup-missing").with("host", "a").with("path", "/backup")];
        let (cluster, absent, leftovers, differs) = Default::default();
        let plan = Plan { cluster, steps: vec![step], absent, leftovers, differs, remarks };
        let blocks = PlanProgress::new(&plan, 1).blocks(&Texts::choose(Some("en")));
        let [Block::Plan { remarks, .. }] = blocks.as_slice() else { panic!("expected only a plan") };
        assert_eq!(Vec::from_iter(remarks.iter().map(|it| it.tone)), [api::Tone::Warning]);
    }
}
