//! The engines' own configuration checks, and the files that each of them reads.
//!
//! A host runs the checks on new files before it installs them. etcd, GlusterFS, NFS-Ganesha, garbd,
//! the registry and the kubelet have no such check; their files are restored if the unit fails with them.

use std::path::Path;

use wire::Resource;
use wire::kubernetes::{ControlPlaneNode, NodeOperation};

use crate::gateway::page;
use crate::shared::units;

/// A command that checks configuration files.
#[derive(Clone, Copy, Debug)]
pub struct Validator {
    /// Path prefixes of the files that it covers.
    pub inputs: &'static [&'static str],
    /// The package that provides the program, if that can come from the engine image.
    pub package: Option<&'static str>,
    /// The program and its arguments, which may include [`UNIT_PLACEHOLDER`].
    pub command: &'static [&'static str],
    /// The program's path in the engine image, if it runs in the host's root filesystem.
    pub linked_program: Option<&'static str>,
    /// A file of another component that the check needs. If it is missing, the check is skipped.
    pub required_file: Option<&'static str>,
    pub acceptance: Acceptance,
    /// A unit that reloads these files by starting new workers. Its reload command succeeds even if none starts.
    pub reloading_unit: Option<&'static str>,
}

/// The success criterion of a check.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Acceptance {
    ExitStatus,
    /// The output contains this text.
    Prints(&'static str),
    /// For checks that also fail on problems that the engine tolerates. Only output lines that the current files do not
    /// produce are errors. If texts are given, a line must also contain one of them.
    NoNewErrors(&'static [&'static str]),
}

/// A placeholder for the unit that a changed file defines or extends.
pub const UNIT_PLACEHOLDER: &str = "@UNIT@";
const UNIT_DIR: &str = "/etc/systemd/system/";
const RHEL_NFTABLES: &str = "/etc/sysconfig/nftables.conf";

type StaticStrings = &'static [&'static str];

const fn host_validator(inputs: StaticStrings, command: StaticStrings, acceptance: Acceptance) -> Validator {
    Validator {
        inputs,
        package: None,
        command,
        linked_program: None,
        required_file: None,
        acceptance,
        reloading_unit: None,
    }
}

const fn package_validator(package: &'static str, inputs: StaticStrings, command: StaticStrings) -> Validator {
    Validator { package: Some(package), ..host_validator(inputs, command, Acceptance::ExitStatus) }
}

const fn haproxy(unit: &'static str, inputs: StaticStrings, command: StaticStrings) -> Validator {
    Validator { reloading_unit: Some(unit), ..package_validator("haproxy", inputs, command) }
}

/// After loading configuration and certificates, `nginx -t` binds addresses that a later step may provide.
const fn nginx(unit: &'static str, inputs: StaticStrings, command: StaticStrings) -> Validator {
    let acceptance = Acceptance::Prints("syntax is ok");
    Validator { reloading_unit: Some(unit), acceptance, ..package_validator(page::PACKAGE.name, inputs, command) }
}

pub const ALL: &[Validator] = &[
    haproxy(units::BALANCER, &["/etc/haproxy/haproxy.cfg"], &["haproxy", "-c", "-f", "/etc/haproxy/haproxy.cfg"]),
    haproxy(units::GATEWAY, &["/etc/quorate/gateway/"], &["haproxy", "-c", "-f", "/etc/quorate/gateway/haproxy.cfg"]),
    haproxy(
        units::KUBE_BALANCER,
        &["/etc/quorate/kubernetes/haproxy.cfg", "/etc/quorate/kubernetes/ca.crt"],
        &["haproxy", "-c", "-f", "/etc/quorate/kubernetes/haproxy.cfg"],
    ),
    nginx(page::UNIT, &[page::CONFIGURATION], &["nginx", "-t"]),
    nginx(
        units::BOOTSTRAP,
        &["/etc/quorate/bootstrap/nginx.conf", "/etc/quorate/bootstrap/tls/"],
        &["nginx", "-t", "-c", "/etc/quorate/bootstrap/nginx.conf"],
    ),
    Validator {
        required_file: Some(wire::PROGRAM),
        acceptance: Acceptance::NoNewErrors(&[]),
        ..package_validator(
            "keepalived",
            &[crate::vip::CONFIGURATION],
            &["keepalived", "-t", "-f", crate::vip::CONFIGURATION],
        )
    },
    // The operator's own settings get a stricter check, which also refuses values that the server would adjust.
    Validator {
        acceptance: Acceptance::NoNewErrors(&["unknown variable", "unknown option", "while setting", "config file"]),
        ..package_validator(
            "mariadb-server",
            &["/etc/mysql/mariadb.conf.d/90-quorate"],
            &["mariadbd", "--user=mysql", "--verbose", "--help"],
        )
    },
    package_validator("chrony", &["/etc/chrony/quorate.conf"], &["chronyd", "-p", "-f", "/etc/chrony/quorate.conf"]),
    package_validator(
        "chrony",
        &["/etc/chrony/quorate-start.conf"],
        &["chronyd", "-p", "-f", "/etc/chrony/quorate-start.conf"],
    ),
    package_validator(
        "bind9",
        &["/etc/bind/quorate.conf", "/etc/bind/quorate.key"],
        &["named-checkconf", "/etc/bind/quorate.conf"],
    ),
    // Owner names in both zones are relative, so any origin will do. `-i local` avoids DNS lookups.
    package_validator(
        "bind9",
        &["/etc/bind/quorate.zone"],
        &["named-checkzone", "-i", "local", "zone.invalid", "/etc/bind/quorate.zone"],
    ),
    package_validator(
        "bind9",
        &["/etc/bind/quorate-reverse.zone"],
        &["named-checkzone", "-i", "local", "zone.invalid", "/etc/bind/quorate-reverse.zone"],
    ),
    Validator {
        linked_program: Some("usr/libexec/containerd/containerd"),
        ..package_validator(
            "containerd",
            &["/etc/containerd/config.toml"],
            &["containerd", "--config", "/etc/containerd/config.toml", "config", "dump"],
        )
    },
    host_validator(
        &["/etc/nftables.conf"],
        &["nft", "--check", "--file", "/etc/nftables.conf"],
        Acceptance::ExitStatus,
    ),
    host_validator(&[RHEL_NFTABLES], &["nft", "--check", "--file", RHEL_NFTABLES], Acceptance::ExitStatus),
    host_validator(&["/etc/apt/apt.conf.d/"], &["apt-config", "dump"], Acceptance::NoNewErrors(&["E: "])),
    // Unknown keys are ignored at run time, and programs may be in the engine image or come with a later step.
    host_validator(
        &[UNIT_DIR],
        &["systemd-analyze", "verify", "--man=no", "--", UNIT_PLACEHOLDER],
        Acceptance::NoNewErrors(&["bad unit file setting", "Refusing", "fatal error", "Invalid section header"]),
    ),
];

impl Validator {
    pub fn covers(&self, path: &Path) -> bool {
        path.to_str().is_some_and(|path| self.inputs.iter().any(|prefix| path.starts_with(prefix)))
    }

    /// The command that checks a change of this file.
    pub fn command_for(&self, path: &Path) -> Vec<String> {
        let entry = path.to_str().and_then(|path| path.strip_prefix(UNIT_DIR)?.split('/').next()).unwrap_or_default();
        let unit = entry.strip_suffix(".d").unwrap_or(entry);
        self.command.iter().map(|arg| if *arg == UNIT_PLACEHOLDER { unit } else { *arg }.to_owned()).collect()
    }
}

pub fn for_file(path: &Path) -> Option<&'static Validator> {
    ALL.iter().find(|validator| validator.covers(path))
}

/// Whether any validator checks this resource.
pub fn is_validated(resource: &Resource) -> bool {
    matches!(resource, Resource::Openings { .. })
        || kubeadm_input(resource).is_some()
        || resource.files().iter().any(|path| for_file(path).is_some())
}

/// The validator whose [`Validator::reloading_unit`] is this unit.
pub fn for_unit(unit: &str) -> Option<&'static Validator> {
    ALL.iter().find(|validator| validator.reloading_unit == Some(unit))
}

/// The control plane that a resource configures, if its release has `kubeadm config validate`. Older releases check the
/// configuration when they render the manifests, which is also before installation.
pub fn kubeadm_input(resource: &Resource) -> Option<&ControlPlaneNode> {
    let Resource::Kubernetes(NodeOperation::Master { master, .. } | NodeOperation::Join { master }) = resource else {
        return None;
    };
    if has_config_validate(&master.version) { Some(master) } else { None }
}

fn has_config_validate(version: &str) -> bool {
    version.split('.').nth(1).and_then(|minor| minor.parse::<u32>().ok()).is_some_and(|minor| minor >= 28)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_validator_input_is_a_file_that_a_component_writes() {
        let with_dns = include_str!("../../../examples/offline.yaml")
            .replace("vip: 10.88.0.102, names: [bootstrap.example.com]", "dns: { name: bootstrap.example.com }")
            .replace("    mirrors:", "    dns: {}\n    mirrors:")
            + "  time: {}\n";
        let examples = [
            include_str!("../../../examples/three-node.yaml"),
            include_str!("../../../examples/services.yaml"),
            include_str!("../../../examples/kubernetes.yaml"),
            &with_dns,
        ];
        let (facts, mut written) = (wire::Facts::default(), Vec::new());
        for cluster in examples.map(|text| model::parse(text).unwrap()) {
            for host in &cluster.hosts {
                let at = crate::HostFacts { cluster: &cluster, host, facts: &facts };
                written.extend(
                    crate::components_on_host(&cluster, host).flat_map(|c| c.desired(at)).flat_map(|r| r.files()),
                );
            }
        }
        for (validator, package) in ALL.iter().filter_map(|validator| Some((validator, validator.package?))) {
            assert!(crate::installed::packages().iter().any(|known| known.name == package), "{package}");
            for input in validator.inputs {
                assert!(written.iter().any(|path| path.to_str().unwrap().starts_with(input)), "{input}");
            }
        }
    }

    #[test]
    fn kubeadm_config_validate_needs_1_28() {
        assert_eq!(["v1.20.15", "v1.27.30", "v1.28.0"].map(has_config_validate), [false, false, true]);
    }

    #[test]
    fn a_drop_in_is_checked_with_its_unit() {
        for path in ["/etc/systemd/system/a.service", "/etc/systemd/system/a.service.d/b.conf"].map(Path::new) {
            assert_eq!(for_file(path).unwrap().command_for(path).last().unwrap(), "a.service");
        }
    }
}
