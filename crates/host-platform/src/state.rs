//! Reads the release's state from Kubernetes, and compares it with a job.

use std::path::Path;

use helm::values::overlay;
use host_kubernetes::Lease;
use model::Version;
use platforms::release::Definition;
use platforms::release::difference::{ReleaseView, changes};
use serde_json::{Value, json};
use wire::kubernetes::ADMIN_CONFIG;
use wire::platform::{Installed, Job, Release, Update};
use wire::{Change, Difference, Note};

use crate::helm_storage::Revision;
use crate::kubernetes::Client;
use crate::record::Record;

/// Held by the host that runs a job. The run lock is not enough, because a job outlives its run.
pub(crate) const LOCK: Lease = Lease { name: "quorate-release", duration_ms: 45_000 };
/// A pending revision that Quorate did not start may belong to a running Helm, whose default timeout is five minutes.
const ABANDONED_AFTER: time::Duration = time::Duration::minutes(10);

pub(crate) struct State {
    pub record: Option<Record>,
    pub revision: Option<Revision>,
    /// The installed platform version; see [`Installed::version`].
    pub version: Option<String>,
}

impl State {
    pub fn read(definition: &dyn Definition, client: &Client) -> Result<Self, Note> {
        let record = Record::load(&client.api, definition.profile().id)?;
        let Some(revision) = Revision::latest(&client.api, definition.profile())? else {
            return Ok(Self { record, revision: None, version: None });
        };
        let recorded = record.as_ref().and_then(|record| Version::parse(&record.release.version));
        let version = recorded.max(definition.installed_version(&revision.release, client)?);
        Ok(Self { record, revision: Some(revision), version: version.map(|version| version.to_string()) })
    }

    fn is_complete(&self) -> bool {
        let completed = self.record.as_ref().and_then(|record| record.completed);
        self.revision.as_ref().is_some_and(|it| completed == Some(it.number) && it.status() == "deployed")
    }

    /// Whether Helm's latest revision is not Quorate's.
    fn is_manual_revision(&self) -> bool {
        self.record.as_ref().is_none_or(|record| record.completed.is_some() && !self.is_complete())
    }

    /// The values that the release had before Quorate adopted it.
    pub fn inherited(&self) -> Value {
        let manual_values = || self.revision.as_ref().map(|revision| revision.release["config"].clone());
        let values = self.record.as_ref().map(|record| record.inherited.clone()).or_else(manual_values);
        values.filter(Value::is_object).unwrap_or_else(|| json!({}))
    }

    /// The job's release with the inherited values.
    pub fn desired(&self, job: &Job) -> Release {
        let mut values = self.inherited();
        overlay(&mut values, &job.release.values);
        Release { values, ..job.release.clone() }
    }

    pub fn difference(&self, definition: &dyn Definition, job: &Job, client: &Client) -> Difference {
        let Some(revision) = &self.revision else { return Difference::Missing };
        let desired = self.desired(job);
        let (mut before, public, state) = match &self.record {
            None => {
                let before = Release { objects: vec![], patches: vec![], ..desired.clone() };
                (before, &job.public, Some(("installed by hand", "adopted")))
            }
            Some(record) => {
                let state = if record.completed.is_none() {
                    Some(("unfinished", "resumed"))
                } else if !self.is_complete() {
                    Some(("changed by hand", "reapplied"))
                } else if record.monitor != job.monitor {
                    Some(("old monitoring password", "reapplied"))
                } else {
                    (!client.exist(definition.profile().namespace, &record.applied))
                        .then_some(("objects missing", "reapplied"))
                };
                (record.release.clone(), &record.public, state)
            }
        };
        if self.is_manual_revision() {
            before.values = revision.release["config"].clone();
        }
        before.version = self.version.clone().unwrap_or(before.version);
        let mut found =
            changes(ReleaseView { release: &before, public }, ReleaseView { release: &desired, public: &job.public });
        found.extend(state.map(|(before, after)| Change {
            aspect: format!("revision {}", revision.number),
            before: before.to_owned(),
            after: after.to_owned(),
        }));
        if found.is_empty() { Difference::None } else { Difference::Differs(found) }
    }

    /// Refuses a job that could damage the platform's data or interfere with another Helm.
    pub fn ensure_safe(&self, definition: &dyn Definition, job: &Job) -> Result<(), Note> {
        let Some(revision) = &self.revision else { return Ok(()) };
        if let Some(installed) = self.version.as_ref().filter(|installed| **installed != job.release.version)
            && job.upgrade_from.as_ref() != Some(installed)
        {
            let note = Note::new("platform-upgrade-unchecked").with("installed", installed);
            return Err(note.with("version", &job.release.version));
        }
        let is_abandoned = self.record.as_ref().is_some_and(|it| it.helm_started) || revision.age() > ABANDONED_AFTER;
        if revision.status() == "uninstalling" || (revision.is_pending() && !is_abandoned) {
            let note = Note::new("platform-helm-busy").with("status", revision.status());
            return Err(note.with("minutes", ABANDONED_AFTER.whole_minutes()));
        }
        let profile = definition.profile();
        let is_guarded = |pointer: &&str| self.is_manual_revision() || !job.confirmed.iter().any(|it| it == pointer);
        let guarded: Vec<_> = profile.data_value_pointers.iter().copied().filter(is_guarded).collect();
        let Some(pointer) = changed_data_value(&revision.release, &self.desired(job).values, &guarded) else {
            return Ok(());
        };
        let note =
            if self.is_manual_revision() { Note::new("platform-adoption") } else { Note::new("platform-data-differs") };
        let note = note.with("key", pointer[1..].replace('/', "."));
        Err(note.with("namespace", profile.namespace).with("release", profile.release))
    }
}

/// The first of the `pointers` whose effective value would change.
fn changed_data_value<'p>(stored: &Value, desired: &Value, pointers: &[&'p str]) -> Option<&'p str> {
    let effective = |values: &Value, pointer: &str| {
        let value = values.pointer(pointer).or_else(|| stored["chart"]["values"].pointer(pointer));
        // A port may be written as a number or as a string.
        value
            .filter(|it| !it.is_null())
            .map(|it| it.as_str().map_or_else(|| it.to_string(), str::to_owned))
            .unwrap_or_default()
    };
    pointers.iter().copied().find(|pointer| effective(&stored["config"], pointer) != effective(desired, pointer))
}

pub(crate) fn job_of(update: &Update) -> Result<Job, Note> {
    let job = update.job.as_ref().and_then(|text| serde_json::from_str(text.expose()).ok());
    job.ok_or_else(|| host_system::Error::Other("the step is missing the platform's values".to_owned()).note())
}

fn is_control_plane() -> bool {
    Path::new(ADMIN_CONFIG).exists()
}

pub fn observe(update: &Update) -> Result<Difference, Note> {
    if !is_control_plane() {
        return Ok(Difference::Missing);
    }
    let (definition, client) = (crate::definition(&update.platform)?, Client::new()?);
    Ok(State::read(definition, &client)?.difference(definition, &job_of(update)?, &client))
}

pub fn installed(platform: &str) -> Result<Installed, Note> {
    let client = Client::new()?;
    let state = State::read(crate::definition(platform)?, &client)?;
    Ok(Installed { complete: state.is_complete(), version: state.version, running_on: LOCK.holder(&client.api)? })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn data_values_are_compared_with_chart_defaults_applied() {
        let stored = json!({
            "chart": { "values": { "db": { "builtIn": true, "port": 3306, "class": "" } } },
            "config": { "db": { "host": "a" } },
        });
        let pointers = ["/db/builtIn", "/db/host", "/db/port", "/db/class"];
        for (db, expected) in [
            (json!({ "host": "a", "port": "3306", "builtIn": true, "class": null }), None),
            (json!({ "host": "b" }), Some("/db/host")),
            (json!({ "host": "a", "builtIn": false }), Some("/db/builtIn")),
            (json!({ "host": "a", "class": "shared" }), Some("/db/class")),
        ] {
            assert_eq!(changed_data_value(&stored, &json!({ "db": db }), &pointers), expected);
        }
    }
}
