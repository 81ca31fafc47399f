//! The progress of a long transfer, as the probes of a host report it in their readings.

use std::collections::BTreeMap;

use crate::Note;

/// The prefix of all progress note codes.
pub const PROGRESS_PREFIX: &str = "progress-";

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    /// A Galera member receives a full state transfer.
    Sst,
    /// A Galera member applies the write sets that it has missed. Counted in seqnos, whereas all others count bytes.
    Ist,
    /// A replica receives a copy of the primary's data.
    ReplicaClone,
    DatabaseBackup,
    FilesBackup,
    /// A host of the bootstrap pair copies a bundle or uploaded images from the other one.
    RegistrySync,
}

impl Kind {
    pub const ALL: [Self; 6] =
        [Self::Sst, Self::Ist, Self::ReplicaClone, Self::DatabaseBackup, Self::FilesBackup, Self::RegistrySync];

    pub fn id(self) -> &'static str {
        match self {
            Self::Sst => "sst",
            Self::Ist => "ist",
            Self::ReplicaClone => "clone",
            Self::DatabaseBackup => "database-backup",
            Self::FilesBackup => "files-backup",
            Self::RegistrySync => "registry-sync",
        }
    }

    /// The reading key for the amount that the host has transferred.
    pub fn done_key(self) -> String {
        format!("transferDone:{}", self.id())
    }

    /// The reading key for the expected amount. If the receiver cannot know it, the source of the transfer reports it.
    pub fn total_key(self) -> String {
        format!("transferTotal:{}", self.id())
    }

    /// The expected amount in the readings of one probe.
    pub fn total(self, readings: &BTreeMap<String, String>) -> Option<u64> {
        readings.get(&self.total_key())?.parse().ok()
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Transfer {
    pub kind: Kind,
    pub done: u64,
    /// An estimate.
    pub total: Option<u64>,
}

impl Transfer {
    /// The transfers in the readings of one probe.
    pub fn in_readings(readings: &BTreeMap<String, String>) -> impl Iterator<Item = Self> {
        Kind::ALL.into_iter().filter_map(|kind| {
            Some(Self { kind, done: readings.get(&kind.done_key())?.parse().ok()?, total: kind.total(readings) })
        })
    }

    /// The progress note. Its arguments `done` and `total` are the exact numbers, for scripts.
    pub fn note(self, host: &str) -> Note {
        let note = match self.kind {
            Kind::Sst => Note::new("progress-sst"),
            Kind::Ist => Note::new("progress-ist"),
            Kind::ReplicaClone => Note::new("progress-clone"),
            Kind::DatabaseBackup => Note::new("progress-database-backup"),
            Kind::FilesBackup => Note::new("progress-files-backup"),
            Kind::RegistrySync => Note::new("progress-registry-sync"),
        };
        let note = note.with("host", host).with("done", self.done).with_note("amount", &self.amount());
        self.total.into_iter().fold(note, |note, total| note.with("total", total))
    }

    fn amount(self) -> Note {
        match (self.kind, self.total) {
            (Kind::Ist, Some(total)) => Note::new("amount-write-sets").with("left", total.saturating_sub(self.done)),
            (Kind::Ist, None) => Note::new("amount-seqno").with("seqno", self.done),
            (_, total) => bytes_note(self.done, total),
        }
    }
}

/// A number of bytes, with the estimated total unless that has been exceeded.
pub fn bytes_note(done: u64, total: Option<u64>) -> Note {
    match total.filter(|total| *total > 0 && done <= *total) {
        Some(total) => Note::new("amount-bytes-of")
            .with("size", format_size(done))
            .with("total", format_size(total))
            .with("percent", u128::from(done) * 100 / u128::from(total)),
        None => Note::new("amount-bytes").with("size", format_size(done)),
    }
}

/// A size in binary units.
pub fn format_size(bytes: u64) -> String {
    let units = ["B", "KiB", "MiB", "GiB", "TiB"];
    let power = (0..units.len()).rev().find(|p| bytes >= 1 << (10 * p)).unwrap_or(0);
    let value = bytes as f64 / (1u64 << (10 * power)) as f64;
    if power == 0 { format!("{bytes} B") } else { format!("{value:.1} {}", units[power]) }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_size_uses_the_largest_unit_that_it_reaches() {
        let sizes = [0, 1023, 1024, 3 << 30, 3 << 39].map(format_size);
        assert_eq!(sizes, ["0 B", "1023 B", "1.0 KiB", "3.0 GiB", "1.5 TiB"]);
    }

    #[test]
    fn the_estimated_total_is_hidden_once_it_is_exceeded() {
        for (kind, done, total, expected) in [
            (Kind::Sst, 1 << 20, Some(4 << 20), "amount-bytes-of percent=25 size=1.0 MiB total=4.0 MiB"),
            (Kind::Sst, 5 << 20, Some(4 << 20), "amount-bytes size=5.0 MiB"),
            (Kind::ReplicaClone, 0, Some(0), "amount-bytes size=0 B"),
            (Kind::DatabaseBackup, 7, None, "amount-bytes size=7 B"),
            (Kind::Ist, 90, Some(100), "amount-write-sets left=10"),
            (Kind::Ist, 101, Some(100), "amount-write-sets left=0"),
            (Kind::Ist, 90, None, "amount-seqno seqno=90"),
        ] {
            let note = Transfer { kind, done, total }.note("node1");
            assert_eq!(note.code, format!("{PROGRESS_PREFIX}{}", kind.id()));
            assert_eq!(note.inner("amount").unwrap().to_string(), expected);
        }
    }
}
