//! The formats of `state.json`.
//!
//! Quorate 0.1 checks no version and ignores unknown fields. However, it reads this file before every change, and quotes
//! a value of the wrong type in its error. Format 2 uses that to stop it.

use serde::{Deserialize, Serialize};
use serde_json::Value;
use wire::ClusterState;

use super::{Store, damaged};
use crate::Error;

const FILE_NAME: &str = "state.json";
/// Quorate 0.1 shows this text untranslated, in an error that reports the file as damaged.
const UPGRADE_NOTICE: &str = "This cluster needs quorate 0.2.0 or later. Upgrade quorate; this file is intact, do not \
                              delete it. 此集群需要 quorate 0.2.0 或更高版本。请升级 quorate；此文件完好，请勿删除。";

/// Format 2. Format 1 is the bare state.
#[derive(Serialize)]
struct Envelope<'a> {
    /// [`UPGRADE_NOTICE`], where Quorate 0.1 expects a number.
    generation: &'a str,
    state: &'a ClusterState,
}

/// The state, and whether it is in the current format.
pub(super) fn load(store: &Store) -> Result<Option<(ClusterState, bool)>, Error> {
    let Some(file) = store.read::<Value>(FILE_NAME)? else { return Ok(None) };
    let wrapped = file.get("state");
    match ClusterState::deserialize(wrapped.unwrap_or(&file)) {
        Ok(state) => Ok(Some((state, wrapped.is_some()))),
        // The file of a later version only looks damaged.
        Err(error) => crate::version::require_may_change(store).and(Err(damaged(&store.root.join(FILE_NAME), &error))),
    }
}

pub(super) fn save(store: &Store, state: &ClusterState) -> Result<(), Error> {
    store.write(FILE_NAME, &Envelope { generation: UPGRADE_NOTICE, state })
}
