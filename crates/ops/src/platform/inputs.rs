//! Reads the release's local files, and checks its version against the installed one.

use std::collections::BTreeMap;
use std::io::Read;
use std::path::{Path, PathBuf};

use components::release;
use helm::archive::ChartFiles;
use model::{ChartLocation, Cluster, InstallInputs, Version};
use runner::Fleet;
use serde_json::Value;
use wire::Note;
use wire::note::FILE_KEY;

use crate::failure::Failure;
use crate::files;
use crate::session::Session;

/// A local chart travels to a host in one message.
const MAX_CHART_BYTES: usize = 4 << 20;

fn values(path: &Path) -> Result<BTreeMap<String, Value>, Failure> {
    let invalid = |line: usize| {
        Failure::input(Note::new("platform-values-invalid").with("path", path.display()).with("line", line))
    };
    match model::parse_foreign_yaml(&files::saved(path, "source-unreadable")?).map_err(invalid)? {
        Value::Null => Ok(BTreeMap::new()),
        Value::Object(map) => Ok(map.into_iter().collect()),
        _ => Err(invalid(1)),
    }
}

fn chart(path: &Path) -> Result<Vec<u8>, Failure> {
    let invalid = |error| Failure::input(Note::new("chart-invalid").with("url", path.display()).with("error", error));
    let mut archive = Vec::new();
    if path.is_dir() {
        archive = ChartFiles::read(path).and_then(|files| files.pack()).map_err(invalid)?;
    } else {
        let file = std::fs::File::open(path).map_err(invalid)?;
        file.take(MAX_CHART_BYTES as u64 + 1).read_to_end(&mut archive).map_err(invalid)?;
    }
    if archive.len() > MAX_CHART_BYTES {
        let note = Note::new("platform-chart-large").with("path", path.display());
        return Err(Failure::input(note.with("mib", MAX_CHART_BYTES >> 20)));
    }
    ChartFiles::unpack(&archive, None).map_err(invalid)?;
    Ok(archive)
}

/// A file of the release that does not exist on this machine.
pub struct Missing(PathBuf);

impl Missing {
    pub fn note(&self, note: Note) -> Note {
        note.with("path", self.0.display()).with(FILE_KEY, "platform.install")
    }
}

/// Adds the contents of its values files and its local chart to `cluster`, unless one of them is missing.
pub fn read(session: &Session, cluster_file: &Path, cluster: &mut Cluster) -> Result<Option<Missing>, Failure> {
    let Some(install) = cluster.kubernetes.as_mut().and_then(|it| it.install.as_mut()) else { return Ok(None) };
    let directory = cluster_file.parent().unwrap_or(Path::new(""));
    let resolve = |written: &PathBuf| directory.join(runner::targets::expand(written, &session.settings.home));
    let values_files: Vec<_> = install.values_files.iter().map(resolve).collect();
    let chart_path =
        if let Some(ChartLocation::Local(written)) = &install.chart { Some(resolve(written)) } else { None };
    if let Some(path) = values_files.iter().chain(&chart_path).find(|path| path.try_exists().is_ok_and(|it| !it)) {
        return Ok(Some(Missing(path.clone())));
    }
    install.inputs = Some(InstallInputs {
        values: values_files.iter().map(|path| values(path)).collect::<Result<_, _>>()?,
        chart: chart_path.as_deref().map(chart).transpose()?,
        upgrade_from: None,
    });
    release::preview(cluster)
        .map_err(|why| Failure::input(Note::new("platform-install-lacks").with_note("why", &why)))?;
    Ok(None)
}

/// Refuses an unsupported change of version, and notes a supported one. If Kubernetes cannot tell the installed version,
/// the run may be the one that repairs it; the job then refuses an upgrade itself.
pub(crate) async fn complete(
    session: &Session,
    missing: Option<Missing>,
    cluster: &mut Cluster,
    fleet: &Fleet,
) -> Result<(), Failure> {
    let Some((definition, wanted)) = release::of(cluster) else { return Ok(()) };
    if let Some(unfinished) = super::suspension::read(cluster, fleet).await.into_iter().flatten().next() {
        session.warn_once(Note::new("platform-restore-unfinished").with("set", unfinished.set));
    }
    let installed = super::installed(cluster, fleet).await.map(|it| it.version.as_deref().and_then(Version::parse));
    if let Some(missing) = missing {
        // Another operator must be able to repair the cluster with only its file and an SSH key.
        if installed.is_ok_and(|installed| installed != Some(wanted)) {
            return Err(Failure::input(missing.note(Note::new("source-missing"))));
        }
        session.warn_once(missing.note(Note::new("platform-inputs-kept")));
    } else if let Some(from) = installed.ok().flatten().filter(|installed| *installed != wanted) {
        definition.check_version_change(from, wanted).map_err(Failure::input)?;
        if let Some(inputs) = cluster.kubernetes.as_mut().and_then(|it| it.install.as_mut()?.inputs.as_mut()) {
            inputs.upgrade_from = Some(from.to_string());
        }
    }
    Ok(())
}
