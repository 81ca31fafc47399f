//! Describes the backup set that precedes an upgrade, for the plan.

use model::Cluster;
use wire::Note;

use super::backup_scope::BackupScope;

/// A checked change of the platform's version.
pub(crate) struct Upgrade {
    from: String,
}

impl Upgrade {
    /// The pending upgrade, if any. `cluster` must have been loaded by [`crate::inputs::load`].
    pub fn of(cluster: &Cluster) -> Option<Self> {
        Some(Self { from: cluster.install()?.inputs.as_ref()?.upgrade_from.clone()? })
    }

    /// Announces the backup set, or explains why `cluster` cannot take one.
    pub fn announcement(&self, cluster: &Cluster) -> Result<Note, Note> {
        let parts =
            BackupScope::of(cluster).map_err(|why| Note::new("platform-upgrade-no-set").with_note("why", &why))?;
        Ok(Note::new("platform-upgrade-set").with("from", &self.from).with_note("parts", &parts.note()))
    }
}
