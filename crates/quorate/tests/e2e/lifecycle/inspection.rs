//! Stages that examine the cluster.

use std::fs;

use super::site::Site;
use crate::drills::assert_as_predicted;

pub fn inspect(site: &mut Site) {
    for line in ["check --hosts", "status", "node ok-to-stop node2", "db verify", "config diff", "config revisions"] {
        site.run(line);
    }
    site.demo.assert_plan_is_empty();
    for (line, expected) in [
        ("node list", site.service_host),
        ("service list", "standby"),
        ("db status", site.writer),
        ("history --lines 100000", "apply"),
        ("logs agent", "node"),
    ] {
        let printed = site.run(line).stdout;
        assert!(printed.contains(expected), "{line}: {printed}");
    }
    assert_eq!(site.run("config show").stdout, fs::read_to_string(site.demo.file()).unwrap());
    let archive = site.path("support.tar.gz");
    site.run(&format!("support-bundle --output {archive}"));
    fs::remove_file(archive).unwrap();
}

pub fn drill(site: &mut Site) {
    assert_as_predicted(&site.demo.drill_for("20", &["--fault", &format!("kill host {}", site.writer)]), 1);
}
