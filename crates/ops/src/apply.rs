//! Plans and applies a cluster file.

use std::path::Path;

use runner::Report;
use runner::actions::registry::{PairStatus, PushRequest};
use serde::Serialize;

use crate::cluster_file::ClusterFile;
use crate::failure::Failure;
use crate::node::{self, RemoveOptions, Removed};
use crate::registry;
use crate::run::{self, Mode, RunOptions};
use crate::session::Session;

/// The result of applying a cluster file.
#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub enum Outcome {
    /// The report may contain failed steps.
    Applied(Box<Report>),
    /// The workflow was cancelled before the plan was executed.
    Cancelled,
    Removed(Box<Removed>),
    /// The last phase was the push of a bundle.
    Pushed(Box<Report>, Box<PairStatus>),
}

/// Applies the file. A file that drops hosts is refused; see [`apply_removing_hosts`].
pub async fn apply(session: &Session, file: &ClusterFile, options: &RunOptions) -> Result<Outcome, Failure> {
    let report = run::run(session, file, options, Mode { includes_release: true, ..Mode::default() }).await?;
    report.iter().for_each(|report| crate::platform::report_login(session, &file.cluster, report));
    Ok(report.map_or(Outcome::Cancelled, |report| Outcome::Applied(Box::new(report))))
}

/// Applies the file, and removes the hosts that it no longer lists.
pub async fn apply_removing_hosts(
    session: &Session,
    file: &ClusterFile,
    options: RemoveOptions,
) -> Result<Outcome, Failure> {
    match apply(session, file, &options.run).await {
        Err(refusal) if node::only_drops_hosts(&refusal) => {
            let removed = node::remove_dropped(session, file, options).await?;
            Ok(Outcome::Removed(Box::new(removed.ok_or(refusal)?)))
        }
        other => other,
    }
}

/// Deploys an air-gapped site: applies the file with the bundle's engines, pushes the bundle, then deploys Kubernetes,
/// whose nodes fetch their binaries from the bootstrap pair.
pub async fn apply_from_bundle(
    session: &Session,
    file: &ClusterFile,
    bundle: &Path,
    options: &RunOptions,
) -> Result<Outcome, Failure> {
    let bundle = registry::open_bundle(file, bundle)?;
    let mut cluster = file.cluster.clone();
    let missing = crate::platform::inputs::read(session, &file.path, &mut cluster)?;
    let check = builder::bundles::check_platform(&cluster, &bundle, &session.settings.state_directory);
    if let Some(warning) = check.map_err(Failure::input)? {
        session.warn_once(warning);
    }
    let images = bundle.catalogue.images.keys().map(String::as_str);
    if let Some(warning) = components::kubernetes::unmirrored_registries(&file.cluster, images) {
        session.warn_once(warning);
    }
    let fleet = session.connect(file).await?;
    registry::check_architectures(session, &file.cluster, &fleet, &bundle).await?;
    // The last run would refuse an unsupported version too, but only after the push has replaced the previous bundle.
    crate::platform::inputs::check_installed_version(session, missing, &mut cluster, &fleet).await?;
    drop(fleet);
    let mut first = RunOptions { engines: registry::extract_engines(&bundle, file)?, ..options.clone() };
    first.steps.except.extend(components::needing_bundle(&file.cluster).into_iter().map(str::to_owned));
    let first_part = file.cluster.kubernetes.is_some();
    let report =
        run::run(session, file, &first, Mode { defers_kubernetes: first_part, push_follows: true, ..Mode::default() })
            .await;
    for path in &first.engines {
        let _ = std::fs::remove_file(path);
    }
    let report = match report? {
        None => return Ok(Outcome::Cancelled),
        Some(report) if !report.is_complete() => return Ok(Outcome::Applied(Box::new(report))),
        Some(report) => report,
    };
    let survey = registry::activate(session, file, PushRequest::Bundle { bundle: &bundle, older: false }, None).await?;
    if first_part && !survey.is_unavailable() {
        return apply(session, file, options).await;
    }
    Ok(Outcome::Pushed(Box::new(report), Box::new(survey)))
}
