//! Witnesses: other cluster hosts that record the pair's latest revision, for a bootstrap host whose peer is offline.
//!
//! A witness polls the pair over TLS, so it needs no write endpoint and does not delay uploads. Its agent signs the
//! report.

use std::net::{IpAddr, SocketAddr};
use std::path::{Path, PathBuf};

use host_system::Error;
use host_system::signed::{self, Challenge, SignedReport};
use net::probes::{PROBE_TIMEOUT, http};
use serde::{Deserialize, Serialize};
use wire::AGENT_PORT;
use wire::registry::{DIRECTORY, PUSHED_METRIC, Revision, WITNESS_RECORD, WitnessSettings};

use super::{connect, newest_generation, publish, read};

pub const ROUTE: &str = "/bootstrap";
/// Prefix of a file in the blob store, followed by an address. The file exists once that witness has signed a report.
const SIGNED_MARKER_PREFIX: &str = "witness-signed-";

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Report {
    /// The newest generation that either bootstrap host has served.
    pub(super) generation: u64,
    pub(super) replicated: Revision,
}

/// Why a witness's report is unavailable.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum NoReport {
    Unreachable,
    /// The signer's CA is not trusted, as after restoring this host from a snapshot taken before a CA rotation.
    Untrusted,
}

pub(super) fn recorded() -> Revision {
    read(WITNESS_RECORD).unwrap_or_default()
}

pub fn local() -> Report {
    Report { generation: newest_generation(), replicated: recorded() }
}

/// Polls the bootstrap hosts once, and records a higher revision.
pub fn observe(settings: &WitnessSettings) -> Result<(), Error> {
    let states =
        settings.pair.iter().filter_map(|host| connect(&settings.service, *host, PROBE_TIMEOUT).query_state().ok());
    let higher = states.map(|seen| seen.status.replicated).max().filter(|seen| *seen > recorded());
    higher.map_or(Ok(()), |revision| publish(Path::new(WITNESS_RECORD), &revision))
}

pub(super) fn fetch(address: IpAddr) -> Result<Report, NoReport> {
    let (agent, challenge) = (SocketAddr::new(address, AGENT_PORT), Challenge::random(ROUTE));
    let (status, body) =
        http::get(&format!("http://{agent}{}", challenge.path())).map_err(|_| NoReport::Unreachable)?;
    let marker = PathBuf::from(format!("{DIRECTORY}/{SIGNED_MARKER_PREFIX}{address}"));
    let verify = |report: &SignedReport| challenge.verify(&signed::credentials(), address, report);
    accept((status, &body), &marker, verify, || http::metrics(agent))
}

fn accept(
    (status, body): (u16, &str),
    marker: &Path,
    verify: impl FnOnce(&SignedReport) -> Option<Report>,
    metrics: impl FnOnce() -> Option<String>,
) -> Result<Report, NoReport> {
    let has_signed = marker.try_exists().unwrap_or(true);
    match status {
        200 => {
            let signed = serde_json::from_str(body).map_err(|_| NoReport::Unreachable)?;
            let report = verify(&signed).ok_or(NoReport::Untrusted)?;
            if !has_signed {
                // Accept the report even if the disk is full. The next report retries the write.
                let _ = publish(marker, &true);
            }
            Ok(report)
        }
        // The agents of earlier releases lack the route, and export the generation only as a metric.
        404 if !has_signed => metrics().as_deref().and_then(from_metrics).ok_or(NoReport::Unreachable),
        _ => Err(NoReport::Unreachable),
    }
}

fn from_metrics(metrics: &str) -> Option<Report> {
    let line = metrics.lines().find(|line| line.starts_with(PUSHED_METRIC))?;
    Some(Report { generation: line.rsplit(' ').next()?.parse().ok()?, ..Report::default() })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn unsigned_metrics_are_accepted_only_until_the_witness_has_signed() {
        let directory = tempfile::tempdir().unwrap();
        let marker = directory.path().join("signed");
        let report = Report { generation: 2, replicated: Revision { generation: 2, uploads: 5 } };
        let (signed, unsigned) =
            (r#"{"report":"{}","chain":[],"signature":""}"#, serde_json::to_string(&report).unwrap());
        let steps = [
            (200, unsigned.as_str(), true, Err(NoReport::Unreachable)),
            (200, signed, false, Err(NoReport::Untrusted)),
            (503, "", true, Err(NoReport::Unreachable)),
            (404, "", true, Ok(Report { generation: 7, ..Report::default() })),
            (200, signed, true, Ok(report)),
            (404, "", true, Err(NoReport::Unreachable)),
            (200, signed, false, Err(NoReport::Untrusted)),
        ];
        for (step, (status, body, is_valid, expected)) in steps.into_iter().enumerate() {
            let metrics = || Some(format!("# TYPE {PUSHED_METRIC} gauge\n{PUSHED_METRIC}{{host=\"c\"}} 7\n"));
            assert_eq!(accept((status, body), &marker, |_| is_valid.then_some(report), metrics), expected, "{step}");
        }
    }
}
