//! Parses and formats the target of a point-in-time recovery (`--until`).

use time::format_description::well_known::Rfc3339;
use time::macros::format_description;
use time::{Date, OffsetDateTime, PrimitiveDateTime};
use wire::backup::RecoveryTarget;

/// Parses `latest`; a time, in UTC unless it has an offset (`2026-11-20 14:05:00`, `2026-11-20T15:05:00+01:00`); or the
/// GTID of the last transaction to apply (`0-1-1234`, with commas between domains).
pub fn parse_until(text: &str) -> Option<RecoveryTarget> {
    let text = text.trim();
    if text == "latest" {
        return Some(RecoveryTarget::Latest);
    }
    let plain = text.trim_end_matches(" UTC").trim_end_matches('Z').replace('T', " ");
    let format = format_description!("[year]-[month]-[day] [hour]:[minute]:[second]");
    if let Ok(time) = PrimitiveDateTime::parse(&plain, format) {
        return Some(RecoveryTarget::Time(time.assume_utc().unix_timestamp()));
    }
    if let Ok(time) = OffsetDateTime::parse(text, &Rfc3339) {
        return Some(RecoveryTarget::Time(time.unix_timestamp()));
    }
    // A date without a time of day has the form of a GTID.
    if Date::parse(text, format_description!("[year]-[month]-[day]")).is_ok() {
        return None;
    }
    let is_gtid = |part: &str| {
        let numbers: Vec<_> = part.split('-').collect();
        numbers.len() == 3 && numbers.iter().all(|n| n.parse::<u64>().is_ok())
    };
    text.split(',').all(is_gtid).then(|| RecoveryTarget::Gtid(text.to_owned()))
}

/// Formats a Unix time in a form that [`parse_until`] accepts.
pub fn format_time(at_s: i64) -> String {
    let format = format_description!("[year]-[month]-[day] [hour]:[minute]:[second]");
    OffsetDateTime::from_unix_timestamp(at_s).ok().and_then(|t| t.format(format).ok()).unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_date_without_a_time_is_refused_and_not_read_as_a_gtid() {
        assert_eq!(["2020-01-01", "2026-11-20"].map(parse_until), [None, None]);
        assert_eq!(parse_until("2026-11-2000"), Some(RecoveryTarget::Gtid("2026-11-2000".into())));
    }

    #[test]
    fn times_and_gtids_are_parsed() {
        let noon = Some(RecoveryTarget::Time(1_795_176_300));
        for text in
            ["2026-11-20 12:05:00", "2026-11-20T12:05:00Z", "2026-11-20 12:05:00 UTC", "2026-11-20T13:05:00+01:00"]
        {
            assert_eq!(parse_until(text), noon, "{text}");
        }
        assert_eq!(parse_until(&format_time(1_795_176_300)), noon, "a formatted time is a valid target");
        assert_eq!(parse_until("latest"), Some(RecoveryTarget::Latest));
        assert_eq!(parse_until("0-1-7,1-2-9"), Some(RecoveryTarget::Gtid("0-1-7,1-2-9".into())));
        for text in ["", "yesterday", "0-1", "0-1-x", "2026-13-20 12:05:00", "12:05"] {
            assert_eq!(parse_until(text), None, "{text}");
        }
    }
}
