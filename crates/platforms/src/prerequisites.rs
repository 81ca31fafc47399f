//! Additional prerequisites from the installers' public checks: host size, operating system and hostname. Quorate
//! cannot fix them, so `check --hosts` reports them while other hosts can still be chosen.

use std::net::IpAddr;

use model::{Cluster, DatabaseMode, Platform, PlatformKind, Role};
use wire::query::{self, Output, Query};
use wire::{FactQuery, Note};

use super::cloudpods::{needs_cgroup_v1, newest_debian};
use super::installer::{is_node, platform};
use crate::component::HostFacts;

/// The minimum size of a control host's root filesystem for grctl, the installer of Rainbond 5.1.
const GRCTL_ROOT_GIB: u64 = 30;
const CGROUP_V1: &str = "systemd.unified_cgroup_hierarchy=0";

fn processors() -> Query<Option<String>> {
    query::file("/sys/devices/system/cpu/online")
}

fn overcommit() -> Query<Option<String>> {
    query::file("/proc/sys/vm/overcommit_memory")
}

fn command_line() -> Query<Option<String>> {
    query::file("/proc/cmdline")
}

fn root_size() -> Query<Output> {
    query::printed(["df", "--output=size", "--block-size=1G", "/"].map(str::to_owned).into(), None)
}

/// Cloudpods opens virtual machine disks with this kernel module.
fn nbd() -> Query<Option<Note>> {
    query::kernel((0, 0), vec!["nbd".to_owned()])
}

pub(super) fn queries(platform: Platform) -> Vec<FactQuery> {
    match platform.kind {
        PlatformKind::Cloudpods => vec![processors().into(), nbd().into(), command_line().into()],
        _ if platform.is_installed_by_grctl() => vec![processors().into(), overcommit().into(), root_size().into()],
        _ => vec![],
    }
}

/// Counts the CPUs in a kernel list such as `0-3,8`.
fn count_cpus(list: &str) -> Option<u32> {
    let count_range = |range: &str| {
        let (first, last) = range.split_once('-').unwrap_or((range, range));
        last.parse::<u32>().ok()?.checked_add(1)?.checked_sub(first.parse().ok()?)
    };
    list.trim().split(',').map(count_range).sum()
}

fn last_word<'a>(host_facts: HostFacts<'a>, query: &Query<Option<String>>) -> Option<&'a str> {
    host_facts.fact(query)?.as_ref()?.split_whitespace().last()
}

/// Reports a host that has too few CPUs or too little memory.
fn undersized(host_facts: HostFacts<'_>, code: &str, wanted: u32, wanted_mib: u64) -> Option<Note> {
    let (processors, mib) =
        (last_word(host_facts, &processors()).and_then(count_cpus).unwrap_or(wanted), host_facts.facts.memory_mib);
    let note = || Note::new(code).with("processors", processors).with("mib", mib).with("wanted", wanted_mib);
    (processors < wanted || mib < wanted_mib).then(note)
}

/// The Debian version; `None` on other systems.
fn debian_version(host_facts: HostFacts<'_>) -> Option<u32> {
    host_facts.facts.os_version.parse().ok().filter(|_| host_facts.facts.os == "debian")
}

pub(super) fn unmet_prerequisites(host_facts: HostFacts<'_>) -> Vec<Note> {
    let Some(platform) = platform(host_facts.cluster).filter(|_| is_node(host_facts.cluster, host_facts.host)) else {
        return vec![];
    };
    let control = host_facts.host.roles.contains(&Role::Control);
    let found = match platform.kind {
        PlatformKind::Cloudpods if host_facts.cluster.kubernetes.is_some() => vec![],
        PlatformKind::Cloudpods => unmet_for_ocboot(host_facts, platform).into(),
        _ if platform.is_installed_by_grctl() => unmet_for_grctl(host_facts, control).into(),
        PlatformKind::Dce => vec![undersized(host_facts, "platform-dce-small", 1, if control { 1500 } else { 1024 })],
        // The usable memory of an 8 GB host.
        PlatformKind::Rancher if control && !platform.is_rancher_2() => {
            vec![undersized(host_facts, "platform-rancher-small", 1, 7400)]
        }
        PlatformKind::Rainbond | PlatformKind::Rancher | PlatformKind::Kubernetes => vec![],
    };
    found.into_iter().flatten().collect()
}

fn unmet_for_ocboot(host_facts: HostFacts<'_>, platform: Platform) -> [Option<Note>; 6] {
    let name = host_facts.facts.hostname.to_lowercase();
    let has_invalid_name = name.starts_with("localhost") || name.starts_with(|c: char| c.is_ascii_digit());
    let rename = format!("hostnamectl set-hostname {}", host_facts.host.name);
    let too_new = debian_version(host_facts).zip(newest_debian(platform)).filter(|(debian, newest)| debian > newest);
    [
        // ocboot rounds 5581 MiB up to 6 GiB.
        undersized(host_facts, "platform-cloudpods-small", 4, 5581),
        has_invalid_name.then(|| Note::new("platform-cloudpods-localhost").with("lines", rename)),
        too_new.map(|(debian, newest)| {
            Note::new("platform-cloudpods-debian").with("debian", debian).with("newest", newest)
        }),
        host_facts
            .fact(&nbd())
            .is_some_and(Option::is_some)
            .then(|| Note::new("platform-cloudpods-nbd").with("release", &host_facts.facts.kernel)),
        reboot_by_ocboot(host_facts, platform),
        // Cloudpods requires SELinux to be disabled (CP-10).
        ["enforcing", "permissive"].contains(&host_facts.facts.selinux.as_str()).then(|| {
            let lines = "sed -i 's/^SELINUX=.*/SELINUX=disabled/' /etc/selinux/config";
            Note::new("platform-cloudpods-selinux").with("mode", &host_facts.facts.selinux).with("lines", lines)
        }),
    ]
}

/// ocboot would edit GRUB and then stop or reboot the hosts, without regard for the quorums of the database and etcd.
fn reboot_by_ocboot(host_facts: HostFacts<'_>, platform: Platform) -> Option<Note> {
    let booted_with = host_facts.fact(&command_line())?.as_ref()?;
    let affected = needs_cgroup_v1(platform) && ["debian", "ubuntu"].contains(&host_facts.facts.os.as_str());
    (affected && !booted_with.contains(CGROUP_V1)).then(|| {
        let lines = format!(
            "echo 'GRUB_CMDLINE_LINUX=\"$GRUB_CMDLINE_LINUX {CGROUP_V1}\"' >> /etc/default/grub && update-grub"
        );
        Note::new("platform-cloudpods-reboot").with("host", &host_facts.host.name).with("lines", lines)
    })
}

fn unmet_for_grctl(host_facts: HostFacts<'_>, control: bool) -> [Option<Note>; 5] {
    let first =
        host_facts.cluster.with_role(Role::Control).first().is_some_and(|first| first.name == host_facts.host.name);
    let is_supported = ["debian", "ubuntu", "centos", "rhel"].contains(&host_facts.facts.os.as_str());
    let root = host_facts.fact(&root_size()).and_then(|output| output.as_ref().ok()?.split_whitespace().last());
    let root = root.and_then(|gib| gib.parse::<u64>().ok()).filter(|gib| *gib < GRCTL_ROOT_GIB);
    let in_docker_subnet = matches!(host_facts.host.address, IpAddr::V4(address) if address.octets()[..2] == [172, 30]);
    let runs_workloads = control || host_facts.host.roles.contains(&Role::Compute);
    let system = format!("{} {}", host_facts.facts.os, host_facts.facts.os_version);
    [
        undersized(host_facts, "platform-grctl-small", 2, 3500).filter(|_| runs_workloads),
        // grctl installs Ansible with Python 2's pip, which Debian shipped until version 10.
        (!is_supported || (first && debian_version(host_facts) > Some(10)))
            .then(|| Note::new("platform-grctl-system").with("system", system)),
        root.filter(|_| first)
            .map(|gib| Note::new("platform-grctl-disk").with("gib", gib).with("wanted", GRCTL_ROOT_GIB)),
        (first && in_docker_subnet).then(|| Note::new("platform-grctl-address")),
        (last_word(host_facts, &overcommit()) == Some("2"))
            .then(|| Note::new("platform-grctl-overcommit").with("lines", "sysctl vm.overcommit_memory=0")),
    ]
}

/// An installer prerequisite that the cluster file as a whole does not meet.
pub(super) fn unmet_in_file(cluster: &Cluster) -> Option<Note> {
    let servers = u32::try_from(cluster.with_role(Role::Control).len()).ok()?;
    match (platform(cluster)?.kind, cluster.database.as_ref().map(|database| &database.mode)) {
        (PlatformKind::Dce, _) => (servers % 2 == 0).then(|| Note::new("platform-dce-even").with("masters", servers)),
        (PlatformKind::Cloudpods, Some(DatabaseMode::External { user, .. })) => {
            Some(Note::new("platform-cloudpods-grants").with("user", user))
        }
        (PlatformKind::Rancher, Some(mode)) if platform(cluster)?.uses_database() => {
            let allowed = match mode {
                DatabaseMode::Galera(galera) => galera.max_connections,
                DatabaseMode::Replication(replication) => replication.max_connections,
                DatabaseMode::Single | DatabaseMode::External { .. } => return None,
            };
            let wanted = (50 * servers).max(151);
            (allowed < wanted)
                .then(|| Note::new("platform-rancher-connections").with("allowed", allowed).with("wanted", wanted))
        }
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use wire::{Fact, Facts};

    use super::*;
    use crate::versions::unsupported_kubernetes;

    const CLOUDPODS: &str = include_str!("../../../examples/cloudpods-3.yaml");
    const CLOUDPODS_ON_KUBERNETES: &str = include_str!("../../../examples/cloudpods-kubernetes.yaml");
    const GRCTL: &str = include_str!("../../../examples/rainbond-5.1-shared.yaml");
    const DCE: &str = include_str!("../../../examples/dce-5.yaml");
    const RANCHER: &str = include_str!("../../../examples/rancher-1.6.yaml");
    const RANCHER_2: &str = include_str!("../../../examples/rancher-2.yaml");
    const RAINBOND_6: &str = include_str!("../../../examples/rainbond-6.yaml");

    /// The warnings for the first control host, which is valid except for the change that `mutate` makes.
    fn warnings(file: &str, mutate: impl Fn(&mut Facts)) -> String {
        let cluster = model::parse(file).unwrap();
        let (os, os_version, hostname) = ("debian".to_owned(), "10".to_owned(), "node1".to_owned());
        let mut facts = Facts { os, os_version, hostname, memory_mib: 8000, ..Facts::default() };
        set_fact(&mut facts, processors(), "0-1,4,6\n");
        set_fact(&mut facts, root_size(), "1G-blocks\n 30\n");
        mutate(&mut facts);
        let notes = unmet_prerequisites(HostFacts {
            cluster: &cluster,
            host: cluster.with_role(Role::Control)[0],
            facts: &facts,
        });
        notes
            .into_iter()
            .chain(unmet_in_file(&cluster))
            .chain(unsupported_kubernetes(&cluster))
            .map(|note| note.to_string())
            .collect::<Vec<_>>()
            .join("; ")
    }

    fn set_fact(facts: &mut Facts, query: impl Into<FactQuery>, text: &str) {
        let (query, text) = (query.into(), text.to_owned());
        let fact = match query {
            FactQuery::File(_) => Fact::File(Some(text)),
            FactQuery::Printed { .. } => Fact::Printed(Ok(text)),
            _ => Fact::Obstacle(Some(Note::new(&text))),
        };
        facts.answers.insert(query.key(), fact);
    }

    #[test]
    fn unmet_installer_prerequisites_are_reported() {
        type Case<'a> = (&'a str, fn(&mut Facts), &'a str);
        let (old, in_docker_subnet) = (CLOUDPODS.replace("3.11.9", "3.10.15"), GRCTL.replace("10.88.0.", "172.30.0."));
        let two = DCE.replace("13, roles: [control, ", "13, roles: [etcd, ");
        let few = RANCHER.replace("galera: {}", "galera: { maxConnections: 150 }");
        let newer = CLOUDPODS_ON_KUBERNETES.replace("1.24.17", "1.25.0");
        let (later, four) = (CLOUDPODS.replace("3.11.9", "3.11.12"), CLOUDPODS.replace("3.11.9", "4.0.3"));
        let (rancher_12, on_23) = (RANCHER_2.replace("2.15.0", "2.12.3"), RAINBOND_6.replace("1.36.4", "1.23.17"));
        let cases: [Case<'_>; 35] = [
            (RANCHER_2, |f| f.memory_mib = 4096, ""),
            (&rancher_12, |_| (), "platform-rancher2-kubernetes newest=1.33 version=v1.36.4"),
            (RAINBOND_6, |_| (), ""),
            (&on_23, |_| (), "platform-rainbond6-kubernetes version=v1.23.17"),
            (CLOUDPODS, |f| set_fact(f, command_line(), "ro quiet\n"), "platform-cloudpods-reboot host=node1"),
            (CLOUDPODS, |f| set_fact(f, command_line(), "ro systemd.unified_cgroup_hierarchy=0\n"), ""),
            (&later, |f| set_fact(f, command_line(), "ro quiet\n"), ""),
            (&four, |f| set_fact(f, command_line(), "ro quiet\n"), ""),
            (&later, |f| f.os_version = "13".into(), ""),
            (&four, |f| f.os_version = "13".into(), ""),
            (&four, |f| f.os_version = "14".into(), "platform-cloudpods-debian debian=14 newest=13"),
            (CLOUDPODS_ON_KUBERNETES, |f| f.memory_mib = 3900, ""),
            (&newer, |_| (), "platform-cloudpods-kubernetes version=v1.25.0"),
            (CLOUDPODS, |f| (f.memory_mib, f.os_version) = (5581, "12".into()), ""),
            (CLOUDPODS, |f| set_fact(f, processors(), "0-2\n"), "platform-cloudpods-small mib=8000 processors=3"),
            (CLOUDPODS, |f| f.memory_mib = 3900, "platform-cloudpods-small mib=3900 processors=4"),
            (CLOUDPODS, |f| f.hostname = "LocalHost.localdomain".into(), "set-hostname node1"),
            (CLOUDPODS, |f| f.hostname = "1a".into(), "set-hostname node1"),
            (CLOUDPODS, |f| f.os_version = "13".into(), "platform-cloudpods-debian debian=13 newest=12"),
            (&old, |f| f.os_version = "12".into(), "platform-cloudpods-debian debian=12 newest=11"),
            (CLOUDPODS, |f| set_fact(f, nbd(), "a"), "-nbd"),
            (CLOUDPODS, |f| f.selinux = "permissive".into(), "platform-cloudpods-selinux"),
            (GRCTL, |_| (), ""),
            (GRCTL, |f| f.memory_mib = 3499, "platform-grctl-small"),
            (GRCTL, |f| f.os_version = "12".into(), "platform-grctl-system system=debian 12"),
            (GRCTL, |f| f.os = "openEuler".into(), "platform-grctl-system"),
            (GRCTL, |f| set_fact(f, root_size(), "1G-blocks\n 20\n"), "platform-grctl-disk gib=20"),
            (GRCTL, |f| set_fact(f, overcommit(), "2\n"), "platform-grctl-overcommit"),
            (&in_docker_subnet, |_| (), "platform-grctl-address"),
            (DCE, |f| f.memory_mib = 1500, ""),
            (DCE, |f| f.memory_mib = 1499, "platform-dce-small"),
            (&two, |_| (), "platform-dce-even masters=2"),
            (RANCHER, |_| (), ""),
            (RANCHER, |f| f.memory_mib = 4096, "platform-rancher-small"),
            (&few, |_| (), "platform-rancher-connections allowed=150 wanted=151"),
        ];
        for (file, mutate, expected) in cases {
            let warnings = warnings(file, mutate);
            assert!(
                warnings.contains(expected) && warnings.is_empty() == expected.is_empty() && !warnings.contains("; "),
                "{expected}: {warnings}"
            );
        }
    }
}
