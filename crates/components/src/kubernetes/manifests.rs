//! The operator's manifests. A plan shows only their paths, because they may contain Secrets.

use model::{Cluster, Kubernetes, Manifest, ManifestObject};
use secret::Secret;
use wire::kubernetes::{ApiFacts, ManifestBatch, ManifestUpdate, NodeOperation};
use wire::{Note, Resource};

fn name(manifest: &Manifest) -> String {
    manifest.path.display().to_string()
}

/// The work for manifests that were changed or removed from the cluster file, and a remark on the removed ones.
pub(super) fn plan(kubernetes: &Kubernetes, api: Option<&ApiFacts>) -> (Option<NodeOperation>, Option<Note>) {
    let applied = api.map(|api| api.manifests.clone()).unwrap_or_default();
    let has_changed =
        |it: &&Manifest| it.contents.as_ref().is_some_and(|now| applied.get(&name(it)) != Some(&now.digest));
    let apply: Vec<_> = kubernetes.manifests.iter().filter(has_changed).map(name).collect();
    let was_removed = |path: &&String| kubernetes.manifests.iter().all(|manifest| name(manifest) != **path);
    let forget: Vec<_> = applied.keys().filter(was_removed).cloned().collect();
    let remark =
        (!forget.is_empty()).then(|| Note::new("plan-kubernetes-manifests-stay").with("paths", forget.join(", ")));
    (
        (!apply.is_empty() || !forget.is_empty()).then_some(NodeOperation::Manifests { apply, forget, update: None }),
        remark,
    )
}

fn is_confidential(object: &ManifestObject) -> bool {
    object.kind == "Secret" || (object.kind.ends_with("List") && object.text.contains("Secret"))
}

/// Namespaces and CRDs come first. Each Secret is a batch of its own, so that errors for other objects can be shown.
fn batches(mut objects: Vec<&ManifestObject>) -> Vec<ManifestBatch> {
    let rank = |object: &ManifestObject| match object.kind.as_str() {
        "Namespace" | "CustomResourceDefinition" => 0,
        "Secret" => 1,
        _ => 2,
    };
    objects.sort_by_key(|object| rank(object));
    let together = |a: &&ManifestObject, b: &&ManifestObject| {
        a.file == b.file && rank(a) == rank(b) && !is_confidential(a) && !is_confidential(b)
    };
    let batch = |objects: &[&ManifestObject]| {
        let first = objects.first()?;
        let confidential = is_confidential(first);
        let source = if confidential { format!("{}:{}", first.file, first.line) } else { first.file.clone() };
        // The leading separator keeps kubectl from reading a document that begins with `{` as JSON.
        let lines = |object: &&ManifestObject| {
            ["---\n", &object.text, if object.text.ends_with('\n') { "" } else { "\n" }].concat()
        };
        Some(ManifestBatch { source, confidential, text: objects.iter().map(lines).collect() })
    };
    objects.chunk_by(together).filter_map(batch).collect()
}

/// Adds the objects to a resource that applies manifests before it is sent to a host.
pub fn attach(mut resource: Resource, cluster: &Cluster) -> Resource {
    if let Resource::Kubernetes(NodeOperation::Manifests { apply, update, .. }) = &mut resource {
        let manifests = cluster.kubernetes.iter().flat_map(|kubernetes| &kubernetes.manifests);
        let selected =
            manifests.filter_map(|it| Some((name(it), it.contents.as_ref()?))).filter(|(path, _)| apply.contains(path));
        let (mut digests, mut objects) = (std::collections::BTreeMap::new(), Vec::new());
        for (path, contents) in selected {
            digests.insert(path, contents.digest.clone());
            objects.extend(&contents.objects);
        }
        *update = serde_json::to_string(&ManifestUpdate { digests, batches: batches(objects) }).ok().map(Secret::new);
    }
    resource
}

#[cfg(test)]
mod tests {
    use model::ManifestContents;

    use super::*;

    fn objects(kinds: &[&str]) -> Vec<ManifestObject> {
        let text: String = kinds.iter().map(|kind| format!("apiVersion: v1\nkind: {kind}\n---\n")).collect();
        ManifestObject::split("a.yaml", &text).unwrap()
    }

    #[test]
    fn namespaces_and_crds_come_first_and_secrets_are_batched_separately() {
        let objects = objects(&["Widget", "Secret", "CustomResourceDefinition", "Service", "Namespace"]);
        let batches = batches(objects.iter().collect());
        let kinds = |batch: &ManifestBatch| batch.text.replace("---\napiVersion: v1\nkind:", "").replace('\n', "");
        let described: Vec<_> =
            batches.iter().map(|it| format!("{} {}{}", it.source, it.confidential, kinds(it))).collect();
        let expected =
            ["a.yaml false CustomResourceDefinition Namespace", "a.yaml:4 true Secret", "a.yaml false Widget Service"];
        assert_eq!(described, expected);
    }

    #[test]
    fn only_changed_manifests_are_applied_and_plans_omit_their_content() {
        let mut cluster = model::parse(include_str!("../../../../examples/kubernetes.yaml")).unwrap();
        let manifest = |path: &str, digest: Option<&str>| {
            let contents =
                digest.map(|digest| ManifestContents { digest: digest.to_owned(), objects: objects(&["Secret"]) });
            Manifest { path: path.into(), contents }
        };
        let kubernetes = cluster.kubernetes.as_mut().unwrap();
        kubernetes.manifests =
            vec![manifest("same", Some("1")), manifest("edited", Some("2")), manifest("missing", None)];
        let manifests = ["same", "edited", "missing", "removed"].map(|path| (path.to_owned(), "1".to_owned())).into();
        let (work, remark) = plan(kubernetes, Some(&ApiFacts { manifests, ..ApiFacts::default() }));
        let expected =
            NodeOperation::Manifests { apply: vec!["edited".into()], forget: vec!["removed".into()], update: None };
        assert_eq!((work.as_ref(), remark.unwrap().args["paths"].as_str()), (Some(&expected), "removed"));
        assert!(attach(Resource::Kubernetes(expected), &cluster).carries_secret());
    }
}
