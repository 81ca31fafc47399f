//! Version skew protection: which versions of Quorate may change a cluster.

use semver::Version;
use serde::{Deserialize, Serialize};

use crate::note::Note;

/// The format of Quorate's files on a host. Raise it, and [`MINIMUM_VERSION`], when earlier versions would misread them.
const FORMAT: u32 = 2;
/// The oldest version that may change a cluster after this one. Raise it when an earlier version's `apply` would remove
/// something that the cluster now depends on.
const MINIMUM_VERSION: Version = Version::new(0, 2, 0);

/// The code of the error for a cluster that needs a later version.
pub const TOO_OLD: &str = "version-too-old";

/// What a host records about the versions that have changed it. Later versions may add fields, but must keep these.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct VersionRecord {
    pub format: u32,
    pub minimum_version: Version,
    /// The version that last changed the host.
    pub version: Version,
}

impl VersionRecord {
    /// The record that this binary writes.
    pub fn current() -> Self {
        // Cargo accepts only valid versions, so the fallback is never used.
        let version = Version::parse(env!("CARGO_PKG_VERSION")).unwrap_or(MINIMUM_VERSION);
        Self { format: FORMAT, minimum_version: MINIMUM_VERSION, version }
    }

    /// Fails unless the binary that writes `self` may change a host that has `recorded`.
    pub fn require_may_change(&self, recorded: &Self) -> Result<(), Note> {
        if self.version >= recorded.minimum_version && self.format >= recorded.format {
            return Ok(());
        }
        // The version that wrote an unknown format is the only one known to read it.
        let needed =
            if self.version < recorded.minimum_version { &recorded.minimum_version } else { &recorded.version };
        Err(Note::new(TOO_OLD).with("needed", needed).with("version", &self.version).with("last", &recorded.version))
    }

    /// A warning if the binary that writes `self` would replace a later version.
    pub fn downgrade_warning(&self, recorded: &Self) -> Option<Note> {
        (self.version < recorded.version)
            .then(|| Note::new("version-downgrade").with("version", &self.version).with("last", &recorded.version))
    }

    /// The record after this binary has changed a host. A permitted downgrade does not lower the minimum version.
    #[must_use]
    pub fn replacing(self, recorded: Option<&Self>) -> Self {
        let recorded_minimum = recorded.map(|recorded| recorded.minimum_version.clone());
        Self { minimum_version: recorded_minimum.into_iter().fold(self.minimum_version, Ord::max), ..self }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn record(format: u32, minimum: &str, version: &str) -> VersionRecord {
        VersionRecord { format, minimum_version: minimum.parse().unwrap(), version: version.parse().unwrap() }
    }

    #[test]
    fn this_version_may_change_its_own_clusters() {
        let current = VersionRecord::current();
        assert_eq!(current.version.to_string(), env!("CARGO_PKG_VERSION"));
        assert_eq!((current.require_may_change(&current), current.downgrade_warning(&current)), (Ok(()), None));
    }

    #[test]
    fn a_higher_minimum_version_or_an_unknown_format_is_refused() {
        let binary = record(2, "0.2.0", "0.9.0");
        let needed = |recorded| binary.require_may_change(&recorded).unwrap_err().args["needed"].clone();
        assert_eq!(needed(record(2, "0.10.0", "0.11.0")), "0.10.0");
        assert_eq!(needed(record(3, "0.2.0", "0.11.0")), "0.11.0");
    }

    #[test]
    fn a_permitted_downgrade_warns_and_keeps_the_minimum_version() {
        let (binary, recorded) = (record(2, "0.2.0", "0.3.0"), record(2, "0.3.0", "0.4.0"));
        assert_eq!(binary.require_may_change(&recorded), Ok(()));
        assert_eq!(binary.downgrade_warning(&recorded).unwrap().args["last"], "0.4.0");
        assert_eq!(recorded.downgrade_warning(&binary), None);
        assert_eq!(binary.replacing(Some(&recorded)), record(2, "0.3.0", "0.3.0"));
    }

    #[test]
    fn fields_of_later_versions_are_ignored() {
        let text = r#"{"format": 3, "minimumVersion": "1.0.0", "version": "1.2.0", "features": []}"#;
        assert_eq!(serde_json::from_str::<VersionRecord>(text).unwrap(), record(3, "1.0.0", "1.2.0"));
    }
}
