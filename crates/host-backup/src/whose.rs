//! Which key opens a backup, and whose backups of older versions are, which do not say so.

use std::io::Read;

use backup::{BackupName, seal};
use host_system::Error;
use secret::Secret;
use wire::Note;
use wire::backup::BackupRecord;

use super::context::Context;

/// Of the operator's keys the one that opens this backup.
pub(super) fn opener(context: &Context, name: &BackupName, keys: &Secret) -> Result<Secret, Error> {
    // What is no key at all is said to be none.
    seal::recipient(keys).map_err(|_| Error::Noted(Note::new("backup-identity")))?;
    opener_of(context, &name.object("age"), keys)?.ok_or_else(|| {
        let note = Note::new("backup-other-key").with("backup", name);
        Error::Noted(note.with("target", context.target.to_string()))
    })
}

/// The same for any object, such as a binary log: the cluster may have had another key then. `None`: none of these.
pub(super) fn opener_of(context: &Context, object: &str, keys: &Secret) -> Result<Option<Secret>, Error> {
    Ok(seal::opener(&head(context, object)?, keys))
}

fn head(context: &Context, object: &str) -> Result<Vec<u8>, Error> {
    let mut head = Vec::new();
    let object = context.target.read(object)?;
    object.take(seal::HEAD).read_to_end(&mut head).map_err(|e| context.target.failed(&e))?;
    Ok(head)
}

/// Gives this cluster's identity to backups from before there were any. Each cluster had a key of its own then, so the
/// key is the proof; not where this cluster took an earlier one's key over.
pub(super) fn adopt(context: &Context, identity: &Secret) -> Result<(), Error> {
    let Some(cluster) = context.credentials.cluster.as_ref().filter(|_| !context.credentials.inherited) else {
        return Ok(());
    };
    for listed in context.backups()?.into_iter().filter(|b| b.record.cluster.is_none()) {
        let Some(name) = BackupName::parse(&listed.record.name) else { continue };
        if opener_of(context, &name.object("age"), identity)?.is_some() {
            let record = BackupRecord { cluster: Some(cluster.clone()), ..listed.record };
            let bytes = serde_json::to_vec_pretty(&record).map_err(|e| Error::Damaged(e.to_string()))?;
            context.target.put(&name.object("json"), &bytes)?;
        }
    }
    Ok(())
}
