//! Certificate expiry, from the same probes as the agents' metrics.

use messages::Texts;
use model::HostName;
use survival::alerts::{ReadingAlert, reading_alerts};
use wire::{ProbeReport, reading};

use crate::api::{CertificateView, Named, Tone};
use crate::source::Observation;

pub(super) fn view(observation: &Observation, texts: &Texts) -> Vec<CertificateView> {
    let alerts = reading_alerts(&observation.cluster);
    let certificate = |host: &HostName, report: &ProbeReport| {
        let left_s: i64 = report.number(reading::SECONDS_LEFT)?;
        let (expires_ms, tone) = if left_s > 0 {
            let is_soon = alert_threshold_s(&alerts, &report.component).is_some_and(|limit_s| left_s < limit_s);
            let expires_ms = observation.at_ms.saturating_add(left_s.saturating_mul(1000));
            (expires_ms, if is_soon { Tone::Warning } else { Tone::Good })
        } else {
            (expiry_day_ms(report).unwrap_or(observation.at_ms), Tone::Bad)
        };
        // A gateway has one certificate for each endpoint.
        let endpoint = report.name.strip_prefix("certificate-");
        let (text, arguments) = (
            format!("console-certificate-{}", report.component),
            [("endpoint", endpoint.unwrap_or_default().to_owned())],
        );
        let kind = Named {
            id: endpoint.map_or_else(|| report.component.clone(), |name| format!("{}/{name}", report.component)),
            title: texts.find(&text, &arguments).unwrap_or_else(|| Named::component(&report.component, texts).title),
        };
        let remedy = texts.find(&format!("{text}.remedy"), &[]).unwrap_or_default();
        Some(CertificateView { kind, host: host.to_string(), expires_ms, tone, remedy })
    };
    let reports = observation.reports.iter().flat_map(|(host, reports)| reports.iter().map(move |it| (host, it)));
    let mut all: Vec<_> = reports.filter_map(|(host, report)| certificate(host, report)).collect();
    // Sort by minute, so that the order of certificates that were issued together does not vary.
    all.sort_by_key(|certificate| certificate.expires_ms / 60_000);
    all
}

/// The remaining time below which the component's alert fires.
fn alert_threshold_s(alerts: &[ReadingAlert], component: &str) -> Option<i64> {
    let alert = alerts.iter().find(|alert| alert.component == component && alert.rule.name == "certificate")?;
    alert.rule.expression.rsplit_once(" < ")?.1.parse().ok()
}

/// The probe of an expired certificate reports only the date.
fn expiry_day_ms(report: &ProbeReport) -> Option<i64> {
    let day = report.text(reading::EXPIRY_DATE)?.replace('-', "");
    backup::parse_timestamp(&format!("{day}T000000Z"))?.checked_mul(1000)
}
