//! Validation of the platform: its kind and version, its hosts, and its database if it needs one.

use super::Findings;
use super::fields::report_unknown;
use super::hosts::CheckedHost;
use crate::capability::Capability;
use crate::platform::{InstallationMedia, Platform, PlatformKind};
use crate::types::Role;
use crate::yaml::At;
use crate::{codes, raw};

pub(super) fn check(spec: &raw::Spec, hosts: &[CheckedHost<'_>], found: &mut Findings) -> Option<Platform> {
    let at = spec.platform.as_ref()?;
    let kind_name = &at.value.kind;
    let Some(kind) = PlatformKind::from_name(&kind_name.value) else {
        let expected: Vec<&str> = PlatformKind::ALL.into_iter().map(PlatformKind::as_str).collect();
        report_unknown(codes::UNKNOWN_PLATFORM, "kind", kind_name, &expected, found);
        return None;
    };
    let control = hosts.iter().any(|h| h.roles.contains(&Role::Control) || h.has_invalid_roles);
    if !control && !hosts.is_empty() {
        found.add(codes::PLATFORM_NO_CONTROL.at(kind_name.span).arg("kind", kind.as_str()));
    }
    // A database built into the platform is declared as a service, so that the file states where it runs.
    let has_database_service = spec.services.iter().any(is_database);
    let version = at.value.version.as_ref().and_then(|v| version(kind, v, found));
    let patch = at.value.version.as_ref().and_then(|v| v.value.split('.').nth(2)?.parse().ok());
    let platform = Platform { kind, version, patch };
    // Whether Rancher needs a database depends on its version, which is reported separately if invalid.
    let undecided = kind == PlatformKind::Rancher && at.value.version.is_some() && version.is_none();
    if platform.uses_database() && !undecided && spec.database.is_none() && !has_database_service {
        found.add(codes::PLATFORM_NO_DATABASE.at(kind_name.span).arg("kind", kind.as_str()));
    }
    if kind == PlatformKind::Rainbond && version == Some((5, 1)) && has_single_host_database(spec, hosts) {
        let finding = codes::PLATFORM_DATABASE_ALONE.at(kind_name.span);
        found.add(finding.arg("kind", kind.as_str()).arg("version", "5.1"));
    }
    if platform.is_installed_by_grctl() {
        super::quorum::check_rainbond_5_1_limit(hosts, found);
    }
    Some(platform)
}

pub(super) fn offline(spec: &raw::Spec, found: &mut Findings) -> Option<InstallationMedia> {
    let platform = &spec.platform.as_ref()?.value;
    let at = platform.offline.as_ref()?;
    if PlatformKind::from_name(&platform.kind.value)? != PlatformKind::Dce {
        found.add(codes::PLATFORM_OFFLINE.at(at.span).arg("kind", &platform.kind.value));
    }
    let mut path = |key: &str, at: &At<String>| {
        if !at.value.starts_with('/') || at.value.contains(|c: char| c.is_control() || c == '\\') {
            found.add(codes::PLATFORM_PATH.at(at.span).arg("key", key));
        }
        at.value.clone()
    };
    let raw::Offline { directory, iso, packages } = &at.value;
    Some(InstallationMedia {
        directory: path("directory", directory),
        iso: path("iso", iso),
        packages: path("packages", packages),
    })
}

fn is_database(service: &raw::Service) -> bool {
    service.capability.as_ref().is_some_and(|at| at.value == Capability::Database.id())
}

/// Parses the major and minor version, and reports an unsupported one.
fn version(kind: PlatformKind, at: &At<String>, found: &mut Findings) -> Option<(u32, u32)> {
    let mut numbers = at.value.trim_start_matches('v').split('.').map(str::parse::<u32>);
    let version = match (numbers.next(), numbers.next(), numbers.all(|n| n.is_ok())) {
        (Some(Ok(major)), Some(Ok(minor)), true) => Some((major, minor)),
        _ => None,
    };
    // Only Rancher needs a known version: the rules for the other platforms also fit their later versions.
    let version = version.filter(|v| kind != PlatformKind::Rancher || matches!(v, (1, 6) | (2, 9..)));
    // The versions of DCE 5's installer begin with 0.
    let version = version.filter(|v| kind != PlatformKind::Dce || [0, 5].contains(&v.0));
    if version.is_none() {
        let expected = match kind {
            PlatformKind::Rancher => "1.6, 2.15",
            PlatformKind::Rainbond => "5.1, 5.17, 6.9",
            PlatformKind::Cloudpods => "3.11",
            PlatformKind::Kubernetes => "1.36.4",
            PlatformKind::Dce => "5.0",
        };
        let finding = codes::PLATFORM_VERSION.at(at.span).arg("kind", kind.as_str());
        found.add(finding.arg("version", &at.value).arg("expected", expected));
    }
    version
}

/// Whether a control plane on several hosts depends on a database that fails with a single host.
fn has_single_host_database(spec: &raw::Spec, hosts: &[CheckedHost<'_>]) -> bool {
    let has_several_control_hosts = hosts.iter().filter(|h| h.roles.contains(&Role::Control)).count() > 1;
    let single = spec.database.as_ref().is_some_and(|d| d.value.single.is_some());
    let built_in = spec.services.iter().filter(|s| is_database(s)).any(|s| {
        let host_count = s.hosts.as_ref().map_or(0, |h| h.value.len());
        let needs = s.needs.as_ref().map_or(1, |n| n.value);
        host_count > 0 && i64::try_from(host_count).is_ok_and(|host_count| host_count <= needs)
    });
    has_several_control_hosts && (single || (spec.database.is_none() && built_in))
}
