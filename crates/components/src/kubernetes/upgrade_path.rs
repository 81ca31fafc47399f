//! Which version changes etcd and containerd allow, and which containerd versions each Kubernetes release supports.

use model::{Kubernetes, Version};
use wire::query::{self, Query, Versions};
use wire::upstream::Project;
use wire::{Facts, Note, code};

const ETCD_PACKAGE: &str = "etcd-server";
const CONTAINERD_PACKAGE: &str = super::image::CONTAINERD.name;
/// The oldest version that etcd's guide allows to upgrade to 3.6. Releases before 3.5.26 can hold two member lists, and
/// 3.6 uses the stale one.
const MIN_ETCD_FOR_3_6_UPGRADE: Version = Version(3, 5, 32);

/// The version that a host runs.
#[derive(Clone, Copy, Debug)]
pub(crate) struct InstalledVersion {
    version: Version,
    upstream: bool,
}

pub(super) fn packages() -> Query<Versions> {
    query::packages([CONTAINERD_PACKAGE, ETCD_PACKAGE].map(str::to_owned).into())
}

impl InstalledVersion {
    pub(crate) fn etcd(facts: &Facts) -> Option<Self> {
        Self::from_facts(facts, Project::Etcd, ETCD_PACKAGE)
    }

    pub(super) fn containerd(facts: &Facts) -> Option<Self> {
        Self::from_facts(facts, Project::Containerd, CONTAINERD_PACKAGE)
    }

    fn from_facts(facts: &Facts, project: Project, package: &str) -> Option<Self> {
        match facts.get(&query::kubernetes())?.upstream.get(&project) {
            Some(version) => Some(Self { version: Version::parse(version)?, upstream: true }),
            None => Some(Self {
                version: Version::from_package_version(facts.get(&packages())?.get(package)?)?,
                upstream: false,
            }),
        }
    }
}

/// Refuses to switch from an upstream release to the package, which is usually older and could not read the data.
fn refuse_return_to_package(
    project: Project,
    installed: impl IntoIterator<Item = InstalledVersion>,
) -> Result<Option<Note>, Note> {
    let note = |current: InstalledVersion| {
        Note::new("kubernetes-upstream-stays").with("project", project.name()).with("version", current.version)
    };
    installed.into_iter().find(|current| current.upstream).map(note).map_or(Ok(None), Err)
}

/// The announcement of a change of the Kubernetes etcd, or why it is refused. `members`: the reachable ones that have data.
pub(crate) fn check_etcd_change(
    wanted: Option<Version>,
    members: &[InstalledVersion],
    absent: &[&str],
) -> Result<Option<Note>, Note> {
    let Some(wanted) = wanted else { return refuse_return_to_package(Project::Etcd, members.iter().copied()) };
    // The cluster keeps the data format of its oldest member, so an unfinished upgrade can be reverted.
    let Some(oldest) = members.iter().map(|member| member.version).min() else { return Ok(None) };
    let refuse = |why: &str| {
        let note = Note::new("kubernetes-etcd-path").with("why", why).with("from", oldest).with("to", wanted);
        Err(note.with("first", MIN_ETCD_FOR_3_6_UPGRADE).with("hosts", absent.join(", ")))
    };
    let raises_minor = wanted.series() > oldest.series();
    if wanted.series() < oldest.series() {
        return refuse("back");
    }
    if wanted.series() > (oldest.0, oldest.1 + 1) {
        return refuse("jump");
    }
    if raises_minor && wanted.series() == (3, 6) && oldest < MIN_ETCD_FOR_3_6_UPGRADE {
        return refuse("patch");
    }
    if raises_minor && !absent.is_empty() {
        return refuse("absent");
    }
    let note = |from: Version| {
        let note = Note::new(code::PLAN_KUBERNETES_ETCD_VERSION).with("from", from).with("to", wanted);
        note.with("minor", if raises_minor { "yes" } else { "no" })
    };
    Ok(members.iter().map(|member| member.version).filter(|version| *version != wanted).min().map(note))
}

/// Like [`check_etcd_change`], for containerd on one node.
pub(super) fn check_containerd_change(
    wanted: Option<Version>,
    current: Option<InstalledVersion>,
) -> Result<Option<Note>, Note> {
    let Some(wanted) = wanted else { return refuse_return_to_package(Project::Containerd, current) };
    let Some(from) = current.map(|current| current.version).filter(|version| *version != wanted) else {
        return Ok(None);
    };
    let note = |code: &str| Note::new(code).with("from", from).with("to", wanted);
    // Version 2 migrates the metadata database.
    if wanted.0 < from.0 {
        return Err(note("kubernetes-containerd-back"));
    }
    // Supported: the next minor version, and the additional paths in containerd's release policy.
    let supported = match (from.series(), wanted.series()) {
        ((1, 6 | 7), (2, 0)) | ((1, 7), (2, 3)) => true,
        ((major, minor), to) => to == (major, minor) || to == (major, minor + 1),
    };
    Ok(Some(note("plan-kubernetes-containerd-version").with("supported", if supported { "yes" } else { "no" })))
}

/// A warning if containerd's table of supported Kubernetes versions excludes this combination. The table begins with
/// 1.32.
pub(super) fn unsupported_containerd(kubernetes: &Kubernetes, version: Version) -> Option<Note> {
    let oldest: &[Version] = match kubernetes.minor {
        ..32 => return None,
        32 => &[Version(1, 6, 36), Version(1, 7, 24), Version(2, 0, 1), Version(2, 1, 0)],
        33 => &[Version(1, 6, 36), Version(1, 7, 24), Version(2, 0, 4), Version(2, 1, 0)],
        34 => &[Version(1, 6, 39), Version(1, 7, 28), Version(2, 0, 6), Version(2, 1, 3)],
        35 => &[Version(1, 7, 28), Version(2, 1, 5), Version(2, 2, 0)],
        _ => &[Version(2, 2, 0)],
    };
    let listed = oldest.iter().any(|minimum| minimum.series() == version.series() && *minimum <= version);
    let newer = oldest.iter().all(|minimum| *minimum <= version);
    let note =
        Note::new("kubernetes-containerd-unsupported").with("version", kubernetes.version()).with("has", version);
    let supported: Vec<_> = oldest.iter().map(|minimum| format!("{minimum}+")).collect();
    (!listed && !newer).then(|| note.with("supported", supported.join(", ")))
}

/// Like [`unsupported_containerd`], for the version that a node will run.
pub(super) fn unsupported_containerd_on_node(
    kubernetes: &Kubernetes,
    current: Option<InstalledVersion>,
) -> Option<Note> {
    let wanted = kubernetes.upstream.runtime.map(|versions| versions.containerd);
    unsupported_containerd(kubernetes, wanted.or(current.map(|current| current.version))?)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Parses a version. Upstream releases begin with `v`; the others are packages.
    fn installed(text: &str) -> InstalledVersion {
        InstalledVersion {
            version: Version::from_package_version(text.trim_start_matches('v')).unwrap(),
            upstream: text.starts_with('v'),
        }
    }

    fn summarize(result: Result<Option<Note>, Note>, key: &str) -> String {
        match result {
            Ok(note) => note.map_or_else(String::new, |note| format!("{key}={}", note.args[key])),
            Err(note) => note.args.get("why").cloned().unwrap_or(note.code),
        }
    }

    #[test]
    fn etcd_upgrades_one_minor_version_at_a_time() {
        for (members, wanted, absent, expected) in [
            ("", "3.6.5", false, ""),
            ("3.4.23-4+b4", "", false, ""),
            ("3.4.23-4+b4", "3.5.30", false, "minor=yes"),
            ("3.4.23-4+b4", "3.5.30", true, "absent"),
            ("3.4.23-4+b4 v3.5.30", "3.6.5", false, "jump"),
            ("3.4.23-4+b4 v3.5.30", "", false, "kubernetes-upstream-stays"),
            ("3.5.16-4", "3.6.5", false, "patch"),
            ("3.5.16-4", "3.5.30", true, "minor=no"),
            ("v3.5.30", "3.5.30", false, ""),
            ("v3.5.31", "3.6.5", false, "patch"),
            ("v3.5.32", "3.6.5", false, "minor=yes"),
            ("v3.6.5 v3.5.30", "3.5.30", false, "minor=no"),
            ("v3.6.5 v3.6.5", "3.5.30", false, "back"),
        ] {
            let current: Vec<_> = members.split_whitespace().map(installed).collect();
            let result = check_etcd_change(Version::parse(wanted), &current, if absent { &["node3"] } else { &[] });
            assert_eq!(summarize(result, "minor"), expected, "{members} to {wanted}");
        }
    }

    #[test]
    fn containerd_upgrade_paths_are_checked_and_major_downgrades_refused() {
        for (current, wanted, expected) in [
            ("1.6.20~ds1-1", "", ""),
            ("1.6.20~ds1-1", "2.0.11", "supported=yes"),
            ("1.6.20~ds1-1", "2.1.9", "supported=no"),
            ("1.7.24~ds1-6", "2.3.4", "supported=yes"),
            ("v2.1.9", "2.1.9", ""),
            ("v2.1.9", "2.2.7", "supported=yes"),
            ("v2.2.7", "2.1.9", "supported=no"),
            ("v2.1.9", "1.7.33", "kubernetes-containerd-back"),
            ("v2.1.9", "", "kubernetes-upstream-stays"),
        ] {
            let result = check_containerd_change(Version::parse(wanted), Some(installed(current)));
            assert_eq!(summarize(result, "supported"), expected, "{current} to {wanted}");
        }
    }

    #[test]
    fn a_containerd_version_outside_the_support_table_causes_a_warning() {
        let example = model::parse(model::preset(model::Preset::Kubernetes)).unwrap().kubernetes.unwrap();
        assert_eq!(unsupported_containerd_on_node(&example, None), None);
        for (minor, version, warns) in [
            (30, "1.6.20", false),
            (34, "1.7.24", true),
            (34, "1.7.28", false),
            (35, "2.0.11", true),
            (35, "2.3.4", false),
            (37, "2.1.9", true),
        ] {
            let kubernetes = Kubernetes { minor, ..example.clone() };
            let warning = unsupported_containerd(&kubernetes, Version::parse(version).unwrap());
            assert_eq!(warning.is_some(), warns, "1.{minor} with {version}");
        }
    }
}
