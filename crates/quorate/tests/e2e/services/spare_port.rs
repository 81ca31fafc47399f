//! Single-instance services, updated through a temporary instance on a spare port. One runs in the host's Docker.

use std::time::Duration;

use crate::messages::{Says, msg};
use crate::support::web::{HOST, Load, http_request, server, server_report};
use crate::support::{Demo, eventually};

const LIMIT: Duration = Duration::from_secs(30);
const UNIT: &str = "quorate-service-web";
const SPARE_UNIT: &str = "quorate-service-web.beside";
const CLUSTER: &str = "apiVersion: quorate.dev/v1alpha1
kind: Cluster
metadata: { name: demo }
spec:
  ssh: { keyFile: ~/.ssh/id_ed25519 }
  networks: [{ name: lan, cidr: 10.88.0.0/24 }]
  hosts:
    - { name: node1, address: 10.88.0.11, roles: [control, gateway] }
    - { name: node2, address: 10.88.0.12, roles: [compute] }
  endpoints:
    - { name: platform, vip: 10.88.0.100 }
  services:
";
const WEB: &str = r#"    - name: web
      hosts: [node2]
      health: { http: /ping }
      publish: [{ port: 8080 }]
      run:
        command: [/usr/bin/python3, /opt/web/server.py, "{{ port }}"]
        env: { HOST: "{{ host.name }}", VERSION: one, URL: "of {{ secret.token }}" }
        secrets: [{ name: token }]
        drainSeconds: 4
        files:
"#;

fn listening(demo: &Demo) -> String {
    demo.sh(
        "node2",
        "ss -Hltn | grep -o ':808[0-9]' | sort | xargs; systemctl list-units --failed --no-legend 'quorate-*'",
    )
}

#[test]
fn a_single_instance_is_updated_on_a_spare_port_without_a_failed_request() {
    let demo = Demo::with("e2e-beside", &format!("{CLUSTER}{WEB}{}", server()), 2);
    let address = format!("{}:80", demo.platform_vip());
    demo.apply().expect(0);
    let (load, first) = (Load::start(&address, "POST"), demo.invocation("node2", UNIT));
    demo.sh("node2", "systemd-run --quiet --unit stranger socat TCP-LISTEN:8081,fork,reuseaddr SYSTEM:true");
    demo.edit("drainSeconds: 4", "drainSeconds: 4\n        sparePort: 8081");
    let refused = demo.apply().expect(1);
    assert!((refused.stdout + &refused.stderr).says(msg!(
        "note-preflight-port-taken",
        port = 8081,
        process = "socat*"
    )));
    demo.sh("node2", "systemctl stop stranger; systemctl reset-failed");
    demo.edit("VERSION: one", "VERSION: early");
    assert!(demo.run(&["plan"]).stdout.says(msg!("note-plan-service-spare")));
    demo.edit("VERSION: early", "VERSION: one");
    demo.apply().expect(0);
    demo.assert_plan_is_empty();

    demo.edit("VERSION: one", "VERSION: broken");
    let failed = demo.apply().expect(1);
    let output = failed.stdout + &failed.stderr;
    assert!(
        output.contains("cannot make sense of of [redacted]") && output.says(msg!("note-rollback-beside")),
        "{output}"
    );
    demo.edit("VERSION: broken", "VERSION: one");
    demo.apply().expect(0);
    assert_eq!(demo.invocation("node2", UNIT), first, "the spare port or the bad version caused a restart");

    // The run is killed midway, and the next one starts immediately.
    demo.edit("VERSION: one", "VERSION: killed");
    let mut killed = demo.spawn(&["apply", "--yes"]);
    eventually("the old version is gone", 2 * LIMIT, || demo.invocation("node2", UNIT) != first);
    killed.kill().unwrap();
    killed.wait().unwrap();
    demo.edit("VERSION: killed", "VERSION: two");
    eventually("the lock is free", 2 * LIMIT, || {
        let applied = demo.apply();
        assert!(
            !applied.stdout.contains('✘') && !applied.stdout.says(msg!("note-plan-tolerance-stops")),
            "{applied:?}"
        );
        applied.code == 0
    });
    assert_eq!((server_report(&address)["VERSION"].as_str(), listening(&demo).as_str()), (Some("two"), ":8080\n"));

    // An interrupted run can leave the spare instance running.
    demo.sh("node2", &format!("systemctl start {SPARE_UNIT}"));
    demo.apply().expect(0);
    load.assert_none_failed();
    assert_eq!(listening(&demo), ":8080\n");
    demo.assert_plan_is_empty();

    // The new version works on the spare port, but then neither version starts on the main port.
    let drop_in = format!("/run/systemd/system/{UNIT}.service.d");
    demo.sh("node2", &format!("mkdir {drop_in}; printf '[Service]\\nExecStartPre=/bin/false' > {drop_in}/fails.conf; systemctl daemon-reload"));
    demo.edit("VERSION: two", "VERSION: three");
    assert!(demo.apply().expect(1).stdout.says(msg!("note-rollback-stands-in")));
    assert_eq!(server_report(&address)["VERSION"], "three");
    demo.sh("node2", &format!("rm -r {drop_in}; systemctl daemon-reload"));
    demo.apply().expect(0);
    assert_eq!((server_report(&address)["VERSION"].as_str(), listening(&demo).as_str()), (Some("three"), ":8080\n"));

    demo.edit("\n        sparePort: 8081", "");
    demo.apply().expect(0);
    assert_eq!(demo.try_sh("node2", "find /etc -name '*beside*'").1, "");
}

const BOX: &str = r#"    - name: box
      hosts: [node2]
      health: { http: / }
      publish: [{ port: 8080 }]
      run:
        image: sha256:IMAGE
        runtime: docker
        archive: /srv/box.tar
        args: [/bin/busybox, sh, -c, 'trap exit TERM; echo "$TOKEN" > /data/token; /bin/busybox date +%z > /data/zone; /bin/busybox httpd -f -p {{ port }} -h /www & wait']
        volumes: ["/srv/box:/data"]
        env: { TOKEN: "{{ secret.token }}" }
        secrets: [{ name: token }]
        sparePort: 8081
        timeZone: Asia/Shanghai
        files: { /www/index.html: one }
"#;

#[test]
fn a_container_service_runs_in_the_hosts_docker() {
    let zero_digest = "0".repeat(64);
    let demo = Demo::with("e2e-docker", &(CLUSTER.to_owned() + &BOX.replace("IMAGE", &zero_digest)), 2);
    let address = format!("{}:80", demo.platform_vip());
    assert!(demo.apply().expect(1).stderr.says(msg!("note-service-no-docker")));
    demo.install("node2", &["busybox-static", "tzdata"]);
    demo.start_docker("node2");
    let build_image = "id=$(tar -C / -c bin/busybox | docker import - box); docker save -o /srv/box.tar box; docker rmi box >&2; echo $id";
    demo.edit(&format!("sha256:{zero_digest}"), demo.sh("node2", build_image).trim());
    demo.apply().expect(0);
    demo.assert_plan_is_empty();
    let token = demo.password("service/box/token");
    assert_eq!(demo.sh("node2", "cat /srv/box/token; ! command -v podman").trim(), token);
    assert!(
        !demo
            .try_sh(
                "node2",
                "cat /proc/[0-9]*/cmdline; journalctl; su nobody -s /bin/sh -c 'docker inspect quorate-box'"
            )
            .1
            .contains(&token)
    );

    assert_eq!(demo.sh("node2", "cat /srv/box/zone"), "+0800\n");

    let load = Load::start_at(&address, "GET", &["/"; 4]);
    demo.edit("index.html: one", "index.html: two");
    demo.apply().expect(0);
    load.assert_none_failed();
    let serves = || http_request(&address, "GET /", HOST) == (200, "two".to_owned());
    assert!(serves());
    for disruption in ["systemctl restart docker", "systemctl kill --signal=KILL quorate-service-box"] {
        let before = demo.sh("node2", "docker ps --quiet");
        demo.sh("node2", disruption);
        eventually(disruption, LIMIT, || {
            ![String::new(), before.clone()].contains(&demo.sh("node2", "docker ps --quiet")) && serves()
        });
    }
    demo.run(&["destroy", "--yes", "demo"]).expect(0);
    assert_eq!(demo.sh("node2", "docker ps --all --quiet; systemctl is-active docker"), "active\n");
}
