//! The plan: a summary by host and component, and the detailed changes with a diff for every file.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write;

use messages::Texts;
use model::HostName;
use planner::{ChangeKind, Plan, PlannedChange};
use report::plan::{self as words, reverts_drift};
use similar::{ChangeTag, TextDiff};

use super::{BAD, BOLD, DIM, GOOD, WARN, pager, table, with_symbol};

/// A plan with at most this many lines of details is shown in full, because a summary would be as long.
const MAX_SHORT_PLAN_LINES: usize = 30;
/// Above this limit, a component's row shows the number of hosts instead of their names.
const MAX_NAMED_HOSTS: usize = 5;

/// Prints the plan for a cluster of `hosts` hosts; with `details`, in the pager. Returns whether everything was shown.
pub fn show(hosts: usize, plan: &Plan, details: bool, texts: &Texts) -> bool {
    words::introduction(plan, hosts, texts).iter().for_each(|line| println!("{}", with_symbol(line)));
    let mut is_complete = true;
    if !plan.is_empty() {
        let full_text = detailed(plan, details, texts);
        is_complete = details || full_text.lines().count() <= MAX_SHORT_PLAN_LINES;
        match (details, is_complete) {
            (true, _) => pager::show(&format!("{}{full_text}", summary(plan, texts))),
            (false, true) => print!("{full_text}{}", numbering_hint(plan, texts)),
            (false, false) => print!("{}", summary(plan, texts)),
        }
    }
    for line in words::remarks(plan, texts).into_iter().chain(words::total(plan, texts)) {
        println!("{}", with_symbol(&line));
    }
    is_complete
}

/// Which column of the summary counts a change.
fn column(kind: ChangeKind) -> usize {
    match kind {
        ChangeKind::Create => 0,
        ChangeKind::Change | ChangeKind::Enable | ChangeKind::Reload => 1,
        ChangeKind::Start => 2,
        ChangeKind::Restart => 3,
        ChangeKind::Stop => 4,
        ChangeKind::Remove => 5,
    }
}

/// The changes by host and by component, followed by drift and blocked steps.
fn summary(plan: &Plan, texts: &Texts) -> String {
    let mut hosts: BTreeMap<&HostName, [usize; 6]> = BTreeMap::new();
    let mut components: BTreeMap<usize, (&str, Vec<&str>)> = BTreeMap::new();
    for step in &plan.steps {
        let counts = hosts.entry(&step.host).or_default();
        for change in &step.changes {
            counts[column(change.kind)] += 1;
        }
        let (_, host_names) = components.entry(step.number).or_insert((step.component.as_str(), vec![]));
        if !host_names.contains(&step.host.as_str()) {
            host_names.push(step.host.as_str());
        }
    }
    let heading = [
        "column-node",
        "column-made",
        "column-changed",
        "column-started",
        "column-restarted",
        "column-stopped",
        "column-removed",
    ];
    let mut rows = vec![heading.map(|c| texts.plain(c)).to_vec()];
    rows.extend(hosts.iter().map(|(host, counts)| {
        let counts = counts.iter().map(|n| if *n == 0 { "-".to_owned() } else { n.to_string() });
        std::iter::once(host.to_string()).chain(counts).collect()
    }));
    let mut out = String::new();
    write_table(&mut out, &rows);
    out.push('\n');

    let mut rows = vec![["column-number", "column-component", "column-hosts"].map(|c| texts.plain(c)).to_vec()];
    rows.extend(components.iter().map(|(number, (component, host_names))| {
        let host_names =
            if host_names.len() > MAX_NAMED_HOSTS { host_names.len().to_string() } else { host_names.join(", ") };
        vec![number.to_string(), texts.plain(&format!("component-{component}")), host_names]
    }));
    write_table(&mut out, &rows);
    out.push_str(&numbering_hint(plan, texts));
    out.push('\n');

    let drifted =
        plan.steps.iter().flat_map(|s| s.changes.iter().map(move |c| (s, c))).filter(|(_, c)| reverts_drift(c));
    for (step, change) in drifted {
        let _ = writeln!(out, "{WARN}!{WARN:#} {}: {} ({})", step.host, change.key, texts.plain("change-drift"));
    }
    for (step, note) in plan.steps.iter().filter_map(|s| Some((s, s.blocked.as_ref()?))) {
        let _ = writeln!(out, "{BAD}✘ {}: {}{BAD:#}", step.id, texts.note(note));
    }
    out
}

/// A line that explains the gaps in the component numbers; empty if there are none.
fn numbering_hint(plan: &Plan, texts: &Texts) -> String {
    let numbers: BTreeSet<usize> = plan.steps.iter().map(|step| step.number).collect();
    let has_gaps = numbers.last().is_some_and(|last| *last > numbers.len());
    if has_gaps { format!("{DIM}{}{DIM:#}\n", texts.plain("plan-numbers")) } else { String::new() }
}

fn write_table(out: &mut String, rows: &[Vec<String>]) {
    for (index, line) in table(rows).into_iter().enumerate() {
        let _ = if index == 0 { writeln!(out, "{BOLD}{line}{BOLD:#}") } else { writeln!(out, "{line}") };
    }
}

/// Every step with every change. `contents` adds the text of files for which the host reported no diff.
pub fn detailed(plan: &Plan, contents: bool, texts: &Texts) -> String {
    let mut out = String::new();
    let mut number = 0;
    // Sorted by the component numbers that `apply -j` selects. The execution order is a graph, which a list cannot
    // show.
    let mut steps: Vec<_> = plan.steps.iter().collect();
    steps.sort_by_key(|s| s.number);
    for step in steps {
        if step.number != number {
            number = step.number;
            let component = texts.plain(&format!("component-{}", step.component));
            let _ = writeln!(out, "{BOLD}{number:>2}  {component}{BOLD:#}");
        }
        let stage = texts.plain(&format!("stage-{}", step.stage.id()));
        let _ = writeln!(out, "    {BOLD}{}{BOLD:#} · {stage}  {DIM}{}{DIM:#}", step.host, step.id);
        if let Some(note) = &step.blocked {
            let _ = writeln!(out, "      {BAD}✘ {}{BAD:#}", texts.note(note));
        }
        for change in &step.changes {
            let _ = show_change(&mut out, change, texts);
            for line in contents.then(|| words::new_content(step, change)).flatten().unwrap_or_default().lines() {
                let _ = writeln!(out, "          {GOOD}+{line}{GOOD:#}");
            }
        }
    }
    out
}

fn show_change(out: &mut String, change: &PlannedChange, texts: &Texts) -> std::fmt::Result {
    let (style, symbol) = match change.kind {
        ChangeKind::Create | ChangeKind::Enable => (GOOD, '+'),
        ChangeKind::Change => (WARN, '~'),
        ChangeKind::Start => (GOOD, '▶'),
        ChangeKind::Stop => (BAD, '■'),
        ChangeKind::Restart => (WARN, '↻'),
        ChangeKind::Reload => (GOOD, '↻'),
        ChangeKind::Remove => (BAD, '-'),
    };
    let drift =
        if reverts_drift(change) { format!("  {WARN}{}{WARN:#}", texts.plain("change-drift")) } else { String::new() };
    writeln!(out, "      {style}{symbol}{style:#} {} {DIM}({}){DIM:#}{drift}", change.key, words::verb(change, texts))?;
    for aspect in &change.changes {
        if words::is_content(aspect) {
            let diff = TextDiff::from_lines(&aspect.before, &aspect.after);
            for hunk in diff.unified_diff().context_radius(1).iter_hunks() {
                for line in hunk.iter_changes() {
                    let text = line.value().trim_end_matches('\n');
                    match line.tag() {
                        ChangeTag::Delete => writeln!(out, "          {BAD}-{text}{BAD:#}")?,
                        ChangeTag::Insert => writeln!(out, "          {GOOD}+{text}{GOOD:#}")?,
                        ChangeTag::Equal => writeln!(out, "          {DIM} {text}{DIM:#}")?,
                    }
                }
            }
        } else if let Some(detail) = words::explain(change, aspect, texts) {
            writeln!(out, "          {detail}")?;
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use planner::Stage;

    use super::*;

    fn change(key: &str, kind: ChangeKind, drift: bool) -> PlannedChange {
        PlannedChange { key: key.to_owned(), kind, changes: vec![], drift }
    }

    fn step(host: &str, changes: Vec<PlannedChange>) -> planner::Step {
        planner::Step {
            id: format!("etcd/{host}/run"),
            number: 4,
            component: "etcd".to_owned(),
            host: HostName::from(host),
            stage: Stage::Run,
            resources: vec![],
            changes,
            needs: vec![],
            awaits: vec![],
            disturbs: false,
            blocked: None,
            limit_s: 1,
        }
    }

    #[test]
    fn a_changed_secret_is_described_instead_of_shown_as_a_diff() {
        let texts = Texts::choose(Some("zh-CN"));
        let hidden = |aspect: &str| texts.get("change-hidden", &[("aspect", aspect.to_owned())]);
        for (key, aspect, before, expected) in [
            ("file:/etc/kubernetes/pki/encryption.key", "content", "another", texts.plain("change-encryption-keys")),
            ("file:/etc/kubernetes/pki/ca.key", "content", "another", hidden("content")),
            ("file:/credentials", "content", "other secrets", hidden("content")),
            ("account:shop", "authentication", "another", hidden("authentication")),
        ] {
            let aspect = wire::Change {
                aspect: aspect.to_owned(),
                before: before.to_owned(),
                after: "the cluster's".to_owned(),
            };
            let planned = PlannedChange { changes: vec![aspect], ..change(key, ChangeKind::Change, false) };
            let mut shown = String::new();
            show_change(&mut shown, &planned, &texts).unwrap();
            assert_eq!(shown.lines().skip(1).map(str::trim).collect::<Vec<_>>(), [expected.as_str()], "{key}");
        }
    }

    #[test]
    fn the_summary_counts_by_host_and_reports_drift() {
        let steps = vec![
            step("a", vec![change("file:/x", ChangeKind::Create, false), change("unit:x", ChangeKind::Start, false)]),
            step("b", vec![change("file:/y", ChangeKind::Change, true), change("unit:y", ChangeKind::Restart, false)]),
        ];
        let (absent, leftovers) = (BTreeMap::new(), BTreeMap::new());
        let plan = Plan { cluster: "demo".to_owned(), steps, absent, leftovers, differs: vec![], remarks: vec![] };
        let shown = anstream::adapter::strip_str(&summary(&plan, &Texts::choose(Some("en")))).to_string();
        let rows: Vec<Vec<&str>> = shown.lines().map(|l| l.split_whitespace().collect()).collect();
        assert_eq!(rows[0], ["HOST", "CREATED", "CHANGED", "STARTED", "RESTARTED", "STOPPED", "REMOVED"]);
        assert_eq!(rows[1], ["a", "1", "-", "1", "-", "-", "-"]);
        assert_eq!(rows[2], ["b", "-", "1", "-", "1", "-", "-"]);
        assert_eq!(rows[5], ["4", "etcd", "a,", "b"]);
        assert!(shown.contains("! b: file:/y (configuration drift"), "{shown}");

        let texts = Texts::choose(Some("en"));
        assert!(shown.contains(&texts.plain("plan-numbers")), "{shown}");
        let consecutive = Plan { steps: vec![planner::Step { number: 1, ..step("a", vec![]) }], ..plan };
        assert_eq!(numbering_hint(&consecutive, &texts), "");
    }
}
