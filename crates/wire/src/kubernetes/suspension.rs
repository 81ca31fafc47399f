//! The marker that keeps a node's kubelet stopped while a platform is restored.

use serde::{Deserialize, Serialize};

/// A systemd drop-in whose condition is its own absence, so it also holds across a reboot.
pub const SUSPENSION_DROP_IN: &str = "/etc/systemd/system/kubelet.service.d/quorate-restore.conf";

/// The progress of an unfinished restore.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Suspension {
    /// The name of the backup set that is being restored.
    pub set: String,
    /// The database and the volumes are restored, and only etcd is left.
    pub data_restored: bool,
}

impl Suspension {
    /// The content of [`SUSPENSION_DROP_IN`].
    pub fn drop_in(&self) -> String {
        let record = serde_json::to_string(self).unwrap_or_default();
        format!(
            "# {record}\n# `quorate platform restore` removes this file.\n[Unit]\nConditionPathExists=!{SUSPENSION_DROP_IN}\n"
        )
    }

    pub fn parse(drop_in: &str) -> Option<Self> {
        serde_json::from_str(drop_in.lines().next()?.strip_prefix("# ")?).ok()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_kubelet_drop_in_records_the_restore_progress() {
        let suspension = Suspension { set: "20270104T230000Z".to_owned(), data_restored: true };
        assert_eq!(Suspension::parse(&suspension.drop_in()), Some(suspension));
        assert_eq!(Suspension::parse("[Unit]\n"), None);
    }
}
