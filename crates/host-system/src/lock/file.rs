//! The lock file. On hosts with encrypted Secrets, the last build of Quorate 0.1 wrote the `Restricted` format, which the
//! earlier builds cannot read. A host keeps that format, because its state may not have been migrated yet.

use serde::{Deserialize, Serialize};

use super::LockState;
use crate::Error;
use crate::store::Store;

const FILE_NAME: &str = "lock.json";
/// Earlier releases show this text untranslated, in an error that reports the file as damaged.
const UPGRADE_NOTICE: &str = "This cluster needs a newer quorate. Upgrade quorate; this file is intact, do not delete it. \
                      此集群需要更新版本的 quorate。请升级 quorate；此文件完好，请勿删除。";

#[derive(Serialize, Deserialize)]
#[serde(untagged)]
enum LockFile {
    Compatible(LockState),
    /// `token` is [`UPGRADE_NOTICE`], where earlier releases expect a number.
    Restricted {
        token: String,
        lock: LockState,
    },
}

pub(super) fn load(store: &Store) -> Result<LockState, Error> {
    Ok(match store.read(FILE_NAME)? {
        None => LockState::default(),
        Some(LockFile::Compatible(lock)) => lock,
        Some(LockFile::Restricted { lock, .. }) => LockState { restricted: true, ..lock },
    })
}

pub(super) fn save(store: &Store, lock: LockState) -> Result<(), Error> {
    if lock.restricted {
        store.write(FILE_NAME, &LockFile::Restricted { token: UPGRADE_NOTICE.to_owned(), lock })
    } else {
        store.write(FILE_NAME, &LockFile::Compatible(lock))
    }
}

#[cfg(test)]
mod tests {
    use wire::{LockGrant, LockRequest};

    use super::*;
    use crate::lock::{check_fencing_token, read_status, request};

    /// The field of the lock file that earlier releases require.
    #[derive(Debug, Deserialize)]
    struct EarlierFormat {
        token: u64,
    }

    #[test]
    fn the_restricted_format_and_its_lock_are_kept() {
        let directory = tempfile::tempdir().unwrap();
        let store = Store::new(directory.path());
        let acquire = |token, run: &str| {
            let wanted = LockRequest::Acquire { token, holder: "operator".into(), run: run.into(), control: true };
            request(&store, &wanted).unwrap()
        };
        let earlier = || store.read::<EarlierFormat>(FILE_NAME);
        let is_excluded = || earlier().unwrap_err().to_string().contains("needs a newer quorate");

        assert_eq!(acquire(7, "one"), LockGrant::Granted);
        assert_eq!(earlier().unwrap().unwrap().token, 7);

        let lock = store.read::<serde_json::Value>(FILE_NAME).unwrap();
        store.write(FILE_NAME, &serde_json::json!({ "token": UPGRADE_NOTICE, "lock": lock })).unwrap();
        assert!(is_excluded());
        let (token, holder) = read_status(&store).unwrap();
        assert_eq!((token, holder.unwrap().run.as_str()), (7, "one"));
        assert!(matches!(acquire(8, "two"), LockGrant::Refused(_)));

        request(&store, &LockRequest::Release { token: 7 }).unwrap();
        assert_eq!(acquire(9, "two"), LockGrant::Granted);
        check_fencing_token(&store, 10).unwrap();
        assert!(check_fencing_token(&store, 9).is_err());
        assert!(is_excluded());
    }
}
