//! Publishes the progress of a transfer to the probes, which run in another process.
//!
//! The transferring process keeps the file locked, so a transfer that was killed is never reported. Failing to publish
//! never fails the transfer.

use std::fs::{self, File};
use std::io::{self, Read, Write};
use std::os::unix::fs::{FileExt, OpenOptionsExt};
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use net::probes::ProbeResult;
use wire::transfer::Kind;

const PUBLISH_INTERVAL: Duration = Duration::from_millis(500);

fn path(kind: Kind) -> PathBuf {
    // The bootstrap daemon's sandbox lets it write only to its own runtime directory.
    let directory = if kind == Kind::RegistrySync { wire::registry::RUNTIME } else { wire::RUNTIME_DIR };
    Path::new(directory).join(format!("transfer-{}", kind.id()))
}

/// Counts the bytes of one transfer. The transfer is reported until the meter is dropped.
pub struct Meter {
    file: Option<File>,
    done: u64,
    total: Option<u64>,
    published_at: Instant,
}

impl Meter {
    /// `total` is an estimate.
    pub fn start(kind: Kind, total: Option<u64>) -> Self {
        Self::with_file(&path(kind), total)
    }

    fn with_file(path: &Path, total: Option<u64>) -> Self {
        let file = File::options().create(true).truncate(false).write(true).mode(0o644).open(path).ok();
        let mut meter = Self { file, done: 0, total, published_at: Instant::now() };
        meter.publish();
        meter
    }

    pub fn add(&mut self, bytes: u64) {
        self.done = self.done.saturating_add(bytes);
        if self.published_at.elapsed() >= PUBLISH_INTERVAL {
            self.publish();
        }
    }

    /// Counts the bytes that pass through a reader or a writer.
    pub fn wrap<T>(&mut self, stream: T) -> Metered<'_, T> {
        Metered { meter: self, stream }
    }

    fn publish(&mut self) {
        self.published_at = Instant::now();
        // A probe may briefly hold the lock, so every update tries to acquire it.
        if let Some(file) = self.file.as_ref().filter(|file| file.try_lock().is_ok()) {
            // A fixed width replaces the previous record in one write.
            let _ = file.write_all_at(format!("{:20} {:20}\n", self.done, self.total.unwrap_or(0)).as_bytes(), 0);
        }
    }
}

impl Drop for Meter {
    fn drop(&mut self) {
        // Closing is not enough while a forked child still has the descriptor.
        let _ = self.file.as_ref().map(File::unlock);
    }
}

pub struct Metered<'m, T> {
    meter: &'m mut Meter,
    stream: T,
}

impl<T: Read> Read for Metered<'_, T> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        self.stream.read(buffer).inspect(|read| self.meter.add(*read as u64))
    }
}

impl<T: Write> Write for Metered<'_, T> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        self.stream.write(bytes).inspect(|written| self.meter.add(*written as u64))
    }

    fn flush(&mut self) -> io::Result<()> {
        self.stream.flush()
    }
}

/// Adds the progress of this host's running transfer, if any, to a probe result.
pub fn add_progress(result: ProbeResult, kind: Kind) -> ProbeResult {
    let Some((done, total)) = read(&path(kind)) else { return result };
    let result = result.with_reading(&kind.done_key(), done);
    if total > 0 { result.with_reading(&kind.total_key(), total) } else { result }
}

fn read(path: &Path) -> Option<(u64, u64)> {
    let file = File::open(path).ok()?;
    if !matches!(file.try_lock_shared(), Err(fs::TryLockError::WouldBlock)) {
        return None;
    }
    let text = io::read_to_string(file).ok()?;
    let mut numbers = text.split_whitespace().map(|number| number.parse().ok());
    numbers.next()?.zip(numbers.next()?)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_transfer_is_reported_only_while_it_runs() {
        let directory = tempfile::tempdir().unwrap();
        let path = directory.path().join("transfer");
        assert_eq!(read(&path), None);
        let mut meter = Meter::with_file(&path, Some(100));
        assert_eq!(read(&path), Some((0, 100)));
        io::copy(&mut meter.wrap(&[0_u8; 30][..]), &mut io::sink()).unwrap();
        meter.wrap(io::sink()).write_all(&[0; 12]).unwrap();
        meter.publish();
        let second = Meter::with_file(&path, Some(7));
        assert_eq!(read(&path), Some((42, 100)), "a second transfer does not overwrite the first");
        drop((meter, second));
        assert_eq!(read(&path), None);
    }
}
