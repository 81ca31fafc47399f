//! Splits a table into chunks that do not overlap on either server, and decides which of them to replace.

use wire::database::import::TableId;

use super::definition::Definition;
use super::error::CopyError;
use super::workers::Worker;
use crate::mariadb::checksum::{Key, Table};
use crate::mariadb::{Session, SessionError};

/// A row count and a checksum.
pub(super) type RowChecksum = (u64, u128);

/// A primary key range. The default is the whole table.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Range {
    after: Option<Key>,
    through: Option<Key>,
}

impl Range {
    pub fn condition(&self, table: &Table) -> String {
        table.range(self.after.as_ref(), self.through.as_ref())
    }

    pub fn checksum(&self, session: &mut Session, table: &Table) -> Result<RowChecksum, SessionError> {
        let query = table.checksum_query(self.after.as_ref(), self.through.as_ref());
        session.first(&query)?.ok_or_else(|| SessionError::unexpected("the checksum query returned no row"))
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Chunk {
    pub range: Range,
    pub source: RowChecksum,
    pub target: RowChecksum,
}

/// Finds one chunk at a time, so that the source still has its pages in memory when they are read.
#[derive(Default)]
pub(super) struct Cursor {
    after: Option<Key>,
    is_done: bool,
    count: usize,
}

impl Cursor {
    pub fn next(
        &mut self,
        worker: &mut Worker<'_>,
        id: &TableId,
        tables: &Definition,
    ) -> Result<Option<Range>, CopyError> {
        if self.is_done {
            return Ok(None);
        }
        let mut through = self.after.clone();
        loop {
            worker.shared.check_cancelled()?;
            let end = tables.source.chunk_end(worker.source, through.as_ref(), tables.chunk_rows());
            through = end.map_err(CopyError::source)?;
            let (Some(first), Some(last), false) = (&self.after, &through, tables.has_integer_key()) else { break };
            // Extend the chunk until its end follows its start on the target too. Otherwise the next chunk would
            // overlap an earlier one there.
            if tables.target.is_ascending(&mut worker.target, first, last).map_err(|it| CopyError::target(id, it))? {
                break;
            }
        }
        self.is_done = through.is_none();
        self.count += 1;
        Ok(Some(Range { after: std::mem::replace(&mut self.after, through.clone()), through }))
    }

    /// The number of chunks, once it is known.
    pub fn total(&self) -> Option<usize> {
        self.is_done.then_some(self.count)
    }
}

pub(super) fn total(sums: impl Iterator<Item = RowChecksum>) -> RowChecksum {
    sums.fold((0, 0), |total, sum| (total.0 + sum.0, total.1 + sum.1))
}

/// The chunks to replace. There are none if the same rows merely belong to other chunks on the target.
pub(super) fn outdated(chunks: &[Chunk]) -> Vec<Chunk> {
    let is_equal = total(chunks.iter().map(|chunk| chunk.source)) == total(chunks.iter().map(|chunk| chunk.target));
    chunks.iter().filter(|chunk| !is_equal && chunk.source != chunk.target).cloned().collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn chunks_are_replaced_only_if_the_table_differs() {
        for (case, targets, expected) in [
            ("equal", [(2, 30), (2, 70), (1, 5)], 0),
            ("a row sorts into another chunk", [(1, 10), (3, 90), (1, 5)], 0),
            ("a row has changed", [(2, 30), (2, 70), (1, 6)], 1),
            ("both", [(1, 10), (3, 90), (1, 6)], 3),
            ("interrupted copy", [(2, 30), (1, 30), (0, 0)], 2),
        ] {
            let sums = [(2, 30), (2, 70), (1, 5)].into_iter().zip(targets);
            let chunks: Vec<_> =
                sums.map(|(source, target)| Chunk { range: Range::default(), source, target }).collect();
            assert_eq!(outdated(&chunks).len(), expected, "{case}");
        }
    }
}
