//! Determines the time zone of the host and of its database server.

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;

use host_system::command;
use net::probes::{PROBE_TIMEOUT, ProbeResult};
use time::OffsetDateTime;
use tz::TimeZone;
use wire::database::time_zone::{DROP_IN, OFFSETS, TZ_SETTING_PREFIX, UTC, ZONEINFO, Zone, ZoneFacts};

use super::{Session, UNIT};

const LOCALTIME: &str = "/etc/localtime";
/// An average month in seconds.
const MONTH_S: i64 = 2_629_746;

/// The zone that the server's unit is pinned to.
pub fn pinned_zone() -> Option<String> {
    fs::read_to_string(DROP_IN).ok()?.lines().find_map(|line| line.strip_prefix(TZ_SETTING_PREFIX)).map(str::to_owned)
}

/// Whether two zones have different offsets. Aliases of one zone are equal. A zone that is not installed counts as
/// different.
pub fn differ(one: &str, other: &str) -> bool {
    let unknown = |name: &str| wire::database::time_zone::needs_file(name) && TimeZone::from_posix_tz(name).is_err();
    let instants = instants();
    one != other && (unknown(one) || unknown(other) || offsets(one, &instants) != offsets(other, &instants))
}

pub fn facts() -> ZoneFacts {
    let installed = installed(Path::new(ZONEINFO));
    let instants = instants();
    let linked = fs::read_link(LOCALTIME).ok().and_then(|to| Some(to.to_str()?.split_once("zoneinfo/")?.1.to_owned()));
    let named = linked.or_else(|| Some(fs::read_to_string("/etc/timezone").ok()?.trim().to_owned()));
    // /etc/localtime is often a copy, and /etc/timezone out of date.
    let host = identify(&offsets(LOCALTIME, &instants), &instants, named.iter().chain(&installed));
    let server = pinned_zone().unwrap_or_else(|| {
        // The host's zone may have been changed since the server started.
        let configured = configured(&host);
        let observed = server_offsets(&instants).unwrap_or_else(|| offsets(&configured, &instants));
        identify(&observed, &instants, [&configured, &host].into_iter().chain(&installed))
    });
    let zone = |name: String| Zone { offsets: offsets(&name, &instants[instants.len().saturating_sub(12)..]), name };
    ZoneFacts { host: zone(host), server: zone(server), installed }
}

/// The zone in which a server without [`DROP_IN`] starts.
fn configured(host: &str) -> String {
    let properties =
        command::run("systemctl", &["show", "-p", "Environment,RootDirectory", UNIT], command::DEFAULT_TIMEOUT);
    let properties = properties.map(|output| output.stdout).unwrap_or_default();
    let unit_zone =
        properties.split_whitespace().find_map(|field| field.trim_start_matches("Environment=").strip_prefix("TZ="));
    // A unit that predates the drop-in cannot see the zone files if it runs in an image.
    let linked = fs::canonicalize(LOCALTIME).is_ok_and(|path| path.starts_with(ZONEINFO));
    let lacks_zone_files =
        properties.contains("RootDirectory=/") && unit_zone.map_or(linked, wire::database::time_zone::needs_file);
    if lacks_zone_files { UTC } else { unit_zone.unwrap_or(host) }.to_owned()
}

fn installed(directory: &Path) -> BTreeSet<String> {
    let mut names = BTreeSet::new();
    for entry in fs::read_dir(directory).into_iter().flatten().flatten() {
        let name = entry.file_name().to_string_lossy().into_owned();
        // Lower-case entries are tables, and duplicates such as `posix`.
        if !name.starts_with(char::is_uppercase) {
            continue;
        }
        if entry.file_type().is_ok_and(|kind| kind.is_dir()) {
            names.extend(installed(&entry.path()).iter().map(|child| format!("{name}/{child}")));
        } else {
            names.insert(name);
        }
    }
    names
}

/// The middle of each month from 1970 to the end of this year. TIMESTAMP columns depend on past offsets too.
fn instants() -> Vec<i64> {
    let years = i64::from(OffsetDateTime::now_utc().year().clamp(1970, 2037) - 1969);
    (0..years * 12).map(|month| month * MONTH_S + MONTH_S / 2).collect()
}

/// The zone's UTC offsets at these instants. Like the C library, treats an unknown zone as UTC.
fn offsets(name: &str, instants: &[i64]) -> Vec<i32> {
    let zone = TimeZone::from_posix_tz(name).unwrap_or_else(|_| TimeZone::utc());
    instants.iter().map(|at| zone.find_local_time_type(*at).map_or(0, |local| local.ut_offset())).collect()
}

fn server_offsets(instants: &[i64]) -> Option<Vec<i32>> {
    let offset = |at: &i64| format!("TIMESTAMPDIFF(SECOND, '1970-01-01', FROM_UNIXTIME({at})) - {at}");
    let list = instants.iter().map(offset).collect::<Vec<_>>().join(", ");
    let query = format!("SET STATEMENT time_zone = 'SYSTEM' FOR SELECT CONCAT_WS(' ', {list})");
    let row: String = Session::open(2 * PROBE_TIMEOUT).ok()?.first(&query).ok()??;
    row.split(' ').map(|offset| offset.parse().ok()).collect()
}

/// The first candidate with exactly these offsets. After a tzdata update there may be none: the result is then the
/// closest one that agrees on the last twelve months, or else a fixed offset.
fn identify<'n>(observed: &[i32], instants: &[i64], candidates: impl Iterator<Item = &'n String>) -> String {
    if observed.iter().all(|offset| *offset == 0) {
        return UTC.to_owned();
    }
    let recent = &observed[observed.len().saturating_sub(12)..];
    let mut close = Vec::new();
    // Skip paths such as `:/etc/localtime`, which would change with the host's zone.
    for name in candidates.filter(|name| !name.starts_with([':', '/'])) {
        let offsets = offsets(name, instants);
        if offsets == observed {
            return name.trim_start_matches("posix/").to_owned();
        }
        if offsets.ends_with(recent) {
            close.push((offsets.iter().zip(observed).filter(|(a, b)| a != b).count(), name));
        }
    }
    close.into_iter().min_by_key(|(differences, _)| *differences).map_or_else(
        || {
            let month = usize::from(u8::from(OffsetDateTime::now_utc().month()));
            let minutes = recent.get(month - 1).map_or(0, |seconds| seconds / 60);
            format!("LOC{}{}:{:02}", if minutes > 0 { '-' } else { '+' }, minutes.abs() / 60, minutes.abs() % 60)
        },
        |(_, name)| name.clone(),
    )
}

/// Reports the server's UTC offsets in January and July. Never fails: other probes report an unresponsive server.
pub fn probe() -> ProbeResult {
    let year = OffsetDateTime::now_utc().year();
    let [january, july] = ["01", "07"].map(|month| {
        let at = format!("TIMESTAMP '{year}-{month}-15 12:00:00'");
        format!("TIME_FORMAT(TIMEDIFF(CONVERT_TZ({at}, '+00:00', @@GLOBAL.time_zone), {at}), '%H:%i')")
    });
    let query = format!("SELECT CONCAT_WS(' ', {january}, {july})");
    let Ok(Some(row)) = Session::open(PROBE_TIMEOUT).and_then(|mut session| session.first::<String>(&query)) else {
        return ProbeResult::passed();
    };
    let mut offsets: Vec<_> = row.split(' ').map(|offset| format!("UTC+{offset}").replace("+-", "-")).collect();
    offsets.dedup();
    ProbeResult::passed().with_reading(OFFSETS, offsets.join("/"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn zones_are_compared_by_their_offsets() {
        assert!(differ("CST-8", UTC));
        assert!(differ("Not/Installed", UTC));
        assert!(!differ("CST-8", "HKT-8"));
        assert!(!differ("Etc/UTC", UTC));
    }

    #[test]
    fn a_zone_is_identified_by_its_offsets() {
        let instants = instants();
        let names = ["AAA-1", "AAA-1BBB,M3.5.0,M10.5.0/3", "CCC-8"].map(str::to_owned);
        let identified = |observed: &[i32]| identify(observed, &instants, names.iter());
        for name in &names {
            let mut observed = offsets(name, &instants);
            assert_eq!(identified(&observed), *name);
            observed[0] += 3600;
            assert_eq!(identified(&observed), *name, "after a correction of past offsets");
        }
        assert_eq!(identified(&offsets("No/Where", &instants)), UTC);
        assert_eq!(identified(&offsets("DDD-5:45", &instants)), "LOC-5:45");
    }
}
