//! Times on the command line, as `journalctl` and `backup restore db --until` accept them. They are UTC unless they have an offset.

use messages::Texts;
use wire::backup::RecoveryTarget;

const SECOND: i64 = 1000;
const MINUTE: i64 = 60 * SECOND;
const HOUR: i64 = 60 * MINUTE;
const DAY: i64 = 24 * HOUR;
/// The first millisecond of the year 10000.
const MAX_TIME_MS: i64 = 253_402_300_800_000;

/// As in systemd.time(7), where `m` is a minute and `M` is a month.
const UNITS: [(&[&str], i64); 8] = [
    (&["ms", "msec"], 1),
    (&["s", "sec", "secs", "second", "seconds"], SECOND),
    (&["m", "min", "mins", "minute", "minutes"], MINUTE),
    (&["h", "hr", "hrs", "hour", "hours"], HOUR),
    (&["d", "day", "days"], DAY),
    (&["w", "week", "weeks"], 7 * DAY),
    (&["M", "month", "months"], 2_629_800 * SECOND),
    (&["y", "year", "years"], 31_557_600 * SECOND),
];

/// Returns Unix milliseconds. For use as a clap `value_parser`.
pub fn parse_time(text: &str) -> Result<i64, String> {
    parse_at(text, ops::now_ms()).ok_or_else(|| {
        // clap passes no context to a value parser.
        let args: Vec<_> = std::env::args_os().collect();
        Texts::choose(super::language(&args).as_deref()).plain("time-invalid")
    })
}

fn parse_at(text: &str, now_ms: i64) -> Option<i64> {
    // Chinese input methods type full-width digits and punctuation.
    let text: String = text.chars().map(|c| model::ascii_equivalent(c).unwrap_or(c)).collect();
    let text = text.trim();
    let midnight = now_ms - now_ms.rem_euclid(DAY);
    let at_ms = match text.to_ascii_lowercase().as_str() {
        "now" => now_ms,
        "today" => midnight,
        "yesterday" => midnight - DAY,
        "tomorrow" => midnight + DAY,
        _ => match text.strip_prefix('@') {
            Some(seconds) => decimal_to_ms(seconds, SECOND)?,
            None => relative(text, now_ms).or_else(|| timestamp(text, midnight))?,
        },
    };
    (at_ms < MAX_TIME_MS).then_some(at_ms.max(0))
}

/// `1h`, `-1h 30m` and `2 hours ago` are in the past, and `+5m` is in the future.
fn relative(text: &str, now_ms: i64) -> Option<i64> {
    match text.strip_prefix('+') {
        Some(ahead) => now_ms.checked_add(duration(ahead)?),
        None => now_ms.checked_sub(duration(text.strip_prefix('-').or(text.strip_suffix("ago")).unwrap_or(text))?),
    }
}

fn duration(text: &str) -> Option<i64> {
    let (mut rest, mut total) = (text.trim(), 0i64);
    loop {
        let (number, after) = split_while(rest, |c| c.is_ascii_digit() || c == '.');
        let (unit, after) = split_while(after.trim_start(), |c| c.is_ascii_alphabetic());
        let (_, unit_ms) = UNITS.iter().find(|(names, _)| names.contains(&unit))?;
        total = total.checked_add(decimal_to_ms(number, *unit_ms)?)?;
        rest = after.trim_start();
        if rest.is_empty() {
            return Some(total);
        }
    }
}

/// Multiplies a decimal number by `unit_ms`.
fn decimal_to_ms(number: &str, unit_ms: i64) -> Option<i64> {
    let (whole, fraction) = number.split_once('.').unwrap_or((number, "0"));
    if ![whole, fraction].iter().all(|part| !part.is_empty() && part.bytes().all(|b| b.is_ascii_digit())) {
        return None;
    }
    let thousandths: i64 = format!("{fraction:0<3.3}").parse().ok()?;
    whole.parse::<i64>().ok()?.checked_mul(unit_ms)?.checked_add(thousandths * unit_ms / 1000)
}

/// Completes an omitted date, time or seconds, so that the parser of `backup restore db --until` can validate the result.
fn timestamp(text: &str, midnight: i64) -> Option<i64> {
    let date_of = |at_ms: i64| backup::format_time(at_ms / SECOND).get(..10).map(str::to_owned);
    let (first, rest) = text.split_once([' ', 'T']).unwrap_or((text, ""));
    let (date, rest) = match first {
        "today" => (date_of(midnight)?, rest),
        "yesterday" => (date_of(midnight - DAY)?, rest),
        _ if first.contains(':') => (date_of(midnight)?, text),
        _ => (first.to_owned(), rest),
    };
    let (clock, zone) = split_while(rest.trim_start(), |c| c.is_ascii_digit() || ":.".contains(c));
    let (clock, fraction) = clock.split_once('.').unwrap_or((clock, "0"));
    let clock = match clock.matches(':').count() {
        0 if clock.is_empty() => "00:00:00".to_owned(),
        1 if fraction == "0" => format!("{clock:0>5}:00"),
        _ => format!("{clock:0>8}"),
    };
    let zone = match zone.trim() {
        "" | "UTC" => "Z".to_owned(),
        zone if zone.len() == 3 => format!("{zone}:00"),
        zone if zone.len() == 5 => format!("{}:{}", zone.get(..3)?, zone.get(3..)?),
        zone => zone.to_owned(),
    };
    let RecoveryTarget::Time(seconds) = backup::parse_until(&format!("{date}T{clock}{zone}"))? else { return None };
    Some(seconds * SECOND + decimal_to_ms(&format!("0.{fraction}"), SECOND)?)
}

fn split_while(text: &str, belongs: impl Fn(char) -> bool) -> (&str, &str) {
    text.split_at(text.find(|c| !belongs(c)).unwrap_or(text.len()))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// 2026-11-20 12:05:00 UTC.
    const NOW: i64 = 1_795_176_300_000;
    const MIDNIGHT: i64 = NOW - 12 * HOUR - 5 * MINUTE;

    #[test]
    fn relative_and_absolute_times_are_parsed() {
        for (text, expected) in [
            ("now", NOW),
            (" Today ", MIDNIGHT),
            ("yesterday", MIDNIGHT - DAY),
            ("1h", NOW - HOUR),
            ("-30m", NOW - 30 * MINUTE),
            ("+5min", NOW + 5 * MINUTE),
            ("2 hours ago", NOW - 2 * HOUR),
            ("1h30m", NOW - 90 * MINUTE),
            ("1 day 2 s ago", NOW - DAY - 2 * SECOND),
            ("1.5h", NOW - 90 * MINUTE),
            ("100y", 0),
            ("@1795176300.25", NOW + 250),
            ("2026-11-20", MIDNIGHT),
            ("2026-11-20 12:05", NOW),
            ("2026-11-20 12:05:00 UTC", NOW),
            ("2026-11-20T13:05:00+01:00", NOW),
            ("2026-11-20 20:05:00 +0800", NOW),
            ("2026-11-20 07:05-05", NOW),
            ("2026-11-20T12:05:00.123456Z", NOW + 123),
            ("12:05", NOW),
            ("２０２６－11－20\u{3000}20：05＋08：00", NOW),
            ("9:05:07", NOW - 3 * HOUR + 7 * SECOND),
            ("yesterday 12:05", NOW - DAY),
        ] {
            assert_eq!(parse_at(text, NOW), Some(expected), "{text}");
        }
    }

    #[test]
    fn invalid_and_out_of_range_times_are_rejected() {
        let words = ["", "ago", "5", "h", "-1h ago", "1 fortnight", "1..5h", "@", "@-1", "latest", "0-1-7", "昨天"];
        let dates = ["2026-13-20", "2026-02-30", "25:00", "12:05.5", "2026-11-20 12", "2026-11-20 12:05 CET"];
        let huge = ["99999999999999999999h", "9999999999999y", "+9000y", "@1795176300000"];
        for text in words.into_iter().chain(dates).chain(huge) {
            assert_eq!(parse_at(text, NOW), None, "{text}");
        }
    }

    #[test]
    fn a_formatted_time_round_trips() {
        assert_eq!(parse_at(&crate::render::time::format_time(NOW + 7), 0), Some(NOW + 7));
    }
}
