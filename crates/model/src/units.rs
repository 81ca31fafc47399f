//! Durations and sizes in Docker's notation. Results are rounded up.

/// Sums terms such as `1.5h`. `factor` gives the value of a lower-case unit.
fn sum(text: &str, factor: impl Fn(&str) -> Option<u64>) -> Option<u64> {
    let text = text.to_ascii_lowercase();
    let (mut rest, mut total) = (text.trim(), 0u64);
    loop {
        let (number, tail) = rest.split_at(rest.find(|c: char| !c.is_ascii_digit() && c != '.')?);
        let (unit, tail) = tail.split_at(tail.find(|c: char| c.is_ascii_digit()).unwrap_or(tail.len()));
        let (whole, fraction) = number.split_once('.').unwrap_or((number, ""));
        let scaled = format!("{whole}{fraction}").parse::<u64>().ok()?.checked_mul(factor(unit.trim())?)?;
        total = total.checked_add(scaled.div_ceil(10u64.checked_pow(fraction.len().try_into().ok()?)?))?;
        if tail.is_empty() {
            return Some(total);
        }
        rest = tail;
    }
}

pub(crate) fn seconds(text: &str) -> Option<i64> {
    let units = [("ms", 1), ("s", 1000), ("m", 60_000), ("min", 60_000), ("h", 3_600_000), ("d", 86_400_000)];
    let milliseconds = sum(text, |unit| units.iter().find(|(name, _)| *name == unit).map(|(_, factor)| *factor))?;
    milliseconds.div_ceil(1000).try_into().ok()
}

/// Parses a size into MiB. All unit prefixes are powers of 1024, as in Docker and MariaDB.
pub(crate) fn mib(text: &str) -> Option<i64> {
    let factor = |unit: &str| {
        let has = |prefix: &&str| matches!(unit.strip_prefix(*prefix), Some("" | "b" | "i" | "ib"));
        ["b", "k", "m", "g", "t"].iter().position(has).map(|power| 1u64 << (10 * power))
    };
    sum(text, factor)?.div_ceil(1 << 20).try_into().ok()
}
