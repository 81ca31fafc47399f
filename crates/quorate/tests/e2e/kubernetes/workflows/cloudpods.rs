//! Cloudpods' chart reaches its database, and the commands from `handover` expose its console.

use std::time::Duration;

use lab::Release;

use crate::kubernetes::MAX_GAP;
use crate::kubernetes::site::{CONTROL_NODES, LIMIT, Requests, web_responds};
use crate::support::{Demo, eventually};

const EXAMPLE: &str = include_str!("../../../../../../examples/cloudpods-kubernetes.yaml");

#[test]
fn the_cloudpods_console_fails_over_with_the_vip() {
    let file = EXAMPLE.replace("1.24.17", "1.29.4");
    let mut demo = Demo::with_kubernetes("e2e-kube-cloudpods", (&file, "node3"), 3, &["1.29.4"], Release::Bookworm);
    demo.assert_plan_is_empty();
    let output = demo.directory().join("handover");
    let steps = demo.run(&["handover", "--output", output.to_str().unwrap()]).expect(0).stdout;
    assert!(steps.contains("helm install default") && !steps.contains("ocboot.") && !steps.contains("ssh-"), "{steps}");
    assert!(!demo.kubectl("node1", "get namespaces").contains("rbd-system"));
    let values = std::fs::read_to_string(output.join("cloudpods-values.yaml")).unwrap();
    let value = |key: &str| values.lines().find_map(|line| line.trim().strip_prefix(key)).unwrap().trim_matches('"');
    let operator_sql =
        "CREATE DATABASE keystone; CREATE USER keystone IDENTIFIED BY 'a'; GRANT ALL ON keystone.* TO keystone";
    let login = format!("MYSQL_PWD={} mariadb -h {} -u {}", value("password: "), value("host: "), value("user: "));
    demo.sh("node2", &format!("{login} -e \"{operator_sql}\""));

    // The Cloudpods images are not available here. These pods stand in for the console, with its names and port.
    let pods = include_str!("../pods.yaml")
        .replace("name: web }", "name: default-cloudpods-web, namespace: onecloud }")
        .replace("httpd -f", "httpd -p 443 -f")
        .replace("port: 80", "port: 443");
    let has_page_check = |demo: &Demo| demo.run(&["status", "--json"]).json()["platform"].to_string().contains("pages");
    assert!(!has_page_check(&demo));
    demo.kubectl("node1", "create namespace onecloud");
    demo.create("node1", &pods);
    demo.kubectl("node1", "-n onecloud rollout status deployment/default-cloudpods-web --timeout=120s");
    let greeting = format!(
        "kubectl -n onecloud exec deployment/default-cloudpods-web -- busybox nc -w 2 {} 3306",
        value("host: ")
    );
    eventually("a pod reaches the database", LIMIT, || {
        demo.try_sh("node1", &format!("{greeting} | tr -cd a-zA-Z")).1.contains("MariaDB")
    });
    let printed = steps
        .lines()
        .map(str::trim)
        .filter(|line| line.contains("service default-cloudpods-web") || line.contains("label node"));
    demo.sh("node1", &printed.collect::<Vec<_>>().join("\n"));
    let console = format!("{}:443", demo.platform_vip()).parse().unwrap();
    eventually("the console answers", LIMIT, || web_responds(console));
    assert!(has_page_check(&demo));
    demo.assert_plan_is_empty();

    let (holder, requests) =
        (demo.holders(&CONTROL_NODES, &demo.platform_vip())[0], Requests::start(move || web_responds(console)));
    std::thread::sleep(Duration::from_secs(1));
    demo.lab.kill(holder).unwrap();
    std::thread::sleep(3 * MAX_GAP);
    let gap = requests.longest_gap();
    println!("kill {holder}: no console for {gap:.2?}");
    // Only this limit proves that the console moves with the virtual IP, without waiting for the node to become
    // NotReady.
    assert!(gap <= MAX_GAP);
}
