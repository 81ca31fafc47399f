//! Input pasted from a Compose file or `docker run` is equivalent to the native keys, or is refused with a hint.

use crate::refused::{BASE, findings};

/// A file with one service that has these keys. `IMAGE` stands for a pinned image.
pub fn file(keys: &str) -> String {
    let keys = keys.replace("IMAGE", &format!("web@sha256:{}", "0".repeat(64)));
    format!("{BASE}  services:\n    - {{ name: web, role: control, {keys} }}\n")
}

#[test]
fn compose_and_docker_run_syntax_equals_the_native_keys() {
    let http = "health: { http: /up, port: 81 }";
    for (pasted, native) in [
        ("run: { unit: a, env: [A=b=c, B=] }", "run: { unit: a, env: { A: b=c, B: '' } }"),
        (
            "run: { unit: a, environment: { A: 1.10, B: yes, C: 007, D: a$$b } }",
            "run: { unit: a, env: { A: '1.10', B: 'yes', C: '007', D: a$b } }",
        ),
        (r#"command: '/a -n {{ host.name }} "b c" #d'"#, "run: { command: [/a, -n, '{{ host.name }}', b c, '#d'] }"),
        (r#"command: /a ';' "|" \; '>b'"#, "run: { command: [/a, ';', '|', ';', '>b'] }"),
        ("run: { command: [/a, 1.10, no] }", "run: { command: [/a, '1.10', 'no'] }"),
        (
            "image: IMAGE, command: serve -v, mem_limit: 1.5g, restart: always, network_mode: host",
            "run: { image: IMAGE, args: [serve, -v], memoryMib: 1536 }",
        ),
        ("image: IMAGE, mem_limit: 67108864", "run: { image: IMAGE, memoryMib: 64Mi }"),
        ("image: IMAGE, entrypoint: sh -c, command: [a]", "run: { image: IMAGE, entrypoint: [sh], args: [-c, a] }"),
        (
            "image: IMAGE, volumes: ['/a/:/b:rw', { type: bind, source: /c, target: /d, read_only: true }]",
            "run: { image: IMAGE, volumes: ['/a:/b', '/c:/d:ro'] }",
        ),
        (
            "run: { unit: a, startSeconds: 1m30s, drainSeconds: '5' }",
            "run: { unit: a, startSeconds: 90, drainSeconds: 5 }",
        ),
        ("ports: ['81:81', 82/tcp, 83-84, { target: 85, published: '85' }]", "ports: [81, 82, 83, 84, 85]"),
        ("publish: ['80:81']", "publish: [{ at: 80, port: 81 }]"),
        ("healthcheck: { test: [CMD, curl, -f, 'http://localhost:81/up'], interval: 5s }", http),
        ("health: { command: [CMD-SHELL, 'wget -q --spider 127.0.0.1:81/up || exit 1'] }", http),
        ("health: { http: 'http://localhost:81/up' }", http),
        ("health: { test: [CMD, curl, localhost] }", "health: { command: [/usr/bin/env, curl, localhost] }"),
        (
            "run: { unit: a, healthcheck: { test: a | b, start_period: 2m } }",
            "run: { unit: a, startSeconds: 180 }, health: { command: [/bin/sh, -c, a | b] }",
        ),
        (
            r"command: 'sudo docker run -itd --restart=always \ -p81:81 -e A=b -v /a:/b -m 1g IMAGE -e c'",
            "ports: [81], run: { image: IMAGE, runtime: docker, env: { A: b }, volumes: ['/a:/b'], memoryMib: 1024, args: [-e, c] }",
        ),
    ] {
        let services = |keys| model::parse(&file(keys)).expect(keys).services;
        assert_eq!(services(pasted), services(native), "{pasted}");
    }
    let by_name = file("ports: [81]").replace("- { name: web,", "web: {");
    assert_eq!(model::parse(&by_name).unwrap(), model::parse(&file("ports: [81]")).unwrap());
}

#[test]
fn unsupported_compose_syntax_is_refused_with_a_hint() {
    for (keys, expected) in [
        ("ports: ['80:81']", "port-mapping inner=81 outer=80"),
        ("ports: ['127.0.0.1:81:81']", "compose-value what=port"),
        ("ports: [53/udp]", "compose-value what=port"),
        ("image: IMAGE, volumes: ['data:/b']", "compose-value what=volume"),
        ("image: IMAGE, environment: [A]", "compose-value what=inherited"),
        ("image: IMAGE, environment: [A=1, A=2]", "duplicate-key key=A"),
        ("image: IMAGE, restart: no", "compose-value what=restart"),
        ("image: IMAGE, depends_on: [db]", "compose-key advice=order key=depends_on"),
        ("command: docker run --privileged IMAGE", "compose-key advice=other key=--privileged"),
        ("command: /a > /b", "compose-value what=shell"),
        ("command: /a ';' >'/b'", "compose-value what=shell"),
        ("command: 'docker run -e PASSWORD=hunter2 redis:7'", "bad-value value=redis:7 what=image"),
        ("command: 'docker run -e PASSWORD=my hunter2 redis:7'", "bad-value value=*** what=image"),
        ("command: 'docker run -e PASSWORD=hunter2 -p 80:8080 IMAGE'", "port-mapping inner=8080 outer=80"),
        ("image: IMAGE, environment: [A=b, { C: d }]", "wrong-type expected=text meant=assignment"),
        ("command: /a 'b", "compose-value what=quote"),
        ("run: { unit: a, startSeconds: soon }", "wrong-type expected=number meant=none"),
        ("run: { unit: a, uid: 900 }", "key-needs key=uid needed=command"),
        ("run: { unit: a, env: { A: {{ host.name }} } }", "unquoted-variable"),
        ("run: { command: [/a, --port={{ port }}] }", "unquoted-variable"),
    ] {
        let found = findings(&file(keys));
        assert!(matches!(&found[..], [one] if one.starts_with("16:") && one.ends_with(expected)), "{keys}: {found:?}");
    }
    let mirrors = format!("{BASE}  platform: {{kind: kubernetes, registryMirrors: [a]}}\n");
    assert_eq!(findings(&mirrors), ["15:49 wrong-type expected=mapping meant=mirrors"]);
    let without_hyphen = format!("{BASE}  services:\n    name: web\n");
    assert_eq!(findings(&without_hyphen), ["16:11 wrong-type expected=list meant=none"]);
    let found = findings(&BASE.replace("galera: {}", "galera: {}, timeZone: Asia/Beijing"));
    assert_eq!(found, ["14:37 unknown-time-zone nearest=Asia/Shanghai zone=Asia/Beijing"]);
}
