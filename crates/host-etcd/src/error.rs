//! etcd errors, and whether a failed request may have taken effect.

use std::io::ErrorKind;
use std::path::PathBuf;

#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum EtcdError {
    #[error("{}: {error}", path.display())]
    File { path: PathBuf, error: String },
    /// There was no connection.
    #[error("{0}")]
    Unsent(String),
    /// The request timed out after it was, or may have been, sent.
    #[error("no answer in time")]
    TimedOut,
    /// The connection broke during the request, or the reply was unexpected.
    #[error("{0}")]
    Indeterminate(String),
    /// etcd rejected the request with this gRPC status code.
    #[error("{message}")]
    Refused { code: u64, message: String },
}

/// gRPC codes after which nothing has changed: invalid argument, not found, already exists, permission denied, failed
/// precondition, out of range, unauthenticated. Others, such as a timeout or the loss of etcd's leader, may occur after
/// the change was proposed.
const NOT_APPLIED_CODES: [u64; 7] = [3, 5, 6, 7, 9, 11, 16];
const NOT_FOUND: u64 = 5;
/// etcd also returns this gRPC code for too many or too large requests.
const RESOURCE_EXHAUSTED: u64 = 8;

impl EtcdError {
    /// Whether a change certainly was not made.
    pub fn is_not_applied(&self) -> bool {
        match self {
            Self::File { .. } | Self::Unsent(_) => true,
            Self::TimedOut | Self::Indeterminate(_) => false,
            Self::Refused { code, .. } => NOT_APPLIED_CODES.contains(code),
        }
    }

    /// Whether another endpoint may succeed, provided that the request is safe to retry.
    pub(super) fn may_succeed_elsewhere(&self) -> bool {
        match self {
            Self::Unsent(_) | Self::TimedOut | Self::Indeterminate(_) => true,
            Self::File { .. } => false,
            Self::Refused { code, .. } => !NOT_APPLIED_CODES.contains(code),
        }
    }

    /// Whether the member cancelled a read because an election has just ended.
    pub(super) fn leader_changed(&self) -> bool {
        matches!(self, Self::Refused { message, .. } if message.contains("leader changed"))
    }

    /// Whether etcd rejects all writes because its database has reached its quota.
    pub fn is_quota_exceeded(&self) -> bool {
        matches!(self, Self::Refused { code: RESOURCE_EXHAUSTED, message } if message.contains("database space exceeded"))
    }

    /// Whether etcd rejects writes because of the CORRUPT alarm.
    pub fn is_corrupt(&self) -> bool {
        matches!(self, Self::Refused { message, .. } if message.contains("corrupt cluster"))
    }

    /// Whether the requested object does not exist, such as an expired lease.
    pub fn is_not_found(&self) -> bool {
        matches!(self, Self::Refused { code: NOT_FOUND, .. })
    }
}

impl From<ureq::Error> for EtcdError {
    fn from(error: ureq::Error) -> Self {
        use ureq::Timeout::{Connect, Resolve};
        match error {
            ureq::Error::Timeout(Connect | Resolve) => Self::Unsent("no connection in time".to_owned()),
            ureq::Error::Timeout(_) => Self::TimedOut,
            ureq::Error::ConnectionFailed | ureq::Error::HostNotFound => Self::Unsent(error.to_string()),
            ureq::Error::Io(ref e)
                if matches!(
                    e.kind(),
                    ErrorKind::ConnectionRefused
                        | ErrorKind::HostUnreachable
                        | ErrorKind::NetworkUnreachable
                        | ErrorKind::NetworkDown
                        | ErrorKind::AddrNotAvailable
                ) =>
            {
                Self::Unsent(error.to_string())
            }
            other => Self::Indeterminate(other.to_string()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_definite_failures_count_as_not_applied() {
        let refused = |code| EtcdError::Refused { code, message: "no".into() };
        assert!(EtcdError::Unsent("refused".into()).is_not_applied());
        assert!(refused(5).is_not_applied() && refused(5).is_not_found() && !refused(5).may_succeed_elsewhere());
        for unknown in
            [EtcdError::TimedOut, EtcdError::Indeterminate("reset".into()), refused(14), refused(4), refused(2)]
        {
            assert!(!unknown.is_not_applied() && unknown.may_succeed_elsewhere(), "{unknown:?}");
        }
        let exhausted = |message: &str| EtcdError::Refused { code: 8, message: message.into() }.is_quota_exceeded();
        assert!(exhausted("etcdserver: mvcc: database space exceeded") && !exhausted("etcdserver: too many requests"));
        let io = |kind: ErrorKind| EtcdError::from(ureq::Error::Io(kind.into()));
        assert!(io(ErrorKind::ConnectionRefused).is_not_applied());
        assert!(!io(ErrorKind::ConnectionReset).is_not_applied());
        assert!(!EtcdError::from(ureq::Error::Timeout(ureq::Timeout::Global)).is_not_applied());
    }
}
