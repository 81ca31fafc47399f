//! Stages that change the cluster's hosts.

use std::net::Ipv4Addr;

use super::site::Site;
use crate::everyday::scene::LIMIT;
use crate::support::prometheus::Prometheus;
use crate::support::web::server_report;
use crate::support::{HOSTS, eventually};

/// The cleanup that the manual requires before a former member is added again.
const WIPE: &str = "find /srv/glusterfs /var/lib/mysql -mindepth 1 -delete";

pub fn add_and_remove(site: &mut Site) {
    let spare = site.spare;
    site.run(&format!("node add {} --roles gateway", site.new_host(spare)));
    site.demo.apply().expect(0);
    server_report(&format!("{}:80", site.address(spare)));
    site.run(&format!("node remove {spare} --yes --keep-authorities"));
    assert_uninstalled(site, spare);
}

/// The backup target and a service refer to node1 by its name.
pub fn rename(site: &mut Site) {
    site.run("node rename node1 first --yes");
    assert_eq!(site.responses("HOST"), ["first", site.service_host]);
    site.run("node rename first node1 --yes");
}

pub fn readdress(site: &mut Site) {
    let old = site.address("node3");
    let new = Ipv4Addr::from(old.to_bits() ^ 32);
    site.run("node drain node3");
    site.demo.lab.readdress("node3", new).unwrap();
    Prometheus::discover(&site.demo);
    site.demo.edit(&format!("{old},"), &format!("{new},"));
    site.run("node readdress --yes");
    assert!(site.demo.etcdctl("node1", "member list").contains(&format!("{new}:")));
}

/// The spare replaces a lost host, which is then cleaned and replaces the spare.
pub fn replace_lost_and_running(site: &mut Site) {
    let spare = site.spare;
    site.demo.lab.kill("node2").unwrap();
    eventually("the other hosts serve", LIMIT, || site.demo.status().code == 3);
    site.run(&format!("node replace --lost node2 {} --yes --keep-authorities", site.new_host(spare)));
    assert_eq!(site.demo.sh(spare, "cat /opt/store.py"), include_str!("store.py"));
    site.run("status");

    site.demo.lab.start("node2").unwrap();
    assert_claims_no_vip(site, "node2");
    site.run(&format!("node clean node2={} --delete-data --yes", site.address("node2")));
    assert_uninstalled(site, "node2");
    site.demo.sh("node2", WIPE);
    site.run(&format!("node replace {spare} {} --delete-data --yes --keep-authorities", site.new_host("node2")));
    assert_uninstalled(site, spare);
    site.demo.sh(spare, WIPE);
}

pub fn destroy(site: &mut Site) {
    site.demo.sh("node1", "echo kept > /shared/kept && sync /shared/kept");
    site.run("destroy --yes demo");
    site.demo.lab.hosts().iter().for_each(|host| assert_uninstalled(site, &host.name));
    for host in HOSTS {
        site.demo.sh(host, "test -s /var/lib/mysql/platform/written.ibd && test -s /srv/glusterfs/brick/kept");
    }
}

/// The host has booted with its old configuration, and the others no longer send it VRRP advertisements.
fn assert_claims_no_vip(site: &Site, host: &str) {
    let verdict = || site.demo.try_sh(host, "/usr/local/lib/quorate/quorate verdict vip-platform 2>&1").1;
    eventually("the agent decides", LIMIT, || {
        ["reach-isolated", "reach-outdated"].iter().any(|it| verdict().contains(it))
    });
    assert_eq!(site.demo.try_sh(host, "journalctl -b -u keepalived | grep 'Entering MASTER'").1, "");
}

#[track_caller]
fn assert_uninstalled(site: &Site, host: &str) {
    let units = "systemctl list-units --no-legend --state=active,activating 'quorate*' etcd.service mariadb.service";
    let script =
        format!("{units}; findmnt /shared; ip -o address | grep '\\.10[015]/'; nft list ruleset | grep -i quorate");
    assert_eq!(site.demo.try_sh(host, &script).1, "", "{host}");
}
