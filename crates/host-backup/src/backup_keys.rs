//! Finds the key that decrypts a backup, and the owner of older backups that have no cluster identity.

use std::io::Read;

use backup::BackupName;
use backup::encryption::{self, EncryptionError};
use host_system::Error;
use secret::Secret;
use wire::Note;
use wire::backup::BackupRecord;

use super::context::Context;
use super::encrypted_objects::encryption_error;

/// Finds the key in `keys` that decrypts this backup.
pub(super) fn find_backup_key(context: &Context, name: &BackupName, keys: &Secret) -> Result<Secret, Error> {
    // Report an invalid key as invalid, not as the wrong key.
    encryption::recipient(keys).map_err(|_| Error::Noted(Note::new("backup-identity")))?;
    require_key(context, &name.to_string(), &name.object_name("age"), keys)
}

/// Finds the key in `keys` that decrypts the object of a backup of any kind.
pub(super) fn require_key(context: &Context, name: &str, object: &str, keys: &Secret) -> Result<Secret, Error> {
    let head = read_header(context, object)?;
    encryption::find_decryption_key(&head, keys).ok_or_else(|| match encryption::is_header_damaged(&head, keys) {
        true => encryption_error(context, object, EncryptionError::Tampered),
        false => Error::Noted(Note::new("backup-other-key").with("backup", name).with("target", &context.target)),
    })
}

/// Like [`find_backup_key`], for any object, such as a binary log from before a key rotation. `None` if no key fits.
pub(super) fn find_object_key(context: &Context, object: &str, keys: &Secret) -> Result<Option<Secret>, Error> {
    Ok(encryption::find_decryption_key(&read_header(context, object)?, keys))
}

fn read_header(context: &Context, object: &str) -> Result<Vec<u8>, Error> {
    let mut head = Vec::new();
    let object = context.target.read(object)?;
    object.take(encryption::HEADER_BYTES).read_to_end(&mut head).map_err(|e| context.target.wrap_error(&e))?;
    Ok(head)
}

/// Adds this cluster's identity to backups that predate identities. Each cluster had its own key then, so the key
/// proves ownership, unless this cluster has inherited it from an earlier one.
pub(super) fn adopt_legacy_backups(context: &Context, identity: &Secret) -> Result<(), Error> {
    let Some(cluster) = context.credentials.cluster.as_ref().filter(|_| !context.credentials.inherited) else {
        return Ok(());
    };
    for listed in context.backups()?.into_iter().filter(|b| b.record.cluster.is_none()) {
        let Some(name) = BackupName::parse(&listed.record.name) else { continue };
        if find_object_key(context, &name.object_name("age"), identity)?.is_some() {
            let record = BackupRecord { cluster: Some(cluster.clone()), ..listed.record };
            context.put_json(&name.object_name("json"), &record)?;
        }
    }
    Ok(())
}
