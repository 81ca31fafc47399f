//! Input that is accepted with a warning, because it probably does not have the intended effect.

use crate::refused::BASE;
use crate::refused::compose::file;

const TEXTS: [&str; 2] =
    [include_str!("../../../messages/locales/en/typed.ftl"), include_str!("../../../messages/locales/zh-CN/typed.ftl")];

fn warnings(text: &str) -> String {
    let all_warnings = model::parse(text).expect(text).warnings;
    assert!(!format!("{all_warnings:?}").contains("hunter2"), "{all_warnings:?}");
    let kinds = all_warnings.iter().filter_map(|warning| match warning {
        model::FileWarning::Misread { kind, .. } => Some(*kind),
        _ => None,
    });
    let has_text = |kind: &&str| assert!(TEXTS.iter().all(|t| t.contains(&format!("\nmisread-{kind} ="))), "{kind}");
    kinds.inspect(has_text).collect::<Vec<_>>().join(" ")
}

#[test]
fn suspicious_values_under_run_are_reported() {
    for (run, expected) in [
        ("unit: a, timeZone: UTC+8", "zone-sign"),
        ("unit: a, env: { TZ: Etc/GMT+8 }", "zone-sign"),
        ("unit: a, timeZone: Europe/Berln", "zone-unknown"),
        ("unit: a, timeZone: CST", "zone-unknown"),
        ("unit: a, timeZone: UTC, env: { TZ: CST-8 }", "zone-twice"),
        ("unit: a, files: { /etc/web.conf: ./web.conf }", "file-path"),
        ("unit: a, files: { /etc/web.conf: conf/prod.conf }", "file-path"),
        (r"unit: a, files: { /etc/a: 'a\nb' }", "file-escape"),
        ("unit: a, files: { /etc/a: 'password = hunter2' }", "plain-secret"),
        ("unit: a, env: { A: '${DB_PASSWORD}' }", "variable"),
        ("unit: a, env: { A: '{host.name}' }", "braces"),
        (r#"unit: a, env: ['A="b"']"#, "quotes"),
        ("unit: a, env: { DB_PASSWORD: hunter2 }", "plain-secret"),
        ("unit: a, env: { A: 'mysql://a:hunter2@b/c' }", "plain-secret"),
        ("unit: a, secrets: [{ name: a }]", "secret-unused"),
        ("command: [/a, --port, $PORT]", "variable"),
        ("command: [/a, --data=~/a]", "variable"),
        ("command: [/a, '>', /b]", "shell"),
        ("command: /a ';'", ""),
        ("command: [/a], uid: 65534", "uid-reserved"),
        ("command: [/a, --port 81]", "one-word"),
        ("command: [/a, --peers=b,c]", "comma"),
        ("command: [/a, --requirepass, hunter2]", "plain-secret"),
        ("unit: a, env: { A: 'a:hunter2@tcp(b)/c' }", "plain-secret"),
        ("command: [/a, --password, hunter2]", "plain-secret"),
        ("command: [/bin/sh, -c, echo, a]", "script-split"),
        ("command: [/usr/bin/docker, run, -d, a]", "background"),
        ("image: IMAGE, args: [-p, '80:81']", "runtime-option"),
        ("image: IMAGE, container_name: a", "container-name"),
        ("unit: a, env: { PROXY_PASS: 'http://b', A: 'a:{{ cluster }}@tcp(b)/c' }", ""),
        ("image: IMAGE, healthcheck: { test: [CMD, a], retries: 3 }", "health-timing health-on-host"),
        ("command: [/bin/sh, -ec, 'exec /a $PORT > /b'], timeZone: Asia/Shanghai", ""),
        ("command: [/a,-b,'-n{{ host.name }}'], env: { A: $2a$10$Abc, B: '^a$', EMPTY_PASSWORD: yes }", ""),
        ("unit: a, env: { TOKEN: '{{ secret.a }}' }, secrets: [{ name: a }], files: { /etc/a: a=1 }", ""),
    ] {
        assert_eq!(warnings(&file(&format!("run: {{ {run} }}"))), expected, "{run}");
    }
}

#[test]
fn suspicious_health_route_role_and_notify_values_are_reported() {
    let proxy =
        |host| format!("{BASE}  notify: {{ proxy: 'http://{host}:3128', webhook: {{ urlFrom: {{ env: A }} }} }}\n");
    let mail = |keys| format!("{BASE}  notify: {{ email: {{ server: a.cn, from: a@a.cn, to: [b@a.cn], {keys} }} }}\n");
    for (text, expected) in [
        (file("health: { command: ['/usr/bin/curl -f localhost:81'] }"), "one-word"),
        (file("health: { command: [/a, '{{ host.address }}'] }"), "health-variable"),
        (file("publish: [{ port: 81, hosts: [node1, node2] }]"), "route-hosts"),
        (file("publish: [{ port: 6379 }]"), "route-protocol"),
        (BASE.replace("database]", "database, storage]"), "role-unused"),
        (proxy("127.0.0.1"), "loopback"),
        (proxy("localhost"), "loopback"),
        (proxy("10.88.0.1"), ""),
        (mail("user: a"), "mail-user"),
        (mail("port: 465, tls: starttls"), "mail-port"),
    ] {
        assert_eq!(warnings(&text), expected, "{text}");
    }
    let recipe = "name: 12e4567\nfiles:\n  - from: f.txt\n    sha256:\n";
    assert_eq!(model::empty_key_warnings(recipe), [model::FileWarning::NoValue("sha256".to_owned(), 4)]);
}

#[test]
fn the_examples_cause_no_warning() {
    for entry in std::fs::read_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/../../examples")).unwrap().flatten() {
        let text = std::fs::read_to_string(entry.path()).unwrap_or_default();
        if text.contains("\nkind: Cluster") {
            assert_eq!(warnings(&text), "", "{entry:?}");
        }
    }
}
