//! Identifies a database server by its version strings, and checks it against a platform's documented requirements.
//!
//! Sources: Rainbond 5.1's high availability guide (MySQL 5.6 and 5.7), Rainbond 5.17's (MySQL 5.7 and 8.0), Rancher
//! 1.6's (MySQL or MariaDB 10.2; its driver is older than MySQL 8.0's authentication plugin), Cloudpods' (the
//! distribution's MariaDB, on CentOS 7 version 5.5).

use model::{Platform, PlatformKind};

/// The product family of a server.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Family {
    /// MySQL and its derivatives, such as Percona Server and Aurora.
    MySql,
    MariaDb,
    /// Another product that speaks MySQL's protocol.
    Compatible(&'static str),
}

/// The product and version that a server reports.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Server {
    pub family: Family,
    pub version: (u32, u32),
}

/// Whether a platform's documentation allows a server.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Support {
    Allowed,
    /// The documentation does not mention the server. The string lists the documented servers.
    Undocumented(&'static str),
    /// The server is known not to work, or the documentation excludes it. The string lists the documented servers.
    Refused(&'static str),
    /// Depends on the platform's version, which the cluster file does not specify.
    DependsOnVersion,
}

/// Products that report a MySQL version, with the substring that identifies each.
const COMPATIBLE_PRODUCTS: [(&str, &str); 5] = [
    ("tidb", "TiDB"),
    ("oceanbase", "OceanBase"),
    ("vitess", "Vitess"),
    ("singlestore", "SingleStore"),
    ("doris", "Doris"),
];
/// MariaDB before 11 prefixes its version with this, because replication clients would treat 10 as older than 5.
const MARIADB_PREFIX: &str = "5.5.5-";

impl Server {
    /// Parses `@@version` and `@@version_comment`; `None` if the version does not begin with numbers.
    pub fn parse(version: &str, comment: &str) -> Option<Self> {
        let text = format!("{version} {comment}").to_ascii_lowercase();
        let family = match COMPATIBLE_PRODUCTS.iter().find(|(marker, _)| text.contains(marker)) {
            Some((_, name)) => Family::Compatible(name),
            None if version.to_ascii_lowercase().contains("mariadb") => Family::MariaDb,
            None if version.starts_with(MARIADB_PREFIX) || comment.to_ascii_lowercase().contains("mariadb") => {
                Family::MariaDb
            }
            None => Family::MySql,
        };
        let rest = match version.strip_prefix(MARIADB_PREFIX) {
            Some(rest) if family == Family::MariaDb => rest,
            _ => version,
        };
        let mut numbers = rest.split(|c: char| !c.is_ascii_digit()).map(str::parse::<u32>);
        match (numbers.next(), numbers.next()) {
            (Some(Ok(major)), Some(Ok(minor))) => Some(Self { family, version: (major, minor) }),
            _ => None,
        }
    }
}

pub fn platform_support(platform: Option<Platform>, server: Server) -> Support {
    use Family::{Compatible, MariaDb, MySql};
    use Support::{Allowed, DependsOnVersion, Refused, Undocumented};
    /// The default without a documented requirement: versions that have utf8mb4 and are not long obsolete.
    const DEFAULT_SERVERS: &str = "MySQL 5.6+, MariaDB 10+";
    const MYSQL_5_6_OR_5_7: &str = "MySQL 5.6, 5.7";
    const MYSQL_5_7_OR_8_0: &str = "MySQL 5.7, 8.0";
    const RANCHER: &str = "MySQL 5.6, 5.7, MariaDB 10";
    const CLOUDPODS: &str = "MariaDB 5.5+, MySQL 5.7, 8.0";
    let Server { family, version } = server;
    // Rancher 2 does not use the database.
    let kind = platform.filter(|p| !p.is_rancher_2()).map(|p| p.kind);
    let profile = platform.and_then(|p| p.version);
    match (kind, family) {
        (Some(PlatformKind::Rainbond), MySql) => {
            // The requirements of the versions between the two guides are undocumented.
            let (old, new) = (profile == Some((5, 1)), profile.is_some_and(|v| v >= (5, 17)));
            match version {
                (5, 7) => Allowed,
                (5, 6) if old => Allowed,
                (8, 0) if new => Allowed,
                (5, 6) | (8, 0) if !old && !new => DependsOnVersion,
                // Rainbond 6 ships MySQL 8.0, and does not exclude later versions.
                (8.., _) if platform.is_some_and(Platform::is_rainbond_6) => Undocumented(MYSQL_5_7_OR_8_0),
                _ if old => Refused(MYSQL_5_6_OR_5_7),
                _ if new => Refused(MYSQL_5_7_OR_8_0),
                _ => Refused("MySQL 5.6, 5.7, 8.0"),
            }
        }
        // Rainbond 6 does not document MariaDB 10.11, but the combination has been tested.
        (_, MariaDb) if platform.is_some_and(Platform::is_rainbond_6) && version == (10, 11) => Allowed,
        (Some(PlatformKind::Rainbond), MariaDb | Compatible(_)) => {
            Undocumented(if profile == Some((5, 1)) { MYSQL_5_6_OR_5_7 } else { MYSQL_5_7_OR_8_0 })
        }
        (Some(PlatformKind::Rancher), MySql) if version.0 >= 8 => Refused(RANCHER),
        (Some(PlatformKind::Rancher), MySql) if version >= (5, 6) => Allowed,
        (Some(PlatformKind::Rancher), MariaDb) if version.0 == 10 => Allowed,
        (Some(PlatformKind::Rancher), MySql) => Refused(RANCHER),
        (Some(PlatformKind::Rancher), _) => Undocumented(RANCHER),
        (Some(PlatformKind::Cloudpods), MariaDb) if version >= (5, 5) => Allowed,
        (Some(PlatformKind::Cloudpods), MySql) if [(5, 7), (8, 0)].contains(&version) => Allowed,
        (Some(PlatformKind::Cloudpods), _) => Undocumented(CLOUDPODS),
        (Some(PlatformKind::Kubernetes | PlatformKind::Dce) | None, MySql) if version >= (5, 6) => Allowed,
        (Some(PlatformKind::Kubernetes | PlatformKind::Dce) | None, MariaDb) if version.0 >= 10 => Allowed,
        (Some(PlatformKind::Kubernetes | PlatformKind::Dce) | None, MySql | MariaDb) => Refused(DEFAULT_SERVERS),
        (Some(PlatformKind::Kubernetes | PlatformKind::Dce) | None, Compatible(_)) => Undocumented(DEFAULT_SERVERS),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn servers_are_identified_by_their_version_strings() {
        use Family::{Compatible, MariaDb, MySql};
        let cases = [
            ("5.5.5-10.11.6-MariaDB-0+deb12u1", "Debian 12", MariaDb, (10, 11)),
            ("10.11.6-MariaDB-log", "mariadb.org binary distribution", MariaDb, (10, 11)),
            ("11.4.2-MariaDB", "", MariaDb, (11, 4)),
            ("5.5.68-MariaDB", "MariaDB Server", MariaDb, (5, 5)),
            ("8.0.36", "MySQL Community Server - GPL", MySql, (8, 0)),
            ("8.0.36-0ubuntu0.22.04.1", "(Ubuntu)", MySql, (8, 0)),
            ("5.7.44-log", "MySQL Community Server (GPL)", MySql, (5, 7)),
            ("5.7.44-48-57-log", "Percona XtraDB Cluster (GPL)", MySql, (5, 7)),
            ("8.0.36-28", "Percona Server (GPL), Release 28", MySql, (8, 0)),
            ("8.0.mysql_aurora.3.04.0", "", MySql, (8, 0)),
            ("5.6.16-log", "Source distribution", MySql, (5, 6)),
            ("8.4.0", "MySQL Community Server - GPL", MySql, (8, 4)),
            ("5.7.25-TiDB-v6.5.0", "TiDB Server", Compatible("TiDB"), (5, 7)),
            ("8.0.11-TiDB-v7.5.0", "TiDB Server", Compatible("TiDB"), (8, 0)),
            ("5.7.25-OceanBase-v4.2.1.0", "OceanBase", Compatible("OceanBase"), (5, 7)),
            ("8.0.30-Vitess", "", Compatible("Vitess"), (8, 0)),
        ];
        for (version, comment, family, numbers) in cases {
            assert_eq!(Server::parse(version, comment), Some(Server { family, version: numbers }), "{version}");
        }
        assert_eq!(Server::parse("", ""), None);
        assert_eq!(Server::parse("unknown", "x"), None);
    }

    #[test]
    fn each_platform_allows_its_documented_servers() {
        use PlatformKind::{Cloudpods, Kubernetes, Rainbond, Rancher};
        let support_of = |platform: Option<(PlatformKind, Option<(u32, u32)>)>, version: &str| {
            let platform = platform.map(|(kind, version)| Platform { kind, version, patch: None });
            match platform_support(platform, Server::parse(version, "").unwrap()) {
                Support::Allowed => "allowed",
                Support::Undocumented(_) => "unnamed",
                Support::Refused(_) => "refused",
                Support::DependsOnVersion => "depends",
            }
        };
        let servers = [
            "5.5.60",
            "5.6.50",
            "5.7.44",
            "8.0.36",
            "8.4.0",
            "5.5.68-MariaDB",
            "10.11.6-MariaDB",
            "11.4.2-MariaDB",
            "8.0.11-TiDB-v7",
        ];
        let row = |platform| servers.map(|s| support_of(platform, s)).join(" ");
        let expected = [
            (Some((Rainbond, Some((5, 1)))), "refused allowed allowed refused refused unnamed unnamed unnamed unnamed"),
            (
                Some((Rainbond, Some((5, 17)))),
                "refused refused allowed allowed refused unnamed unnamed unnamed unnamed",
            ),
            (Some((Rainbond, None)), "refused depends allowed depends refused unnamed unnamed unnamed unnamed"),
            (Some((Rainbond, Some((5, 8)))), "refused depends allowed depends refused unnamed unnamed unnamed unnamed"),
            (Some((Rancher, Some((1, 6)))), "refused allowed allowed refused refused unnamed allowed unnamed unnamed"),
            (Some((Rainbond, Some((6, 9)))), "refused refused allowed allowed unnamed unnamed allowed unnamed unnamed"),
            (Some((Rancher, Some((2, 15)))), "refused allowed allowed allowed allowed refused allowed allowed unnamed"),
            (Some((Cloudpods, None)), "unnamed unnamed allowed allowed unnamed allowed allowed allowed unnamed"),
            (Some((Kubernetes, None)), "refused allowed allowed allowed allowed refused allowed allowed unnamed"),
            (None, "refused allowed allowed allowed allowed refused allowed allowed unnamed"),
        ];
        for (platform, verdicts) in expected {
            assert_eq!(row(platform), verdicts, "{platform:?}");
        }
    }
}
