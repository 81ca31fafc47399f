//! The time at the beginning of a log or history line.

use time::OffsetDateTime;
use time::macros::format_description;

/// RFC 3339 in UTC with milliseconds: a constant width without spaces, which `--since` accepts.
pub fn format_time(unix_ms: i64) -> String {
    let format = format_description!("[year]-[month]-[day]T[hour]:[minute]:[second].[subsecond digits:3]Z");
    let time = OffsetDateTime::from_unix_timestamp_nanos(i128::from(unix_ms) * 1_000_000).ok();
    time.and_then(|time| time.format(format).ok()).unwrap_or_else(|| format!("@{}", unix_ms / 1000))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn times_are_rfc3339_or_unix_seconds_if_out_of_range() {
        assert_eq!(format_time(1_795_176_300_007), "2026-11-20T12:05:00.007Z");
        assert_eq!(format_time(0), "1970-01-01T00:00:00.000Z");
        assert_eq!(format_time(i64::MAX), "@9223372036854775");
    }
}
