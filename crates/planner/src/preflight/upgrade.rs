//! Checks that a change of an engine's version follows an upgrade path that the engine supports.

use std::collections::BTreeSet;

use components::{UpgradePath, version_numbers};
use model::{Cluster, HostName};
use wire::engines::Image;
use wire::{Facts, Note, query};

use crate::plan::Plan;

/// Looks up a package's version by its name.
pub type VersionLookup<'a> = &'a dyn Fn(&str) -> Option<String>;

/// Checks an upgrade from the `old` to the `new` versions. Returns warnings for the operator, or the refusal.
pub fn check_upgrade(cluster: &Cluster, old: VersionLookup<'_>, new: VersionLookup<'_>) -> Result<Vec<Note>, Note> {
    let with_data = components::all().iter().filter(|c| c.data_unit().is_some() && !c.hosts(cluster).is_empty());
    let (mut upgrades, mut notes) = (BTreeSet::new(), Vec::new());
    for engine in with_data.filter_map(|c| c.descriptor().engine) {
        let Some((old, new)) = old(engine.package).zip(new(engine.package)) else { continue };
        let Some((from, to)) = major_minor(&old).zip(major_minor(&new)).filter(|(from, to)| from != to) else {
            continue;
        };
        let note = |code| Note::new(code).with("package", engine.package).with("was", &old).with("now", &new);
        match engine.upgrade_path {
            _ if to < from => return Err(note("engines-older")),
            UpgradePath::OneMinor { .. } if to != (from.0, from.1 + 1) => return Err(note("engines-skip")),
            UpgradePath::NoStateTransfer => notes.push(note("engines-no-copies")),
            UpgradePath::OneMinor { min_patch_versions: as_of } => {
                let is_too_old =
                    |(major, minor, min_patch): &&(u32, u32, u32)| (*major, *minor) == from && patch(&old) < *min_patch;
                if let Some((major, minor, min_patch)) = as_of.iter().find(is_too_old) {
                    return Err(note("engines-patch-first").with("first", format!("{major}.{minor}.{min_patch}")));
                }
            }
            UpgradePath::Any => {}
        }
        upgrades.insert(format!("{} {}.{} → {}.{}", engine.package, from.0, from.1, to.0, to.1));
    }
    let upgrades = Vec::from_iter(upgrades).join(", ");
    notes.extend((!upgrades.is_empty()).then(|| Note::new("engines-no-way-back").with("engines", upgrades)));
    Ok(notes)
}

/// A refusal if the host's data, from any installation, was written by a newer engine than `version` returns.
pub fn newer_data_refusal(facts: &Facts, version: impl Fn(&str) -> Option<String>) -> Option<Note> {
    components::all().iter().filter_map(|c| c.descriptor().engine).find_map(|engine| {
        let recorded = engine.version_files.iter().filter_map(|file| {
            let text = facts.get(&query::file(file))?.as_ref()?;
            Some((major_minor(text)?, text.trim().to_owned()))
        });
        let (from, data_version) = recorded.max()?;
        let new_version = version(engine.package)?;
        let refusal = || Note::new("preflight-data-newer").with("package", engine.package);
        (major_minor(&new_version)? < from).then(|| refusal().with("was", data_version).with("now", new_version))
    })
}

/// Applies [`check_upgrade`] to a plan's package upgrades. A refusal includes the first affected host.
pub fn check_plan_upgrades(cluster: &Cluster, plan: &Plan) -> Result<BTreeSet<Note>, (HostName, Note)> {
    let mut notes = BTreeSet::new();
    for step in &plan.steps {
        let version_change = |name: &str| {
            let change = step.changes.iter().find(|change| change.key.strip_prefix("package:") == Some(name))?;
            change.changes.iter().find(|aspect| aspect.aspect == "version")
        };
        let result = check_upgrade(cluster, &|name| Some(version_change(name)?.before.clone()), &|name| {
            Some(version_change(name)?.after.clone())
        });
        notes.extend(result.map_err(|note| (step.host.clone(), note))?);
    }
    Ok(notes)
}

/// Refuses an image that is not signed by the trusted key: `wanted` from the cluster file, or else the signer of the
/// current image.
pub fn signer_refusal(before: Option<&Image>, wanted: Option<&str>, new: &Image) -> Option<Note> {
    let signer = new.signer.as_deref();
    let (code, wanted) = match (wanted, before.and_then(|before| before.signer.as_deref())) {
        (Some(wanted), _) => ("engines-signer-wrong", wanted),
        (None, Some(before)) => ("engines-signer-other", before),
        (None, None) => return None,
    };
    let signed_by = signer.unwrap_or("nobody");
    (signer != Some(wanted)).then(|| Note::new(code).with("signer", signed_by).with("wanted", wanted))
}

/// Major and minor of a package's version, such as `1:10.11.19-0+deb12u1`.
pub(super) fn major_minor(version: &str) -> Option<(u32, u32)> {
    let mut numbers = version_numbers(version);
    Some((numbers.next()?, numbers.next()?))
}

/// The patch number of a package's version, or 0.
pub(super) fn patch(version: &str) -> u32 {
    version_numbers(version).nth(2).unwrap_or(0)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn downgrades_are_refused_and_etcd_upgrades_one_minor_version_at_a_time() {
        let evaluate = |mode: &str, from: [&str; 2], to: [&str; 2]| {
            let cluster = model::parse(&model::preset(model::Preset::ThreeNode).replace("galera: {}", mode)).unwrap();
            let version_of =
                |versions: [&str; 2], name: &str| Some(versions[usize::from(name == "mariadb-server")].to_owned());
            let summary = |note: Note| {
                format!("{} {}", note.code, note.args.get("package").or(note.args.get("engines")).unwrap())
            };
            check_upgrade(&cluster, &|name| version_of(from, name), &|name| version_of(to, name))
                .map(|notes| notes.into_iter().map(summary).collect::<Vec<_>>())
                .map_err(summary)
        };
        let replicated = |from, to| evaluate("replication: {}", from, to);
        let (old, new) = (["3.4.23-4+b4", "1:10.11.19"], ["3.5.16-4", "1:11.8.3"]);
        let irreversible = "engines-no-way-back etcd-server 3.4 → 3.5, mariadb-server 10.11 → 11.8";
        assert_eq!(replicated(old, new).unwrap(), [irreversible]);
        assert_eq!(evaluate("galera: {}", old, new).unwrap(), ["engines-no-copies mariadb-server", irreversible]);
        assert_eq!(replicated(old, ["3.4.37", "1:10.11.20"]).unwrap(), [""; 0]);
        assert_eq!(replicated(new, new).unwrap(), [""; 0]);
        assert_eq!(replicated(new, old).unwrap_err(), "engines-older etcd-server");
        assert_eq!(replicated(new, ["3.5.1", "1:10.11.19"]).unwrap_err(), "engines-older mariadb-server");
        assert_eq!(replicated(old, ["3.6.1", "1:10.11.19"]).unwrap_err(), "engines-skip etcd-server");
        assert_eq!(replicated(new, ["3.6.1", new[1]]).unwrap_err(), "engines-patch-first etcd-server");
        assert!(replicated(["3.5.32-1", new[1]], ["3.6.1", new[1]]).is_ok());
    }

    #[test]
    fn an_image_must_be_signed_by_the_trusted_key() {
        let signed_by = |key: Option<&str>| Image { signer: key.map(str::to_owned), ..Image::default() };
        let evaluate = |before: Option<&Image>, wanted, new| {
            signer_refusal(before, wanted, &signed_by(new)).map(|note| note.to_string())
        };
        let (ours, unsigned) = (signed_by(Some("ours")), signed_by(None));
        for (before, wanted, new) in [
            (None, None, None),
            (None, None, Some("anybody")),
            (Some(&unsigned), None, Some("anybody")),
            (Some(&ours), None, Some("ours")),
            (Some(&ours), Some("new"), Some("new")),
        ] {
            assert_eq!(evaluate(before, wanted, new), None);
        }
        let refused = |code| Some(format!("{code} signer=nobody wanted=ours"));
        assert_eq!(evaluate(Some(&ours), None, None), refused("engines-signer-other"));
        assert_eq!(evaluate(None, Some("ours"), None), refused("engines-signer-wrong"));
    }

    #[test]
    fn major_and_minor_are_parsed_from_package_versions() {
        let versions = ["1:10.11.19-0+deb12u1", "3.4.23-4+b4", "3.3.25+dfsg-7ubuntu0.22.04.2", "3", "git"];
        assert_eq!(versions.map(major_minor), [Some((10, 11)), Some((3, 4)), Some((3, 3)), None, None]);
    }
}
