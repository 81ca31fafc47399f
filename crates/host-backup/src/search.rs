//! Searches the archived binary logs for destructive statements. The logs are decrypted as a stream, and never stored.

use std::io::ErrorKind;

use backup::encryption::{self, EncryptionError};
use backup::search::Search;
use host_system::Error;
use secret::Secret;
use wire::Note;
use wire::backup::{SearchFilter, SearchResult};

use super::context::Context;
use super::progress::{self, ProgressWriter};
use super::{backup_keys, encrypted_objects, ship};

/// Stops early once `is_abandoned` reports that the CLI has disconnected.
pub(super) fn search(
    context: &Context,
    filter: &SearchFilter,
    keys: &Secret,
    is_abandoned: &dyn Fn() -> bool,
) -> Result<SearchResult, Error> {
    // The statement may be in the server's current log, which a restore would have to archive too.
    progress::start_stage("ship");
    let archive_error = ship::ship(context).err().map(|error| error.note());
    let (backups, logs) = (context.backups()?, context.binlogs()?);
    progress::start_stage("search");
    let mut search = Search::new(filter, context.ownership(false));
    let mut unreadable = Vec::new();
    for log in Search::order(&logs) {
        if !search.needs(log) || is_abandoned() {
            break;
        }
        let object = log.object_name();
        let Some(identity) = backup_keys::find_object_key(context, &object, keys)? else {
            unreadable.push(Note::new("search-log-other-key").with("object", &object));
            continue;
        };
        let encrypted = context.target.read(&object)?;
        match search
            .scan(log, |to| encryption::decrypt(encrypted, &object, &identity, &mut ProgressWriter(to)).map(drop))
        {
            Ok(()) => {}
            Err(EncryptionError::Io(error)) if error.kind() == ErrorKind::InvalidData => {
                unreadable.push(Note::new("search-log-damaged").with("object", &object).with("error", error));
            }
            Err(EncryptionError::Tampered) => {
                unreadable.push(encrypted_objects::encryption_error(context, &object, EncryptionError::Tampered).note())
            }
            // The target has failed, and would fail for every other log too.
            Err(error) => return Err(encrypted_objects::encryption_error(context, &object, error)),
        }
    }
    Ok(SearchResult {
        unreadable: unreadable.len(),
        unreadable_error: unreadable.into_iter().next(),
        archive_error,
        ..search.finish(&backups, &logs)
    })
}
