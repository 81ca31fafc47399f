//! Servers that run in containers, with podman or the host's Docker.

use model::{Run, Runtime, Service};
use wire::query::{self, Query};
use wire::{FactQuery, Note, Resource};

use super::paths::{environment_files, host_path};
use crate::component::HostFacts;

/// The binaries that podman needs, which are also the package names. Only crun leaves containers in the unit's cgroup.
const PODMAN: [&str; 2] = ["crun", "podman"];
pub(super) const DOCKER_UNIT: &str = "docker.service";

fn installed(program: &str) -> Query<bool> {
    query::exists(format!("/usr/bin/{program}"))
}

pub(super) fn queries(runtime: Runtime) -> Vec<FactQuery> {
    match runtime {
        Runtime::Podman => PODMAN.map(|program| installed(program).into()).into(),
        Runtime::Docker => vec![FactQuery::Unit(DOCKER_UNIT.to_owned())],
    }
}

/// The packages to install. A host without a package source may already have the binaries.
pub(super) fn packages(at: HostFacts<'_>, runtime: Runtime) -> impl Iterator<Item = Resource> {
    let is_missing = move |name: &&str| runtime == Runtime::Podman && at.fact(&installed(name)) != Some(&true);
    PODMAN.into_iter().filter(is_missing).map(Resource::package)
}

/// The refusal if a service needs Docker and the host lacks it. Quorate never installs Docker: it rewrites the host's
/// packet filter, and platforms need specific versions.
pub(super) fn missing_runtime(at: HostFacts<'_>, service: &Service) -> Option<Note> {
    service.run.as_ref()?.runtime().filter(|runtime| *runtime == Runtime::Docker)?;
    let exists = at.fact(&query::unit(DOCKER_UNIT)).is_some_and(|unit| unit.exists);
    (!exists).then(|| Note::new("service-no-docker").with("service", &service.name))
}

pub(super) fn name(server: &str) -> String {
    format!("quorate-{server}")
}

/// The command that runs a server's container, up to its image.
pub(super) fn command(at: HostFacts<'_>, name: &str, run: &Run, runtime: Runtime, volumes: &[String]) -> Vec<String> {
    let start = match runtime {
        // In the unit's cgroup, so that systemd limits, freezes and stops it like any other service.
        Runtime::Podman => {
            "/usr/bin/podman --runtime=crun run --rm --replace --pull=never --network=host --cgroups=disabled"
        }
        Runtime::Docker => "docker run --rm --network=host",
    };
    let confined = ["--log-driver=none", "--cap-drop=MKNOD", "--security-opt=no-new-privileges"];
    let mut args: Vec<String> = start.split(' ').chain(confined).map(str::to_owned).collect();
    args.push(format!("--name={}", self::name(name)));
    args.extend(environment_files(name).map(|path| format!("--env-file={path}")));
    let zone = run.time_zone.as_deref();
    match runtime {
        Runtime::Podman => args.push(format!("--tz={}", zone.unwrap_or("local"))),
        Runtime::Docker => {
            // Java uses the zone's name, and the C library needs its file. Rancher 1.6's Docker has no `--mount`.
            let file = zone.map_or_else(|| "/etc/localtime".to_owned(), |zone| format!("/usr/share/zoneinfo/{zone}"));
            args.push(format!("--volume={file}:{file}:ro"));
            args.extend(zone.map(|zone| format!("--env=TZ={zone}")));
            args.extend(run.memory_mib.map(|mib| format!("--memory={mib}m")));
        }
    }
    args.extend(run.entrypoint.iter().map(|program| format!("--entrypoint={program}")));
    args.extend(run.user.iter().map(|user| format!("--user={user}")));
    args.extend(volumes.iter().map(|volume| format!("--volume={volume}")));
    // SELinux lets a container read only files that are labelled for containers. The operator must label volumes.
    let options = if matches!(at.facts.selinux.as_str(), "enforcing" | "permissive") { "ro,z" } else { "ro" };
    args.extend(
        run.file_paths().map(|path| format!("--volume={}:{path}:{options}", host_path(name, run, path).display())),
    );
    args
}
