//! Finds edits of the cluster file other than host names and addresses. They are refused, because the plan that renames
//! or readdresses hosts cannot show their effect.

use model::Cluster;
use serde_json::Value;
use wire::host_move::HostMove;

use super::addresses::AddressChanges;

/// The path of the first other difference between the applied file and `after`.
pub(super) fn other_change(applied: &str, after: &Cluster, moves: &[HostMove]) -> Option<String> {
    let rename = |text: String, host: &HostMove| {
        model::edit::with_successor(&text, &host.former_name, &host.name, host.former_address)
    };
    let renamed = moves.iter().filter(|host| host.is_renamed()).try_fold(applied.to_owned(), rename);
    let Some(mut expected) = renamed.and_then(|text| model::parse(&text).ok()) else { return Some("hosts".to_owned()) };
    let changes = AddressChanges::adopt(&mut expected, after);
    let [expected, after] = [&expected, after].map(|cluster| serde_json::to_value(cluster).unwrap_or_default());
    difference(&expected, &after, &changes).map(|path| path.trim_start_matches('.').to_owned())
}

fn difference(before: &Value, after: &Value, changes: &AddressChanges) -> Option<String> {
    match (before, after) {
        (Value::Object(old), Value::Object(new)) => {
            let mut keys = old.keys().chain(new.keys());
            keys.find_map(|key| Some(format!(".{key}{}", difference(&before[key], &after[key], changes)?)))
        }
        (Value::Array(old), Value::Array(new)) if old.len() == new.len() => {
            let mut pairs = old.iter().zip(new).enumerate();
            pairs.find_map(|(index, (old, new))| Some(format!("[{index}]{}", difference(old, new, changes)?)))
        }
        (Value::String(old), Value::String(new)) => (!changes.are_equivalent(old, new)).then(String::new),
        _ => (before != after).then(String::new),
    }
}
