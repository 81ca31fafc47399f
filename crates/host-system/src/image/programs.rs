//! Runs programs of an image on the host, with the image's loader and libraries and the host's files.

use std::env::consts::ARCH;
use std::fs;
use std::path::Path;

use wire::engines::{BIN_DIR, CURRENT_LINK};

use super::create_public_dir;
use crate::command::TOOLS;
use crate::{Error, store};

const LOADER: &str = if cfg!(target_arch = "aarch64") { "ld-linux-aarch64.so.1" } else { "ld-linux-x86-64.so.2" };

/// The command line that starts a program of the image at `root`; `None` if the image lacks it.
pub(super) fn loader_command(root: &Path, name: &str) -> Option<Vec<String>> {
    let path = ["usr/bin", "usr/sbin"]
        .map(|directory| root.join(directory).join(name))
        .into_iter()
        .find(|path| path.exists())?;
    let libraries = format!("{}/usr/lib/{ARCH}-linux-gnu", root.display());
    let loader = format!("{libraries}/{LOADER}");
    Some(
        [&loader, "--inhibit-cache", "--library-path", &libraries, "--argv0", name, path.to_str()?]
            .map(str::to_owned)
            .into(),
    )
}

/// Writes wrapper scripts, so that the current image's programs can be called by name.
pub(super) fn install_wrappers() -> Result<(), Error> {
    create_public_dir(Path::new(BIN_DIR))?;
    for &name in TOOLS.iter() {
        let wrapper = Path::new(BIN_DIR).join(name);
        let Some(argv) = loader_command(Path::new(CURRENT_LINK), name) else {
            // A wrapper left from the previous image would shadow the host's own program.
            if fs::read_to_string(&wrapper).is_ok_and(|text| text.contains(CURRENT_LINK)) {
                fs::remove_file(&wrapper).map_err(Error::file("cannot remove", &wrapper))?;
            }
            continue;
        };
        let options = options_in_image(name);
        let text = format!("#!/bin/sh\nexec {} \"$@\"{options}\n", argv.join(" "));
        if !fs::read(&wrapper).is_ok_and(|existing| existing == text.as_bytes()) {
            store::replace(&wrapper, text.as_bytes(), 0o755)?;
        }
    }
    Ok(())
}

/// Removes only Quorate's wrappers, because the directory may contain other programs too.
pub(super) fn remove_wrappers(programs: &Path) {
    for &name in TOOLS.iter() {
        let _ = fs::remove_file(programs.join(name));
    }
    let _ = fs::remove_dir(programs);
}

/// Options to append when a program of the image runs on the host.
fn options_in_image(name: &str) -> String {
    // The server finds its messages and plugins by itself only at the prefix that it was built for.
    match name {
        "mariadbd" => format!(
            " --lc-messages-dir={CURRENT_LINK}/usr/share/mysql --character-sets-dir={CURRENT_LINK}/usr/share/mysql/charsets \
             --plugin-dir={CURRENT_LINK}/usr/lib/mysql/plugin"
        ),
        _ => String::new(),
    }
}
