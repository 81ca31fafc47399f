//! Whether one host's lock keeps another host out. Some servers grant every lock, and those with several heads may each keep
//! their own.
//!
//! Two hosts do the same at the same time, and have only the files to talk by. Each locks its own and counts up in it, and
//! tries to lock the other's. A lock that it gets there means nothing by itself, for the file may be left over: it is doubled
//! only if the count goes on afterwards.

use std::fs::{self, File, TryLockError};
use std::os::unix::fs::FileExt;
use std::path::Path;
use std::time::{Duration, Instant};

use net::tame;
use wire::storage::nfs::Locks;

const PAUSE: Duration = Duration::from_millis(50);

/// What a host says in its file, while it has the lock.
#[derive(Clone, Copy)]
struct Said {
    /// Tells one check from the next.
    run: i64,
    count: u64,
    /// It knows what it came for.
    done: bool,
}

impl Said {
    fn write(self, file: &File) {
        let text = format!("{:20} {:20} {:5}\n", self.run, self.count, self.done);
        // The partner then learns nothing, and says so.
        let _ = file.write_all_at(text.as_bytes(), 0).and_then(|()| file.sync_data());
    }

    fn read(path: &Path) -> Option<Self> {
        let text = fs::read_to_string(path).ok()?;
        let mut words = text.split_whitespace();
        Some(Self {
            run: words.next()?.parse().ok()?,
            count: words.next()?.parse().ok()?,
            done: words.next()?.parse().ok()?,
        })
    }
}

pub(super) fn tried(own: &File, partner: Option<&Path>, patience: Duration) -> Locks {
    match own.try_lock() {
        Ok(()) => partner.map_or(Locks::Granted, |partner| contended(own, partner, patience)),
        Err(error) => Locks::Refused(tame(&std::io::Error::from(error).to_string())),
    }
}

fn contended(own: &File, partner: &Path, patience: Duration) -> Locks {
    let (begun, run) = (Instant::now(), host_system::clock::now_ms());
    let mut found = None;
    // What the partner had said when its lock was had from here.
    let mut had: Option<Said> = None;
    for count in 0.. {
        let theirs = Said::read(partner);
        // Not before it has said something: it may not have its lock yet, and would be refused it.
        if let (None, Some(theirs)) = (&found, theirs) {
            if let Some(had) = had.filter(|had| had.run == theirs.run) {
                // The write that was next may have been its last.
                found = (theirs.count > had.count + 1).then_some(Locks::Doubled);
            } else {
                match File::options().write(true).open(partner).map(|file| file.try_lock()) {
                    Ok(Err(TryLockError::WouldBlock)) => found = Some(Locks::Exclusive),
                    Ok(Ok(())) => had = Said::read(partner).filter(|now| now.run == theirs.run),
                    Ok(Err(TryLockError::Error(_))) | Err(_) => {}
                }
            }
        }
        Said { run, count, done: found.is_some() }.write(own);
        if (found.is_some() && theirs.is_none_or(|theirs| theirs.done)) || begun.elapsed() > patience {
            break;
        }
        std::thread::sleep(PAUSE);
    }
    found.unwrap_or(Locks::Granted)
}

#[cfg(test)]
mod tests {
    use super::*;

    const PATIENCE: Duration = Duration::from_secs(30);

    /// What two hosts find that do this with their own file and the other's path.
    fn both(work: fn(&File, &Path) -> Locks) -> [Locks; 2] {
        let directory = tempfile::tempdir().unwrap();
        let [a, b] = ["a", "b"].map(|name| directory.path().join(name));
        let host = |own: &Path, other: &Path| {
            let found = work(&File::create(own).unwrap(), other);
            fs::remove_file(own).unwrap();
            found
        };
        std::thread::scope(|scope| {
            [scope.spawn(|| host(&a, &b)), scope.spawn(|| host(&b, &a))].map(|it| it.join().unwrap())
        })
    }

    #[test]
    fn locks_that_keep_each_other_out_are_told_from_those_that_do_not() {
        assert_eq!(both(|own, other| tried(own, Some(other), PATIENCE)), [Locks::Exclusive, Locks::Exclusive]);
        // To the other one, a lock that the server does not keep is one that was never taken.
        assert_eq!(both(|own, other| contended(own, other, PATIENCE)), [Locks::Doubled, Locks::Doubled]);
    }

    #[test]
    fn a_partner_that_does_not_come_proves_nothing_and_neither_does_its_old_file() {
        let directory = tempfile::tempdir().unwrap();
        let (own, other) = (tempfile::tempfile().unwrap(), directory.path().join("other"));
        assert_eq!(tried(&own, Some(&other), 4 * PAUSE), Locks::Granted);
        Said { run: 1, count: 7, done: false }.write(&File::create(&other).unwrap());
        assert_eq!(tried(&own, Some(&other), 4 * PAUSE), Locks::Granted);
    }
}
