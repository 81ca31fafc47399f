//! `service stop` and `service start`.

use std::time::{Duration, Instant};

use lab::Cut;

use crate::messages::{Says, msg};
use crate::storage::singleton::{FILE, with_bricks};
use crate::support::web::http_request;
use crate::support::{Demo, eventually};

const LIMIT: Duration = Duration::from_secs(60);
/// Each start of a server appends a line to `/srv/starts`.
const SERVICES: &str = r#"  services:
    - name: web
      hosts: [node1, node2]
      publish: [{ port: 8080 }]
      run:
        user: root
        command: [/bin/sh, -c, "echo >> /srv/starts; exec python3 -m http.server --protocol HTTP/1.1 8080"]
        env: { V: one }
    - name: store
      hosts: [node1, node2]
      run: { once: true, user: root, command: [/bin/sh, -c, "echo >> /srv/starts; exec sleep infinity"] }
"#;

fn starts(demo: &Demo) -> [String; 3] {
    ["node1", "node2", "node3"].map(|host| demo.sh(host, "touch /srv/starts; wc -l < /srv/starts"))
}

#[test]
fn stopped_services_stay_stopped_until_they_are_started() {
    let mut demo = with_bricks("e2e-service-stop", &format!("{FILE}{SERVICES}"));
    demo.apply().expect(0);
    let address = format!("{}:80", demo.platform_vip());
    let before = starts(&demo);

    demo.run(&["service", "stop", "web", "store"]).expect(2);
    let stopped = demo.run(&["service", "stop", "web", "store", "--yes", "--json"]).expect(0).json();
    let instances = stopped["instances"].as_array().unwrap();
    assert!(instances.len() == 4 && instances.iter().all(|it| it["stopped"] == true), "{stopped:#}");
    assert_eq!(http_request(&address, "GET /", "Host: any").0, 503);
    assert!(demo.run(&["status"]).expect(4).stdout.says(msg!("note-service-stopped", service = "web")));
    assert!(demo.run(&["service", "restart", "web", "--yes"]).expect(1).stderr.says(msg!("note-service-stopped")));
    demo.assert_plan_is_empty();

    demo.sh("node1", "sync");
    demo.lab.kill("node1").unwrap();
    let refused = demo.run(&["service", "stop", "web", "--yes"]).expect(1);
    assert!(refused.stderr.says(msg!("note-service-stop-unreachable", host = "node1")), "{refused:?}");
    assert!(!refused.stderr.contains("{$"), "{refused:?}");
    demo.lab.start("node1").unwrap();
    demo.sh("node1", "systemctl start quorate-service-web quorate-keeper-store");
    demo.edit("V: one", "V: two");
    demo.edit("web\n      hosts: [node1, node2]", "web\n      hosts: [node1, node2, node3]");
    assert!(demo.apply().expect(4).stdout.says(msg!("note-plan-service-stopped", service = "web")));
    demo.assert_plan_is_empty();
    demo.run(&["service", "stop", "web,store", "--yes"]).expect(0);
    assert_eq!(starts(&demo), before);

    demo.run(&["service", "start", "web", "store", "--yes"]).expect(0);
    assert_eq!(http_request(&address, "GET /", "Host: any").0, 200);
    demo.sh("node1", "grep -qz ^V=two /proc/$(systemctl show -p MainPID --value quorate-service-web)/environ");
    let started = starts(&demo);
    demo.run(&["service", "start", "web", "store", "--yes"]).expect(0);
    assert_eq!(starts(&demo), started);
    demo.assert_plan_is_empty();
    eventually("the cluster is healthy", LIMIT, || demo.status().code == 0);
    assert!(demo.run(&["history", "--json"]).expect(0).stdout.contains("service stop web store"));

    demo.run(&["service", "stop", "store", "--yes"]).expect(0);
    demo.lab.cut(Cut::Between(vec!["node1".into()], vec!["node2".into(), "node3".into()])).unwrap();
    eventually("the partition is reported", LIMIT, || demo.status().stdout.says(msg!("note-cause-partitioned")));
    let began = Instant::now();
    let started = demo.run(&["service", "start", "store", "--yes"]).expect(3);
    assert!(began.elapsed() < LIMIT, "{started:?}");
    assert!((started.stdout + &started.stderr).says(msg!("note-service-start-isolated", hosts = "node1")));
    demo.lab.heal().unwrap();
    eventually("the standby is healthy", 2 * LIMIT, || demo.status().code == 0);

    demo.run(&["service", "stop", "web", "store", "--yes"]).expect(0);
    demo.run(&["destroy", "--yes", "demo"]).expect(0);
    assert_eq!(demo.sh("node1", "ls /etc/systemd/system | grep quorate || true"), "");
}
