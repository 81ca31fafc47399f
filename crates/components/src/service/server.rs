//! One server of a service: its files and its unit, for every kind of program.

use std::net::SocketAddr;
use std::path::PathBuf;

use minijinja::context;
use model::{Program, Run, Runtime, Service};
use wire::service::{DIRECTORY, Escape, RUNTIME, SecretPiece, Spec, spec_file};
use wire::{Resource, UnitEffect, UnitTrigger};

use super::paths::{account, environment_files, host_path, ownership};
use super::values::{self, ServiceInstance};
use super::{container, health, uploads};
use crate::component::HostFacts;
use crate::shared::{agent_config, directory, plain_file, render, services, units};
use crate::singleton::lease_controller;
use crate::storage::ganesha;

const UNIT_DIR: &str = "/etc/systemd/system";

/// The systemd unit of the main server, or of the spare server that runs a new version alongside it.
pub(super) fn unit_of(instance: ServiceInstance<'_>) -> Option<String> {
    if instance.is_spare() { Some(wire::service::unit(&instance.name())) } else { services::unit(instance.service) }
}

pub(super) fn published_addresses(instance: ServiceInstance<'_>) -> Vec<SocketAddr> {
    let ports: std::collections::BTreeSet<_> =
        instance.service.routes.iter().map(|route| instance.port(route.port)).collect();
    ports.into_iter().map(|port| SocketAddr::new(instance.host.address, port)).collect()
}

/// All resources except the units' state.
pub(super) fn desired(at: HostFacts<'_>, instance: ServiceInstance<'_>) -> Vec<Resource> {
    let restart: Vec<_> = services::enabled_unit(instance.service)
        .into_iter()
        .map(|unit| UnitTrigger { unit, effect: UnitEffect::Restart })
        .collect();
    let mut resources =
        instance.service.run.as_ref().map(|run| prerequisites(at, instance.service, run)).unwrap_or_default();
    resources.extend(instance_resources(at, instance, &restart));
    if let Some((run, unit)) =
        instance.service.run.as_ref().filter(|run| run.once).zip(services::unit(instance.service))
    {
        resources.push(lease_controller::unit(instance.service, run, &unit, &restart));
    }
    // The spare server restarts for each replacement, so its files trigger no restart.
    resources.extend(instance.on_spare_port().into_iter().flat_map(|spare| instance_resources(at, spare, &[])));
    resources
}

fn instance_resources(at: HostFacts<'_>, instance: ServiceInstance<'_>, restart: &[UnitTrigger]) -> Vec<Resource> {
    let (service, name) = (instance.service, &instance.name());
    let files = service.run.iter().flat_map(|run| run.files.keys().map(move |path| host_path(name, run, path)));
    let spec = Spec {
        unit: unit_of(instance),
        check: health::check(instance),
        published: published_addresses(instance),
        start_s: service.run.as_ref().map_or(0, |run| run.start_s),
        database: values::database(instance.cluster)
            .filter(|_| service.uses_database())
            .as_ref()
            .map(values::host_port),
        files: files.collect(),
        docker: (service.run.as_ref().and_then(Run::runtime) == Some(Runtime::Docker)).then(|| container::name(name)),
        once: service.is_singleton(),
    };
    let mut resources = Vec::new();
    if let (Some(run), Some(unit)) = (&service.run, &spec.unit) {
        resources.push(directory(&format!("{DIRECTORY}/{name}"), "root", "root", 0o700));
        if has_own_files(instance, run) {
            resources.extend(uploads::desired(at.facts, service, run, name, restart));
        }
        resources.extend(self::files(instance, run, restart));
        if let Program::Export { clients } = &run.program {
            resources.extend(ganesha::files(instance.cluster, instance.host, service, clients, restart));
        }
        resources.extend(units(at, instance, run, unit, restart));
    }
    resources.push(plain_file(&spec_file(name).to_string_lossy(), agent_config::to_json(&spec), restart.to_vec()));
    resources
}

fn prerequisites(at: HostFacts<'_>, service: &Service, run: &Run) -> Vec<Resource> {
    let mut resources: Vec<_> = run.packages.iter().map(|name| Resource::package(name)).collect();
    if let Program::Image { reference, archive, runtime, .. } = &run.program {
        resources.extend(container::packages(at, *runtime));
        let docker = *runtime == Runtime::Docker;
        resources.push(Resource::ContainerImage { reference: reference.clone(), archive: archive.clone(), docker });
    }
    resources.extend(service.is_export().then(|| ganesha::GLUSTER.package_resource(at)).flatten());
    resources.extend(account(service, run).map(|name| Resource::User { name }));
    resources
}

/// Without containers, the main and the spare server share their files.
fn has_own_files(instance: ServiceInstance<'_>, run: &Run) -> bool {
    run.runtime().is_some() || !instance.is_spare()
}

/// All of a service's files count as secret: the host's copy may contain secrets even if the desired content does not.
fn files(instance: ServiceInstance<'_>, run: &Run, restart: &[UnitTrigger]) -> Vec<Resource> {
    let file = |path: PathBuf, (owner, group, mode): (&str, &str, u32), mut pieces: Vec<SecretPiece>| {
        // `pieces` must not be empty, even for an empty file.
        pieces.push(SecretPiece::Text(String::new()));
        let (owner, group, secret) = (owner.to_owned(), group.to_owned(), instance.service.secret_name("*"));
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
    let container = run.runtime().is_some();
    // Container runtimes read each line literally.
    let (quote, escape) = if container { ("", Escape::None) } else { ("\"", Escape::Quoted) };
    let (mut plain, mut secrets) = (String::new(), Vec::new());
    for (name, value) in &run.env {
        if value.variables().any(model::Variable::is_secret) {
            secrets.push(SecretPiece::Text(format!("{name}={quote}")));
            secrets.extend(instance.pieces(value, escape));
            secrets.push(SecretPiece::Text(format!("{quote}\n")));
        } else {
            plain += &format!("{name}={quote}{}{quote}\n", escape.apply(&instance.text(value)));
        }
    }
    let [plain_env_file, secret_env_file] = environment_files(&instance.name());
    let mut resources = vec![
        plain_file(&plain_env_file, plain, restart.to_vec()),
        file(secret_env_file.into(), ("root", "root", 0o600), secrets),
    ];
    for (path, text) in run.files.iter().filter(|_| has_own_files(instance, run)) {
        let (owner, group, mode) = ownership(instance.service, run, text.variables().any(model::Variable::is_secret));
        resources.push(file(
            host_path(&instance.name(), run, path),
            (&owner, &group, mode),
            instance.pieces(text, Escape::None),
        ));
    }
    resources
}

/// Quotes one word of a unit's command line.
fn quote_word(text: &str) -> String {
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

fn command(at: HostFacts<'_>, instance: ServiceInstance<'_>, run: &Run) -> Vec<String> {
    let texts = |templates: &[model::Template]| templates.iter().map(|template| instance.text(template)).collect();
    match &run.program {
        Program::Unit(_) => vec![],
        Program::Command(templates) => texts(templates),
        Program::Export { .. } => ganesha::command(instance.cluster, instance.host, instance.service),
        Program::Image { reference, args, volumes, runtime, .. } => {
            [container::command(at, &instance.name(), run, *runtime, volumes), vec![reference.clone()], texts(args)]
                .concat()
        }
    }
}

fn units(
    at: HostFacts<'_>,
    instance: ServiceInstance<'_>,
    run: &Run,
    unit: &str,
    restart: &[UnitTrigger],
) -> Vec<Resource> {
    let (service, name) = (instance.service, instance.name());
    let drain = format!("quorate-drain-{name}.service");
    let (kind, volumes) = match &run.program {
        Program::Image { volumes, .. } => {
            ("image", volumes.iter().filter_map(|v| Some(v.split_once(':')?.0.to_owned())).collect())
        }
        Program::Unit(_) => ("unit", vec![]),
        Program::Command(_) | Program::Export { .. } => ("command", vec![]),
    };
    let published: Vec<_> = service.routes.iter().map(|route| instance.port(route.port)).collect();
    let values = context! {
        name => name.as_str(), service => service.name.as_str(), container => container::name(&name), kind, unit, drain => drain.as_str(), volumes, published, program => wire::PROGRAM,
        agent => units::AGENT, environment => environment_files(&name).to_vec(), memory => run.memory_mib,
        command => command(at, instance, run).iter().map(|text| quote_word(text)).collect::<Vec<_>>().join(" "),
        user => account(service, run).or(run.user.clone()), zone => run.time_zone.as_deref(),
        privileged_port => service.ports.iter().any(|port| instance.port(*port) < 1024), start_s => run.start_s, drain_s => run.drain_s,
        names => instance.hosts_lines(run), owner => run.user.as_deref().filter(|user| user.bytes().all(|b| b.is_ascii_digit() || b == b':')),
        mount => run.storage.then_some(wire::storage::MOUNT_UNIT),
        docker => (run.runtime() == Some(Runtime::Docker)).then_some(container::DOCKER_UNIT),
        permit => run.once.then(|| wire::singleton::permit_file(&name).display().to_string()),
        pid => service.is_export().then_some(wire::singleton::export::PID),
        beside => instance.is_spare().then(|| format!("{RUNTIME}/{name}.json")),
    };
    let mut resources = vec![plain_file(
        &format!("{UNIT_DIR}/{drain}"),
        render(include_str!("drain.service.j2"), values.clone()),
        vec![],
    )];
    let mut path = format!("{UNIT_DIR}/{unit}");
    if let Program::Unit(_) = run.program {
        resources.push(directory(&format!("{path}.d"), "root", "root", 0o755));
        path += ".d/quorate-service.conf";
    }
    resources.push(plain_file(&path, render(include_str!("server.service.j2"), values), restart.to_vec()));
    resources
}
