//! A release that was installed by hand comes under Quorate's management.

use std::fs;

use serde_json::json;

use super::fixture::*;
use crate::kubernetes::workflows::assert_refused_with;
use crate::messages::msg;
use crate::support::Demo;

/// Runs Helm with the values of `handover`, plus one value that the cluster file lacks.
fn install_by_hand(demo: &Demo) {
    let directory = demo.directory();
    demo.run(&["handover", "--output", directory.join("handover").to_str().unwrap()]).expect(0);
    pack_chart(demo);
    let helm = format!("{}/helm-v{}-linux-amd64.tar.gz", platform_artifact("helmFrom"), platform_artifact("helm"));
    for (from, to) in [helm.as_str(), "chart.tgz", "handover/cloudpods-values.yaml"].into_iter().zip([
        "helm.tgz",
        "chart.tgz",
        "values",
    ]) {
        let content = fs::read(directory.join(from)).unwrap();
        let copied = demo.lab.exec_with_stdin(OBSERVER, &["dd", &format!("of=/root/{to}")], &content).unwrap();
        assert_eq!(copied.code, 0, "{}", copied.stderr);
    }
    let values =
        format!("-f values --set cluster.imageRepository={REPOSITORY},cluster.storageClass=shared,region=inherited");
    let install = format!("linux-amd64/helm install default chart.tgz -n onecloud --create-namespace {values}");
    demo.sh(
        OBSERVER,
        &format!("cd /root && tar xf helm.tgz && KUBECONFIG={} {install}", wire::kubernetes::ADMIN_CONFIG),
    );
    kubectl(demo, &format!("rollout status {WEB} --timeout=120s"));
}

pub fn a_release_from_the_handover_is_adopted(demo: &Demo) {
    use_version(demo, VERSIONS[0]);
    let bundle = create_bundle(demo, None);
    let install = edit_platform(demo, |platform| platform.as_object_mut().unwrap().remove("install").unwrap());
    demo.run_until_healthy(&["apply", "--yes", "--from", &bundle]);
    assert!(!demo.kubectl(OBSERVER, "get namespaces").contains("onecloud"), "installation is opt-in");
    install_by_hand(demo);
    write_state(demo, "adopted");
    let uids_before = object_uids(demo);

    edit_platform(demo, |platform| {
        platform["install"] = install.clone();
        platform["install"]["values"]["cluster"]["storageClass"] = json!("other");
    });
    assert_refused_with(demo, &["apply", "--yes"], msg!("note-platform-adoption", key = "cluster.storageClass"));
    assert_eq!(revisions(demo), ["deployed"]);

    edit_platform(demo, |platform| platform["install"] = install);
    let plan = demo.run(&["plan", "--json"]).json();
    assert!(plan["steps"].to_string().contains(r#""adopted""#), "{plan:#}");
    assert_ready(demo, &demo.run_until_healthy(&["apply", "--yes"]));
    assert_eq!(revisions(demo), ["superseded", "deployed"]);
    assert_eq!(field(demo, CLUSTER, ".spec.region"), "inherited");
    // The adoption adds the console's Service.
    let uids_after = object_uids(demo);
    assert!(uids_before.split(' ').all(|uid| uids_after.contains(uid)), "{uids_before}\n{uids_after}");
    assert_state(demo, "adopted");
    await_login(demo, &administrator(demo));
    demo.assert_plan_is_empty();
}
