//! The credentials of a removed node are rejected, and application pods are not disrupted.

use std::time::Duration;

use lab::Release;

use crate::kubernetes::MAX_GAP;
use crate::kubernetes::site::{LIMIT, PACKAGED, Requests, web_responds};
use crate::messages::{Says, msg};
use crate::support::{Demo, eventually};

/// Prints the HTTP status that a port returns for a client certificate, or 0 if the handshake fails.
const HTTP_STATUS_SCRIPT: &str = r#"import http.client, ssl, sys
pem, address, port, path = sys.argv[1:]
context = ssl._create_unverified_context()
context.load_cert_chain(pem)
try:
    connection = http.client.HTTPSConnection(address, int(port), context=context, timeout=10)
    connection.request("GET", path, headers={"X-Remote-User": "thief", "X-Remote-Group": "system:masters"})
    print(connection.getresponse().status)
except (ssl.SSLError, ConnectionResetError, BrokenPipeError):
    print(0)
"#;
const API: (&str, &str) = ("6443", "/api/v1/services");
/// The path stems of a control plane node's certificates, each with an endpoint that accepts it.
const CONTROL_PLANE_CERTIFICATES: [(&str, (&str, &str)); 4] = [
    ("/etc/kubernetes/pki/apiserver-kubelet-client", API),
    ("/etc/kubernetes/pki/apiserver-kubelet-client", ("10250", "/pods")),
    ("/etc/kubernetes/pki/front-proxy-client", API),
    ("/etc/quorate/kube-etcd/member", ("2479", "/version")),
];

fn certificate_statuses(demo: &Demo, from: &str, pem: &str, (port, path): (&str, &str)) -> [String; 2] {
    ["node2", "node3"].map(|node| {
        let probe = ["python3", "-", pem, &demo.address(node), port, path];
        demo.lab.exec_with_stdin(from, &probe, HTTP_STATUS_SCRIPT.as_bytes()).unwrap().stdout.trim().to_owned()
    })
}

/// The HTTP status that each API server returns for a token.
fn token_statuses(demo: &Demo, token: &str) -> [String; 2] {
    let probe = format!(
        "import http.client, ssl, sys
connection = http.client.HTTPSConnection(sys.argv[1], 6443, context=ssl._create_unverified_context())
connection.request('GET', '{}', headers={{'Authorization': 'Bearer {token}'}})
print(connection.getresponse().status, end='')",
        API.1
    );
    ["node2", "node3"]
        .map(|node| demo.lab.exec("node4", &["python3", "-c", &probe, &demo.address(node)]).unwrap().stdout)
}

/// Whether a kubelet and a pod would trust an API server with this certificate.
fn is_trusted_as_api_server(demo: &Demo, pem: &str) -> [bool; 2] {
    demo.lab.exec_with_stdin("node4", &["tee", "/root/server"], pem.as_bytes()).unwrap();
    let pod_ca = "$(ls -d /proc/$(pidof -s kube-proxy)/root/var/run/secrets/kubernetes.io/serviceaccount/ca.crt)";
    ["/etc/kubernetes/pki/ca.crt", pod_ca].map(|trusted| {
        let output = demo.try_sh("node4", &format!("openssl verify -CAfile {trusted} /root/server 2>&1")).1;
        assert!(output.contains("OK") || output.contains("verification failed"), "{output}");
        output.contains("OK")
    })
}

/// Runs a command under load. The command revokes the clients' kubeconfig, so a rejection counts as a response.
fn run_without_outage(demo: &Demo, args: &[&str]) -> String {
    let (write, address) = (demo.try_api_write(), demo.web_address("node4"));
    let is_refused =
        |note: wire::Note| ["status=401", "invalid peer certificate"].iter().any(|it| note.to_string().contains(it));
    let old_credentials = demo.try_api_write();
    let requests =
        [Requests::start(move || write().err().is_none_or(is_refused)), Requests::start(move || web_responds(address))];
    let output = demo.run_until_healthy(args).stdout;
    let gaps = requests.map(Requests::longest_gap);
    println!("{args:?}: no answer of the API, and no page, for {gaps:.2?}");
    assert!(gaps.iter().all(|gap| *gap <= MAX_GAP));
    assert!(old_credentials().is_err_and(is_refused) && demo.api_write()());
    demo.assert_plan_is_empty();
    output
}

#[test]
fn the_certificates_of_removed_nodes_are_rejected() {
    let demo = Demo::with_kubernetes("e2e-kube-trust", (PACKAGED, "node4"), 7, &["1.29.4"], Release::Bookworm);
    demo.start_pods();
    let pods =
        || demo.kubectl("node2", "get pods -o wide --field-selector spec.nodeName=node4 | awk '{ print $1, $4 }'");
    demo.run(&["node", "drain", "node5"]).expect(0);
    demo.kubectl("node2", "rollout status deployment/web && kubectl -n kube-system rollout status deployment/coredns");
    let (before, etcd) = (pods(), demo.invocation("node2", "quorate-kube-etcd"));

    demo.sh("node5", "cp -L /var/lib/kubelet/pki/kubelet-client-current.pem /root/copy");
    assert_eq!(certificate_statuses(&demo, "node5", "/root/copy", API), ["200"; 2]);
    let output =
        run_without_outage(&demo, &["node", "replace", "node5", &format!("node7={}", demo.address("node7")), "--yes"]);
    assert!(
        output.says(msg!("note-kubernetes-authorities-go")) && !output.says(msg!("note-kubernetes-tokens-go")),
        "{output}"
    );
    assert_eq!(certificate_statuses(&demo, "node5", "/root/copy", API), ["401"; 2]);
    assert_eq!(demo.invocation("node2", "quorate-kube-etcd"), etcd, "a worker knows nothing of it");

    let copy_statuses =
        |n: usize| certificate_statuses(&demo, "node1", &format!("/root/copy{n}"), CONTROL_PLANE_CERTIFICATES[n].1);
    for (n, (stem, _)) in CONTROL_PLANE_CERTIFICATES.iter().enumerate() {
        demo.sh("node1", &format!("cat {stem}.crt {stem}.key > /root/copy{n}"));
        assert_eq!(copy_statuses(n), ["200"; 2], "{stem}");
    }
    let token = demo.kubectl("node2", "-n kube-system create token coredns").trim().to_owned();
    let server = demo.sh("node1", "cat /etc/kubernetes/pki/apiserver.crt");
    assert_eq!(
        (token_statuses(&demo, &token), is_trusted_as_api_server(&demo, &server)),
        (["200"; 2].map(String::from), [true; 2])
    );
    let snapshot = demo.directory().join("saved").display().to_string();
    demo.run(&["snapshot", "save", "--kubernetes", &snapshot]).expect(0);
    let successor = format!("node6={}", demo.address("node6"));
    assert!(
        run_without_outage(&demo, &["node", "replace", "node1", &successor, "--yes"])
            .says(msg!("note-kubernetes-tokens-go"))
    );
    let assert_rejected = || {
        assert_eq!([0, 1, 2, 3].map(copy_statuses), [["401"; 2], ["401"; 2], ["401"; 2], ["0"; 2]]);
        assert_eq!(
            (token_statuses(&demo, &token), is_trusted_as_api_server(&demo, &server)),
            (["401"; 2].map(String::from), [false; 2])
        );
        let published = "-n kube-system get configmap extension-apiserver-authentication -o yaml | grep -c BEGIN";
        assert_eq!(demo.kubectl("node2", published), "2\n");
    };
    assert_rejected();
    assert_eq!(pods(), before);
    demo.kubectl("node6", "logs deployment/web");
    the_new_ca_signs_kubelet_certificates(&demo);

    demo.run_until_healthy(&["snapshot", "restore", "--replace", "--yes", "--kubernetes", &snapshot]);
    assert_rejected();
    demo.await_pods_reachable("node2", &["node4"]);
}

fn the_new_ca_signs_kubelet_certificates(demo: &Demo) {
    let request = r#"cd /root; openssl req -new -newkey rsa:2048 -nodes -keyout asked.key -subj /O=system:nodes/CN=system:node:node2 -out csr
kubectl --kubeconfig /etc/kubernetes/kubelet.conf create -f - <<END
{ "apiVersion": "certificates.k8s.io/v1", "kind": "CertificateSigningRequest", "metadata": { "name": "asked" },
  "spec": { "request": "$(base64 -w0 csr)", "signerName": "kubernetes.io/kube-apiserver-client-kubelet", "usages": ["digital signature", "client auth"] } }
END"#;
    demo.sh("node2", request);
    let save_certificate =
        "cd /root; kubectl get csr asked -o jsonpath={.status.certificate} | base64 -d | cat - asked.key > asked";
    eventually("it is signed", LIMIT, || {
        std::thread::sleep(Duration::from_secs(1));
        demo.sh("node2", &format!("{save_certificate}; cat asked")).contains("CERTIFICATE")
    });
    assert_eq!(certificate_statuses(demo, "node2", "/root/asked", API), ["200"; 2]);
}
