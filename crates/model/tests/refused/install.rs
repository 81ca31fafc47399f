//! The `platform.install` key.

use model::{ChartLocation, FileWarning, Preset};

use crate::refused::findings;

fn file(install: &str) -> String {
    model::preset(Preset::Rancher2).replace("install: {}", &format!("install: {install}"))
}

fn problems(file: &str) -> String {
    findings(file).iter().filter_map(|finding| Some(finding.split_once(' ')?.1)).collect::<Vec<_>>().join("; ")
}

#[test]
fn invalid_helm_versions_urls_and_checksums_are_refused() {
    for (install, expected) in [
        ("{ helm: v4.3.1, helmFrom: /srv/helm/, valuesFiles: [~/a.yaml] }", ""),
        ("{ helm: 3.19.0 }", "install-value key=helm value=3.19.0"),
        ("{ helmFrom: 'http://a.example.com' }", "install-value key=helmFrom value=http://a.example.com"),
        ("{ chart: 'https://me:hunter2@a.example.com' }", "install-value key=chart value=***@a.example.com"),
        ("{ chart: 'oci://a.example.com/rancher' }", "install-value key=chart value=oci://a.example.com/rancher"),
        ("{ sha256: abc }", "install-value key=sha256 value=abc"),
        ("{ valuesFiles: ['https://a.example.com/v'] }", "install-value key=valuesFiles value=https://a.example.com/v"),
    ] {
        assert_eq!(problems(&file(install)).trim(), expected, "{install}");
    }
}

#[test]
fn install_requires_a_full_version_of_a_platform_with_a_chart() {
    assert_eq!(
        problems(&file("{}").replace("version: 2.15.0", "version: '2.15'")).trim(),
        "install-platform why=version"
    );
    let kubernetes = model::preset(Preset::Kubernetes).replace("platform: {", "platform: { install: {},");
    assert_eq!(problems(&kubernetes).trim(), "install-platform why=kind");
}

#[test]
fn chart_is_parsed_as_a_repository_an_archive_or_a_local_path() {
    for (chart, expected) in [
        ("https://a.example.com/charts/", ChartLocation::Repository("https://a.example.com/charts".to_owned())),
        ("https://a.example.com/a.tgz", ChartLocation::Archive("https://a.example.com/a.tgz".to_owned())),
        ("/srv/a.tgz", ChartLocation::Local("/srv/a.tgz".into())),
    ] {
        let cluster = model::parse(&file(&format!("{{ chart: '{chart}' }}"))).unwrap();
        assert_eq!(cluster.install().unwrap().chart, Some(expected));
    }
}

#[test]
fn a_boolean_install_and_windows_paths_get_specific_hints() {
    for (install, expected) in [
        ("true", "wrong-type expected=mapping meant=install"),
        (r"{ valuesFiles: ['.\conf/a.yaml'] }", "path-windows"),
        (r#"{ valuesFiles: [".\a.yaml"] }"#, "path-windows"),
    ] {
        assert_eq!(problems(&file(install)).trim(), expected, "{install}");
    }
}

#[test]
fn a_leading_zero_means_octal_in_values_and_patches() {
    let text = file("{ values: { a: [0644, '0644'] }, patches: [{ kind: Pod, merge: { mode: 0644 } }] }");
    let cluster = model::parse(&text).unwrap();
    let install = cluster.install().unwrap();
    assert_eq!(install.values["a"], serde_json::json!([420, "0644"]));
    assert_eq!(install.patches[0].merge["mode"], 420);
}

#[test]
fn suspicious_helm_values_get_a_warning_but_explicit_nulls_do_not() {
    for (install, expected) in [
        ("{ values: { a: null, b: { c.d: ~ } }, patches: [{ kind: Pod, merge: { spec: { a: null } } }] }", ""),
        ("{ values: { a: , b: 1 } }", "values-empty"),
        ("{ values: { cluster.replicas: 2, a: !secret b } }", "values-dots values-tag"),
        ("{ patches: [{ kind: Pod, merge: { spec.replicas: 2 } }] }", "values-dots"),
        ("", "install-empty"),
    ] {
        let text = file(install);
        let warnings = [model::parse(&text).unwrap().warnings, model::empty_key_warnings(&text)].concat();
        let kinds = warnings
            .iter()
            .map(|warning| if let FileWarning::Misread { kind, .. } = warning { *kind } else { "other" });
        assert_eq!(kinds.collect::<Vec<_>>().join(" "), expected, "{install}");
    }
}
