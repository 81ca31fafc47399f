//! Whether the directory that backups go to is the one that it was: not deleted, and with its filesystem mounted. What is
//! written beneath a mount point is on the wrong disk, and hidden as soon as the right one is back.

use std::fs;
use std::io::ErrorKind;
use std::path::Path;

use host_system::mounts::unmounted;
use wire::Note;

/// What to say where the directory is not there. `root`: the cluster's own directory in it; `known`: that has been used.
pub(crate) fn absent(root: &Path, known: bool) -> Option<Note> {
    let directory = root.parent()?;
    // What is mounted on demand is so after this.
    let missing = is_missing(directory);
    let note = |code| Some(Note::new(code).with("directory", directory.display()));
    if let Some(mount) = unmounted(directory) {
        return note("backup-not-mounted").map(|n| n.with("mount", mount.display()));
    }
    if missing {
        return note("backup-directory-gone");
    }
    let other = known && is_missing(root);
    note("backup-directory-other").filter(|_| other).map(|n| n.with("root", root.display()))
}

fn is_missing(path: &Path) -> bool {
    fs::metadata(path).is_err_and(|e| e.kind() == ErrorKind::NotFound)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_directory_that_was_used_is_not_taken_for_a_new_one() {
        let base = std::env::temp_dir().join(format!("quorate-absent-{}", std::process::id()));
        let root = base.join("demo");
        let code = |known| absent(&root, known).map(|n| n.code);
        assert_eq!(code(false).as_deref(), Some("backup-directory-gone"));
        fs::create_dir_all(&base).unwrap();
        assert_eq!((code(false), code(true).as_deref()), (None, Some("backup-directory-other")));
        fs::create_dir_all(&root).unwrap();
        assert_eq!(code(true), None);
        fs::remove_dir_all(&base).unwrap();
    }
}
