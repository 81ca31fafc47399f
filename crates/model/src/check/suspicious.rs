//! Warnings for input that is valid but probably a mistake. They refer to keys, and never quote a value that could be a
//! secret.

use std::path::Path;

use super::fields::is_alphanumeric_or;
use super::urls::warn_if_loopback;
use super::{Findings, time_zones};
use crate::raw;
use crate::types::Role;
use crate::yaml::At;

const SHELLS: [&str; 5] = ["sh", "bash", "dash", "ash", "zsh"];
const SECRET_SUFFIXES: [&str; 12] = [
    "PASSWORD",
    "REQUIREPASS",
    "MASTERAUTH",
    "PASSWD",
    "_PASS",
    "_PWD",
    "PASSPHRASE",
    "SECRET",
    "TOKEN",
    "API_KEY",
    "SECRET_KEY",
    "ACCESS_KEY",
];
/// Well-known ports of protocols other than plain HTTP.
const NON_HTTP_PORTS: [i64; 11] = [22, 443, 1883, 3306, 5432, 5672, 6379, 6443, 8443, 11211, 27017];

pub(super) fn check(spec: &raw::Spec, found: &mut Findings) {
    check_roles(spec, found);
    if let Some(At { value: platform, .. }) = &spec.platform {
        if let Some(at) = &platform.proxy {
            warn_if_loopback("platform.proxy", &at.value, found);
        }
        for (registry, at) in platform.registry_mirrors.iter().flat_map(|at| &at.value) {
            warn_if_loopback(&format!("platform.registryMirrors[{registry}]"), &at.value, found);
        }
    }
    if let Some(email) = spec.notify.as_ref().and_then(|at| at.value.email.as_ref()) {
        check_email(email, found);
    }
    for service in &spec.services {
        let name = &service.name.value;
        if let Some(at) = &service.run {
            check_run(name, &at.value, found);
        }
        if let Some(command) = service.health.as_ref().and_then(|at| at.value.command.as_ref()) {
            check_health_command(&format!("services.{name}.health.command"), command.value.list(), found);
        }
        service.publish.iter().for_each(|at| check_route(name, &at.value, spec, found));
    }
}

fn check_roles(spec: &raw::Spec, found: &mut Findings) {
    // A platform's installer may provide the database and the bootstrap hosts itself.
    let installer = spec.platform.as_ref().is_some_and(|at| at.value.kind.value != "kubernetes");
    let sections = [
        (Role::Storage, spec.storage.is_some()),
        (Role::Database, spec.database.is_some() || installer),
        (Role::Bootstrap, spec.bootstrap.is_some() || installer),
    ];
    for role in sections.into_iter().filter(|(_, present)| !present).map(|(role, _)| role.as_str()) {
        let assigned = spec.hosts.value.iter().flat_map(|host| &host.roles.value).any(|at| at.value == role);
        let mut service_roles = spec.services.iter().flat_map(|service| service.role.iter().chain(&service.capability));
        if assigned && !service_roles.any(|at| at.value == role) {
            found.warn("role-unused", &[("role", role)]);
        }
    }
}

fn check_email(email: &raw::Email, found: &mut Findings) {
    if email.user.is_some() && email.password_from.is_none() {
        found.warn("mail-user", &[]);
    }
    let written = email.tls.as_ref().zip(email.port.as_ref()).map(|(tls, port)| (tls.value.as_str(), port.value));
    if matches!(written, Some(("starttls" | "none", 465) | ("implicit", 25 | 587))) {
        found.warn("mail-port", &[]);
    }
}

fn check_route(service: &str, route: &raw::Route, spec: &raw::Spec, found: &mut Findings) {
    let is_machine = |at: &&At<String>| {
        Role::from_name(&at.value).is_some()
            || spec.hosts.value.iter().any(|host| host.name.value == at.value || host.address.value == at.value)
    };
    if let Some(at) = route.hosts.iter().flat_map(|at| &at.value).find(is_machine) {
        found.warn("route-hosts", &[("service", service), ("name", &at.value)]);
    }
    if route.protocol.is_none() && route.backend_tls.is_none() && NON_HTTP_PORTS.contains(&route.port.value) {
        found.warn("route-protocol", &[("service", service), ("port", &route.port.value.to_string())]);
    }
}

fn check_run(service: &str, run: &raw::Run, found: &mut Findings) {
    let key = |key: &str| format!("services.{service}.run.{key}");
    let lists = [&run.entrypoint, &run.command, &run.args].into_iter().flatten();
    let argv: Vec<_> = lists.flat_map(|at| at.value.list()).cloned().collect();
    check_arguments(&key(if run.image.is_some() { "args" } else { "command" }), &argv, found);
    let texts: Vec<_> = argv.iter().map(|arg| arg.value.as_str()).collect();
    if run.image.is_some() && texts.windows(2).any(is_runtime_option) {
        found.warn("runtime-option", &[("key", &key("args"))]);
    }
    if run.command.is_some() && runs_in_background(&texts) {
        found.warn("background", &[("key", &key("command"))]);
    }
    for (name, at) in &run.variables {
        let kinds = [uninterpreted_syntax(&at.value), is_plain_secret(name, &at.value).then_some("plain-secret")];
        for kind in kinds.into_iter().flatten() {
            found.warn(kind, &[("key", &key(&format!("env.{name}")))]);
        }
    }
    for (path, at) in &run.files {
        if let Some(kind) = file_warning(path, &at.value) {
            found.warn(kind, &[("key", &key(&format!("files[{path}]")))]);
        }
    }
    let (zone, variable) = (run.time_zone.as_ref(), run.variables.get("TZ"));
    for (name, at) in [("timeZone", zone), ("env.TZ", variable)] {
        at.into_iter().for_each(|at| time_zones::check_service_zone(&at.value, &key(name), found));
    }
    if zone.zip(variable).is_some_and(|(zone, variable)| zone.value != variable.value) {
        found.warn("zone-twice", &[("key", &key("timeZone")), ("other", "env.TZ")]);
    }
    for name in run.secrets.iter().map(|secret| &secret.name.value) {
        let reference = format!("secret.{name}");
        if !run.variables.values().chain(run.files.values()).any(|at| at.value.contains(&reference)) {
            found.warn("secret-unused", &[("service", service), ("name", name)]);
        }
    }
    if run.uid.as_ref().is_some_and(|at| matches!(at.value, 65534 | 65535)) {
        found.warn("uid-reserved", &[("key", &key("uid"))]);
    }
    if run.container_name.as_ref().is_some_and(|at| at.value != format!("quorate-{service}")) {
        found.warn("container-name", &[("service", service)]);
    }
}

fn check_health_command(key: &str, args: &[At<String>], found: &mut Findings) {
    if args.first().is_some_and(|program| program.value.contains(char::is_whitespace)) {
        found.warn("one-word", &[("key", key)]);
    }
    if args.iter().any(|arg| arg.value.split("{{").skip(1).any(crate::template::starts_with_variable)) {
        found.warn("health-variable", &[("key", key)]);
    }
    check_arguments(key, args, found);
}

fn base_name(path: &str) -> &str {
    path.rsplit('/').next().unwrap_or(path)
}

fn check_arguments(key: &str, args: &[At<String>], found: &mut Findings) {
    let texts: Vec<_> = args.iter().map(|arg| arg.value.as_str()).collect();
    let takes_script = |arg: &&str| arg.starts_with('-') && !arg.starts_with("--") && arg.ends_with('c');
    let shell = texts.iter().position(|arg| SHELLS.contains(&base_name(arg)));
    let script = shell.and_then(|shell| Some(shell + texts[shell..].iter().position(takes_script)? + 1));
    let mut kinds = Vec::new();
    for (index, arg) in texts.iter().copied().enumerate() {
        let next = texts.get(index + 1).copied();
        if script == Some(index) {
            kinds.extend((next.is_some() && !arg.contains('$')).then_some("script-split"));
            continue;
        }
        let (name, value) = arg.split_once('=').unwrap_or((arg, next.unwrap_or_default()));
        let is_option = name.starts_with('-');
        kinds.extend(
            uninterpreted_syntax(arg).or_else(|| uninterpreted_syntax(arg.split_once('=').filter(|_| is_option)?.1)),
        );
        // An argument split from a command string has an empty span. An operator there was quoted on purpose.
        let operator = is_shell_operator(arg) && args[index].span.len > 0;
        kinds.extend((operator || (arg.starts_with('/') && arg.contains("*."))).then_some("shell"));
        let spaced = name.split("{{").next().is_some_and(|name| name.contains(' '));
        kinds.extend((is_option && spaced).then_some("one-word"));
        kinds.extend((has_url_password(arg) || (is_option && is_plain_secret(name, value))).then_some("plain-secret"));
    }
    // In `[/bin/a, --peers=b,c]` the second comma was meant as part of the value.
    let gap = |pair: &[At<String>]| found.text.get(pair[0].span.offset + pair[0].span.len..pair[1].span.offset);
    let is_split_at_comma =
        |pair: &[At<String>]| gap(pair) == Some(",") && found.source_text(pair[1].span) == pair[1].value;
    if args.windows(2).any(|pair| gap(pair) == Some(", ")) && args.windows(2).any(is_split_at_comma) {
        kinds.push("comma");
    }
    kinds.sort_unstable();
    kinds.dedup();
    for kind in kinds {
        found.warn(kind, &[("key", key)]);
    }
}

pub(super) fn is_shell_operator(word: &str) -> bool {
    let target = word.trim_start_matches(['1', '2', '&']).strip_prefix('>');
    ["|", "||", "&", "&&", ";", "<"].contains(&word) || target.is_some_and(|target| !target.starts_with('='))
}

fn is_runtime_option(pair: &[&str]) -> bool {
    match pair {
        ["-p" | "--publish", value] => value.contains(':') && value.split(':').all(|port| port.parse::<u16>().is_ok()),
        ["-v" | "--volume", value] => value.contains(":/"),
        ["-e" | "--env", value] => value.split_once('=').is_some_and(|(name, _)| is_variable_name(name)),
        _ => false,
    }
}

fn runs_in_background(args: &[&str]) -> bool {
    let program = args.first().map_or("", |path| base_name(path));
    let has = |options: &[&str]| args.iter().any(|arg| options.contains(arg));
    match program {
        "docker" | "podman" | "docker-compose" => has(&["-d", "--detach", "-itd", "-dit"]),
        "systemctl" | "service" => true,
        _ => args.last().is_some_and(|last| last.trim_end().ends_with(" &")) || has(&["--daemon", "--fork"]),
    }
}

fn is_variable_name(name: &str) -> bool {
    name.starts_with(|c: char| c.is_ascii_uppercase())
        && is_alphanumeric_or(name, "_")
        && name == name.to_ascii_uppercase()
}

/// The warning for syntax that a shell or Compose would interpret, but that reaches the program unchanged.
fn uninterpreted_syntax(text: &str) -> Option<&'static str> {
    let expands = |rest: &str| {
        let name = rest.split(|c: char| !c.is_ascii_alphanumeric() && c != '_').next().unwrap_or_default();
        let is_whole_text = text.len() == name.len() + 1 && name.starts_with(char::is_alphabetic);
        rest.starts_with(['{', '(']) || is_variable_name(name) || is_whole_text
    };
    let enclosed = |quote: char| text.starts_with(quote) && text.ends_with(quote) && text.matches(quote).count() == 2;
    if text.contains('\n') {
        // A script for some interpreter.
        None
    } else if text.split('$').skip(1).any(expands) || enclosed('`') || text.starts_with("~/") {
        Some("variable")
    } else if has_single_braces(text) {
        Some("braces")
    } else {
        (enclosed('"') || enclosed('\'')).then_some("quotes")
    }
}

fn has_single_braces(text: &str) -> bool {
    let is_variable = |rest: &str| {
        rest.split_once('}').is_some_and(|(name, _)| name.contains('.')) && crate::template::starts_with_variable(rest)
    };
    text.replace("{{", "").split('{').skip(1).any(is_variable)
}

fn is_plain_secret(name: &str, value: &str) -> bool {
    let name = name.to_ascii_uppercase().replace(['-', '.'], "_");
    let is_boolean =
        ["", "0", "1", "true", "false", "yes", "no", "on", "off"].contains(&value.to_ascii_lowercase().as_str());
    let upstream = name.ends_with("PROXY_PASS") && value.contains("://");
    let indirect = upstream || value.contains("{{") || value.starts_with(['/', '$', '-']);
    has_url_password(value) || (SECRET_SUFFIXES.iter().any(|suffix| name.ends_with(suffix)) && !is_boolean && !indirect)
}

fn has_url_password(text: &str) -> bool {
    let password = |rest: &str| {
        let (_, password) = rest.split(['/', '\n']).next()?.rsplit_once('@')?.0.split_once(':')?;
        Some(!password.is_empty() && !password.contains("{{") && !password.starts_with('$'))
    };
    // The DSN of Go's MySQL driver has no scheme.
    let dsn = text.split(char::is_whitespace).filter(|word| word.contains("@tcp("));
    text.split("://").skip(1).chain(dsn).any(|rest| password(rest) == Some(true))
}

fn file_warning(path: &str, content: &str) -> Option<&'static str> {
    let extension = Path::new(path).extension();
    let is_path = ["./", "../", "~/", "/", "@", "file:"].iter().any(|start| content.starts_with(start))
        || base_name(content) == base_name(path)
        || (extension.is_some() && Path::new(content).extension() == extension && !content.contains('='));
    let has_secret = |line: &str| {
        let pair = line.split_once(['=', ':']).map(|(name, value)| (name.trim(), value.trim_matches([' ', '"', '\''])));
        pair.is_some_and(|(name, value)| {
            is_alphanumeric_or(name, "_-.") && is_alphanumeric_or(value, "_-+/=!@#%") && is_plain_secret(name, value)
        })
    };
    if is_path && !content.contains(char::is_whitespace) {
        Some("file-path")
    } else if content.contains("\\n") && !content.contains('\n') {
        Some("file-escape")
    } else if has_url_password(content) || content.contains("PRIVATE KEY-----") || content.lines().any(has_secret) {
        Some("plain-secret")
    } else {
        None
    }
}
