//! The API server's audit log.

use model::{Audit, Kubernetes};
use wire::kubernetes::AUDIT_LOGS;

use super::Pod;

pub(super) fn configure(pod: &mut Pod, kubernetes: &Kubernetes) {
    let policy = match &kubernetes.control_plane.audit {
        Audit::Disabled => return,
        Audit::DefaultPolicy => include_str!("audit-policy.yaml"),
        Audit::Policy(text) => text,
    };
    pod.file_flag("audit-policy-file", "audit-policy.yaml", policy.to_owned());
    pod.flag("audit-log-path", format!("{AUDIT_LOGS}/audit.log"));
    // The minimum retention of the CIS benchmark.
    pod.flag("audit-log-maxage", 30);
    pod.flag("audit-log-maxbackup", 10);
    pod.flag("audit-log-maxsize", 100);
    if kubernetes.minor >= 21 {
        pod.flag("audit-log-compress", true);
    }
    pod.mount(AUDIT_LOGS, false);
}
