//! Reads the Kubernetes manifests that the cluster file lists.

use std::path::{Path, PathBuf};

use model::{Cluster, Manifest, ManifestContents, ManifestObject};
use wire::Note;
use wire::note::FILE_KEY;

use crate::failure::Failure;
use crate::files;

/// The limit for all manifests together, which are sent to a host in one message.
const MAX_BYTES: usize = 8 << 20;

/// A manifest that does not exist on this machine.
pub(super) struct MissingManifest {
    configured: PathBuf,
    path: PathBuf,
}

impl MissingManifest {
    pub fn note(&self, note: Note) -> Note {
        note.with("path", self.path.display()).with(FILE_KEY, "platform.manifests")
    }

    pub fn is_listed_in(&self, cluster: &Cluster) -> bool {
        cluster.kubernetes.iter().flat_map(|it| &it.manifests).any(|manifest| manifest.path == self.configured)
    }
}

/// The file itself, or the manifests directly in a directory, as `kubectl apply -f` selects them.
fn files_in(root: &Path) -> std::io::Result<Vec<PathBuf>> {
    if !root.is_dir() {
        return Ok(vec![root.to_owned()]);
    }
    let mut paths = root.read_dir()?.map(|entry| Ok(entry?.path())).collect::<std::io::Result<Vec<_>>>()?;
    paths.retain(|path| {
        !path.is_dir() && path.extension().is_some_and(|it| ["yaml", "yml", "json"].iter().any(|known| it == *known))
    });
    paths.sort();
    Ok(paths)
}

fn read_contents(root: &Path, bytes: &mut usize) -> Result<ManifestContents, Failure> {
    let refused = |note: Note, path: &Path| Failure::input(note.with("path", path.display()));
    let mut objects = Vec::new();
    for path in files_in(root).map_err(|error| refused(Note::new("source-unreadable").with("error", error), root))? {
        let text = files::read_saved(&path, "source-unreadable")?;
        *bytes += text.len();
        if *bytes > MAX_BYTES {
            return Err(refused(Note::new("kubernetes-manifests-large").with("mib", MAX_BYTES >> 20), &path));
        }
        let invalid = |line: usize| refused(Note::new("kubernetes-manifest-invalid").with("line", line), &path);
        let in_file = ManifestObject::split(&path.display().to_string(), &text).map_err(invalid)?;
        if let Some(object) = in_file.iter().find(|object| !object.is_applicable()) {
            return Err(refused(Note::new("kubernetes-manifest-invalid").with("line", object.line), &path));
        }
        objects.extend(in_file);
    }
    if objects.is_empty() {
        return Err(refused(Note::new("kubernetes-manifests-empty"), root));
    }
    let texts: Vec<_> = objects.iter().map(|object| object.text.as_str()).collect();
    Ok(ManifestContents { digest: net::hash::digest_bytes(texts.join("\n---\n").as_bytes()).hex().to_owned(), objects })
}

/// Adds the manifests' contents to `cluster`, whose file is in `directory`.
pub(super) fn read(directory: &Path, home: &Path, cluster: &mut Cluster) -> Result<Vec<MissingManifest>, Failure> {
    let (mut missing, mut bytes) = (Vec::new(), 0);
    for Manifest { path: configured, contents: read } in cluster.kubernetes.iter_mut().flat_map(|it| &mut it.manifests)
    {
        let path = directory.join(runner::connection::targets::expand_home(configured, home));
        if path.try_exists().is_ok_and(|exists| !exists) {
            missing.push(MissingManifest { configured: configured.clone(), path });
        } else {
            *read = Some(read_contents(&path, &mut bytes)?);
        }
    }
    Ok(missing)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_directory_yields_its_manifests_in_order() {
        let directory = tempfile::tempdir().unwrap();
        let write = |name: &str, text: &str| std::fs::write(directory.path().join(name), text).unwrap();
        let read = || read_contents(directory.path(), &mut 0).map_err(|failure| failure.note().unwrap().code.clone());
        write("README.md", "not a manifest");
        assert_eq!(read().unwrap_err(), "kubernetes-manifests-empty");
        write("b.yml", "{ apiVersion: v1, kind: B, metadata: { name: b } }");
        write("a.yaml", "{ apiVersion: v1, kind: A, metadata: { name: a } }");
        let first = read().unwrap();
        assert_eq!(first.objects.iter().map(|object| object.kind.as_str()).collect::<Vec<_>>(), ["A", "B"]);
        write("a.yaml", "{ apiVersion: v2, kind: A, metadata: { name: a } }");
        assert_ne!(read().unwrap().digest, first.digest);
        write("a.yaml", "replicas: 2");
        assert_eq!(read().unwrap_err(), "kubernetes-manifest-invalid");
    }
}
