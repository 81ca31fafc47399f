//! Selects the source of the engines (third-party servers such as MariaDB and etcd): OS packages or engine images.

use std::path::{Path, PathBuf};

use engine_image::ImageFile;
use model::{Cluster, Engines};
use planner::preflight::{incompatible_images, signer_refusal};
use runner::connection::targets::expand_home;
use runner::images::engines::Source;
pub use runner::images::engines::{files, missing_file_errors};
use wire::Note;
use wire::engines::ImageSet;

use crate::failure::Failure;
use crate::session::Session;

/// The source of the engines: `option` (images or `packages`), or else the setting in the cluster file at `file`.
/// Updates `cluster` accordingly. `None`: the hosts keep their current source.
pub fn source(
    session: &Session,
    option: &[PathBuf],
    file: &Path,
    cluster: &mut Cluster,
) -> Result<Option<Source>, Failure> {
    // Relative to the cluster file, because both may be on a removable disk whose mount point varies.
    let locate =
        |path: &PathBuf| file.parent().unwrap_or(Path::new("")).join(expand_home(path, &session.settings.home));
    let configured: Vec<_> = match &cluster.engines {
        Some(Engines::Image { paths, .. }) => paths.iter().map(locate).collect(),
        _ => vec![],
    };
    if option.is_empty() {
        if configured.is_empty() {
            return Ok(cluster.engines.as_ref().map(|_| Source::Packages));
        }
        let (present, absent): (Vec<_>, Vec<_>) = configured.into_iter().partition(|path| path.exists());
        let missing = absent.iter().map(|path| Note::new("engines-elsewhere").with("path", path.display())).collect();
        return Ok(Some(Source::Images { files: open_verified(&present, cluster)?, missing }));
    }
    let uses_packages = matches!(option, [value] if value.as_os_str() == "packages");
    let files = if uses_packages { vec![] } else { open_verified(option, cluster)? };
    let differs = match &cluster.engines {
        Some(Engines::Packages) => !uses_packages,
        Some(Engines::Image { .. }) => uses_packages || files.iter().any(|given| is_overridden(given, &configured)),
        None => false,
    };
    if differs {
        session.warn_once(Note::new("engines-file-differs").with("path", file.display()));
    }
    let images = Engines::Image { paths: option.to_vec(), signer: cluster.signer().map(str::to_owned) };
    cluster.engines = Some(if uses_packages { Engines::Packages } else { images });
    Ok(Some(if uses_packages { Source::Packages } else { Source::Images { files, missing: vec![] } }))
}

/// Whether the next run could replace this image with one from the cluster file.
fn is_overridden(given: &ImageFile, configured: &[PathBuf]) -> bool {
    let competes =
        |path: &PathBuf| open(path).ok().is_none_or(|other| other.image.architecture == given.image.architecture);
    configured.iter().all(|path| path.file_name() != given.path.file_name()) && configured.iter().any(competes)
}

/// Opens the images, and checks them against each other and against the cluster file's signer.
fn open_verified(paths: &[PathBuf], cluster: &Cluster) -> Result<Vec<ImageFile>, Failure> {
    let files = engine_image::open_all(paths).map_err(|e| Failure::input(e.note()))?;
    let untrusted = files.iter().find_map(|file| signer_refusal(None, cluster.signer(), &file.image));
    let conflict = || incompatible_images(cluster, &ImageSet::new(files.iter().map(|file| &file.image))?);
    match untrusted.or_else(conflict) {
        Some(note) => Err(Failure::input(note)),
        None => Ok(files),
    }
}

pub fn open(path: &Path) -> Result<ImageFile, Failure> {
    engine_image::open(path).map_err(|e| Failure::input(e.note()))
}
