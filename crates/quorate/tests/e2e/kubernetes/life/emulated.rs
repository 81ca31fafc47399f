//! A master whose clock is its own, and can be moved.

use lab::{Options, Release, Size};

use super::{ENDING, LIMIT, without};
use crate::support::{Demo, eventually, options};

#[test]
fn a_year_less_a_week_later_its_certificates_are_renewed_and_it_outlasts_the_old_ones() {
    // A node that kept the real time would take the new certificates for those of the future.
    let file = without(&["node3", "node4", "node5"]).replace("0.12, roles: [control]", "0.12, roles: [build]");
    let (vms, vm_size) = (vec!["node1".to_owned()], Size { processors: 2, mib: 3072 });
    let options = Options { vms, vm_size, release: Release::Bookworm, ..options("e2e-kube-year", 2) };
    // An emulated host begins with a clock that is seconds off.
    let file = file.replace("1.29.4", "1.20.3")
        + "  time: {}
";
    let demo = Demo::with_bundle(options, (&file, "node2"), &["1.20.3"]);
    // It answers some probes too late to be called healthy.
    let applied = demo.run(&["apply", "--yes", "--from", demo.directory().join("site.tar").to_str().unwrap()]);
    assert!([0, 3].contains(&applied.code), "{}{}", applied.stdout, applied.stderr);
    let served =
        "openssl s_client -connect 127.0.0.1:6443 </dev/null 2>/dev/null | openssl x509 -noout -checkend 31104000";
    let works = |script: &str| {
        std::thread::sleep(std::time::Duration::from_secs(5));
        demo.try_sh("node1", script).0 == 0
    };

    // A kubelet sleeps until its certificate is due, and no clock that is set wakes it.
    demo.sh("node1", "date -s '358 days' && systemctl restart kubelet");
    eventually("the API server has a new certificate", 3 * LIMIT, || works(served));
    eventually("none ends soon", 3 * LIMIT, || works(&format!("test -z \"$({ENDING})\"")));

    // Connections that were made before would hide a certificate that has ended.
    demo.sh(
        "node1",
        "date -s '14 days' && systemctl restart kubelet && pkill -f '^kube-(apiserver|controller|scheduler)'",
    );
    let kubectl = format!("kubectl --server https://{}:6443", demo.platform_vip());
    let later = format!("{kubectl} create deployment later --image=registry.k8s.io/pause:3.9 || true");
    let runs = format!("{later}; {kubectl} rollout status deployment/later --timeout=20s");
    eventually("a pod is made through the virtual IP, is scheduled, and runs", 3 * LIMIT, || works(&runs));
}
