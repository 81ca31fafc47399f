//! Validation of a service's `run` section: exactly one program, known variables, and no secrets in arguments.

use std::collections::BTreeMap;

use super::fields::{check_format, is_alphanumeric_or, refuse_keys_requiring};
use super::paths::is_safe_path;
use super::service_context::ServiceContext;
use super::{Findings, fields, files, names, ssh};
use crate::problem::Span;
use crate::service::DEFAULT_START_S;
use crate::service::{Health, Program, Run, Runtime, Service};
use crate::template::{Template, Variable};
use crate::types::{DATABASE, DatabaseMode};
use crate::yaml::At;
use crate::{codes, raw};

/// The longest service name whose system account, `svc-NAME`, fits in 32 characters.
const MAX_NAME_LEN: usize = 28;

/// The variables that one service's templates may use.
struct TemplateScope {
    variables: BTreeMap<String, Variable>,
    /// Whether an invalid part of the file may define more variables. Unknown ones are then not reported.
    incomplete: bool,
}

pub(super) fn check(
    service: &raw::Service,
    at: &At<raw::Run>,
    ports: &[u16],
    context: ServiceContext<'_>,
    found: &mut Findings,
) -> Option<Run> {
    let (raw, name) = (&at.value, &service.name);
    check_format("name", &name.value, name.span, name.value.len() <= MAX_NAME_LEN, found);
    let mut scope = TemplateScope::new(raw, ports, context);
    scope.variables.extend(service.vip.as_ref().map(|_| ("vip".to_owned(), Variable::Vip)));
    let mut number = |key, at: &Option<At<i64>>, min, max| at.as_ref().and_then(|at| found.number(key, at, min, max));
    let memory_mib = number("memoryMib", &raw.memory_mib, 16, 1 << 24);
    let start_s = number("startSeconds", &raw.start_seconds, 1, 3000).unwrap_or(DEFAULT_START_S);
    let drain_s = number("drainSeconds", &raw.drain_seconds, 0, 600).unwrap_or(10);
    let uid = number("uid", &raw.uid, 100, i32::MAX.into());
    let mut check_name = |what, at: &At<String>, extra_chars| {
        let is_name = is_alphanumeric_or(&at.value, extra_chars) && !at.value.starts_with(['-', '.', '/']);
        check_format(what, &at.value, at.span, is_name, found)
    };
    let packages = raw.packages.iter().map(|at| check_name("package", at, "+-.")).collect();
    let user = raw.user.as_ref().map(|at| check_name("user", at, if raw.image.is_some() { "_-.:" } else { "_-." }));
    let time_zone = raw.time_zone.as_ref().map(|at| check_name("zone", at, "_-+/"));
    if let Some(at) = raw.uid.as_ref().filter(|_| raw.user.is_some()) {
        found.add(codes::ONE_OF.at(at.span).arg("key", "run").arg("keys", "user, uid"));
    } else if raw.command.is_none() {
        refuse_keys_requiring("command", [("uid", raw.uid.as_ref().map(|at| at.span))], found);
    }
    let entrypoint = raw.entrypoint.as_ref().map(|at| {
        let program = at.value.list().first().map_or("", |arg| arg.value.as_str());
        check_format("program", program, at.span, program.is_empty() || is_alphanumeric_or(program, "/._-+@"), found)
    });
    let mut env = BTreeMap::new();
    for (key, at) in &raw.variables {
        // Containers accept `.` and `-` in variable names, but systemd drops such names from an environment file.
        let extra_chars = if raw.image.is_some() { "_.-" } else { "_" };
        let is_valid =
            is_alphanumeric_or(key, extra_chars) && key.starts_with(|c: char| c.is_ascii_alphabetic() || c == '_');
        let key = check_format("variable", key, at.span, is_valid, found);
        check_format("line", &key, at.span, !at.value.contains(char::is_control), found);
        env.insert(key, scope.template(at, found));
    }
    let mut files = BTreeMap::new();
    for (path, at) in &raw.files {
        files.insert(
            check_format("file", path, at.span, files::is_allowed(raw, path), found),
            scope.template(at, found),
        );
    }
    let sources = files::sources(raw, found);
    names::check_unique("secret", raw.secrets.iter().map(|secret| &secret.name), found);
    let mut secrets = BTreeMap::new();
    for secret in &raw.secrets {
        ssh::refuse_password(secret.password.as_ref(), found);
        let name = check_format(
            "secret",
            &secret.name.value,
            secret.name.span,
            is_alphanumeric_or(&secret.name.value, "_-"),
            found,
        );
        secrets.insert(name, secret.password_from.as_ref().and_then(|at| ssh::password_source(at, found)));
    }
    let program = program(at, &scope, found)?;
    let [storage, once] = [&raw.storage, &raw.once].map(|at| at.as_ref().is_some_and(|at| at.value));
    let spare_port = raw.spare_port.as_ref().and_then(|at| found.port(at));
    Some(Run {
        program,
        packages,
        env,
        files,
        sources,
        secrets,
        memory_mib,
        user,
        uid,
        entrypoint,
        time_zone,
        start_s,
        drain_s,
        spare_port,
        storage: storage || once,
        once,
    })
}

/// A message keyword for the reason why two versions of a service cannot run at the same time.
pub(super) fn spare_port_conflict(service: &Service) -> Option<&'static str> {
    let (run, spare) = (service.run.as_ref()?, service.spare_port()?);
    let has_port = |text: &Template| text.variables().any(|variable| *variable == Variable::Port);
    let reasons = [
        ("once", run.once),
        ("unit", matches!(run.program, Program::Unit(_))),
        ("ports", service.routes.is_empty() || service.ports.len() != 1),
        ("same", service.ports.contains(&spare)),
        ("health", matches!(service.health, Some(Health::Command(_)))),
        ("file", run.runtime().is_none() && run.files.values().any(has_port)),
        ("unused", !run.templates().any(has_port)),
    ];
    reasons.into_iter().find_map(|(why, applies)| applies.then_some(why))
}

fn program(at: &At<raw::Run>, scope: &TemplateScope, found: &mut Findings) -> Option<Program> {
    let raw = &at.value;
    if raw.image.is_none() {
        let lists = [("args", &raw.args), ("entrypoint", &raw.entrypoint)]
            .map(|(key, at)| (key, at.as_ref().map(|at| at.span)));
        let scalars = [("archive", &raw.archive), ("runtime", &raw.runtime)]
            .map(|(key, at)| (key, at.as_ref().map(|at| at.span)));
        let volumes = [("volumes", raw.volumes.as_ref().map(|at| at.span))];
        refuse_keys_requiring("image", lists.into_iter().chain(scalars).chain(volumes), found);
    }
    match (&raw.image, &raw.unit, &raw.command) {
        (Some(image), None, None) => Some(container(image, raw, scope, found)),
        (None, Some(unit), None) => {
            let name = unit.value.strip_suffix(".service").unwrap_or(&unit.value);
            let is_valid = is_alphanumeric_or(name, "_-.@") && !name.starts_with('-') && !name.starts_with("quorate-");
            Some(Program::Unit(check_format("unit", name, unit.span, is_valid, found) + ".service"))
        }
        (None, None, Some(command)) => {
            let program = command.value.list().first().map_or("", |arg| arg.value.as_str());
            check_format("program", program, command.span, is_safe_path(program), found);
            Some(Program::Command(scope.arguments(command.value.list(), found)))
        }
        _ => {
            found.add(
                codes::ONE_OF.at(Span { len: 0, ..at.span }).arg("key", "run").arg("keys", "image, unit, command"),
            );
            None
        }
    }
}

fn container(image: &At<String>, raw: &raw::Run, scope: &TemplateScope, found: &mut Findings) -> Program {
    let is_digest = |text: &str| {
        text.strip_prefix("sha256:").is_some_and(|hex| hex.len() == 64 && hex.chars().all(|c| c.is_ascii_hexdigit()))
    };
    let pinned =
        |(name, digest): (&str, &str)| is_alphanumeric_or(name, "._-/:") && !name.starts_with('-') && is_digest(digest);
    // An image that is loaded from an archive has no registry digest.
    let is_valid =
        is_digest(&image.value) || (raw.archive.is_none() && image.value.split_once('@').is_some_and(pinned));
    let reference =
        check_format(if raw.archive.is_some() { "id" } else { "image" }, &image.value, image.span, is_valid, found);
    let archive =
        raw.archive.as_ref().map(|at| check_format("file", &at.value, at.span, is_safe_path(&at.value), found).into());
    let volume = |at: &At<raw::OrText<raw::Volume>>| {
        let raw::OrText::Text(text) = &at.value else { return None };
        let mut parts = text.splitn(3, ':');
        let paths = parts.by_ref().take(2).all(is_safe_path);
        let options = parts.flat_map(|options| options.split(',')).all(|option| ["ro", "z", "Z"].contains(&option));
        Some(check_format("volume", text, at.span, paths && options, found))
    };
    let volumes = raw.volumes.iter().flat_map(|at| &at.value).filter_map(volume).collect();
    // A runtime's `--entrypoint` takes only the program.
    let leading = raw.entrypoint.iter().flat_map(|at| at.value.list()).skip(1);
    let args: Vec<_> = leading.chain(raw.args.iter().flat_map(|at| at.value.list())).cloned().collect();
    let args = scope.arguments(&args, found);
    let runtime = fields::parse_keyword("runtime", raw.runtime.as_ref(), &Runtime::ALL, Runtime::as_str, found);
    Program::Image { reference, archive, args, volumes, runtime }
}

impl TemplateScope {
    fn new(raw: &raw::Run, ports: &[u16], context: ServiceContext<'_>) -> Self {
        let mut variables = BTreeMap::new();
        let mut add = |name: &str, variable| drop(variables.insert(name.to_owned(), variable));
        add("cluster", Variable::Cluster);
        add("host.name", Variable::HostName);
        add("host.address", Variable::HostAddress);
        add("peers", Variable::Peers);
        // With a spare port, `spare_port_conflict` reports a wrong number of ports.
        if ports.len() == 1 || raw.spare_port.is_some() {
            add("port", Variable::Port);
        }
        if raw.memory_mib.is_some() {
            add("heapMib", Variable::HeapMib);
        }
        for name in context.spec.endpoints.iter().map(|endpoint| &endpoint.name.value) {
            add(&format!("endpoint.{name}"), Variable::Endpoint(name.clone()));
        }
        for name in raw.secrets.iter().map(|secret| &secret.name.value) {
            add(&format!("secret.{name}"), Variable::Secret(name.clone()));
        }
        let has_endpoint = context.spec.endpoints.iter().any(|endpoint| endpoint.name.value == DATABASE);
        if let Some(database) =
            context.database.filter(|d| has_endpoint || matches!(d.mode, DatabaseMode::External { .. }))
        {
            add("database.host", Variable::DatabaseHost);
            add("database.port", Variable::DatabasePort);
            for name in database.schemas.iter().map(|schema| &schema.name) {
                add(&format!("database.{name}.user"), Variable::DatabaseUser(name.clone()));
                add(&format!("database.{name}.password"), Variable::DatabasePassword(name.clone()));
                add(&format!("database.{name}.url"), Variable::DatabaseUrl(name.clone()));
            }
        }
        Self { variables, incomplete: context.spec.database.is_some() && context.database.is_none() }
    }

    fn template(&self, at: &At<String>, found: &mut Findings) -> Template {
        Template::parse(&at.value, |name| self.variables.get(name).cloned()).unwrap_or_else(|name| {
            if !self.incomplete {
                let nearest = found.nearest(name, self.variables.keys().map(String::as_str));
                let finding = codes::UNKNOWN_VARIABLE.at(Span { len: 0, ..at.span });
                found.add(finding.arg("name", name).arg("nearest", nearest));
            }
            Template::default()
        })
    }

    /// Refuses secrets in arguments, because every user on a host can read them.
    fn arguments(&self, list: &[At<String>], found: &mut Findings) -> Vec<Template> {
        let argument = |at: &At<String>| {
            let template = self.template(at, found);
            if template.variables().any(Variable::is_secret) {
                found.add(codes::SECRET_IN_ARGUMENTS.at(Span { len: 0, ..at.span }));
            }
            template
        };
        list.iter().map(argument).collect()
    }
}
