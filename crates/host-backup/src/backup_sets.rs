//! The records of backup sets at the backup target. A set lists the backups that restore a platform together.

use backup::sets::{PREFIX, expired, object_name, parse_object_name};
use host_system::Error;
use wire::backup::BackupSet;

use super::context::Context;

/// Enough for the names of a few thousand schemas and accounts.
const MAX_RECORD_BYTES: u64 = 1 << 20;

/// All sets, oldest first.
pub(super) fn list(context: &Context) -> Result<Vec<BackupSet>, Error> {
    let mut sets = Vec::new();
    for object in context.target.list(PREFIX)? {
        let Some((name, cluster)) = parse_object_name(&object) else { continue };
        match serde_json::from_slice::<BackupSet>(&context.target.get(&object, MAX_RECORD_BYTES)?) {
            Ok(set) => {
                sets.push(BackupSet { name: name.to_owned(), of_another: cluster != context.cluster_id(), ..set })
            }
            Err(error) => tracing::warn!(%error, object, "skipping a damaged record of a backup set"),
        }
    }
    sets.sort_by_key(|set| set.taken_s);
    Ok(sets)
}

/// Stores a set's record and removes those of outdated sets. Their backups expire by their own retention.
pub(super) fn store(context: &Context, set: &BackupSet) -> Result<(), Error> {
    let bytes = serde_json::to_vec_pretty(set).map_err(|error| Error::Other(error.to_string()))?;
    context.target.put(&object_name(&set.name, context.cluster_id()), &bytes)?;
    let all = list(context)?;
    expired(&all, set.reason)
        .iter()
        .try_for_each(|old| context.target.remove(&object_name(&old.name, context.cluster_id())))
}

/// The names of the backups of one kind that belong to a set, which retention must keep.
pub(super) fn referenced_backups(
    context: &Context,
    name: fn(BackupSet) -> Option<String>,
) -> Result<Vec<String>, Error> {
    Ok(list(context)?.into_iter().filter_map(name).collect())
}
