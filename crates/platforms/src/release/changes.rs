//! Changes elsewhere in the cluster that affect the platform.

use model::Cluster;
use secret::Secret;
use serde_json::json;
use wire::Note;

use super::job::{MONITOR_SECRET, confirmed_data_values, placeholder_secrets, release};

/// Whether the platform's Helm release must be updated after this secret has changed.
pub fn uses_secret(cluster: &Cluster, name: &str) -> bool {
    let mut changed = placeholder_secrets(cluster);
    changed.insert(name.to_owned(), Secret::new("changed".to_owned()));
    let differs = || release(cluster, &changed, &[]) != release(cluster, &placeholder_secrets(cluster), &[]);
    super::definition_of(cluster).is_some() && (name == MONITOR_SECRET || differs())
}

/// Whether this is the administrator's initial password. The platform would ignore a change to it.
pub fn is_administrator_secret(cluster: &Cluster, name: &str) -> bool {
    super::definition_of(cluster).is_some_and(|(definition, _)| definition.profile().admin_secret_name == name)
}

/// Refuses to point the platform to another database or storage class as a side effect of another setting.
///
/// Compares only the Helm values that Quorate generates. A value that the previous cluster file set explicitly may
/// never have been deployed, so the release job checks those.
pub(super) fn data_move_refusal(before: &Cluster, after: &Cluster) -> Option<Note> {
    let (profile, confirmed) = (super::definition_of(after)?.0.profile(), confirmed_data_values(after));
    let mut before = before.clone();
    let install = before.kubernetes.as_mut()?.install.as_mut()?;
    let mut values = json!(install.values);
    for (parent, key) in profile.data_value_pointers.iter().filter_map(|pointer| pointer.rsplit_once('/')) {
        values.pointer_mut(parent).and_then(|it| it.as_object_mut()).and_then(|map| map.remove(key));
    }
    install.values = serde_json::from_value(values).ok()?;
    let [old, new] = [&before, after].map(|cluster| release(cluster, &placeholder_secrets(cluster), &[]).ok());
    let (old, new) = old.zip(new).filter(|(old, new)| old.platform == new.platform)?;
    let moves = |pointer: &&&str| {
        old.values.pointer(pointer) != new.values.pointer(pointer) && !confirmed.iter().any(|it| it == **pointer)
    };
    let pointer = profile.data_value_pointers.iter().find(moves)?;
    let [from, to] = [old, new].map(|release| json!(release.values.pointer(pointer)));
    Some(Note::new("platform-data-moves").with("key", pointer[1..].replace('/', ".")).with("from", from).with("to", to))
}

#[cfg(test)]
mod tests {
    use model::Preset;

    use super::*;

    fn cloudpods(edits: &[(&str, &str)]) -> Cluster {
        let file =
            edits.iter().fold(model::preset(Preset::Cloudpods).to_owned(), |file, (from, to)| file.replace(from, to));
        model::parse(&file).unwrap()
    }

    #[test]
    fn a_new_database_address_must_be_confirmed() {
        let moved = ("vip: 10.88.0.101", "vip: 10.88.0.111");
        let key =
            |edits: &[_]| data_move_refusal(&cloudpods(&[]), &cloudpods(edits)).map(|note| note.args["key"].clone());
        assert_eq!(key(&[]), None);
        assert_eq!(key(&[moved]).as_deref(), Some("cluster.mysql.host"));
        assert_eq!(
            key(&[moved, ("install: {}", "install: { values: { cluster: { mysql: { host: 10.88.0.111 } } } }")]),
            None
        );
        assert_eq!(key(&[("storageClass: shared", "storageClass: other")]).as_deref(), Some("cluster.storageClass"));
        let mistyped = cloudpods(&[("install: {}", "install: { values: { cluster: { storageClass: shraed } } }")]);
        assert_eq!(confirmed_data_values(&mistyped), ["/cluster/storageClass"]);
        assert_eq!(data_move_refusal(&mistyped, &cloudpods(&[])), None);
        let pinned =
            cloudpods(&[("install: {}", "install: { values: { cluster: { mysql: { host: 10.88.0.101 } } } }")]);
        assert!(data_move_refusal(&pinned, &cloudpods(&[moved])).is_some());
    }

    #[test]
    fn only_platform_password_changes_update_the_helm_release() {
        let cluster = cloudpods(&[]);
        let names = [crate::installer_account(&cluster).unwrap(), MONITOR_SECRET, "console/password"];
        assert_eq!(names.map(|name| uses_secret(&cluster, name)), [true, true, false]);
        assert!(is_administrator_secret(&cluster, "platform/admin-password"));
    }
}
