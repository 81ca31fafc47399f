//! The warning about build hosts without SSDs.

use model::Role;

use super::*;

#[test]
fn a_rotational_disk_for_images_is_a_warning_on_build_hosts() {
    let warning = |mount: &str| vec![format!("Warning node1 preflight-build-disk-rotational mount={mount}")];
    for (builds, disks, expected) in [
        (true, &[("/var/lib", true)][..], warning("/var/lib")),
        (true, &[("/var/lib", false)], vec![]),
        (true, &[("/var/lib", true), ("/var/lib/containerd", false)], vec![]),
        (true, &[("/var/lib", false), ("/var/lib/docker", true)], warning("/var/lib/docker")),
        (true, &[], vec![]),
        (false, &[("/var/lib", true)], vec![]),
    ] {
        let mut cluster = cluster();
        cluster.hosts[0].roles.retain(|role| *role != Role::Build);
        cluster.hosts[0].roles.extend(builds.then_some(Role::Build));
        let mut facts = healthy_facts(&cluster);
        for &(path, rotational) in disks {
            let disk = wire::Disk { mount: path.into(), rotational, ..wire::Disk::default() };
            facts_of(&mut facts, "node1").answers.insert(format!("disk:{path}"), Fact::Disk(Some(disk)));
        }
        let findings = preflight(&cluster, &facts, &BTreeMap::new(), &BTreeMap::new());
        let found: Vec<_> = findings.iter().map(line).filter(|text| text.contains("build-disk")).collect();
        assert_eq!(found, expected, "{builds} {disks:?}");
    }
}
