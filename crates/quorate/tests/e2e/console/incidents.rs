//! Each incident has one cause in `status`, in both consoles (`web/tests/incidents.spec.ts`) and in one notification.

use std::time::{Duration, Instant};

use lab::{Cut, Impairment};
use serde_json::{Value, json};

use super::browser::{REPLICATION, run_playwright_with};
use crate::messages::{Expected, Says, msg};
use crate::monitoring::notify::{Inbox, TOKEN, http};
use crate::support::{Demo, HOSTS, eventually};

const LIMIT: Duration = Duration::from_secs(180);
/// Longer than the hold time of the symptoms, plus a notifier's turn.
const QUIET_PERIOD: Duration = Duration::from_secs(80);
const SERVICE: &str = "  console: {}
  services:
    - name: shop
      role: control
      run: { command: [/bin/sleep, infinity], env: { DATABASE_URL: '{{ database.platform.url }}' } }
      health: { command: [/usr/bin/test, '!', -e, /etc/shop-fails] }
";

struct Site {
    demo: Demo,
    hook: Inbox,
}

impl Site {
    fn deployed(name: &str) -> Self {
        let demo = Demo::with_small_disks(name, &format!("{REPLICATION}{SERVICE}"), HOSTS.len());
        let (hook, url) = (Inbox::default(), demo.directory().join("url"));
        let port = hook.serve(&demo, http);
        std::fs::write(&url, format!("http://{}:{port}/?key={TOKEN}", demo.lab.operator())).unwrap();
        let notify = format!("  notify: {{ webhook: {{ urlFrom: {{ file: {} }} }} }}\n  console:", url.display());
        demo.edit("  console:", &notify);
        demo.apply().expect(0);
        let site = Self { demo, hook };
        site.await_all_clear();
        site
    }

    /// An event is delivered again, with the same ID, if its sender is killed just after sending it.
    fn events(&self) -> Vec<Value> {
        let mut events: Vec<Value> =
            self.hook.received().iter().map(|body| serde_json::from_str(body).unwrap()).collect();
        events.dedup_by(|a, b| a["id"] == b["id"]);
        events
    }

    fn await_all_clear(&self) {
        eventually("the all-clear", LIMIT, || self.events().last().is_some_and(|event| event["state"] == "healthy"));
    }

    /// Injects a fault. `incident` names the browser test, and `cause` is the kind and the hosts in `status`.
    fn check(&mut self, incident: &str, cause: Value, notified: Expected, inject: impl FnOnce(&mut Demo)) {
        let (before, began) = (self.events().len(), Instant::now());
        inject(&mut self.demo);
        await_only_cause(&self.demo, &cause);
        eventually("the notification", LIMIT, || self.events().len() > before);
        run_playwright_with(&self.demo, &["incidents.spec", "--grep", incident]);
        std::thread::sleep(QUIET_PERIOD.saturating_sub(began.elapsed()));

        let events = self.events().split_off(before);
        println!("{events:#?}");
        let [event] = &events[..] else { panic!("{incident} sent {} notifications", events.len()) };
        let lines: Vec<_> = event["text"].as_str().unwrap().lines().collect();
        assert!(lines[1].says(&notified), "the cause follows the subject");
        assert_eq!(lines.iter().filter(|line| line.says(msg!("note-event-cause"))).count(), 1);
        let status: Value = serde_json::from_str(&self.demo.run(&["status", "--json"]).stdout).unwrap();
        let impact = status["diagnosis"]["impact"].to_string();
        let notifies = |id: &Expected| lines.iter().any(|line| line.says(id));
        assert_eq!(notifies(&msg!("note-event-lost")), impact.says(msg!("note-impact-outage")), "{status:#}");
        assert_eq!(notifies(&msg!("note-event-no-margin")), impact.says(msg!("note-impact-fragile")), "{status:#}");
    }
}

fn await_only_cause(demo: &Demo, cause: &Value) {
    let mut last = Value::Null;
    eventually(&format!("status reports only {cause}"), LIMIT, || {
        let status: Value = serde_json::from_str(&demo.run(&["status", "--json"]).stdout).unwrap();
        let causes = status["diagnosis"]["causes"].as_array().unwrap();
        let found: Value = causes.iter().map(|it| json!([it["kind"], it["hosts"]])).collect();
        if std::mem::replace(&mut last, found.clone()) != found {
            println!("{:#}", status["diagnosis"]);
        }
        found == json!([cause])
    });
    println!("{}", demo.run(&["status"]).stdout);
}

#[test]
fn one_and_two_dead_hosts_are_the_only_cause() {
    let mut site = Site::deployed("incident-hosts");
    let unreachable = |hosts: &str| msg!("note-event-silent", hosts = hosts);
    site.check("one dead host", json!(["unreachable", ["node1"]]), unreachable("node1"), |demo| {
        demo.lab.kill("node1").unwrap();
    });
    site.check("two dead hosts", json!(["unreachable", ["node1", "node2"]]), unreachable("node1, node2"), |demo| {
        demo.lab.kill("node2").unwrap();
    });
}

#[test]
fn a_failing_service_a_full_disk_and_a_lossy_link_are_the_only_cause() {
    let mut site = Site::deployed("incident-partial");
    let failing = msg!("note-event-failed", hosts = "node1, node2, node3");
    site.check("a failing service", json!(["failed", HOSTS]), failing, |demo| {
        HOSTS.iter().for_each(|host| drop(demo.sh(host, "touch /etc/shop-fails")));
    });
    HOSTS.iter().for_each(|host| drop(site.demo.sh(host, "rm /etc/shop-fails")));
    site.await_all_clear();

    let full = msg!("note-event-disk-full", hosts = "node2");
    site.check("a full disk", json!(["disk-full", ["node2"]]), full, |demo| {
        demo.sh("node2", "! cat /dev/zero >/var/lib/mysql/.filler");
    });
    site.demo.sh("node2", "rm /var/lib/mysql/.filler");
    site.await_all_clear();

    let lossy = msg!("note-event-network", hosts = "node3");
    site.check("a lossy link", json!(["impaired-network", ["node3"]]), lossy, |demo| {
        demo.lab.cut(Cut::Impaired { host: "node3".into(), impairment: Impairment::Loss { percent: 30 } }).unwrap();
    });
}

#[test]
fn a_partition_is_the_only_cause() {
    let mut demo = Demo::with("incident-partition", REPLICATION, HOSTS.len());
    demo.apply().expect(0);
    demo.lab.cut(Cut::Between(vec!["node2".into()], vec!["node1".into(), "node3".into()])).unwrap();
    await_only_cause(&demo, &json!(["partitioned", ["node2"]]));
}
