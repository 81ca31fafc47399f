//! Derives the build ID, by which the binaries of one release recognise each other.
//!
//! The version alone is not enough, because development builds share it and the helper's protocol is not stable. The
//! commit is unknown in a source archive. So the ID includes a hash of the sources, which is the same for every
//! target, compiler and directory.

use std::path::{Path, PathBuf};
use std::{env, fs, io};

use xxhash_rust::xxh64::Xxh64;

const OVERRIDE_VARIABLE: &str = "QUORATE_BUILD_ID";
/// The parts of a crate that are compiled into the binary.
const CRATE_SOURCES: [&str; 4] = ["Cargo.toml", "assets", "locales", "src"];

pub fn embed() -> io::Result<()> {
    println!("cargo:rerun-if-env-changed={OVERRIDE_VARIABLE}");
    let id = match env::var(OVERRIDE_VARIABLE) {
        Ok(id) if !id.is_empty() => id,
        _ => format!("{}+{:016x}", env!("CARGO_PKG_VERSION"), hash_sources()?),
    };
    if id.len() > 64 || !id.chars().all(|c| c.is_ascii_alphanumeric() || ".+-_".contains(c)) {
        return Err(io::Error::other(format!(
            "{OVERRIDE_VARIABLE} may have at most 64 letters, digits and characters of .+-_"
        )));
    }
    println!("cargo:rustc-env=QUORATE_EMBEDDED_BUILD_ID={id}");
    Ok(())
}

fn hash_sources() -> io::Result<u64> {
    // Cargo runs this script in the crate's directory.
    let mut sources = vec![PathBuf::from("../../Cargo.lock")];
    for directory in entries(Path::new(".."))? {
        sources.extend(CRATE_SOURCES.iter().map(|name| directory.join(name)).filter(|path| path.exists()));
    }
    let mut hasher = Xxh64::new(0);
    for source in sources {
        println!("cargo:rerun-if-changed={}", source.display());
        hash_tree(&source, &mut hasher)?;
    }
    Ok(hasher.digest())
}

fn hash_tree(path: &Path, hasher: &mut Xxh64) -> io::Result<()> {
    if path.is_dir() {
        return entries(path)?.iter().try_for_each(|entry| hash_tree(entry, hasher));
    }
    let content = fs::read(path)?;
    hasher.update(format!("{} {}\n", path.display(), content.len()).as_bytes());
    hasher.update(&content);
    Ok(())
}

/// Lists a directory in sorted order, without hidden files and editor backups.
fn entries(directory: &Path) -> io::Result<Vec<PathBuf>> {
    let mut paths = Vec::new();
    for entry in fs::read_dir(directory)? {
        let entry = entry?;
        let name = entry.file_name().to_string_lossy().into_owned();
        if !name.starts_with(['.', '#']) && !name.ends_with('~') {
            paths.push(entry.path());
        }
    }
    paths.sort();
    Ok(paths)
}
