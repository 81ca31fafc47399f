//! The run lock: one run at a time changes a cluster, and a run that lost the lock cannot act late.
//!
//! The lock is held on a majority of the control hosts. Every grant carries an increasing fencing token. Each host
//! remembers the highest token it has seen, and rejects actions that carry a lower one.

use serde::{Deserialize, Serialize};

/// How long a grant lives without renewal, in milliseconds.
pub const LOCK_TTL_MS: u64 = 20_000;

/// The holder of the lock, as one host records it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LockHolder {
    pub token: u64,
    /// Such as `root@operator pid 4711`.
    pub holder: String,
    pub run: String,
    /// Milliseconds since 1970 by this host's clock. Shown to a run that is refused the lock.
    pub since_ms: i64,
    /// Milliseconds until the grant expires unless renewed; not positive once it has.
    pub left_ms: i64,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase")]
pub enum LockRequest {
    /// Acquire the lock with a token above every token seen. Hosts other than control hosts only record the token.
    Acquire {
        token: u64,
        holder: String,
        run: String,
        control: bool,
    },
    Renew {
        token: u64,
    },
    Release {
        token: u64,
    },
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum LockGrant {
    Granted,
    /// Another run holds the lock, or has since held it with a higher token.
    Refused(LockHolder),
}
