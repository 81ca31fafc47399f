//! The Kubernetes objects that a chart renders.

use std::collections::BTreeSet;

use model::ManifestObject;
use serde_json::Value;
use wire::Note;
use wire::platform::Patch;

pub const CRD: &str = "CustomResourceDefinition";
const HOOK: &str = "helm.sh/hook";
/// The annotations that only Helm reads.
const HELM_ANNOTATIONS: [&str; 2] = [HOOK, "postrenderer.helm.sh/"];

/// One rendered object. It has no `Debug`, because it may be a Secret.
pub struct Object {
    pub value: Value,
    /// The original text, unless the object was patched.
    text: Option<String>,
    /// The path of its source file in the chart, from the output of `helm template`.
    source: String,
}

impl Object {
    pub fn kind(&self) -> &str {
        self.value["kind"].as_str().unwrap_or_default()
    }

    fn hooks(&self) -> Option<&str> {
        self.value["metadata"]["annotations"][HOOK].as_str()
    }

    /// Whether it is a hook with one of these Kubernetes kinds. Helm deletes and recreates hooks and the objects they
    /// own.
    pub fn is_hook_of_kind(&self, kinds: &[&str]) -> bool {
        self.hooks().is_some() && kinds.contains(&self.kind()) && self.is_installed()
    }

    /// Whether an installation or an upgrade creates it, unlike a test or the hook of an uninstallation.
    pub fn is_installed(&self) -> bool {
        self.hooks().is_none_or(|hooks| hooks.contains("install") || hooks.contains("upgrade"))
    }

    /// Whether its file is in the `crds` directory of the chart or of a subchart.
    pub fn is_in_crds_directory(&self) -> bool {
        self.source.contains("crds/") && !self.source.contains("/templates/")
    }

    /// A copy of the object for `kubectl apply`.
    pub fn without_helm_annotations(&self) -> Value {
        let mut value = self.value.clone();
        if let Some(Value::Object(annotations)) = value.pointer_mut("/metadata/annotations") {
            annotations.retain(|key, _| !HELM_ANNOTATIONS.iter().any(|prefix| key.starts_with(prefix)));
        }
        value
    }
}

fn selects(patch: &Patch, object: &Object) -> bool {
    object.kind() == patch.kind && patch.name.as_ref().is_none_or(|name| object.value["metadata"]["name"] == **name)
}

/// Parses Helm's output, and applies the patches in order.
pub fn parse_and_patch(text: &str, patches: &[Patch]) -> Result<Vec<Object>, Note> {
    let invalid = |line: usize| Note::new("chart-output").with("line", line);
    let (mut objects, mut source) = (Vec::new(), "");
    let sources: Vec<_> = text.lines().map(|line| line.strip_prefix("# Source: ")).collect();
    let mut scanned = 0;
    for document in ManifestObject::split("", text).map_err(invalid)? {
        let value = model::parse_kubernetes_yaml(&document.text).map_err(|line| invalid(document.line + line - 1))?;
        // A file in `crds` has only one `# Source:` line, however many documents it contains.
        source = sources[scanned..document.line].iter().rev().find_map(|it| *it).unwrap_or(source);
        scanned = document.line;
        let object = |value, text| Object { value, text, source: source.to_owned() };
        // Helm unwraps a List for its post-renderer, but not in the output of `helm template`.
        match value["items"].as_array().filter(|_| value["kind"] == "List") {
            Some(items) => objects.extend(items.iter().map(|item| object(item.clone(), None))),
            None => objects.push(object(value, Some(document.text))),
        }
    }
    for object in &mut objects {
        for patch in patches {
            if selects(patch, object) {
                json_patch::merge(&mut object.value, &patch.merge);
                object.text = None;
            }
        }
    }
    Ok(objects)
}

/// Fails on a required patch that matches nothing, which is probably a misspelling.
pub fn require_matches(objects: &[Object], patches: &[Patch]) -> Result<(), Note> {
    let unmatched = patches.iter().find(|patch| patch.required && !objects.iter().any(|object| selects(patch, object)));
    unmatched.map_or(Ok(()), |Patch { kind, name, .. }| {
        let list = |items: BTreeSet<&str>| Vec::from_iter(items).join(", ");
        let of_kind = objects.iter().filter(|object| object.kind() == kind.as_str());
        let names: BTreeSet<_> = of_kind.map(|it| it.value["metadata"]["name"].as_str().unwrap_or_default()).collect();
        let note = match name {
            Some(name) if !names.is_empty() => {
                Note::new("chart-patch-no-name").with("name", name).with("names", list(names))
            }
            _ => Note::new("chart-patch-no-kind").with("kinds", list(objects.iter().map(Object::kind).collect())),
        };
        Err(note.with("kind", kind))
    })
}

/// The objects as one YAML stream.
pub fn to_yaml_stream<'o>(objects: impl IntoIterator<Item = &'o Object>) -> String {
    let document = |object: &Object| {
        let text = object.text.clone().unwrap_or_else(|| object.value.to_string());
        ["---\n", &text, if text.ends_with('\n') { "" } else { "\n" }].concat()
    };
    objects.into_iter().map(document).collect()
}

pub fn container_images<'v>(objects: impl IntoIterator<Item = &'v Value>) -> BTreeSet<String> {
    let (mut pending, mut images) = (Vec::from_iter(objects), BTreeSet::new());
    while let Some(value) = pending.pop() {
        let containers = ["containers", "initContainers"].into_iter().filter_map(|key| value[key].as_array()).flatten();
        images.extend(containers.filter_map(|container| container["image"].as_str()).map(str::to_owned));
        pending.extend(value.as_object().into_iter().flat_map(|map| map.values()));
        pending.extend(value.as_array().into_iter().flatten());
    }
    images
}

/// An image's name as containerd stores it: with a registry, and with a tag or a digest.
pub fn qualify_image_name(image: &str) -> String {
    let has_registry =
        image.split_once('/').is_some_and(|(first, _)| first.contains(['.', ':']) || first == "localhost");
    let image = if has_registry { image.to_owned() } else { format!("docker.io/{image}") };
    let image = match image.strip_prefix("docker.io/").filter(|path| !path.contains('/')) {
        Some(official) => format!("docker.io/library/{official}"),
        None => image,
    };
    let is_versioned = image.rsplit('/').next().is_some_and(|last| last.contains(':'));
    if is_versioned { image } else { format!("{image}:latest") }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    const RENDERED: &str = "\
---
# Source: a.yaml
apiVersion: v1
kind: Pod
metadata: { name: test, annotations: { helm.sh/hook: test } }
spec: { containers: [{ image: busybox }] }
---
apiVersion: a/v1
kind: Site
metadata: { name: main, annotations: { helm.sh/hook: 'post-install,post-upgrade', helm.sh/hook-weight: '1', a: b } }
spec: { mode: 0644, enabled: yes, pin: '0644', gone: 1, template: { initContainers: [{ image: a/b:1 }] } }
";

    fn patch(name: &str) -> [Patch; 1] {
        let merge = json!({ "spec": { "gone": null, "template": null, "replicas": 2 } });
        [Patch { kind: "Site".to_owned(), name: Some(name.to_owned()), merge, required: true }]
    }

    #[test]
    fn a_patch_changes_only_its_target_and_preserves_yaml_1_1_scalars() {
        let objects = parse_and_patch(RENDERED, &patch("main")).unwrap();
        assert_eq!(objects[1].value["spec"], json!({ "mode": 420, "enabled": true, "pin": "0644", "replicas": 2 }));
        let text = to_yaml_stream(&objects);
        assert!(text.starts_with(RENDERED.split("---\napiVersion: a").next().unwrap()));
        assert_eq!(parse_and_patch(&text, &[]).unwrap()[1].value, objects[1].value);
        assert_eq!(require_matches(&objects, &patch("main")), Ok(()));
    }

    #[test]
    fn an_unmatched_required_patch_fails_and_lists_existing_names_or_kinds() {
        let (objects, mut patches) = (parse_and_patch(RENDERED, &[]).unwrap(), patch("mian"));
        let refusal = require_matches(&objects, &patches).unwrap_err();
        assert_eq!(refusal.to_string(), "chart-patch-no-name kind=Site name=mian names=main");
        patches[0].kind = "site".to_owned();
        let refusal = require_matches(&objects, &patches).unwrap_err();
        assert_eq!(refusal.to_string(), "chart-patch-no-kind kind=site kinds=Pod, Site");
    }

    #[test]
    fn test_hooks_are_not_installed_and_hook_annotations_are_stripped() {
        let objects = parse_and_patch(RENDERED, &[]).unwrap();
        assert_eq!(objects.iter().map(|it| it.is_hook_of_kind(&["Pod", "Site"])).collect::<Vec<_>>(), [false, true]);
        assert_eq!(objects[1].without_helm_annotations()["metadata"]["annotations"], json!({ "a": "b" }));
        assert_eq!(Vec::from_iter(container_images(objects.iter().map(|it| &it.value))), ["a/b:1", "busybox"]);
    }

    #[test]
    fn every_document_of_a_file_in_crds_is_recognized() {
        let crd = "apiVersion: v1\nkind: CustomResourceDefinition\n";
        let text =
            format!("---\n# Source: a/crds/b.yaml\n---\n{crd}---\n{crd}---\n# Source: a/templates/crds/c.yaml\n{crd}");
        let found: Vec<_> = parse_and_patch(&text, &[]).unwrap().iter().map(Object::is_in_crds_directory).collect();
        assert_eq!(found, [true, true, false]);
    }

    #[test]
    fn the_items_of_a_list_are_patched() {
        let list = "apiVersion: v1\nkind: List\nitems: [{ kind: Pod }, { kind: Site, metadata: { name: main } }]\n";
        let objects = parse_and_patch(list, &patch("main")).unwrap();
        assert_eq!((objects[0].kind(), &objects[1].value["spec"]), ("Pod", &json!({ "replicas": 2 })));
    }

    #[test]
    fn short_image_names_are_fully_qualified() {
        for (image, expected) in [
            ("busybox", "docker.io/library/busybox:latest"),
            ("docker.io/busybox:1", "docker.io/library/busybox:1"),
            ("rancher/rancher:v2", "docker.io/rancher/rancher:v2"),
            ("host:5000/a", "host:5000/a:latest"),
            ("a.io/b@sha256:00", "a.io/b@sha256:00"),
        ] {
            assert_eq!(qualify_image_name(image), expected);
        }
    }
}
