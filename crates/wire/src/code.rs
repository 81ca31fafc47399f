//! The codes of [notes](crate::Note) on which a decision depends, so that the compiler catches a misspelled comparison.
//!
//! A code that is only displayed stays a literal where its note is created. A code that belongs to one subject may be
//! defined in that subject's module instead.

pub const AGENT_NO_WRITER: &str = "agent-no-writer";
pub const APPLY_DECLINED: &str = "apply-declined";
pub const AUTHORITY_OWED: &str = "authority-owed";
pub const BACKUP_CANARY_MISSING: &str = "backup-canary-missing";
pub const BACKUP_LOAD_ELSEWHERE: &str = "backup-load-elsewhere";
pub const BACKUP_LOAD_NO_SCHEMA: &str = "backup-load-no-schema";
pub const BACKUP_LOAD_NO_TABLE: &str = "backup-load-no-table";
pub const BACKUP_NOT_STARTED: &str = "backup-not-started";
pub const BACKUP_TABLE_DAMAGED: &str = "backup-table-damaged";
pub const BACKUP_TAMPERED: &str = "backup-tampered";
pub const BASTION_ADDRESS: &str = "bastion-address";
pub const BOOTSTRAP_BEHIND: &str = "bootstrap-behind";
pub const BOOTSTRAP_BLOB_DIFFERS: &str = "bootstrap-blob-differs";
pub const BOOTSTRAP_EMPTY: &str = "bootstrap-empty";
pub const BOOTSTRAP_NO_ROOM: &str = "bootstrap-no-room";
pub const BOOTSTRAP_ON_STANDBY: &str = "bootstrap-on-standby";
pub const BOOTSTRAP_STATUS: &str = "bootstrap-status";
pub const BUNDLE_DOWNLOAD: &str = "bundle-download";
pub const BUNDLE_EXISTS: &str = "bundle-exists";
pub const BUNDLE_FOREIGN: &str = "bundle-foreign";
pub const BUNDLE_FORMER_SIGNER: &str = "bundle-former-signer";
pub const BUNDLE_MIRROR: &str = "bundle-mirror";
pub const BUNDLE_NO_PLACE: &str = "bundle-no-place";
pub const BUNDLE_UNWRITABLE: &str = "bundle-unwritable";
pub const CONFIG_REJECTED: &str = "config-rejected";
pub const DATABASE_NOT_STARTED: &str = "database-not-started";
pub const DB_DOES_NOT_FOLLOW: &str = "db-does-not-follow";
pub const DB_NO_SYNCHRONOUS: &str = "db-no-synchronous";
pub const FIREWALL_UNMANAGED: &str = "firewall-unmanaged";
pub const DB_SUCCESSOR_LINK_DOWN: &str = "db-successor-link-down";
pub const DB_SUCCESSOR_RESTS: &str = "db-successor-rests";
pub const DISK_FULL: &str = "disk-full";
pub const DISK_INODES_EXHAUSTED: &str = "disk-inodes-exhausted";
pub const DRILL_ENDED_EARLY: &str = "drill-ended-early";
pub const DRILL_NO_PODS: &str = "drill-no-pods";
pub const DRILL_STOPPED: &str = "drill-stopped";
pub const DRILL_UNREACHABLE: &str = "drill-unreachable";
pub const ENDPOINT_NOT_FROM_HERE: &str = "endpoint-not-from-here";
pub const EVENT_SILENT: &str = "event-silent";
pub const EXPORT_DENIED: &str = "export-denied";
pub const EXPORT_VERSION: &str = "export-version";
pub const FILE_STALE: &str = "file-stale";
pub const GALERA_POSITION_UNKNOWN: &str = "galera-position-unknown";
pub const HOST_DRAINED: &str = "host-drained";
pub const HOST_ERROR: &str = "host-error";
pub const HOST_LOST: &str = "host-lost";
pub const HOST_MAINTENANCE: &str = "host-maintenance";
pub const HOST_OF_OTHER_CLUSTER: &str = "host-of-other-cluster";
pub const HOST_REFUSES: &str = "host-refuses";
pub const HOST_SILENT: &str = "host-silent";
pub const HOST_UNREACHABLE: &str = "host-unreachable";
pub const LINK_UNCONFIRMED: &str = "link-unconfirmed";
pub const LOCK_HELD: &str = "lock-held";
pub const LOCK_LOST: &str = "lock-lost";
pub const PLAN_KUBERNETES_ETCD_VERSION: &str = "plan-kubernetes-etcd-version";
pub const PLAN_KUBERNETES_VERSION: &str = "plan-kubernetes-version";
pub const PLAN_OUTDATED: &str = "plan-outdated";
pub const PLATFORM_AWAITED: &str = "platform-awaited";
pub const PROBE_HANGS: &str = "probe-hangs";
pub const RELOAD_IGNORED: &str = "reload-ignored";
pub const REMOVAL_NOT_ENDED: &str = "removal-not-ended";
pub const REMOVE_THEN_APPLY: &str = "remove-then-apply";
pub const REPLICATION_ASYNCHRONOUS: &str = "replication-asynchronous";
pub const REPLICATION_AWAITING_REPLICA: &str = "replication-awaiting-replica";
pub const REPLICATION_COPY_FAILS: &str = "replication-copy-fails";
pub const REPLICATION_NO_PRIMARY: &str = "replication-no-primary";
pub const REPLICATION_NOT_PRIMARY_HERE: &str = "replication-not-primary-here";
pub const REPLICATION_NOT_SYNCHRONOUS: &str = "replication-not-synchronous";
pub const REPLICATION_START_FAILS: &str = "replication-start-fails";
pub const REPLICATION_START_FAILS_ALONE: &str = "replication-start-fails-alone";
pub const RUN_LOCK_LOST: &str = "run-lock-lost";
pub const RUN_STOPPED: &str = "run-stopped";
pub const SECRET_ENV_EMPTY: &str = "secret-env-empty";
pub const SECRET_ENV_MISSING: &str = "secret-env-missing";
pub const SECRET_FILE_EMPTY: &str = "secret-file-empty";
pub const SECRET_FILE_ENCODING: &str = "secret-file-encoding";
pub const SECRET_FILE_UNREADABLE: &str = "secret-file-unreadable";
pub const SECRET_UNKNOWN: &str = "secret-unknown";
pub const SETTINGS_REFUSED: &str = "settings-refused";
pub const SSH_CONNECTION_REFUSED: &str = "ssh-connection-refused";
pub const SSH_HANDSHAKE: &str = "ssh-handshake";
pub const SSH_HOST_BINARY: &str = "ssh-host-binary";
pub const SSH_TIMEOUT: &str = "ssh-timeout";
pub const STATE_MISSING: &str = "state-missing";
pub const STEP_CANCELLED: &str = "step-cancelled";
pub const STEP_STUCK: &str = "step-stuck";
pub const STEP_TIMEOUT: &str = "step-timeout";
pub const TLS_NOT_VALID: &str = "tls-not-valid";
pub const TLS_REFUSED: &str = "tls-refused";
pub const TLS_UNREADABLE: &str = "tls-unreadable";
pub const TLS_WEAK_KEY: &str = "tls-weak-key";
pub const TLS_WEAK_SIGNATURE: &str = "tls-weak-signature";
pub const UNIT_FAILED: &str = "unit-failed";
pub const UNIT_UNKNOWN: &str = "unit-unknown";

/// Every result of a preflight check begins with this.
pub const PREFLIGHT_PREFIX: &str = "preflight-";
/// Every outcome of a rolled-back change begins with this.
pub const ROLLBACK_PREFIX: &str = "rollback-";
/// Every refusal to overwrite a database ends with this.
pub const FOREIGN_DATA_SUFFIX: &str = "-foreign-data";
/// Every timeout of a check ends with this.
pub const HANGS_SUFFIX: &str = "-hangs";
