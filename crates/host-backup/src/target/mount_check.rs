//! Checks that the backup directory still exists and that its filesystem is mounted. Files written under an unmounted
//! mount point are on the wrong disk, and are hidden as soon as it is mounted again.

use std::fs;
use std::io::ErrorKind;
use std::path::Path;

use host_system::mounts::find_unmounted;
use wire::Note;

/// Why the directory is unusable, if it is. `root` is the cluster's subdirectory.
pub(crate) fn unavailable_reason(root: &Path, was_used_before: bool) -> Option<Note> {
    let directory = root.parent()?;
    // This access triggers an automount.
    let missing = is_missing(directory);
    let note = |code| Some(Note::new(code).with("directory", directory.display()));
    if let Some(mount) = find_unmounted(directory) {
        return note("backup-not-mounted").map(|n| n.with("mount", mount.display()));
    }
    if missing {
        return note("backup-directory-gone");
    }
    let is_different = was_used_before && is_missing(root);
    note("backup-directory-other").filter(|_| is_different).map(|n| n.with("root", root.display()))
}

fn is_missing(path: &Path) -> bool {
    fs::metadata(path).is_err_and(|e| e.kind() == ErrorKind::NotFound)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_missing_directory_that_was_used_before_is_reported() {
        let base = std::env::temp_dir().join(format!("quorate-absent-{}", std::process::id()));
        let root = base.join("demo");
        let code = |was_used_before| unavailable_reason(&root, was_used_before).map(|n| n.code);
        assert_eq!(code(false).as_deref(), Some("backup-directory-gone"));
        fs::create_dir_all(&base).unwrap();
        assert_eq!((code(false), code(true).as_deref()), (None, Some("backup-directory-other")));
        fs::create_dir_all(&root).unwrap();
        assert_eq!(code(true), None);
        fs::remove_dir_all(&base).unwrap();
    }
}
