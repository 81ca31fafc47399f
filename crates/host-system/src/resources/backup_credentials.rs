//! The secrets of a backup host. They are compared but never shown, and old secrets are not saved when they are
//! replaced.

use std::fs;
use std::path::Path;

use wire::Difference;
use wire::backup::Credentials;

use super::{change, file, from_changes};
use crate::Error;
use crate::store::{self, OriginalState, Store};

const MODE: u32 = 0o600;

fn to_json(credentials: Option<&Credentials>) -> Result<String, Error> {
    let credentials =
        credentials.ok_or_else(|| Error::Other("the step is missing the secrets to install".to_owned()))?;
    serde_json::to_string(credentials).map_err(|e| Error::Other(e.to_string()))
}

pub fn observe(path: &Path, credentials: Option<&Credentials>) -> Result<Difference, Error> {
    let wanted = to_json(credentials)?;
    let Ok(present) = fs::read_to_string(path) else { return Ok(Difference::Missing) };
    let mut changes = Vec::new();
    if present != wanted {
        changes.push(change("content", "other secrets", "the cluster's"));
    }
    if let Difference::Differs(attributes) = file::observe_attributes(path, "root", MODE)? {
        changes.extend(attributes);
    }
    Ok(from_changes(changes))
}

pub fn apply(store: &Store, cluster: &str, path: &Path, credentials: Option<&Credentials>) -> Result<(), Error> {
    // Recorded as a new file, so that removal deletes it: any earlier file at this path was Quorate's too.
    store.record_original(cluster, &format!("file:{}", path.display()), || Ok(OriginalState::Nothing))?;
    store::replace_with(path, to_json(credentials)?.as_bytes(), MODE, |f| file::set_owner(f, "root", "root"))
}
