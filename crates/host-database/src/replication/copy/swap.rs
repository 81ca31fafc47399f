//! Replaces the data with a clone, entry by entry, because the directory itself may be a mount point.
//!
//! The old data is moved out, and then the new data is moved in. A marker records the phase, so that an interrupted
//! swap is completed before the server starts.

use std::path::Path;
use std::{fs, io};

use atomic_file::sync_directory;
use host_system::Error;

use super::{INCOMING_DIR, REPLACED_DIR};

const MARKER: &str = "quorate-swap";
/// This directory belongs to the filesystem, and is never moved.
const LOST_AND_FOUND: &str = "lost+found";

const PHASE_MOVE_OUT: &str = "out";
const PHASE_MOVE_IN: &str = "in";

/// Replaces `data` with the clone in `new`. The server must be stopped. The old data is kept in `.quorate-old`.
pub fn replace(new: &Path, data: &Path) -> Result<(), Error> {
    swap(new, data).map_err(Error::file("replacing the data in", data))
}

/// Completes an interrupted swap.
pub fn resume_swap(data: &Path) -> Result<(), Error> {
    resume(data).map_err(Error::file("repairing the data in", data))
}

fn swap(new: &Path, data: &Path) -> io::Result<()> {
    debug_assert_eq!(new, data.join(INCOMING_DIR));
    super::retention::archive(data)?;
    write_phase(data, PHASE_MOVE_OUT)?;
    resume(data)
}

fn resume(data: &Path) -> io::Result<()> {
    let marker = data.join(MARKER);
    let phase = match fs::read_to_string(&marker) {
        Ok(phase) => phase,
        Err(e) if e.kind() == io::ErrorKind::NotFound => return Ok(()),
        Err(e) => return Err(e),
    };
    let (new, old) = (data.join(INCOMING_DIR), data.join(REPLACED_DIR));
    if phase == PHASE_MOVE_OUT {
        fs::create_dir_all(&old)?;
        move_all(data, &old)?;
        sync_directory(&old)?;
        write_phase(data, PHASE_MOVE_IN)?;
    }
    if new.exists() {
        move_all(&new, data)?;
        fs::remove_dir(&new)?;
    }
    sync_directory(data)?;
    fs::remove_file(&marker)?;
    sync_directory(data)
}

fn move_all(from: &Path, to: &Path) -> io::Result<()> {
    for entry in fs::read_dir(from)? {
        let entry = entry?;
        let name = entry.file_name();
        if ![INCOMING_DIR, REPLACED_DIR, MARKER, LOST_AND_FOUND].iter().any(|kept| name == *kept) {
            fs::rename(entry.path(), to.join(&name))?;
        }
    }
    Ok(())
}

fn write_phase(data: &Path, phase: &str) -> io::Result<()> {
    atomic_file::write(&data.join(MARKER), phase.as_bytes(), atomic_file::DEFAULT_MODE)
}

#[cfg(test)]
mod tests {
    use std::path::PathBuf;

    use super::*;

    struct Dir(PathBuf);

    impl Dir {
        fn new(name: &str) -> Self {
            let path = std::env::temp_dir().join(format!("quorate-swap-{name}-{}", std::process::id()));
            let _ = fs::remove_dir_all(&path);
            fs::create_dir_all(path.join(INCOMING_DIR).join("mysql")).unwrap();
            fs::create_dir_all(path.join("mysql")).unwrap();
            fs::create_dir_all(path.join(LOST_AND_FOUND)).unwrap();
            fs::write(path.join("ibdata1"), "old").unwrap();
            fs::write(path.join("only-old"), "old").unwrap();
            fs::write(path.join(INCOMING_DIR).join("ibdata1"), "new").unwrap();
            Self(path)
        }

        fn check(&self) {
            assert_eq!(fs::read_to_string(self.0.join("ibdata1")).unwrap(), "new");
            assert_eq!(fs::read_to_string(self.0.join(REPLACED_DIR).join("ibdata1")).unwrap(), "old");
            assert!(self.0.join(REPLACED_DIR).join("only-old").exists() && !self.0.join("only-old").exists());
            assert!(self.0.join("mysql").is_dir() && self.0.join(REPLACED_DIR).join("mysql").is_dir());
            assert!(
                !self.0.join(INCOMING_DIR).exists()
                    && !self.0.join(MARKER).exists()
                    && self.0.join(LOST_AND_FOUND).exists()
            );
        }
    }

    impl Drop for Dir {
        fn drop(&mut self) {
            let _ = fs::remove_dir_all(&self.0);
        }
    }

    #[test]
    fn the_clone_replaces_the_data_and_the_old_data_is_kept() {
        let dir = Dir::new("whole");
        replace(&dir.0.join(INCOMING_DIR), &dir.0).unwrap();
        dir.check();
        resume_swap(&dir.0).unwrap();
        dir.check();
    }

    #[test]
    fn an_interrupted_swap_is_completed() {
        // Interrupted before any move, with half of the old data out, and with half of the new data in.
        for cut in 0..3 {
            let dir = Dir::new(&format!("cut{cut}"));
            let (data, old) = (dir.0.clone(), dir.0.join(REPLACED_DIR));
            write_phase(&data, PHASE_MOVE_OUT).unwrap();
            fs::create_dir_all(&old).unwrap();
            if cut > 0 {
                fs::rename(data.join("ibdata1"), old.join("ibdata1")).unwrap();
            }
            if cut > 1 {
                move_all(&data, &old).unwrap();
                write_phase(&data, PHASE_MOVE_IN).unwrap();
                fs::rename(data.join(INCOMING_DIR).join("ibdata1"), data.join("ibdata1")).unwrap();
            }
            resume_swap(&data).unwrap();
            dir.check();
        }
    }

    #[test]
    fn resuming_without_a_swap_marker_changes_nothing() {
        let dir = Dir::new("none");
        resume_swap(&dir.0).unwrap();
        assert_eq!(fs::read_to_string(dir.0.join("ibdata1")).unwrap(), "old");
    }
}
