//! The examples on bare hosts whose systemd and C library are older than the image's. `offline.yaml` is in `bootstrap`,
//! `services.yaml` in `extra_packages`, and the others in `rancher` and `kubernetes::workflows::bare`.

use lab::{Options, Release};

use super::image;
use crate::drills::assert_as_predicted;
use crate::support::{Demo, options};

/// Adapts an example to the lab's names and addresses, with `spare` additional hosts.
fn on_debian_11(name: &str, spare: usize) -> Demo {
    let mut file =
        std::fs::read_to_string(format!("{}/../../examples/{name}.yaml", env!("CARGO_MANIFEST_DIR"))).unwrap();
    let mut hosts = model::parse(&file).unwrap().hosts;
    hosts.sort_by_key(|host| host.address);
    for (host, n) in hosts.iter().zip(1..) {
        file = file.replace(host.name.as_str(), &format!("node{n}"));
        file = file.replace(&format!("{},", host.address), &format!("10.88.0.{},", 10 + n));
    }
    let file = file.replace("spec:\n", &format!("spec:\n  engines: {}\n", image().display()));
    let filesystems = file.contains("glusterfs").then(|| "/srv/glusterfs=1G".parse().unwrap()).into_iter().collect();
    let lab = options(&format!("e2e-11-{}", name.replace('.', "")), hosts.len() + spare);
    Demo::with_options(&file, Options { bare: true, release: Release::Bullseye, filesystems, ..lab })
}

fn assert_deploys(demo: &Demo) {
    demo.apply().expect(0);
    demo.assert_plan_is_empty();
}

#[test]
fn the_database_examples_deploy_back_up_and_pass_a_drill_on_debian_11() {
    for name in ["three-node", "galera-arbitrator", "replication", "replication-balanced"] {
        let demo = on_debian_11(name, 0);
        demo.add_backups("    schemas:", "    backup: { to: { directory: { path: /mnt } } }\n    schemas:");
        assert_deploys(&demo);
        demo.run(&["db", "backup"]).expect(0);
        assert_as_predicted(&demo.drill_for("15", &["--fault", "kill host node1"]), 1);
        if name == "three-node" {
            demo.sh("node2", "systemctl stop mariadb && rm /var/lib/mysql/grastate.dat && systemctl start mariadb");
            demo.wait_for_recovery("it has got a full copy");
        }
    }
}

#[test]
fn presets_and_platform_examples_are_deployed() {
    for name in ["single", "five-node", "cloudpods-3", "cloudpods-4", "cloudpods-5", "rainbond-5.17", "dce-5"] {
        assert_deploys(&on_debian_11(name, 0));
    }
}

#[test]
fn the_external_database_examples_are_deployed() {
    for name in ["rainbond-5.1-shared", "rainbond-5.1-split", "rainbond-5.17-external"] {
        let demo = on_debian_11(name, 1);
        let external_host = demo.lab.hosts().last().unwrap();
        // On bare hosts, only a second cluster can provide the external database.
        let (external_file, password) = (demo.directory().join("keeper.yaml"), demo.directory().join("password"));
        let spec = serde_json::json!({
            "ssh": { "keyFile": demo.lab.key_file() }, "engines": image(),
            "networks": [{ "name": "lan", "cidr": demo.lab.subnet().to_string() }],
            "hosts": [{ "name": external_host.name, "address": external_host.address, "roles": ["control", "database"] }],
            "database": { "single": {} },
        });
        let head = "apiVersion: quorate.dev/v1alpha1\nkind: Cluster\nmetadata: { name: keeper }";
        std::fs::write(&external_file, format!("{head}\nspec: {spec}\n")).unwrap();
        crate::support::CommandOutput::from(demo.command_on(&external_file, &["apply", "--yes"]).output().unwrap())
            .expect(0);
        let serve = "printf '[mysqld]\\nversion = 5.7.44\\n' > /etc/mysql/mariadb.conf.d/99-keeper.cnf; systemctl restart mariadb; \
                     /opt/quorate/bin/mariadb -e \"GRANT ALL ON *.* TO rainbond IDENTIFIED BY 'of-the-keeper'\"";
        demo.sh(&external_host.name, serve);
        std::fs::write(&password, "of-the-keeper").unwrap();
        demo.edit("env: RAINBOND_DB_PASSWORD", &format!("file: {}", password.display()));
        let model::DatabaseMode::External { host, .. } = demo.cluster().database.unwrap().mode else {
            panic!("{name}")
        };
        demo.edit(&host, &external_host.address.to_string());
        assert_deploys(&demo);
    }
}
