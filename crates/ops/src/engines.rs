//! Selects the source of the engines: the hosts' packages or an image.

use std::path::Path;

use engine_image::Carried;
use model::{Cluster, Engines};
use planner::preflight::distrusted;
use runner::engines::Source;
use runner::targets::expand;
use wire::Note;

use crate::failure::Failure;
use crate::session::Session;

/// The source of the engines: `option` (an image or `packages`), or else the one that the cluster file at `file` names.
/// Updates `cluster` accordingly. `None`: the hosts keep their present source.
pub fn source(
    session: &Session,
    option: Option<&Path>,
    file: &Path,
    cluster: &mut Cluster,
) -> Result<Option<Source>, Failure> {
    if let Some(word) = option {
        let packages = word == Path::new("packages");
        let same = match &cluster.engines {
            Some(Engines::Packages) => packages,
            Some(Engines::Image { path, .. }) => path.file_name() == word.file_name(),
            None => true,
        };
        if !same {
            session.warn_once(Note::new("engines-file-differs").with("path", file.display()));
        }
        let image = Engines::Image { path: word.to_owned(), signer: cluster.signer().map(str::to_owned) };
        cluster.engines = Some(if packages { Engines::Packages } else { image });
        return if packages { Ok(Some(Source::Packages)) } else { trusted(word, cluster).map(Some) };
    }
    let path = match &cluster.engines {
        None => return Ok(None),
        Some(Engines::Packages) => return Ok(Some(Source::Packages)),
        // Both travel together, on a disk that is mounted somewhere else each time.
        Some(Engines::Image { path, .. }) => {
            file.parent().unwrap_or(Path::new("")).join(expand(path, &session.settings.home))
        }
    };
    if path.exists() {
        return trusted(&path, cluster).map(Some);
    }
    Ok(Some(Source::Elsewhere(Note::new("engines-elsewhere").with("path", path.display()))))
}

/// Reads an image that hosts are to have, by the key that the cluster file names.
fn trusted(path: &Path, cluster: &Cluster) -> Result<Source, Failure> {
    let carried = open(path)?;
    match distrusted(None, cluster.signer(), &carried.image) {
        Some(note) => Err(Failure::input(note)),
        None => Ok(Source::Image(carried)),
    }
}

/// Reads an image that a command names.
pub fn open(path: &Path) -> Result<Carried, Failure> {
    engine_image::open(path).map_err(|e| Failure::input(e.note()))
}
