//! The host's record of the Quorate versions that may change it.

use wire::version::VersionRecord;

use crate::Error;
use crate::store::Store;

const FILE_NAME: &str = "version.json";

/// `None` on a new host, and on one that only Quorate 0.1 has changed. A damaged record counts as missing, so that it
/// blocks no repair or failover: the records of the other hosts still protect the cluster.
pub fn read(store: &Store) -> Option<VersionRecord> {
    store.read(FILE_NAME).ok().flatten()
}

/// Fails if this binary is too old to change the host.
pub fn require_may_change(store: &Store) -> Result<(), Error> {
    read(store).map_or(Ok(()), |recorded| VersionRecord::current().require_may_change(&recorded).map_err(Error::Noted))
}

/// Records that this version changes the host, and migrates its files to the current format.
pub fn record(store: &Store) -> Result<(), Error> {
    store.migrate_state()?;
    let _guard = store.lock();
    require_may_change(store)?;
    let recorded = read(store);
    let current = VersionRecord::current().replacing(recorded.as_ref());
    if recorded.as_ref() == Some(&current) { Ok(()) } else { store.write(FILE_NAME, &current) }
}

#[cfg(test)]
mod tests {
    use serde_json::json;
    use wire::version::TOO_OLD;

    use super::*;

    #[test]
    fn the_record_of_a_later_version_is_obeyed_and_kept() {
        let directory = tempfile::tempdir().unwrap();
        let store = Store::new(directory.path());
        require_may_change(&store).unwrap();
        std::fs::write(directory.path().join(FILE_NAME), "{ damaged").unwrap();
        require_may_change(&store).unwrap();
        record(&store).unwrap();
        assert_eq!(read(&store), Some(VersionRecord::current()));

        store.write(FILE_NAME, &json!({ "format": 9, "minimumVersion": "9.0.0", "version": "9.1.0" })).unwrap();
        assert_eq!(require_may_change(&store).unwrap_err().note().code, TOO_OLD);
        assert_eq!(record(&store).unwrap_err().note().code, TOO_OLD);
        assert_eq!(read(&store).unwrap().format, 9);

        // A state in a later format must not be reported as damaged.
        store.write("state.json", &json!({ "revisions": [] })).unwrap();
        assert_eq!(store.state().unwrap_err().note().code, TOO_OLD);
    }
}
