//! Programs of an image, called on the host: with the image's own loader and libraries, and the host's files.

use std::collections::BTreeSet;
use std::env::consts::ARCH;
use std::fs;
use std::path::{Path, PathBuf};
use std::sync::LazyLock;

use wire::engines::{CURRENT, PROGRAMS};

use super::open;
use crate::error::Error;
use crate::store;

const LOADER: &str = if cfg!(target_arch = "aarch64") { "ld-linux-aarch64.so.1" } else { "ld-linux-x86-64.so.2" };

/// The programs of an image that can be called on the host.
static TOOLS: LazyLock<Vec<&str>> = LazyLock::new(|| {
    let packages = components::all().iter().flat_map(|component| component.packages());
    packages.flat_map(|package| package.programs).copied().collect::<BTreeSet<_>>().into_iter().collect()
});

/// A program of an engine as this host has it: from the image, or from its own packages.
pub fn program(name: &str) -> PathBuf {
    let file = Path::new(name).file_name().and_then(|file| file.to_str()).filter(|file| TOOLS.contains(file));
    let of_image = file.map(|file| Path::new(PROGRAMS).join(file)).filter(|path| path.exists());
    of_image.unwrap_or_else(|| name.into())
}

/// The words that start a program of the image at `root`, if it has that one.
pub(super) fn loaded(root: &Path, name: &str) -> Option<Vec<String>> {
    let path =
        ["usr/bin", "usr/sbin"].map(|place| root.join(place).join(name)).into_iter().find(|path| path.exists())?;
    let libraries = format!("{}/usr/lib/{ARCH}-linux-gnu", root.display());
    let loader = format!("{libraries}/{LOADER}");
    Some(
        [&loader, "--inhibit-cache", "--library-path", &libraries, "--argv0", name, path.to_str()?]
            .map(str::to_owned)
            .into(),
    )
}

/// Makes those of the current image callable by name.
pub(super) fn call() -> Result<(), Error> {
    open(Path::new(PROGRAMS))?;
    for &name in TOOLS.iter() {
        let place = Path::new(PROGRAMS).join(name);
        let Some(words) = loaded(Path::new(CURRENT), name) else {
            // That of the image before would hide the host's own.
            if fs::read_to_string(&place).is_ok_and(|text| text.contains(CURRENT)) {
                fs::remove_file(&place).map_err(Error::file("cannot remove", &place))?;
            }
            continue;
        };
        let beside = crate::engines::options_in_image(name);
        let text = format!("#!/bin/sh\nexec {} \"$@\"{beside}\n", words.join(" "));
        if !fs::read(&place).is_ok_and(|there| there == text.as_bytes()) {
            store::replace(&place, text.as_bytes(), 0o755)?;
        }
    }
    Ok(())
}

/// Somebody else may keep programs there too.
pub(super) fn uncall(programs: &Path) {
    for &name in TOOLS.iter() {
        let _ = fs::remove_file(programs.join(name));
    }
    let _ = fs::remove_dir(programs);
}
