//! Programs of an image, called on the host: with the image's own loader and libraries, and the host's files.

use std::env::consts::ARCH;
use std::fs;
use std::path::Path;

use wire::engines::{CURRENT, PROGRAMS};

use super::open;
use crate::command::TOOLS;
use crate::{Error, store};

const LOADER: &str = if cfg!(target_arch = "aarch64") { "ld-linux-aarch64.so.1" } else { "ld-linux-x86-64.so.2" };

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
        let beside = options_in_image(name);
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

/// What ends the command line of a program of the image that is called on the host.
fn options_in_image(name: &str) -> String {
    // The server finds its messages and plugins by itself only where it was made for.
    match name {
        "mariadbd" => format!(
            " --lc-messages-dir={CURRENT}/usr/share/mysql --character-sets-dir={CURRENT}/usr/share/mysql/charsets \
             --plugin-dir={CURRENT}/usr/lib/mysql/plugin"
        ),
        _ => String::new(),
    }
}
