//! `status` and `node ok-to-stop` report where pods really run.

use serde_json::{Value, json};

use super::super::site::LIMIT;
use crate::messages::{Says, msg};
use crate::support::{Demo, eventually};

fn workload(status: &Value, name: &str) -> Value {
    let mut all = status["placement"]["workloads"].as_array().into_iter().flatten();
    all.find(|it| it["name"] == name).cloned().unwrap_or_else(|| panic!("no {name} in {:#}", status["placement"]))
}

pub(super) fn status_and_ok_to_stop_report_pods(demo: &mut Demo) {
    demo.create("node1", include_str!("placement.yaml"));
    demo.kubectl("node1", "-n placement wait --for=condition=Available deployment --all --timeout=120s");
    demo.kubectl("node1", "-n kube-system rollout status statefulset/minio --timeout=120s");
    demo.wait_until_healthy();

    let status = demo.run(&["status", "--json"]).expect(0).json();
    for (name, effect, constraints) in [
        ("single", "interrupted", json!([])),
        ("together", "interrupted", json!([])),
        ("local", "down", json!(["localVolume"])),
        ("minio", "quorumLost", json!(["statefulSet"])),
    ] {
        let found = workload(&status, name);
        assert!(found["margin"] == 0 && found["effect"] == effect && found["constraints"] == constraints, "{found:#}");
    }
    assert_eq!(workload(&status, "minio")["ready"], json!({ "node4": 2, "node5": 2 }));
    assert!(!status.to_string().contains("stays-on-the-host"));
    let brief = demo.run(&["status"]).expect(0).stdout;
    assert!(brief.says(msg!("note-placement-minio", needs = 3, reads = 2)), "{brief}");
    assert!(!brief.contains("placement/together"), "{brief}");
    let full = demo.run(&["status", "--workloads"]).expect(0).stdout;
    assert!(full.contains("placement/together") && full.says(msg!("note-placement-colocated")), "{full}");

    let refused = demo.run(&["node", "ok-to-stop", "node5"]).expect(1).stderr;
    assert!(refused.says(msg!("note-placement-stop-read-only", workload = "kube-system/minio")), "{refused}");
    demo.run(&["node", "ok-to-stop", "node2"]).expect(0);

    demo.kubectl("node1", "-n kube-system delete statefulset minio");
    eventually("a user's pods block nothing", LIMIT, || demo.run(&["node", "ok-to-stop", "node5"]).code == 0);
    let allowed = demo.run(&["node", "ok-to-stop", "node5"]).expect(0).stderr;
    assert!(allowed.says(msg!("note-placement-stop-down")) && allowed.contains("placement/local"), "{allowed}");
    // The bootstrap host can never be stopped without an outage, so only node5 shows the pods that would move.
    let is_on_node5 = workload(&status, "together")["criticalHosts"] == json!(["node5"]);
    assert_eq!(allowed.contains("placement/together"), is_on_node5, "{allowed}");

    demo.kubectl("node1", "delete namespace placement --wait=false");
    demo.kubectl("node1", "delete persistentvolume placement --timeout=120s");
}
