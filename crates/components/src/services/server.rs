//! One server of a service: its files and its unit, whichever way it is run.

use std::net::SocketAddr;
use std::path::PathBuf;

use minijinja::context;
use model::{Health, Program, Run, Service};
use wire::service::{Check, DIRECTORY, Escape, Piece, Spec, spec_file};
use wire::{Fact, FactQuery, Resource, Touch, UnitEffect};

use super::values::{self, Values};
use crate::agent::config;
use crate::component::At;
use crate::files::{directory, plain_file};
use crate::render::render;

const UNITS: &str = "/etc/systemd/system";
/// What runs containers, each from a package of its name. Only crun leaves them in the unit's control group.
const PODMAN: [&str; 2] = ["crun", "podman"];

pub(super) fn podman() -> [FactQuery; 2] {
    PODMAN.map(|program| FactQuery::Exists(format!("/usr/bin/{program}").into()))
}

/// `None`: somebody else starts it.
pub(super) fn unit(service: &Service) -> Option<String> {
    Some(match &service.run.as_ref()?.program {
        Program::Unit(unit) => unit.clone(),
        Program::Image { .. } | Program::Command(_) => format!("quorate-service-{}.service", service.name),
    })
}

pub(super) fn check(of: Values<'_>) -> Check {
    let address = |port: &u16| SocketAddr::new(of.host.address, *port);
    match &of.service.health {
        Some(Health::Http { port, path }) => {
            let mut names = of.service.routes.iter().flat_map(|route| &route.hosts);
            let host = names.find(|name| !name.starts_with('*')).cloned();
            Check::Http { address: address(port), path: path.clone(), host }
        }
        Some(Health::Tcp { port }) => Check::Tcp(address(port)),
        Some(Health::Command(run)) => Check::Command(run.clone()),
        Some(Health::Runs) | None => Check::Runs,
    }
}

pub(super) fn published(of: Values<'_>) -> Vec<SocketAddr> {
    let ports: std::collections::BTreeSet<_> = of.service.routes.iter().map(|route| route.port).collect();
    ports.into_iter().map(|port| SocketAddr::new(of.host.address, port)).collect()
}

/// Where a file of the service lies on the host. A container's are in a directory of root's, whoever may read them inside.
pub(super) fn on_host(service: &Service, run: &Run, path: &str) -> PathBuf {
    match run.program {
        Program::Image { .. } => format!("{DIRECTORY}/{}/file{}", service.name, path.replace('/', "=")).into(),
        Program::Unit(_) | Program::Command(_) => path.into(),
    }
}

/// All but the unit itself.
pub(super) fn desired(at: At<'_>, of: Values<'_>) -> Vec<Resource> {
    let service = of.service;
    let restart: Vec<_> = unit(service).into_iter().map(|unit| Touch { unit, effect: UnitEffect::Restart }).collect();
    let files = service.run.iter().flat_map(|run| run.files.keys().map(move |path| on_host(service, run, path)));
    let spec = Spec {
        unit: unit(service),
        check: check(of),
        published: published(of),
        start_s: service.run.as_ref().map_or(0, |run| run.start_s),
        database: values::database(of.cluster).filter(|_| service.uses_database()).as_ref().map(values::authority),
        files: files.collect(),
    };
    let mut resources = Vec::new();
    if let (Some(run), Some(unit)) = (&service.run, &spec.unit) {
        resources.extend(prerequisites(at, service, run));
        resources.extend(self::files(of, run, &restart));
        resources.extend(units(of, run, unit, &restart));
    }
    resources.push(plain_file(&spec_file(&service.name).to_string_lossy(), config::text(&spec), restart));
    resources
}

/// The account of a command that names none.
fn account(service: &Service, run: &Run) -> Option<String> {
    (matches!(run.program, Program::Command(_)) && run.user.is_none()).then(|| format!("svc-{}", service.name))
}

fn prerequisites(at: At<'_>, service: &Service, run: &Run) -> Vec<Resource> {
    let mut resources: Vec<_> = run.packages.iter().map(|name| Resource::package(name)).collect();
    if let Program::Image { reference, archive, .. } = &run.program {
        // A host without a package source may have them all the same.
        let lacking = PODMAN.iter().zip(podman()).filter(|(_, query)| at.fact(query) != Some(&Fact::Exists(true)));
        resources.extend(lacking.map(|(name, _)| Resource::package(name)));
        resources.push(Resource::ContainerImage { reference: reference.clone(), archive: archive.clone() });
    }
    resources.extend(account(service, run).map(|name| Resource::User { name }));
    resources.push(directory(&format!("{DIRECTORY}/{}", service.name), "root", "root", 0o700));
    resources
}

/// Of the variables without secrets, which plans show, and of those with.
fn environment_files(service: &Service) -> [String; 2] {
    ["env", "secrets"].map(|name| format!("{DIRECTORY}/{}/{name}", service.name))
}

/// Its own files count as secret: what a host has there may hold secrets, although what is wanted does not.
fn files(of: Values<'_>, run: &Run, restart: &[Touch]) -> Vec<Resource> {
    let file = |path: PathBuf, (owner, group, mode): (&str, &str, u32), mut pieces: Vec<Piece>| {
        // An empty file has a piece too.
        pieces.push(Piece::Text(String::new()));
        let (owner, group, secret) = (owner.to_owned(), group.to_owned(), of.service.secret("*"));
        Resource::SecretFile {
            path,
            owner,
            group,
            mode,
            secret,
            around: None,
            pieces,
            touches: restart.to_vec(),
            value: None,
        }
    };
    let container = matches!(run.program, Program::Image { .. });
    // podman takes each line as it stands.
    let (quote, escape) = if container { ("", Escape::None) } else { ("\"", Escape::Quoted) };
    let (mut plain, mut secrets) = (String::new(), Vec::new());
    for (name, value) in &run.env {
        if value.variables().any(model::Variable::is_secret) {
            secrets.push(Piece::Text(format!("{name}={quote}")));
            secrets.extend(of.pieces(value, escape));
            secrets.push(Piece::Text(format!("{quote}\n")));
        } else {
            plain += &format!("{name}={quote}{}{quote}\n", escape.of(&of.text(value)));
        }
    }
    let [shown, hidden] = environment_files(of.service);
    let mut resources =
        vec![plain_file(&shown, plain, restart.to_vec()), file(hidden.into(), ("root", "root", 0o600), secrets)];
    let account = account(of.service, run);
    for (path, text) in &run.files {
        let readers = match (&account, &run.user) {
            _ if container || !text.variables().any(model::Variable::is_secret) => ("root", "root", 0o644),
            (Some(group), _) => ("root", group.as_str(), 0o640),
            (None, user) => (user.as_deref().unwrap_or("root"), "root", 0o600),
        };
        resources.push(file(on_host(of.service, run, path), readers, of.pieces(text, Escape::None)));
    }
    resources
}

/// One word of a unit's command line, whatever is in it.
fn word(text: &str) -> String {
    if !text.is_empty() && text.chars().all(|c| c.is_ascii_alphanumeric() || "/._-=:,@+".contains(c)) {
        return text.to_owned();
    }
    let escape = |c: char| match c {
        '%' | '$' => format!("{c}{c}"),
        c if c.is_ascii_control() || "\"\\;".contains(c) => format!("\\x{:02x}", u32::from(c)),
        c => c.to_string(),
    };
    format!("\"{}\"", text.chars().map(escape).collect::<String>())
}

fn command(of: Values<'_>, run: &Run) -> Vec<String> {
    let (reference, args, volumes) = match &run.program {
        Program::Unit(_) => return vec![],
        Program::Command(words) => return words.iter().map(|word| of.text(word)).collect(),
        Program::Image { reference, args, volumes, .. } => (reference, args, volumes),
    };
    // In the unit's own control group: systemd limits, freezes and ends it like any other.
    let podman = "/usr/bin/podman --runtime=crun run --rm --replace --pull=never --network=host --cgroups=disabled \
                  --log-driver=none --cap-drop=MKNOD --security-opt=no-new-privileges";
    let mut words: Vec<String> = podman.split(' ').map(str::to_owned).collect();
    words.push(format!("--name=quorate-{}", of.service.name));
    words.extend(environment_files(of.service).map(|path| format!("--env-file={path}")));
    words.push(format!("--tz={}", run.time_zone.as_deref().unwrap_or("local")));
    words.extend(run.user.iter().map(|user| format!("--user={user}")));
    words.extend(volumes.iter().map(|volume| format!("--volume={volume}")));
    words.extend(
        run.files.keys().map(|path| format!("--volume={}:{path}:ro", on_host(of.service, run, path).display())),
    );
    words.push(reference.clone());
    words.extend(args.iter().map(|word| of.text(word)));
    words
}

fn units(of: Values<'_>, run: &Run, unit: &str, restart: &[Touch]) -> Vec<Resource> {
    let service = of.service;
    let drain = format!("quorate-drain-{}.service", service.name);
    let (kind, volumes) = match &run.program {
        Program::Image { volumes, .. } => {
            ("image", volumes.iter().filter_map(|v| Some(v.split_once(':')?.0.to_owned())).collect())
        }
        Program::Unit(_) => ("unit", vec![]),
        Program::Command(_) => ("command", vec![]),
    };
    let published: Vec<_> = service.routes.iter().map(|route| route.port).collect();
    let values = context! {
        name => service.name.as_str(), kind, unit, drain => drain.as_str(), volumes, published, program => wire::PROGRAM,
        agent => crate::AGENT_UNIT, environment => environment_files(service).to_vec(), memory => run.memory_mib,
        command => command(of, run).iter().map(|text| word(text)).collect::<Vec<_>>().join(" "),
        user => account(service, run).or(run.user.clone()), zone => run.time_zone.as_deref(),
        privileged_port => service.ports.iter().any(|port| *port < 1024), start_s => run.start_s, drain_s => run.drain_s,
        mount => run.storage.then_some(wire::storage::MOUNT_UNIT),
    };
    let mut resources =
        vec![plain_file(&format!("{UNITS}/{drain}"), render(include_str!("drain.service.j2"), values.clone()), vec![])];
    let mut path = format!("{UNITS}/{unit}");
    if let Program::Unit(_) = run.program {
        resources.push(directory(&format!("{path}.d"), "root", "root", 0o755));
        path += ".d/quorate-service.conf";
    }
    resources.push(plain_file(&path, render(include_str!("server.service.j2"), values), restart.to_vec()));
    resources
}
