//! Services that are run and published, and their routes.

use crate::refused::{BASE, PLATFORM, findings};

const COMMAND: &str = "run: { command: [/bin/web] }";

/// The findings without their positions.
fn problems(platform: &str, services: &[&str]) -> String {
    let services: String =
        services.iter().zip('a'..).map(|(s, name)| format!("    - {{ name: {name}, {s} }}\n")).collect();
    let base = BASE.replace(PLATFORM, &format!("{{ name: platform, vip: 10.88.0.100{platform} }}"));
    let text = format!("{}  services:\n{services}", base.replace("galera: {}", "galera: {}, schemas: [{ name: app }]"));
    findings(&text).iter().filter_map(|finding| Some(finding.split_once(' ')?.1)).collect::<Vec<_>>().join("; ")
}

#[test]
fn only_containers_allow_dots_in_environment_variable_names() {
    let image = format!("image: 'sha256:{}'", "0".repeat(64));
    for (program, env, expected) in [
        (image.as_str(), "{ discovery.type: single-node, node.attr.rack-id: r1 }", ""),
        (&image, "[discovery.type=single-node]", ""),
        (&image, "{ .type: a }", "bad-value value=.type what=variable"),
        (&image, "{ 1st: a }", "bad-value value=1st what=variable"),
        ("unit: a", "{ discovery.type: a }", "bad-value value=discovery.type what=variable"),
    ] {
        assert_eq!(problems("", &[&format!("role: control, run: {{ {program}, env: {env} }}")]), expected, "{env}");
    }
}

#[test]
fn run_settings_are_checked() {
    for (run, expected) in [
        ("command: [/bin/web], env: { A: '{{ database.app.url }}', B: 1 }", ""),
        ("command: [web]", "bad-value value=web what=program"),
        ("image: 'web:latest'", "bad-value value=web:latest what=image"),
        ("unit: quorate-agent", "bad-value value=quorate-agent what=unit"),
        ("unit: a, files: { /etc/a/../quorate/x: '' }", "bad-value value=/etc/a/../quorate/x what=file"),
        ("unit: a, env: { A: \"1\\nB=2\" }", "bad-value value=A what=line"),
        ("unit: a, command: [/bin/web]", "one-of key=run keys=image, unit, command"),
        ("unit: a, args: [b]", "key-needs key=args needed=image"),
        ("unit: a, runtime: docker", "key-needs key=runtime needed=image"),
        ("unit: a, env: { A: '{{ host.adress }}' }", "unknown-variable name=host.adress nearest=host.address"),
        (
            "unit: a, env: { TOKEN: '{{ secret.tokn }}' }, secrets: [{ name: token }]",
            "unknown-variable name=secret.tokn nearest=secret.token",
        ),
        ("command: [/bin/web, '-p{{ database.app.password }}']", "secret-in-arguments"),
    ] {
        assert_eq!(problems("", &[&format!("role: control, run: {{ {run} }}")]), expected, "{run}");
    }
    assert_eq!(problems("", &[&format!("role: compute, {COMMAND}")]), "service-place-missing service=a");
    assert_eq!(problems("", &[&format!("external: {{ address: a.cn }}, {COMMAND}")]), "key-needs key=run needed=hosts");
    assert_eq!(problems("", &["role: control"]), "missing-key key=capability");
    let account = "account: { user: a, passwordFrom: { env: A } }";
    assert_eq!(
        problems("", &[&format!("role: control, {account}, {COMMAND}")]),
        "key-needs key=account needed=external"
    );
}

#[test]
fn replicas_selects_the_first_n_hosts_of_the_role() {
    let file = format!("{BASE}  services: [{{ name: a, role: control, replicas: 2, {COMMAND} }}]\n");
    assert_eq!(model::parse(&file).unwrap().services[0].hosts(), ["node1", "node2"].map(model::HostName::from));
    assert!(problems("", &[&format!("role: control, replicas: 4, {COMMAND}")]).contains("key=replicas"));
    assert_eq!(
        problems("", &[&format!("hosts: [node1], replicas: 1, {COMMAND}")]),
        "key-needs key=replicas needed=role"
    );
}

#[test]
fn spare_port_requirements_are_checked() {
    const PUBLISHED: &str = "publish: [{ port: 81 }]";
    const WITH_PORT: &str = "command: [/bin/web, '{{ port }}']";
    let container = format!("image: 'sha256:{}', runtime: docker, files: {{ /a: '{{{{ port }}}}' }}", "0".repeat(64));
    for (keys, run, why) in [
        (PUBLISHED, WITH_PORT, ""),
        (PUBLISHED, &container, ""),
        (PUBLISHED, "unit: a", "unit"),
        ("ports: [81]", WITH_PORT, "ports"),
        ("ports: [83], publish: [{ port: 81 }]", WITH_PORT, "ports"),
        ("publish: [{ port: 82 }]", WITH_PORT, "same"),
        ("health: { command: [/bin/true] }, publish: [{ port: 81 }]", WITH_PORT, "health"),
        (PUBLISHED, "command: [/bin/web], files: { /etc/a: '{{ port }}' }", "file"),
        (PUBLISHED, "command: [/bin/web, 81]", "unused"),
    ] {
        let found = problems("", &[&format!("role: control, {keys}, run: {{ {run}, sparePort: 82 }}")]);
        assert_eq!(found.replace("not-beside service=a why=", ""), why, "{keys}: {run}");
    }
}

#[test]
fn routes_are_checked() {
    let published = |platform, routes: &[&str]| {
        let services: Vec<_> =
            routes.iter().map(|route| format!("role: control, publish: [{{ port: 81{route} }}]")).collect();
        problems(platform, &services.iter().map(String::as_str).collect::<Vec<_>>())
    };
    assert_eq!(published(", tls: {}", &["", ", path: /b/", ", hosts: ['*.A.cn']"]), "");
    assert_eq!(published("", &[", path: /", ""]), "duplicate-route other=a service=b");
    assert_eq!(published("", &[", protocol: tcp"]), "route-port endpoint=platform free=80");
    assert_eq!(published("", &[", protocol: tcp, at: 80", ""]), "route-port endpoint=platform free=none");
    assert_eq!(published("", &[", endpoint: database"]), "no-gateway endpoint=database why=database");
    assert!(published("", &[", endpoint: platfrom"]).starts_with("unknown-endpoint"));
    assert_eq!(published("", &[", path: '/a b'"]), "bad-value value=/a b what=path");
    assert_eq!(published(", ports: [80], tls: {}", &[""]), "tls-port port=443");
    assert_eq!(published(", lvs: {}", &[""]), "key-needs key=lvs needed=through: lvs");
}

#[test]
fn full_width_characters_in_inline_file_content_are_preserved() {
    let text = "it's 标题：“a”，b\u{3000}\n  ＃ c\n";
    let lines: String = text.lines().map(|line| format!("            {line}\n")).collect();
    let run = format!("      run:\n        files:\n          /etc/a: |\n{lines}        unit： a\n");
    let cluster = model::parse(&format!("{BASE}  services:\n    - name: a\n      role: control\n{run}")).unwrap();
    assert_eq!(cluster.services[0].run.as_ref().unwrap().files["/etc/a"].0, [model::Part::Text(text.to_owned())]);
}

#[test]
fn inline_content_that_looks_like_a_number_or_boolean_is_preserved() {
    for text in ["1.10", "007", "0x1F", "-0", "1e3", "1_000", "on", "No", ".inf", "12e4567", "99999999999999999999999"]
    {
        let run = format!("run: {{ unit: a, env: {{ A: 你好 }}, files: {{ /a: &it {text}, /b: *it, /c: {text} }} }}");
        let cluster = model::parse(&format!("{BASE}  services: [{{ name: a, role: control, {run} }}]\n")).unwrap();
        for (path, content) in &cluster.services[0].run.as_ref().unwrap().files {
            assert_eq!(content.0, [model::Part::Text(text.to_owned())], "{path}");
        }
    }
}

#[test]
fn file_sources_are_checked() {
    let image = format!("image: 'sha256:{}'", "0".repeat(64));
    for (program, files, expected) in [
        ("unit: a", "/opt/a: { source: ../dist, private: true }, /opt/a/b.conf: text", ""),
        ("unit: a", "/opt/a: { source: '' }", "bad-value value= what=source"),
        ("unit: a", "/run/a: { source: a }", "bad-value value=/run/a what=file"),
        ("unit: a", "/etc: { source: a }", "bad-value value=/etc what=file"),
        ("unit: a", "/etc/quorate: { source: a }", "bad-value value=/etc/quorate what=file"),
        ("unit: a", "/opt/a: { source: 'https://a.cn/b' }", "path-url"),
        (&image, "/etc: { source: a }, /etcetera: text", ""),
        (&image, "/www: { source: a }, /www/b: text", "bad-value value=/www/b what=nested"),
    ] {
        assert_eq!(
            problems("", &[&format!("role: control, run: {{ {program}, files: {{ {files} }} }}")]),
            expected,
            "{files}"
        );
    }
    assert!(problems("", &["role: control, run: { unit: a, files: { /a: { src: b } } }"]).starts_with("unknown-key"));
}

#[test]
fn grpc_and_backend_tls_settings_are_checked() {
    let pem = |kind: &str| format!(r#""issuer: a\r\n-----BEGIN {kind}-----\r\nhunter2=\r\n-----END {kind}-----""#);
    let with_ca = |ca: &str| format!("{{ port: 81, hosts: [a.cn], backendTls: {{ ca: {ca} }} }}");
    for (routes, expected) in [
        ("{ port: 81, protocol: grpc }, { port: 82 }", ""),
        ("{ port: 81, protocol: grpc }, { port: 82, protocol: grpc }", "duplicate-route other=a service=a"),
        ("{ port: 81, protocol: grpc, maxBodyMib: 1 }", "key-needs key=maxBodyMib needed=protocol: http"),
        ("{ port: 81, hosts: ['*.a.cn', a.cn], backendTls: {} }", ""),
        ("{ port: 81, hosts: ['*.a.cn'], backendTls: {} }", "missing-key key=serverName"),
        ("{ port: 81, backendTls: { verify: false } }", ""),
        ("{ port: 81, backendTls: { verify: false, ca: a } }", "key-needs key=ca needed=verify: true"),
        ("{ port: 81, backendTls: { serverName: 10.0.0.1 } }", "bad-dns-name name=10.0.0.1"),
        (&with_ca(&pem("CERTIFICATE")), ""),
        (&with_ca(&pem("PRIVATE KEY")), "bad-value value=ca what=ca"),
        (&with_ca("ca.pem"), "bad-value value=ca what=ca"),
    ] {
        assert_eq!(problems("", &[&format!("role: control, publish: [{routes}]")]), expected, "{routes}");
    }
    for (health, expected) in [
        ("grpc: ''", ""),
        ("grpc: true", "bad-value value=true what=grpc"),
        ("grpc: a.B, http: /", "one-of key=health keys=http, grpc, command"),
    ] {
        assert_eq!(
            problems("", &[&format!("role: control, ports: [81], health: {{ {health} }}")]),
            expected,
            "{health}"
        );
    }
}
