//! The differences between two releases, without their secrets.

use std::collections::{BTreeMap, BTreeSet};

use helm::values::flatten;
use secret::REDACTED;
use serde_json::Value;
use wire::Change;
use wire::platform::{Release, Source, VERSION_ASPECT};

/// A release, and its [copy without secrets](wire::platform::Job::public).
#[derive(Clone, Copy)]
pub struct ReleaseView<'a> {
    pub release: &'a Release,
    pub public: &'a Release,
}

fn flatten_release(release: &Release) -> BTreeMap<String, Value> {
    let mut patches = BTreeMap::<String, Value>::new();
    for patch in &release.patches {
        let name = patch.name.as_ref().map_or_else(|| patch.kind.clone(), |name| format!("{}/{name}", patch.kind));
        helm::values::overlay(patches.entry(name).or_default(), &patch.merge);
    }
    let mut leaves = BTreeMap::new();
    flatten("values", &release.values, &mut leaves);
    flatten("settings", &release.settings, &mut leaves);
    patches.iter().for_each(|(name, merge)| flatten(name, merge, &mut leaves));
    for object in &release.objects {
        let [kind, name] = [&object["kind"], &object["metadata"]["name"]].map(|it| it.as_str().unwrap_or_default());
        flatten(&format!("{kind}/{name}"), object, &mut leaves);
    }
    leaves.into_iter().map(|(path, value)| (path, value.clone())).collect()
}

impl ReleaseView<'_> {
    /// Each setting, and whether it may be shown.
    fn settings(self) -> BTreeMap<String, (Value, bool)> {
        let public = flatten_release(self.public);
        let classify = |(path, value): (String, Value)| {
            let is_public = public.get(&path) == Some(&value);
            (path, (value, is_public))
        };
        flatten_release(self.release).into_iter().map(classify).collect()
    }

    /// The settings that must not appear in messages, by their paths.
    pub fn secrets(self) -> BTreeMap<String, Value> {
        let hidden = self.settings().into_iter().filter(|(_, (_, is_public))| !is_public);
        hidden.map(|(path, (value, _))| (path, value)).collect()
    }
}

fn chart(release: &Release) -> String {
    let source = match &release.chart.source {
        Source::Repository { url, name, version } => format!("{url} {name} {version}"),
        Source::Archive { url } => url.clone(),
        Source::Local { sha256 } => format!("sha256:{sha256}"),
    };
    release.chart.sha256.iter().fold(source, |source, sha256| format!("{source} sha256:{sha256}"))
}

/// The changes from `before` to `after`, with secrets redacted.
pub fn changes(before: ReleaseView<'_>, after: ReleaseView<'_>) -> Vec<Change> {
    let (old, new) = (before.settings(), after.settings());
    let (mut removed, mut added) = (Vec::new(), Vec::new());
    for path in old.keys().chain(new.keys()).collect::<BTreeSet<_>>() {
        let (old, new) = (old.get(path), new.get(path));
        if old.map(|(value, _)| value) == new.map(|(value, _)| value) {
            continue;
        }
        // A changed secret needs the suffix "(new)", or the diff would drop its two identical redacted lines.
        let line = |(value, is_public): &(Value, bool), hidden: &str| match is_public {
            true => format!("{path}: {value}\n"),
            false => format!("{path}: {REDACTED}{hidden}\n"),
        };
        removed.extend(old.map(|setting| line(setting, "")));
        added.extend(new.map(|setting| line(setting, " (new)")));
    }
    let aspects = [
        (VERSION_ASPECT, before.release.version.clone(), after.release.version.clone()),
        ("chart", chart(before.release), chart(after.release)),
        ("content", removed.concat(), added.concat()),
    ];
    let changed = aspects.into_iter().filter(|(_, before, after)| before != after);
    changed.map(|(aspect, before, after)| Change { aspect: aspect.to_owned(), before, after }).collect()
}

#[cfg(test)]
mod tests {
    use serde_json::json;
    use wire::platform::Chart;

    use super::*;

    fn release(values: Value) -> Release {
        let source = Source::Archive { url: "https://r/a.tgz".to_owned() };
        Release {
            platform: "a".to_owned(),
            version: "1.0.0".to_owned(),
            url: "https://a".to_owned(),
            chart: Chart { source, directory: None, sha256: None, contents: None, version: None },
            values,
            objects: vec![],
            patches: vec![],
            settings: Value::Null,
        }
    }

    #[test]
    fn secrets_are_redacted_in_a_release_diff() {
        let public = |replicas| release(json!({ "password": "hidden", "replicas": replicas, "same": 1 }));
        let old = release(json!({ "password": "hunter2", "replicas": 2, "same": 1 }));
        let new = release(json!({ "password": "hunter3", "replicas": 3, "same": 1, "env": [{ "value": 4711 }] }));
        let (before, after) =
            (ReleaseView { release: &old, public: &public(2) }, ReleaseView { release: &new, public: &public(3) });
        assert_eq!(changes(before, before), []);
        let [change] = &changes(before, after)[..] else { panic!() };
        assert_eq!(change.before, format!("values.password: {REDACTED}\nvalues.replicas: 2\n"));
        let added =
            format!("values.env[0].value: {REDACTED} (new)\nvalues.password: {REDACTED} (new)\nvalues.replicas: 3\n");
        assert_eq!(change.after, added);
        assert_eq!(json!(after.secrets()), json!({ "values.env[0].value": 4711, "values.password": "hunter3" }));
    }
}
