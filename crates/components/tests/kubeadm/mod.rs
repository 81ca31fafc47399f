//! The configuration for Kubernetes 1.31 and later has only published fields, each of the right type.

use components::{ClusterFacts, HostFacts};
use serde_json::{Value, json};
use wire::kubernetes::NodeOperation;
use wire::{Fact, FactQuery, Facts, Resource};

const EXAMPLE: &str = include_str!("../../../model/tests/fixtures/kubernetes-packages.yaml");

/// The paths below a value that do not fit its type.
fn type_mismatches(types: &Value, (path, value): (&str, &Value), kind: &str) -> Vec<String> {
    let is_duration =
        |text: &str| text.trim_end_matches(['h', 'm', 's']).parse::<u32>().is_ok() && text.parse::<u32>().is_err();
    let fits = match (kind, value) {
        ("any", _) | ("string", Value::String(_)) | ("bool", Value::Bool(_)) => true,
        ("int", Value::Number(number)) => number.is_i64(),
        ("duration", Value::String(text)) => is_duration(text),
        (_, Value::Array(items)) if kind.starts_with("[]") => {
            return items.iter().flat_map(|item| type_mismatches(types, (path, item), &kind[2..])).collect();
        }
        (_, Value::Object(fields)) if types[kind].is_object() => {
            let field = |(name, value): (&String, _)| {
                type_mismatches(
                    types,
                    (&format!("{path}.{name}"), value),
                    types[kind][name].as_str().unwrap_or("unknown"),
                )
            };
            return fields.iter().flat_map(field).collect();
        }
        _ => false,
    };
    if fits { vec![] } else { vec![path.to_owned()] }
}

fn check(document: &Value) -> Vec<String> {
    let published: Value = serde_saphyr::from_str(include_str!("types.yaml")).unwrap();
    let [version, kind] = ["apiVersion", "kind"].map(|key| document[key].as_str().unwrap());
    type_mismatches(
        &published["types"],
        (kind, document),
        published["kinds"][format!("{version} {kind}")].as_str().unwrap(),
    )
}

/// The configuration of kubeadm and the kubelet on the first control plane node.
fn documents(keys: &str) -> Vec<Value> {
    let cluster = model::parse(&EXAMPLE.replace("1.29.4", keys)).unwrap();
    let host = &cluster.hosts[0];
    let bare =
        Facts { answers: [(FactQuery::Kubernetes.key(), Fact::Kubernetes(Box::default()))].into(), ..Facts::default() };
    let kubelet = components::by_id("kubelet").unwrap().desired(HostFacts { cluster: &cluster, host, facts: &bare });
    let view = ClusterFacts { cluster: &cluster, facts: &[(host.name.clone(), bare)].into(), recover_with: None };
    let actions = components::by_id("kubernetes").unwrap().membership().plan(view).after_start.into_values().flatten();
    let text = |resource| match resource {
        Resource::Kubernetes(NodeOperation::Master { master, .. }) => Some(master.kubeadm),
        Resource::File { path, content, .. } if path.ends_with("kubelet.yaml") => Some(content),
        _ => None,
    };
    let texts: Vec<_> = actions.chain(kubelet).filter_map(text).collect();
    texts.iter().flat_map(|text| text.split("\n---\n")).map(|text| serde_saphyr::from_str(text).unwrap()).collect()
}

#[test]
fn kubeadm_config_from_1_31_matches_the_upstream_schema() {
    for minor in 31..=*model::Kubernetes::MINORS.end() {
        for more in ["", ", networkPlugin: none, etcd: shared, imageRepository: '10.0.0.9:5000'"] {
            let documents = documents(&format!("1.{minor}.1{more}"));
            assert_eq!((documents.len(), documents.iter().flat_map(check).collect()), (5, vec![]), "1.{minor}{more}");
        }
    }
}

#[test]
fn the_schema_check_rejects_old_extra_args_and_unknown_fields() {
    let mut earlier = documents("1.30.1").remove(0);
    (earlier["apiVersion"], earlier["networking"]["podsSubnet"]) = (json!("kubeadm.k8s.io/v1beta4"), json!("a"));
    let mut found = check(&earlier);
    found.sort();
    assert_eq!(found, ["ClusterConfiguration.apiServer.extraArgs", "ClusterConfiguration.networking.podsSubnet"]);
}
