//! Observed availability, compared with the prediction.

use messages::Texts;
use ops::history::{Availability, Period, Report, duration_text};

use super::{BOLD, DIM, format_utc, history, table};

pub fn show(report: &Report<Period>, texts: &Texts) {
    history::warn_unreachable(report, texts);
    let Period { since_ms, until_ms, capabilities } = &report.content;
    let period =
        [("cluster", report.cluster.clone()), ("since", format_utc(*since_ms)), ("until", format_utc(*until_ms))];
    println!("{BOLD}{}{BOLD:#}\n", texts.get("availability-title", &period));
    let header = texts.plain("availability-columns").split('|').map(str::to_owned).collect();
    let mut rows: Vec<Vec<String>> = [header].into_iter().chain(capabilities.iter().map(|it| row(it, texts))).collect();
    // A capability that consists of one service has that service's name.
    rows.dedup_by(|service, capability| service[0].trim_start() == capability[0]);
    table(&rows).iter().for_each(|line| println!("{line}"));
    println!("\n{DIM}{}{DIM:#}", texts.plain("availability-legend"));
}

fn row(row: &Availability, texts: &Texts) -> Vec<String> {
    let name = match &row.service {
        Some(service) => format!("  {}", texts.subject(&components::service_leaf(service))),
        None => texts.capability(&row.capability),
    };
    let known_ms = row.up_ms + row.down_ms;
    let if_observed = |text: String| if known_ms > 0 { text } else { "-".to_owned() };
    // Rounded down, so that any downtime shows.
    let percent =
        |share: Option<f64>| share.map_or("-".to_owned(), |share| format!("{:.4}%", (share * 1e6).floor() / 1e4));
    let predicted_ms = row.predicted.map(|share| duration_text(((1.0 - share) * known_ms as f64) as i64));
    vec![
        name,
        if_observed(row.outages.to_string()),
        if_observed(duration_text(row.down_ms)),
        if_observed(predicted_ms.unwrap_or_else(|| "-".to_owned())),
        percent(row.observed),
        // A tiny unavailability rounds to 1, which must not be shown as 100%.
        percent(row.predicted.map(|share| share.min(0.999_999_9))),
        duration_text(row.unknown_ms),
    ]
}
