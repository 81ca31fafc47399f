//! Runs the preflight checks on their own, without applying anything.

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::time::Duration;

use model::{Cluster, Host, HostName};
use planner::preflight::{self, Finding, ImageSpace, Severity};
use runner::images::engines::{self, Source};
use runner::{ApplyOptions, Fleet};
use secret::Secret;
use wire::{FactQuery, Facts};

use crate::cluster_file::ClusterFile;
use crate::failure::Failure;
use crate::inputs;
use crate::run::{Mode, RunOptions};
use crate::session::Session;

/// The timeout for a host's facts. Queries that listen to the network take more than a second.
pub const QUERY_TIMEOUT: Duration = Duration::from_secs(20);

/// The findings of preflight, worst first. `images` is the same as [`RunOptions::engines`].
pub async fn check_hosts(session: &Session, file: &ClusterFile, images: &[PathBuf]) -> Result<Vec<Finding>, Failure> {
    let options = RunOptions { engines: images.to_vec(), ..RunOptions::default() };
    let (loaded, mut fleet) = inputs::load(session, file, &options, &Mode::default()).await?;
    let ApplyOptions { mut cluster, engines: source, passwords, .. } = loaded;
    let files = engines::files(source.as_ref());
    let image_spaces = files.iter().map(|it| ImageSpace {
        digest: &it.image.digest,
        bytes: it.bytes,
        architecture: it.image.architecture,
    });
    let image_spaces: Vec<_> = image_spaces.collect();
    if source.is_none()
        && runner::observe::health::stored_state_and_progress(&mut fleet, QUERY_TIMEOUT)
            .await
            .0
            .is_some_and(|state| state.engines.is_some())
    {
        // The cluster state records an image, so the hosts' packages are not checked.
        cluster.engines = Some(model::Engines::Image { paths: vec![], signer: None });
    }
    let cluster = &cluster;
    let extra_queries = |_: &_| image_spaces.iter().copied().flat_map(ImageSpace::queries).collect();
    let (facts, clocks) = query_hosts(cluster, &mut fleet, &passwords, extra_queries).await;
    let mut findings = preflight::preflight(cluster, &facts, &fleet.absent, &clocks);
    for note in engines::missing_file_errors(source.as_ref()) {
        let has_stored_image = facts.values().any(|f| f.state.as_ref().is_some_and(|state| state.engines.is_some()));
        let severity = if has_stored_image { Severity::Info } else { Severity::Error };
        findings.push(Finding { severity, host: None, note: note.clone() });
    }
    findings.extend(image_spaces.iter().flat_map(|space| space.findings(&facts)));
    let state = runner::state::revision::newest(&facts);
    runner::save_base_if_current(&file.directory, &file.text, state);
    let stored = state.and_then(|state| state.engines.as_ref()).filter(|_| !matches!(source, Some(Source::Packages)));
    let given: Vec<_> = files.iter().map(|it| &it.image).collect();
    match preflight::select_images(cluster, &facts, stored, &given) {
        Ok(images) => {
            findings.extend(images.iter().flat_map(|images| preflight::image_refusals(cluster, &facts, images)))
        }
        Err(note) => findings.push(Finding { severity: Severity::Error, host: None, note }),
    }
    findings.sort_by_key(|f| f.severity);
    Ok(findings)
}

/// Returns the facts for preflight and `extra_queries`, and how many milliseconds each host's clock is ahead.
pub async fn query_hosts(
    cluster: &Cluster,
    fleet: &mut Fleet,
    passwords: &BTreeMap<String, Secret>,
    extra_queries: impl Fn(&Host) -> Vec<FactQuery>,
) -> (BTreeMap<HostName, Facts>, BTreeMap<HostName, i64>) {
    // Measure the clocks first: the slow queries of the second round would distort the result.
    let clocks = runner::observe::facts::collect(cluster, fleet, QUERY_TIMEOUT, |_| vec![]).await.skew_ms;
    let queries = |host: &Host| {
        let queries = preflight::queries(cluster, host).into_iter().chain(extra_queries(host));
        queries.map(|query| runner::credentials::secrets::fill_query(query, passwords)).collect()
    };
    (runner::observe::facts::collect(cluster, fleet, QUERY_TIMEOUT, queries).await.facts, clocks)
}
