//! Releases that are interrupted while Helm waits for a hook.

use std::process::Child;

use serde_json::json;

use super::fixture::*;
use crate::kubernetes::site::LIMIT;
use crate::support::{CommandOutput, Demo, eventually};

/// Starts a release that sets the region to `name`, and whose hook waits for [`end_hook`].
fn start_release(demo: &Demo, name: &str) -> Child {
    let runs = hook_run_count(demo);
    set_value(demo, "region", name);
    set_value(demo, "hook", &format!("until [ -e /data/{name} ]; do sleep 1; done"));
    let run = demo.spawn(&["apply", "--yes"]);
    eventually("the hook runs", LIMIT, || hook_run_count(demo) > runs);
    run
}

fn end_hook(demo: &Demo, name: &str) {
    demo.sh(OBSERVER, &format!("cd {VOLUME} && touch {name}"));
}

pub fn a_release_outlives_the_cli(demo: &mut Demo) {
    let (count, runs) = (revisions(demo).len(), hook_run_count(demo));
    demo.kill_run(start_release(demo, "killed"));
    assert_eq!(revisions(demo)[count..], ["pending-upgrade"]);
    end_hook(demo, "killed");
    // The plan is empty only after the steps that follow Helm, too.
    eventually("the release finishes", LIMIT, || demo.run(&["plan", "--json"]).json()["steps"] == json!([]));
    assert_eq!(revisions(demo)[count..], ["deployed"]);
    assert_eq!((field(demo, CLUSTER, ".spec.region").as_str(), hook_run_count(demo)), ("killed", runs + 1));
    demo.wait_until_healthy();
}

pub fn another_host_resumes_a_pending_release(demo: &mut Demo) {
    write_state(demo, "resumed");
    let (count, objects, account) = (revisions(demo).len(), object_uids(demo), administrator(demo));
    let run = start_release(demo, "lost");
    assert_eq!(revisions(demo)[count..], ["pending-upgrade"]);
    demo.sh("node1", "systemctl is-active quorate-release");
    // These idle connections to the `kubernetes` Service would never notice that their server is gone.
    let connect = "for i in {1..30}; do exec {fd}<>/dev/tcp/10.96.0.1/443; done; systemd-notify --ready; sleep 300";
    demo.sh(OBSERVER, &format!("systemd-run --service-type notify -p NotifyAccess=all bash -c '{connect}'"));
    let list = format!("conntrack -L -p tcp --dst-nat --reply-src {}11 --state ESTABLISHED", demo.prefix());
    assert!(demo.sh(OBSERVER, &list).contains("sport=6443"));
    demo.lab.kill("node1").unwrap();
    eventually("the connections to node1 are reset", LIMIT, || !demo.sh(OBSERVER, &list).contains("sport=6443"));
    end_hook(demo, "lost");
    let interrupted = CommandOutput::from(run.wait_with_output().unwrap());
    assert_ne!(interrupted.code, 0, "{interrupted:?}");

    // Exit code 3 reports the host that was skipped.
    demo.run(&["apply", "--yes"]).expect(3);
    assert_eq!(revisions(demo)[count..], ["failed", "deployed"]);
    assert_eq!(field(demo, CLUSTER, ".spec.region"), "lost");
    await_login(demo, &account);

    demo.lab.start("node1").unwrap();
    // node1 reports its interrupted step until a run reaches it.
    eventually("a run includes node1", LIMIT, || demo.run(&["apply", "--yes"]).code == 0);
    demo.wait_until_healthy();
    assert_eq!((revisions(demo).len(), object_uids(demo)), (count + 2, objects));
    assert_state(demo, "resumed");
    // The release has placed all replicas on the other nodes.
    eventually("node1 has its replicas again", LIMIT, || {
        let pods = "get pods -A --field-selector spec.nodeName=node1,status.phase=Running -o name";
        let pods = demo.kubectl(OBSERVER, pods);
        ["coredns", "default-cloudpods-web"].iter().all(|name| pods.contains(name))
    });
    kubectl(demo, &format!("rollout status {WEB} --timeout=120s"));
    demo.wait_until_healthy();
}
