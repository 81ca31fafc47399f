//! The note codes that the diagnosis recognizes. A finding with any other code is a cause, unless the availability
//! rules predict it.

use components::Capability;
use wire::{Note, code};

pub(super) const AGENT: &str = "agent";
pub(super) const DISK_FULL: [&str; 2] = [code::DISK_FULL, code::DISK_INODES_EXHAUSTED];
pub(super) const ETCD_MEMBERS_DIFFER: &str = "etcd-members-differ";
pub(super) const UNIT_NOT_ACTIVE: &str = "unit-not-active";
/// Warnings that no failure causes, even if their member has also failed.
pub(super) const INDEPENDENT: [&str; 3] = ["disk-filling", "disk-inodes-scarce", "certificate-expiring"];
/// The hosted console's remedy for hosts whose agents do not respond, and its notes on their members.
pub(super) const START_AGENT: &str = "console-start-agent";
pub(super) const UNOBSERVED: [&str; 2] = ["console-member-unknown", "console-counted-as-failed"];

/// The kind of failure that a finding results from.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Effect {
    /// A copy of this capability's data, or its agent, has failed.
    Of(Capability),
    /// The service in the note's `service` argument has failed.
    OfService,
    OfNetwork,
    /// Any member that the reporting capability depends on has failed.
    OfAnyMember,
}

/// `Some` for the findings with which healthy members and capabilities report a failure elsewhere.
pub(super) fn effect(note: &Note) -> Option<Effect> {
    Some(match note.code.as_str() {
        "fence-fails" if note.args.get("error").is_some_and(|error| error.contains("etcd")) => {
            Effect::Of(Capability::Coordination)
        }
        "etcd-no-leader"
        | "etcd-no-quorum"
        | "replication-no-etcd"
        | "galera-recovery-no-etcd"
        | "once-no-etcd"
        | wire::FAILSAFE
        | wire::NO_FAILOVER => Effect::Of(Capability::Coordination),
        code::AGENT_NO_WRITER
        | code::REPLICATION_ASYNCHRONOUS
        | code::REPLICATION_AWAITING_REPLICA
        | code::REPLICATION_NO_PRIMARY
        | code::REPLICATION_NOT_SYNCHRONOUS
        | components::REDUCED_GROUP_CODE
        | "galera-not-primary"
        | "galera-donor"
        | "galera-other-view"
        | "galera-recovery-needs-all"
        | "replication-changes"
        | "replication-fenced"
        | "replication-wrong-source"
        | "haproxy-no-writer"
        | "haproxy-no-reader"
        | "haproxy-no-replica"
        | "held-up" => Effect::Of(Capability::Database),
        "brick-unreached" | "brick-unchecked" | "mount-set-lost" | "mounts-all-fail" => Effect::Of(Capability::Storage),
        "service-not-reached" | "service-cut-off" | "once-nowhere" | "once-no-standby" => Effect::OfService,
        "network-yields" | "endpoint-network" | "brick-withdrawn" => Effect::OfNetwork,
        "vip-no-holder" | "vip-holder-unasked" | "endpoint-silent" | "endpoint-rejects" => Effect::OfAnyMember,
        _ => return None,
    })
}
