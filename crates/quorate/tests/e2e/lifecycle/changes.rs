//! Stages that change the configuration, the secrets or the engines.

use std::fs;
use std::process::Command;

use super::site::Site;
use crate::changes::upgrade::offer_newer_packages;
use crate::console::cluster::Client;
use crate::everyday::scene::Mode;
use crate::messages::{Says, msg};
use crate::support::web::Load;
use crate::support::{CommandOutput, HOSTS};

/// The gateway never retries a POST, so every interruption is visible.
pub fn post_requests(site: &Site) -> Load {
    Load::start_at(&site.gateway(), "POST", &["/", "/slow"])
}

pub fn update_service(site: &mut Site) {
    let (load, version) = (post_requests(site), site.bump_service_version());
    site.demo.apply().expect(0);
    assert_eq!(site.responses("VERSION"), [version]);
    load.assert_none_failed();
}

pub fn restart_services(site: &mut Site) {
    let instances = || ["node1", site.service_host].map(|host| site.demo.invocation(host, "quorate-service-web"));
    let (load, before) = (post_requests(site), instances());
    site.run("service restart web --yes");
    site.run("service restart store --yes");
    assert!(instances().iter().all(|instance| !before.contains(instance)));
    load.assert_none_failed();
}

pub fn stop_and_start_services(site: &mut Site) {
    site.run("service stop web store --yes");
    assert!(site.demo.status().expect(4).stdout.says(msg!("note-service-stopped")));
    site.demo.assert_plan_is_empty();
    site.run("service start web store --yes");
}

pub fn change_setting(site: &mut Site) {
    let value = site.edit_setting();
    site.demo.apply().expect(0);
    for host in HOSTS {
        assert_eq!(
            site.sql(host, "SELECT @@innodb_open_files, FROM_UNIXTIME(0)"),
            format!("{value}\t1970-01-01 08:00:00")
        );
    }
}

pub fn rotate_passwords(site: &mut Site) {
    let secrets = || ["reports", "service/web/token", "console/password"].map(|name| site.demo.password(name));
    let (load, old) = (post_requests(site), secrets());
    site.run(
        "secret rotate --account reports --account service/web/token --account console/password --backup-key --yes",
    );
    let new = secrets();
    assert!(new.iter().all(|secret| !old.contains(secret)));
    let can_log_in = |password: &str| {
        let server = mysql::OptsBuilder::new().ip_or_hostname(Some(site.demo.database_vip()));
        mysql::Conn::new(server.user(Some("reports")).pass(Some(password))).is_ok()
    };
    assert!(can_log_in(&new[0]) && !can_log_in(&old[0]));
    assert_eq!(site.responses("ODD"), [new[1].as_str()]);
    assert_https_works(site);
    load.assert_none_failed();
}

pub fn rotate_cas(site: &mut Site) {
    let root = || fs::read(site.path("state/quorate/demo/root-ca.crt")).unwrap();
    let before = root();
    site.run("secret rotate --authorities --yes");
    assert!(root() != before);
    assert_https_works(site);
}

/// Checks the console and the gateway, with certificate verification.
fn assert_https_works(site: &Site) {
    let address = site.demo.platform_vip();
    Client::signed_in(&site.demo).await_status(&address, |live| live["cluster"]["state"] == "healthy");
    let trusted = if site.mode == Mode::Galera { "state/quorate/demo/root-ca.crt" } else { "private/site.crt" };
    let mut curl = Command::new("curl");
    curl.args(["-fsS", "--max-time", "10", "--noproxy", "*", "--cacert", &site.path(trusted)]);
    curl.args(["--resolve", &format!("platform.example.com:443:{address}"), "https://platform.example.com/"]);
    CommandOutput::from(curl.output().unwrap()).expect(0);
}

/// The site with an image has no newer engines. `image::a_live_database_survives_a_host_loss_during_an_engine_image_upgrade` builds some.
pub fn upgrade(site: &mut Site) {
    if site.mode == Mode::Galera {
        site.run("upgrade --yes");
        return;
    }
    offer_newer_packages(&site.demo, site.demo.lab.hosts().iter().map(|host| host.name.as_str()));
    site.run("upgrade --yes");
    for host in HOSTS {
        assert_eq!(site.demo.sh(host, "dpkg-query --show etcd-server haproxy").matches("+newer").count(), 2);
    }
}
