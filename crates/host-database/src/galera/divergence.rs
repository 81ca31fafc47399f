//! Decides by majority whether this member's rows differ, and records the affected tables. The record is in the data
//! directory, so it survives restarts and disappears with a full state transfer.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use host_system::{Error, json_file};
use serde::{Deserialize, Serialize};
use wire::Note;
use wire::database::replication::{GALERA_ROWS_DIFFER, GALERA_ROWS_DISPUTED};

use crate::mariadb::DATA_DIR;

/// The result of a comparison for this member, in order of severity.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(super) enum Outcome {
    /// A majority of the members has this member's rows, and so does the writer.
    Identical,
    Skipped,
    /// The members differ, and no version has a majority, or the majority contradicts the writer.
    Disputed,
    /// A majority of the members agrees on other rows.
    Outvoted,
}

/// Whether `count` is a majority. `members` must include those that were not compared, or the reachable members alone
/// could outvote the true majority.
pub(super) fn is_majority(count: usize, members: usize) -> bool {
    2 * count > members
}

/// Evaluates the first checksum, which is this member's. `writer` is the index of the writer's checksum, if any.
pub(super) fn vote<T: PartialEq>(checksums: &[T], members: usize, writer: Option<usize>) -> Outcome {
    let wins = |checksum: &T| is_majority(checksums.iter().filter(|other| *other == checksum).count(), members);
    match checksums.iter().position(wins) {
        Some(0) if writer.is_none_or(|index| checksums.get(index) == checksums.first()) => Outcome::Identical,
        Some(0) | None => Outcome::Disputed,
        Some(_) => Outcome::Outvoted,
    }
}

/// The tables that are known to differ.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Divergence {
    tables: BTreeMap<String, Outcome>,
    /// The tables whose difference was first found while this member was the writer.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    served: BTreeSet<String>,
}

impl Divergence {
    pub fn read() -> Self {
        json_file::read(path()).unwrap_or_default()
    }

    /// Applies a change to the stored record, which is read again first: a state transfer or a concurrent comparison
    /// may have replaced it.
    pub(super) fn update<T>(change: impl FnOnce(&mut Self) -> T) -> Result<T, Error> {
        let before = Self::read();
        let mut after = before.clone();
        let result = change(&mut after);
        if after != before {
            json_file::publish(path(), &after)?;
        }
        Ok(result)
    }

    /// Records a table's outcome. Only agreement with a majority clears a difference; losing a peer's vote does not.
    ///
    /// Clients have seen the writer's rows, and all appliers can make the same mistake. A majority therefore only disputes
    /// those rows, even after a failover. Returns the outcome with that correction.
    pub(super) fn record(&mut self, table: &str, outcome: Outcome, is_writer: bool) -> Outcome {
        let previous = self.tables.remove(table);
        if outcome == Outcome::Identical {
            self.served.remove(table);
        } else if is_writer && previous.is_none() && outcome != Outcome::Skipped {
            self.served.insert(table.to_owned());
        }
        let outcome = if self.served.contains(table) { outcome.min(Outcome::Disputed) } else { outcome };
        let kept = match outcome {
            Outcome::Identical => None,
            Outcome::Skipped => previous,
            Outcome::Disputed | Outcome::Outvoted => previous.max(Some(outcome)),
        };
        self.tables.extend(kept.map(|outcome| (table.to_owned(), outcome)));
        outcome
    }

    pub(super) fn retain(&mut self, exists: impl Fn(&str) -> bool) {
        self.tables.retain(|table, _| exists(table));
        self.served.retain(|table| exists(table));
    }

    pub fn is_empty(&self) -> bool {
        self.tables.is_empty()
    }

    /// Whether clients have seen rows that only this member has.
    pub(super) fn was_served(&self) -> bool {
        !self.served.is_empty()
    }

    pub fn is_outvoted(&self) -> bool {
        self.tables.values().any(|outcome| *outcome == Outcome::Outvoted)
    }

    /// Reports the tables with the most severe outcome.
    pub(super) fn note(&self) -> Option<Note> {
        let worst = self.tables.values().max()?;
        let tables: Vec<_> = self.tables.iter().filter(|(_, o)| *o == worst).map(|(name, _)| name.as_str()).collect();
        let code = if *worst == Outcome::Outvoted { GALERA_ROWS_DIFFER } else { GALERA_ROWS_DISPUTED };
        Some(Note::new(code).with("tables", net::sanitize_line(&tables.join(", "))))
    }
}

fn path() -> PathBuf {
    Path::new(DATA_DIR).join("quorate-galera-divergence")
}

#[cfg(test)]
mod tests {
    use super::Outcome::{Disputed, Identical, Outvoted, Skipped};
    use super::*;

    #[test]
    fn only_a_majority_of_all_members_outvotes_a_member() {
        for (checksums, members, expected) in [
            ("aa", 3, Identical),
            ("aba", 3, Identical),
            ("abb", 3, Outvoted),
            ("abc", 3, Disputed),
            ("ab", 3, Disputed),
            ("aa", 2, Identical),
            ("ab", 2, Disputed),
            ("aabb", 4, Disputed),
            ("abbb", 4, Outvoted),
            ("abb", 5, Disputed),
            ("aabbb", 5, Outvoted),
            ("abbaa", 5, Identical),
        ] {
            assert_eq!(vote(checksums.as_bytes(), members, None), expected, "{checksums} of {members}");
        }
    }

    #[test]
    fn a_majority_that_differs_from_the_writer_is_disputed() {
        let outcomes = ["aaa", "aba", "aab", "aa"].map(|checksums| vote(checksums.as_bytes(), 3, Some(2)));
        assert_eq!(outcomes, [Identical, Identical, Disputed, Disputed]);
    }

    #[test]
    fn a_majority_does_not_outvote_rows_that_the_writer_served() {
        let mut divergence = Divergence::default();
        for (outcome, is_writer, expected, case) in [
            (Outvoted, true, Disputed, "both appliers are wrong"),
            (Outvoted, false, Disputed, "after a failover"),
            (Identical, false, Identical, "repaired"),
            (Outvoted, false, Outvoted, "this applier is wrong"),
            (Outvoted, true, Outvoted, "it became the writer as a last resort"),
        ] {
            assert_eq!(divergence.record("app.t", outcome, is_writer), expected, "{case}");
            assert_eq!(divergence.is_outvoted(), expected == Outvoted, "{case}");
        }
    }

    #[test]
    fn divergence_stays_recorded_until_a_majority_agrees() {
        for (outcomes, expected) in [
            (&[Skipped][..], None),
            (&[Outvoted], Some(GALERA_ROWS_DIFFER)),
            (&[Outvoted, Skipped], Some(GALERA_ROWS_DIFFER)),
            (&[Outvoted, Disputed], Some(GALERA_ROWS_DIFFER)),
            (&[Outvoted, Identical], None),
            (&[Disputed, Skipped], Some(GALERA_ROWS_DISPUTED)),
            (&[Disputed, Outvoted], Some(GALERA_ROWS_DIFFER)),
            (&[Disputed, Identical], None),
        ] {
            let mut divergence = Divergence::default();
            for outcome in outcomes {
                divergence.record("app.t", *outcome, false);
            }
            divergence.record("app.other", Identical, false);
            assert_eq!(divergence.note(), expected.map(|code| Note::new(code).with("tables", "app.t")), "{outcomes:?}");
            assert_eq!(divergence.is_outvoted(), expected == Some(GALERA_ROWS_DIFFER), "{outcomes:?}");
            divergence.retain(|table| table != "app.t");
            assert!(divergence.is_empty());
        }
    }
}
