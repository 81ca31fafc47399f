//! Backups and notifications for a host that reaches its S3 store and its webhook only through a proxy.

use std::fs;
use std::os::unix::fs::PermissionsExt;
use std::time::Duration;

use crate::support::{Demo, eventually};

const START: &str = "set -e; cd /root; cat > services.py
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=outside \
  -addext subjectAltName=IP:127.0.0.1 -keyout server.key -out server.crt
cp server.crt /usr/local/share/ca-certificates; update-ca-certificates
systemd-run --quiet --same-dir python3 services.py";
/// Nothing listens here: the proxy itself answers inside the tunnel.
const ENDPOINT: &str = "https://127.0.0.1:9443";
const PROXY: &str = "proxy: 'http://127.0.0.1:3128'";

#[test]
fn s3_and_a_webhook_with_self_signed_certificates_work_through_a_proxy() {
    let demo = Demo::from_preset("e2e-proxied", model::Preset::Single, 1);
    let started =
        demo.lab.exec_with_stdin("node1", &["sh", "-c", START], include_bytes!("../fixtures/outside_services.py"));
    assert_eq!(started.unwrap().code, 0);
    let secret = |name: &str, value: &str| {
        let path = demo.directory().join(name);
        fs::write(&path, value).unwrap();
        fs::set_permissions(&path, fs::Permissions::from_mode(0o600)).unwrap();
        format!("{{ file: {} }}", path.display())
    };
    let (key, hook) = (secret("key", "the-key-of-the-store"), secret("hook", &format!("{ENDPOINT}/hook")));
    let store = format!("endpoint: '{ENDPOINT}', {PROXY}, bucket: backups, accessKeyFrom: {key}, secretKeyFrom: {key}");
    demo.add_backups("single: {}", &format!("single: {{}}\n    backup: {{ to: {{ s3: {{ {store} }} }} }}\n#"));
    demo.edit("spec:\n", &format!("spec:\n  notify: {{ {PROXY}, webhook: {{ urlFrom: {hook} }} }}\n"));
    demo.apply().expect(0);

    let sql = |statement: &str| demo.sh("node1", &format!("mariadb -NBe \"{statement}\""));
    // Incompressible, and larger than one part or range.
    sql("CREATE TABLE platform.parts (id INT PRIMARY KEY, part BLOB); \
         INSERT INTO platform.parts SELECT seq, RANDOM_BYTES(1024) FROM platform.seq_1_to_20000");
    demo.run(&["db", "backup"]).expect(0);
    demo.run(&["db", "restore", "latest", "--schema", "platform", "--as", "restored", "--yes"]).expect(0);
    assert_eq!(sql("SELECT COUNT(*) FROM restored.parts JOIN platform.parts USING (id, part)"), "20000\n");
    eventually("the hook is called", Duration::from_secs(60), || demo.try_sh("node1", "test -s /root/notified").0 == 0);
}
