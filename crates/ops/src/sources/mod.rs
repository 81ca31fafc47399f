//! Reads the local files and directories under the services' `files`, and Kubernetes manifests. As with secrets, a
//! source that is missing on this machine keeps its deployed version, so that a cluster can be recovered with only its
//! file and an SSH key.

mod manifests;
mod scan;

use std::path::{Path, PathBuf};

use components::uploads;
use model::{Cluster, HostName, Service, SourceContents};
use runner::connection::call;
use runner::{FACTS_TIMEOUT, Fleet};
use wire::Note;
use wire::note::FILE_KEY;

use crate::failure::Failure;
use crate::session::Session;

/// A source that does not exist on this machine.
struct MissingSource {
    service: String,
    target: String,
    path: PathBuf,
}

fn source_key(service: &str, target: &str) -> String {
    format!("services[{service}].run.files[{target}].source")
}

impl MissingSource {
    fn note(&self, note: Note) -> Note {
        note.with("path", self.path.display()).with(FILE_KEY, source_key(&self.service, &self.target))
    }

    /// The path as it is written in a version of the cluster file.
    fn configured_path<'c>(&self, cluster: &'c Cluster) -> Option<&'c Path> {
        let service = cluster.services.iter().find(|service| service.name == self.service)?;
        Some(&service.run.as_ref()?.sources.get(&self.target)?.path)
    }
}

/// The result of reading every source on this machine.
pub struct LocalSources {
    missing: Vec<MissingSource>,
    missing_manifests: Vec<manifests::MissingManifest>,
}

impl LocalSources {
    /// Adds the listings of the sources to `cluster`, whose cluster file is at `file`.
    pub fn read(session: &Session, file: &Path, cluster: &mut Cluster) -> Result<Self, Failure> {
        let (directory, mut missing) = (file.parent().unwrap_or(Path::new("")), Vec::new());
        for Service { name, run, .. } in &mut cluster.services {
            let Some(run) = run else { continue };
            // A key in a container's files needs no warning, because only root can enter their directory.
            let (on_host, mut usage) = (run.runtime().is_none(), scan::Usage::default());
            for (target, source) in &mut run.sources {
                let root =
                    directory.join(runner::connection::targets::expand_home(&source.path, &session.settings.home));
                if root.try_exists().is_ok_and(|exists| !exists) {
                    missing.push(MissingSource { service: name.clone(), target: target.clone(), path: root });
                    continue;
                }
                let refused = |note: Note| Failure::input(note.with(FILE_KEY, source_key(name, target)));
                let tree = scan::walk(&root, &mut usage).map_err(refused)?;
                if !tree.has_files() {
                    let note = Note::new("source-empty").with("path", root.display());
                    session.warn_once(note.with(FILE_KEY, source_key(name, target)));
                }
                if let Some(path) = (on_host && !source.private).then(|| tree.find_private_key()).flatten() {
                    let note = Note::new("source-public-key").with("path", path.display());
                    session.warn_once(note.with(FILE_KEY, source_key(name, target)));
                }
                source.contents = SourceContents::Local { listing: tree.listing().map_err(refused)?, root };
            }
        }
        Ok(Self { missing, missing_manifests: manifests::read(directory, &session.settings.home, cluster)? })
    }

    /// A note on each missing source, for a check without the hosts.
    pub fn missing(&self) -> impl Iterator<Item = Note> {
        let note = || Note::new("source-missing-here");
        let manifests = self.missing_manifests.iter().map(move |missing| missing.note(note()));
        self.missing.iter().map(move |missing| missing.note(note())).chain(manifests)
    }

    /// Replaces the missing sources with their deployed versions, and refuses changes that could not be rolled back.
    pub async fn resolve_missing(
        self,
        session: &Session,
        cluster: &mut Cluster,
        fleet: &mut Fleet,
    ) -> Result<(), Failure> {
        if cluster.file_sources().next().is_none() && self.missing_manifests.is_empty() {
            return Ok(());
        }
        let indexes = |host: &HostName| {
            // A host that is being replaced may have the only deployed copy.
            let is_leaving = cluster.host(host).is_none();
            let services = cluster.services.iter().filter(|service| is_leaving || service.hosts().contains(host));
            Some(call::facts(services.map(|service| uploads::index_query(&service.name).into()).collect()))
        };
        // The run itself reports the hosts that do not answer.
        let answers = runner::connection::fleet::call_each(&fleet.links, FACTS_TIMEOUT, indexes).await;
        let facts = answers.into_iter().filter_map(|(host, facts)| Some((host, facts.ok()?))).collect();
        let state = runner::state::revision::newest(&facts).filter(|state| state.cluster == cluster.name);
        // Only a majority of the control hosts can show that a source was never deployed.
        if self.missing().next().is_some()
            && state.is_none()
            && runner::state::lock::require_reachable_majority(cluster, fleet).is_err()
        {
            return Err(fleet.missing_state_error().into());
        }
        let applied = state.and_then(|state| model::parse(&state.file).ok());
        self.require_deployed(cluster, applied.as_ref())?;
        for missing in &self.missing_manifests {
            if !applied.as_ref().is_some_and(|applied| missing.is_listed_in(applied)) {
                return Err(Failure::input(missing.note(Note::new("source-missing"))));
            }
            session.warn_once(missing.note(Note::new("source-kept")));
        }
        for service in &mut cluster.services {
            if let Some(path) = facts.values().find_map(|facts| uploads::path_with_changed_type(facts, service)) {
                let note = Note::new("source-changes-kind").with("service", &service.name);
                return Err(Failure::input(note.with("path", path.display())));
            }
            let name = service.name.clone();
            for missing in self.missing.iter().filter(|missing| missing.service == name) {
                let listing = facts.values().find_map(|facts| uploads::deployed(facts, service, &missing.target));
                if let Some(source) = service.run.as_mut().and_then(|run| run.sources.get_mut(&missing.target)) {
                    source.contents = listing.map_or(SourceContents::Unknown, SourceContents::Deployed);
                }
                session.warn_once(missing.note(Note::new("source-kept")));
            }
        }
        Ok(())
    }

    /// Fails if a missing source is new or was edited: the operator then does not want the deployed version.
    fn require_deployed(&self, cluster: &Cluster, applied: Option<&Cluster>) -> Result<(), Failure> {
        let differs = |missing: &&MissingSource| {
            applied.and_then(|it| missing.configured_path(it)) != missing.configured_path(cluster)
        };
        match self.missing.iter().find(differs) {
            Some(missing) => Err(Failure::input(missing.note(Note::new("source-missing")))),
            None => Ok(()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::session::tests::unattended;

    fn cluster(files: &str) -> Cluster {
        let service =
            format!("{{ name: web, role: control, run: {{ command: [/opt/web/server], files: {{ {files} }} }} }}");
        model::parse(&format!("{}  services: [{service}]\n", model::preset(model::Preset::ThreeNode))).unwrap()
    }

    #[test]
    fn sources_are_relative_to_the_file_and_may_be_missing_only_if_deployed() {
        let directory = tempfile::tempdir().unwrap();
        std::fs::write(directory.path().join("here"), "").unwrap();
        let mut desired = cluster("/opt/a: { source: here }, /opt/b: { source: gone }");
        let local = LocalSources::read(&unattended(), &directory.path().join("cluster.yaml"), &mut desired).unwrap();
        let missing: Vec<_> = local.missing().map(|note| note.args[FILE_KEY].clone()).collect();
        assert_eq!(missing, ["services[web].run.files[/opt/b].source"]);
        for (applied, accepted) in [
            (Some("/opt/b: { source: gone }"), true),
            (Some("/opt/b: { source: other }"), false),
            (Some("/opt/c: { source: gone }"), false),
            (Some("/opt/b: inline"), false),
            (None, false),
        ] {
            assert_eq!(
                local.require_deployed(&desired, applied.map(cluster).as_ref()).is_ok(),
                accepted,
                "{applied:?}"
            );
        }
    }
}
