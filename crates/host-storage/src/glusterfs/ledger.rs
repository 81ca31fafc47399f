//! The file that stores a brick's [`Ledger`], whose counters reveal a rolled-back disk. It is never cached, because the
//! disk can be restored at any time.

use std::fs::File;
use std::io::Read;
use std::os::unix::fs::{FileExt, OpenOptionsExt};
use std::path::{Path, PathBuf};

use failover::bricks::{Incarnation, Ledger};
use host_system::Error;

use super::INTERNAL_PREFIX;

/// The file is overwritten in place at this size, which needs no free space and no journal commit.
const SIZE: usize = 4096;

/// Locked until it is dropped.
pub(super) struct LedgerFile {
    file: File,
    path: PathBuf,
}

pub(super) fn initial(generation: u64) -> Ledger {
    Ledger { incarnation: Incarnation { generation, refills: 0 }, ..Ledger::default() }
}

impl LedgerFile {
    pub fn open(data: &Path, create: bool) -> Result<Self, Error> {
        let path = data.join(INTERNAL_PREFIX).join("quorate-ledger");
        let file = File::options().read(true).write(true).create(create).truncate(false).mode(0o600).open(&path);
        let file = file.and_then(|file| file.lock().map(|()| file)).map_err(Error::file("cannot open", &path))?;
        Ok(Self { file, path })
    }

    /// A new or damaged file counts from zero, so peers that know a later count treat the brick as stale.
    pub fn load(&mut self, generation: u64) -> Result<Ledger, Error> {
        let mut bytes = Vec::with_capacity(SIZE);
        self.file.read_to_end(&mut bytes).map_err(Error::file("cannot read", &self.path))?;
        Ok(serde_json::from_slice(&bytes).unwrap_or_else(|_| initial(generation)))
    }

    pub fn store(&self, ledger: &Ledger) -> Result<(), Error> {
        let text = serde_json::to_string(ledger).map_err(|error| Error::Other(error.to_string()))?;
        let written = self.file.write_all_at(format!("{text:SIZE$}").as_bytes(), 0);
        written.and_then(|()| self.file.sync_data()).map_err(Error::file("cannot write", &self.path))
    }
}
