//! Upgrades the engines from the hosts' package sources or from an image, and reboots the hosts that need it.

use std::collections::BTreeSet;
use std::path::PathBuf;
use std::time::Duration;

use model::HostName;
use runner::Report;
use serde::Serialize;
use wire::Note;
use wire::query::{self, Output};

use crate::cluster_file::{ClusterFile, as_argument, comma_separated};
use crate::failure::{Failure, Kind};
use crate::frontend::{Event, Phase};
use crate::preview::{Level, Preview};
use crate::run::{self, Approval, Mode, RunOptions, StepFilter};
use crate::session::Session;
use crate::{backup, engines, reboot};

/// The time for all hosts to refresh their package lists.
const PACKAGE_LISTS_TIMEOUT: Duration = Duration::from_secs(600);

#[derive(Clone, Debug, Default)]
pub struct UpgradeOptions {
    /// Engines, components or steps; empty for all.
    pub only: Vec<String>,
    /// `None` for all hosts.
    pub hosts: Option<Vec<HostName>>,
    /// The new engine images, one for each architecture.
    pub engines: Vec<PathBuf>,
    /// Reboot the hosts that run an outdated kernel or library.
    pub reboot: bool,
    /// Omit the safety backup.
    pub no_backup: bool,
}

#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Upgraded {
    /// `None` if the engines were up to date.
    pub report: Option<Report>,
    /// The hosts that needed a reboot before the upgrade. With [`UpgradeOptions::reboot`], they were rebooted.
    pub outdated_hosts: Vec<HostName>,
}

pub async fn upgrade(session: &Session, file: &ClusterFile, options: &UpgradeOptions) -> Result<Upgraded, Failure> {
    let CheckedUpgrade { preview, run, outdated_hosts, unreachable_note: unchecked } =
        check(session, file, options).await?;
    let reboots = options.reboot && !outdated_hosts.is_empty();
    if run.is_some() || reboots {
        session.confirm_workflow(&preview).await?;
    } else {
        session.emit(Event::Preview(&preview));
    }

    let mut report = None;
    if let Some((run, mode)) = run {
        if takes_backup(file, options) {
            session.report(Level::Info, Note::new("upgrade-backup"));
            session.phase(Phase::SafetyBackup, backup::back_up_database_and_etcd(session, file)).await?;
        }
        session.check_cancelled()?;
        let ended = session.phase(Phase::UpgradeEngines, run::run(session, file, &run, mode)).await?;
        report = Some(ended.filter(Report::is_complete).ok_or_else(|| Note::new("upgrade-unfinished"))?);
    }
    if reboots {
        session.phase(Phase::Reboot, reboot::reboot_each(session, file, &outdated_hosts)).await?;
    } else if !outdated_hosts.is_empty() {
        session.report(Level::Info, Note::new("upgrade-then-reboot").with("hosts", as_argument(&outdated_hosts)));
    } else if unchecked.is_none() {
        session.report(Level::Info, Note::new("upgrade-no-reboot"));
    }
    unchecked.map_or(Ok(Upgraded { report, outdated_hosts }), |note| Err(Failure::new(Kind::Degraded, note)))
}

fn takes_backup(file: &ClusterFile, options: &UpgradeOptions) -> bool {
    !options.no_backup && !components::backup_access_hosts(&file.cluster).is_empty()
}

/// An upgrade whose phases have all been checked.
struct CheckedUpgrade {
    preview: Preview,
    /// `None` if the engines are up to date.
    run: Option<(RunOptions, Mode)>,
    outdated_hosts: Vec<HostName>,
    /// Set if some of the selected hosts are unreachable.
    unreachable_note: Option<Note>,
}

async fn check(session: &Session, file: &ClusterFile, options: &UpgradeOptions) -> Result<CheckedUpgrade, Failure> {
    file.require_hosts(options.hosts.as_deref().unwrap_or_default())?;
    let is_excluded = |name: &&HostName| options.hosts.as_ref().is_some_and(|hosts| !hosts.contains(name));
    let excluded: Vec<_> = file.cluster.hosts.iter().map(|host| &host.name).filter(is_excluded).cloned().collect();
    session.require_applied_except_engines(file).await?;
    let has_image = !options.engines.is_empty() || matches!(file.cluster.engines, Some(model::Engines::Image { .. }));
    let HostInspection { from_image, outdated, unreachable_note: unchecked } =
        inspect_hosts(session, file, has_image, &excluded).await?;
    if from_image && !has_image && !options.reboot {
        return Err(Failure::input(Note::new("upgrade-of-image")));
    }
    let partial = !(options.only.is_empty() && excluded.is_empty());
    if has_image && partial && (!options.engines.is_empty() || !options.reboot) {
        return Err(Failure::input(Note::new("upgrade-image-whole")));
    }
    if has_image && !options.reboot && options.engines.is_empty() {
        let source = engines::source(session, &[], &file.path, &mut file.cluster.clone())?;
        if let Some(note) = runner::images::engines::missing_file_errors(source.as_ref()).first() {
            return Err(note.clone().into());
        }
    }
    let outdated_hosts: Vec<_> = outdated.iter().map(|(host, _)| host.clone()).collect();
    let reboots = options.reboot && !outdated_hosts.is_empty();
    let mut preview = match &unchecked {
        Some(note) if reboots => return Err(note.clone().into()),
        None if reboots => reboot::check(session, file, &outdated_hosts).await?,
        _ => Preview::default(),
    };
    let mut run = None;
    if !from_image || (has_image && !partial) {
        let only = resolve_engine_names(&file.cluster, &options.only)?;
        let steps = StepFilter { only, except: excluded.into_iter().map(|host| host.0).collect(), numbers: None };
        let engines = RunOptions { steps, engines: options.engines.clone(), ..RunOptions::default() };
        let mode = Mode { upgrade: !has_image, approval: Approval::Given, ..Mode::default() };
        let has_steps = plan_engines(session, file, options, (&engines, &mode), &mut preview).await?;
        run = has_steps.then_some((engines, mode));
    }
    for (host, why) in outdated {
        preview.add(Level::Info, Note::new("upgrade-wants-reboot").with("host", host).with("why", why));
    }
    if reboots {
        preview.add(Level::Info, Note::new("upgrade-plan-reboots").with("hosts", comma_separated(&outdated_hosts)));
    }
    Ok(CheckedUpgrade { preview, run, outdated_hosts, unreachable_note: unchecked })
}

struct HostInspection {
    /// Whether the engines come from an image.
    from_image: bool,
    /// The hosts that need a reboot, with the reason.
    outdated: Vec<(HostName, String)>,
    unreachable_note: Option<Note>,
}

/// Refreshes the package lists, unless the engines come from an image, and finds the hosts that need a reboot.
async fn inspect_hosts(
    session: &Session,
    file: &ClusterFile,
    has_image: bool,
    excluded: &[HostName],
) -> Result<HostInspection, Failure> {
    let mut fleet = session.connect(file).await?;
    let state = runner::observe::health::stored_state_and_progress(&mut fleet, PACKAGE_LISTS_TIMEOUT)
        .await
        .0
        .ok_or_else(|| fleet.missing_state_error())?;
    fleet.links.retain(|host, _| !excluded.contains(host));
    fleet.absent.retain(|host, _| !excluded.contains(host));
    let from_image = has_image || state.engines.is_some();
    let mut queries = vec![query::reboot().into()];
    if !from_image {
        session.report(Level::Progress, Note::new("upgrade-looking"));
        queries.insert(0, query::package_lists().into());
    }
    let host_facts =
        runner::observe::facts::collect(&file.cluster, &mut fleet, PACKAGE_LISTS_TIMEOUT, |_| queries.clone())
            .await
            .facts;
    let mut outdated = Vec::new();
    for host in fleet.links.keys() {
        let answer = |query| host_facts.get(host)?.get(&query);
        if !from_image {
            require_output(host, answer(query::package_lists()), Note::new("upgrade-no-source"))?;
        }
        let why = require_output(host, answer(query::reboot()), Note::new("upgrade-reboot-unknown"))?;
        outdated.extend((!why.is_empty()).then(|| (host.clone(), why.to_owned())));
    }
    let unchecked =
        (!fleet.absent.is_empty()).then(|| fleet.add_connection_errors(Note::new("upgrade-hosts-unchecked")));
    Ok(HostInspection { from_image, outdated, unreachable_note: unchecked })
}

/// A missing answer is an error, not empty output.
fn require_output<'f>(host: &HostName, answer: Option<&'f Output>, failed: Note) -> Result<&'f str, Note> {
    let answer = answer.ok_or_else(|| Note::new("host-answer").with("host", host))?;
    answer.as_deref().map_err(|error| failed.with("host", host).with("error", error))
}

/// Checks the upgrade of the engines and adds it to the preview. Returns whether it has any steps.
async fn plan_engines(
    session: &Session,
    file: &ClusterFile,
    options: &UpgradeOptions,
    (run, mode): (&RunOptions, &Mode),
    preview: &mut Preview,
) -> Result<bool, Failure> {
    let (inputs, mut fleet) = crate::inputs::load(session, file, run, mode).await?;
    let plan = runner::execution::forecast::plan_complete_run(&inputs, &mut fleet)
        .await
        .map_err(|error| file.failure(error))?;
    if plan.is_empty() {
        preview
            .add(Level::Info, if mode.upgrade { Note::new("upgrade-newest") } else { Note::new("upgrade-image-same") });
        return Ok(false);
    }
    let warnings = planner::preflight::upgrades(&file.cluster, &plan);
    let mut warnings = warnings.map_err(|(host, note)| runner::Error::AtHost { host, note })?;
    warnings.retain(|note| !plan.remarks.contains(note));
    preview.add_plan(&file.cluster, plan);
    preview.add_cautions(warnings);
    if takes_backup(file, options) {
        preview.add(Level::Info, Note::new("upgrade-plan-backup"));
    } else if !options.no_backup {
        preview.add(Level::Caution, Note::new("upgrade-unsaved"));
    }
    Ok(true)
}

/// Maps engine names such as `mariadb` to the components that run them in this cluster. Hosts and steps are unchanged.
fn resolve_engine_names(cluster: &model::Cluster, names: &[String]) -> Result<Vec<String>, Failure> {
    let deployed: Vec<_> = components::all().iter().filter(|c| !c.hosts(cluster).is_empty()).collect();
    let name = |package: &'static str| package.trim_end_matches("-server");
    let mut resolved = Vec::new();
    for requested in names {
        let matches_name =
            |package: &'static str| [package, name(package)].contains(&requested.to_lowercase().as_str());
        let component_ids =
            deployed.iter().filter(|c| c.descriptor().engine.is_some_and(|engine| matches_name(engine.package)));
        let component_ids: Vec<_> = component_ids.map(|c| c.id().to_owned()).collect();
        if !component_ids.is_empty() {
            resolved.extend(component_ids);
        } else if components::by_id(requested).is_some_and(|c| c.hosts(cluster).is_empty()) {
            let known: BTreeSet<_> =
                deployed.iter().filter_map(|c| c.descriptor().engine).map(|engine| name(engine.package)).collect();
            let note = Note::new("upgrade-no-such-engine")
                .with("engine", requested)
                .with("known", Vec::from_iter(known).join(", "));
            return Err(Failure::input(note));
        } else {
            resolved.push(requested.clone());
        }
    }
    Ok(resolved)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn engine_names_resolve_to_the_components_that_run_them() {
        let cluster = model::parse(include_str!("../../../examples/replication.yaml")).unwrap();
        let resolve = |name: &str| resolve_engine_names(&cluster, &[name.to_owned()]).ok().map(|ids| ids.join(" "));
        let resolved = ["MariaDB", "mariadb-server", "replication", "keepalived", "node2", "galera"].map(resolve);
        let expected =
            [Some("replication"), Some("replication"), Some("replication"), Some("vip"), Some("node2"), None];
        assert_eq!(resolved.each_ref().map(Option::as_deref), expected);
    }

    #[test]
    fn a_failed_or_missing_reboot_query_result_is_an_error() {
        let read = |answer: Option<wire::Fact>| {
            let answers = answer.map(|fact| (wire::FactQuery::Reboot.key(), fact)).into_iter().collect();
            let facts = wire::Facts { answers, ..Default::default() };
            require_output(&"node1".into(), facts.get(&query::reboot()), Note::new("failed"))
                .map(str::len)
                .map_err(|note| note.code)
        };
        assert_eq!(read(Some(wire::Fact::Printed(Ok(String::new())))), Ok(0));
        assert_eq!(read(Some(wire::Fact::Printed(Err("I/O error".into())))), Err("failed".into()));
        for unexpected in [None, Some(wire::Fact::Exists(false))] {
            assert_eq!(read(unexpected), Err("host-answer".into()));
        }
    }
}
