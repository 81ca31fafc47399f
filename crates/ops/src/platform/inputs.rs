//! Reads the local values files and chart of the platform's Helm release, and checks the version change.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use components::release;
use model::{ChartLocation, Cluster, InstallInputs, Version};
use runner::Fleet;
use serde_json::Value;
use wire::Note;
use wire::note::FILE_KEY;

use super::local_chart;
use crate::failure::{Failure, Reason};
use crate::files;
use crate::session::Session;

/// The maximum number of warnings per values file.
const MAX_WARNINGS: usize = 5;

fn read_values(path: &Path, warnings: &mut Vec<Note>) -> Result<Vec<BTreeMap<String, Value>>, Note> {
    if path.is_dir() {
        return Err(Note::new("platform-values-directory").with("path", path.display()));
    }
    let text = files::read_saved(path, "source-unreadable").map_err(|failure| failure.to_note())?;
    for (kind, line) in model::lint_values(&text, &[]).into_iter().take(MAX_WARNINGS) {
        let note = Note::new("platform-values-misread").with("path", path.display());
        warnings.push(note.with("kind", kind).with("line", line));
    }
    model::parse_values(&text).map_err(|problem| {
        let note = Note::new("platform-values-invalid").with("path", path.display()).with("line", problem.span.line);
        let shown = problem.args.iter().filter(|(name, _)| ["detail", "key", "expected"].contains(*name));
        shown.fold(note.with("kind", problem.code), |note, (name, value)| note.with(name, value))
    })
}

/// The files of the release that do not exist on this machine.
pub struct MissingFiles(Vec<PathBuf>);

impl MissingFiles {
    /// A copy of `note` for each file.
    pub fn notes(&self, note: &Note) -> Vec<Note> {
        self.0.iter().map(|path| note.clone().with("path", path.display()).with(FILE_KEY, "platform.install")).collect()
    }

    pub fn failure(&self) -> Failure {
        self.failure_with(Vec::new())
    }

    fn failure_with(&self, others: Vec<Note>) -> Failure {
        Failure::input(Reason::Notes([self.notes(&Note::new("source-missing")), others].concat()))
    }
}

/// Adds the release's values files and local chart to `cluster`, unless one of them is missing.
pub fn read(session: &Session, cluster_file: &Path, cluster: &mut Cluster) -> Result<Option<MissingFiles>, Failure> {
    let (missing, warnings) = inspect(session, cluster_file, cluster)?;
    warnings.into_iter().for_each(|note| session.warn_once(note));
    Ok(missing)
}

/// Like [`read`], but on success it returns the warnings instead of reporting them.
pub fn inspect(
    session: &Session,
    cluster_file: &Path,
    cluster: &mut Cluster,
) -> Result<(Option<MissingFiles>, Vec<Note>), Failure> {
    let platform = release::definition_of(cluster);
    let Some(install) = cluster.kubernetes.as_mut().and_then(|it| it.install.as_mut()) else {
        return Ok((None, Vec::new()));
    };
    let directory = cluster_file.parent().unwrap_or(Path::new(""));
    let mut missing = MissingFiles(Vec::new());
    let mut locate = |configured: &PathBuf| {
        let path = directory.join(runner::connection::targets::expand_home(configured, &session.settings.home));
        if path.try_exists().is_ok_and(|exists| !exists) {
            missing.0.push(path);
            return None;
        }
        Some(path)
    };
    let (mut inputs, mut errors, mut warnings) = (InstallInputs::default(), Vec::new(), Vec::new());
    for path in install.values_files.iter().filter_map(&mut locate) {
        match read_values(&path, &mut warnings) {
            Ok(documents) => inputs.values.extend(documents),
            Err(error) => errors.push(error),
        }
    }
    if let Some(ChartLocation::Local(configured)) = &install.chart
        && let Some(path) = locate(configured)
        && let Some((definition, version)) = platform
    {
        match local_chart::read(&path, definition, version, &mut warnings) {
            Ok(archive) => inputs.chart = Some(archive),
            Err(error) => errors.push(error),
        }
    }
    if !errors.is_empty() {
        // A warning may explain an error.
        warnings.into_iter().for_each(|note| session.warn_once(note));
        return Err(missing.failure_with(errors));
    }
    if !missing.0.is_empty() {
        return Ok((Some(missing), warnings));
    }
    install.inputs = Some(inputs);
    release::preview(cluster)
        .map_err(|why| Failure::input(Note::new("platform-install-lacks").with_note("why", &why)))?;
    Ok((None, warnings))
}

/// Refuses an unsupported version change, and records a supported one. If Kubernetes cannot report the installed
/// version, the run continues, because it may repair Kubernetes; the release job then refuses an upgrade itself.
pub(crate) async fn check_installed_version(
    session: &Session,
    missing: Option<MissingFiles>,
    cluster: &mut Cluster,
    fleet: &Fleet,
) -> Result<(), Failure> {
    let Some((definition, desired)) = release::definition_of(cluster) else { return Ok(()) };
    if let Some(unfinished) = super::suspension::read(cluster, fleet).await.into_iter().flatten().next() {
        session.warn_once(Note::new("platform-restore-unfinished").with("set", unfinished.set));
    }
    let installed = super::release_state(cluster, fleet).await.map(|it| it.version.as_deref().and_then(Version::parse));
    if let Some(missing) = missing {
        // Another operator must be able to repair the cluster with only its file and an SSH key.
        if installed.is_ok_and(|installed| installed != Some(desired)) {
            return Err(missing.failure());
        }
        missing.notes(&Note::new("platform-inputs-kept")).into_iter().for_each(|note| session.warn_once(note));
    } else if let Some(from) = installed.ok().flatten().filter(|installed| *installed != desired) {
        definition.check_version_change(from, desired).map_err(Failure::input)?;
        if let Some(inputs) = cluster.kubernetes.as_mut().and_then(|it| it.install.as_mut()?.inputs.as_mut()) {
            inputs.upgrade_from = Some(from.to_string());
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::session::tests::unattended;

    /// Returns the cluster, and the codes of the warnings or the errors.
    fn inspect_files(install: &str, contents: &[(&str, &str)]) -> (Cluster, Result<String, String>) {
        let directory = tempfile::tempdir().unwrap();
        for (name, text) in contents {
            std::fs::write(directory.path().join(name), text).unwrap();
        }
        let text = model::preset(model::Preset::Rancher2).replace("install: {}", &format!("install: {install}"));
        let mut cluster = model::parse(&text).unwrap();
        let codes = |notes: &[Note]| notes.iter().map(|note| note.code.as_str()).collect::<Vec<_>>().join(" ");
        let outcome = match inspect(&unattended(), &directory.path().join("cluster.yaml"), &mut cluster) {
            Ok((_, warnings)) => Ok(codes(&warnings)),
            Err(Failure { reason: Reason::Notes(errors), .. }) => Err(codes(&errors)),
            Err(other) => panic!("{other:?}"),
        };
        (cluster, outcome)
    }

    #[test]
    fn the_problems_of_all_files_are_reported_together() {
        let (_, outcome) = inspect_files("{ valuesFiles: [a, b, ., c], chart: b }", &[("b", "x: 1\nx: 2\n")]);
        let expected = "source-missing source-missing platform-values-invalid platform-values-directory chart-invalid";
        assert_eq!(outcome, Err(expected.to_owned()));
    }

    #[test]
    fn later_yaml_documents_in_a_values_file_take_precedence() {
        let (cluster, outcome) =
            inspect_files("{ valuesFiles: [a] }", &[("a", "x: { a: 1, b: 1 }\n---\nx: { b: 2 }\n---\n")]);
        assert_eq!(outcome, Ok(String::new()));
        assert_eq!(release::preview(&cluster).unwrap().values["x"], serde_json::json!({ "a": 1, "b": 2 }));
    }

    #[test]
    fn a_dotted_key_and_the_chart_of_another_product_get_a_warning() {
        for (text, expected) in [("name: rancher\n", ""), ("name: nginx\n", "platform-chart-name")] {
            assert_eq!(inspect_files("{ chart: . }", &[("Chart.yaml", text)]).1, Ok(expected.to_owned()));
        }
        let (_, outcome) = inspect_files("{ valuesFiles: [a] }", &[("a", "cluster.replicas: 2\n")]);
        assert_eq!(outcome, Ok("platform-values-misread".to_owned()));
    }

    #[test]
    fn a_local_chart_of_another_version_is_refused() {
        let (_, version) = release::definition_of(&inspect_files("{}", &[]).0).unwrap();
        let outcome =
            |it: &str| inspect_files("{ chart: . }", &[("Chart.yaml", &format!("name: rancher\nversion: {it}\n"))]).1;
        for same in [format!("{version}"), format!("v{version}"), format!("{version}-fork.1+build")] {
            assert_eq!(outcome(&same), Ok(String::new()), "{same}");
        }
        for other in ["2.99.0", "2.13", &format!("{version}0")] {
            assert_eq!(outcome(other), Err("chart-version".to_owned()), "{other}");
        }
    }
}
