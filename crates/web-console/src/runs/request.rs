//! Validates an operation with the CLI's parsers, and derives its equivalent command.

use std::path::Path;

use model::{Cluster, DatabaseMode, HostName, Role};
use ops::backup::{LoadSelection, RestoreOptions, SearchOptions};
use ops::node::NewHost;
use ops::{ClusterFile, Failure};
use report::shell;
use wire::Note;

use super::restore::RestoreRequest;
use crate::api::{Operation, OperationChoices, ServiceChoice};

/// The default of `db search`.
const SEARCH_LIMIT: usize = 20;

/// An operation with the options of its workflow.
pub enum Request {
    Connect,
    Apply,
    Handover,
    EnterMaintenance(Vec<HostName>),
    ExitMaintenance(Vec<HostName>),
    Switchover(Option<HostName>),
    AddHost(NewHost, Vec<Role>),
    ReplaceHost { old: HostName, new: NewHost, lost: bool },
    Backup,
    Restore(RestoreRequest),
    Search(SearchOptions),
    StopServices(Vec<String>),
    StartServices(Vec<String>),
    RestartService(String),
    Drill { faults: Vec<String>, expect_loss: bool },
}

/// The request, and the equivalent command for the cluster file at `path`.
pub fn parse(operation: &Operation, path: &Path) -> Result<(Request, String), Failure> {
    let mut args = CommandArgs::default();
    let request = match operation {
        Operation::Connect => args.subcommand_for("status", Request::Connect),
        Operation::Apply => args.subcommand_for("apply", Request::Apply),
        Operation::Handover => args.subcommand_for("handover", Request::Handover),
        Operation::Backup => args.subcommand_for("backup create db", Request::Backup),
        Operation::EnterMaintenance { hosts } => {
            Request::EnterMaintenance(args.subcommand("maintenance enter").hosts(hosts)?)
        }
        Operation::ExitMaintenance { hosts } => {
            Request::ExitMaintenance(args.subcommand("maintenance exit").hosts(hosts)?)
        }
        Operation::Switchover { to } => {
            args.subcommand("db switchover").options("--to", to)?;
            Request::Switchover(to.as_deref().map(host_name).transpose()?)
        }
        Operation::AddHost { name, address, roles } => {
            let host = args.subcommand("node add").new_host(name, address)?;
            let parsed = ops::node::parse_roles(roles)?;
            if parsed.is_empty() {
                return Err(Failure::input(Note::new("console-run-no-roles")));
            }
            args.options("--roles", [&roles.join(",")])?;
            Request::AddHost(host, parsed)
        }
        Operation::ReplaceHost { old, name, address, lost } => {
            args.subcommand("node replace").flag("--lost", *lost).positional(old)?;
            Request::ReplaceHost { old: host_name(old)?, new: args.new_host(name, address)?, lost: *lost }
        }
        Operation::Restore { backup, until, schemas, tables, new_name, replace, stop_services, start_services } => {
            let (schemas, tables, new_name) = (schemas.clone(), tables.clone(), new_name.clone());
            let load = LoadSelection { schemas, tables, new_name, replace: *replace };
            let loads_data = check_selection(&load, stop_services).map_err(Failure::input)?;
            let stops_services = !stop_services.is_empty();
            if stops_services {
                args.subcommand("service stop").services(stop_services)?;
            }
            args.subcommand(if loads_data { "backup restore db" } else { "backup verify db" });
            args.positional(backup)?.options("--until", until)?;
            args.options("--schema", &load.schemas)?.options("--table", &load.tables)?;
            args.options("--as", &load.new_name)?.flag("--replace", *replace);
            if stops_services && *start_services {
                args.subcommand("service start").services(stop_services)?;
            }
            let until = ops::backup::parse_recovery_target(until.as_deref())?;
            let options = RestoreOptions { backup: backup.clone(), until, load, key_file: None };
            Request::Restore(RestoreRequest { options, services: stop_services.clone(), start_again: *start_services })
        }
        Operation::Search { schema, table } => {
            args.subcommand("db search").options("--schema", schema)?.options("--table", table)?;
            let (schema, table, limit) = (schema.clone(), table.clone(), SEARCH_LIMIT);
            Request::Search(SearchOptions { schema, table, since_ms: None, until_ms: None, limit, key_file: None })
        }
        Operation::StopServices { services } => {
            Request::StopServices(args.subcommand("service stop").services(services)?)
        }
        Operation::StartServices { services } => {
            Request::StartServices(args.subcommand("service start").services(services)?)
        }
        Operation::RestartService { service } => {
            args.subcommand("service restart").positional(service)?;
            Request::RestartService(service.clone())
        }
        Operation::Drill { faults, expect_loss } => {
            args.subcommand("drill").options("--fault", faults)?.flag("--expect-loss", *expect_loss);
            Request::Drill { faults: faults.clone(), expect_loss: *expect_loss }
        }
    };
    Ok((request, args.to_shell(path)))
}

/// Whether the restore loads data.
fn check_selection(load: &LoadSelection, stop_services: &[String]) -> Result<bool, Note> {
    match (load.schemas.is_empty(), load.tables.is_empty()) {
        (false, false) => Err(Note::new("restore-schemas-and-tables")),
        (true, true) if load.replace || load.new_name.is_some() => Err(Note::new("console-run-needs-schema")),
        (true, true) if !stop_services.is_empty() => Err(Note::new("restore-stop-needs-data")),
        (true, true) => Ok(false),
        _ => load.check().map(|()| true),
    }
}

impl Request {
    /// Validates the request against the cluster file. The workflow runs the checks that need hosts.
    pub fn check(&self, file: &ClusterFile) -> Result<(), Failure> {
        let cluster = &file.cluster;
        match self {
            Self::Connect | Self::Apply => Ok(()),
            Self::Handover => ops::handover::require_platform(cluster),
            // These refer to the applied file, which may differ from the saved one.
            Self::EnterMaintenance(_)
            | Self::ExitMaintenance(_)
            | Self::Switchover(_)
            | Self::ReplaceHost { .. }
            | Self::StopServices(_)
            | Self::StartServices(_)
            | Self::RestartService(_) => Ok(()),
            Self::AddHost(host, _) if cluster.host(&host.name).is_some() => {
                Err(Failure::input(Note::new("node-there-already").with("host", &host.name)))
            }
            Self::AddHost(..) => Ok(()),
            Self::Backup | Self::Restore(_) | Self::Search(_) => ops::backup::require_configured(cluster),
            Self::Drill { faults, .. } => faults.iter().try_for_each(|fault| {
                let trial = drill::parse(fault, cluster, drill::AllowedMethods::default());
                trial.map(drop).map_err(|error| Failure::input(error.to_string()))
            }),
        }
    }
}

/// The options for the operation forms. Without a valid cluster file, only the roles are known.
pub fn choices(cluster: Option<&Cluster>) -> OperationChoices {
    let trials = cluster.map(|cluster| drill::trials(cluster, 1, true, drill::AllowedMethods::default()));
    let members = cluster.filter(|cluster| is_replicated(cluster)).map(Cluster::database_members);
    OperationChoices {
        roles: Role::ALL.map(|role| role.as_str().to_owned()).into(),
        faults: trials.into_iter().flatten().map(|trial| trial.name).collect(),
        switchover_targets: members.into_iter().flatten().map(|host| host.name.to_string()).collect(),
        has_backups: cluster.is_some_and(|cluster| ops::backup::require_configured(cluster).is_ok()),
        has_platform: cluster.is_some_and(|cluster| ops::handover::require_platform(cluster).is_ok()),
        services: cluster.map(service_choices).unwrap_or_default(),
    }
}

fn service_choices(cluster: &Cluster) -> Vec<ServiceChoice> {
    let choice = |name: &str| {
        let schemas = cluster.database.iter().flat_map(|database| &database.schemas).map(|schema| &schema.name);
        let used = schemas.filter(|schema| ops::service::using_schema(cluster, schema).contains(&name));
        ServiceChoice { name: name.to_owned(), schemas: used.cloned().collect() }
    };
    cluster.services.iter().filter(|service| service.run.is_some()).map(|service| choice(&service.name)).collect()
}

fn is_replicated(cluster: &Cluster) -> bool {
    cluster.database.as_ref().is_some_and(|database| matches!(database.mode, DatabaseMode::Replication(_)))
}

fn invalid_value_error(value: &str) -> Failure {
    Failure::input(Note::new("console-run-bad-value").with("value", value.escape_debug()))
}

/// Accepts only a name that the CLI would parse as exactly one host.
fn host_name(name: &str) -> Result<HostName, Failure> {
    let is_plain = name.chars().all(|c| c.is_alphanumeric() || "-._".contains(c));
    if is_plain && name.starts_with(char::is_alphanumeric) { Ok(name.into()) } else { Err(invalid_value_error(name)) }
}

/// The unquoted arguments of a sequence of commands.
#[derive(Default)]
struct CommandArgs {
    earlier: Vec<Vec<String>>,
    current: Vec<String>,
}

impl CommandArgs {
    /// Each command runs only if the previous one has succeeded.
    fn to_shell(&self, path: &Path) -> String {
        let file =
            shell::file_argument(path).map(|file| format!(" --file {}", shell::quote(&file))).unwrap_or_default();
        let command = |words: &Vec<String>| {
            format!("quorate {}{file}", Vec::from_iter(words.iter().map(|word| shell::quote(word))).join(" "))
        };
        Vec::from_iter(self.earlier.iter().chain([&self.current]).map(command)).join(" && ")
    }

    /// Starts the next command.
    fn subcommand(&mut self, command: &str) -> &mut Self {
        let previous = std::mem::replace(&mut self.current, command.split(' ').map(str::to_owned).collect());
        self.earlier.extend((!previous.is_empty()).then_some(previous));
        self
    }

    fn subcommand_for(&mut self, verb: &str, request: Request) -> Request {
        self.subcommand(verb);
        request
    }

    fn flag(&mut self, name: &str, is_set: bool) -> &mut Self {
        self.current.extend(is_set.then(|| name.to_owned()));
        self
    }

    fn positional(&mut self, value: &str) -> Result<&mut Self, Failure> {
        if !value.starts_with(char::is_alphanumeric) || value.contains(char::is_control) {
            return Err(invalid_value_error(value));
        }
        self.current.push(value.to_owned());
        Ok(self)
    }

    fn options<'a>(&mut self, name: &str, values: impl IntoIterator<Item = &'a String>) -> Result<&mut Self, Failure> {
        for value in values {
            if value.contains(char::is_control) {
                return Err(invalid_value_error(value));
            }
            // A separate word that starts with a dash would be read as an option.
            match value.starts_with(char::is_alphanumeric) {
                true => self.current.extend([name.to_owned(), value.clone()]),
                false => self.current.push(format!("{name}={value}")),
            }
        }
        Ok(self)
    }

    fn hosts(&mut self, names: &[String]) -> Result<Vec<HostName>, Failure> {
        if names.is_empty() {
            return Err(Failure::input(Note::new("console-run-no-hosts")));
        }
        let hosts = names.iter().map(|name| host_name(name)).collect::<Result<_, _>>()?;
        self.positional(&names.join(","))?;
        Ok(hosts)
    }

    fn services(&mut self, names: &[String]) -> Result<Vec<String>, Failure> {
        if names.is_empty() {
            return Err(Failure::input(Note::new("service-switch-no-names")));
        }
        names.iter().try_for_each(|name| self.positional(name).map(drop))?;
        Ok(names.to_vec())
    }

    fn new_host(&mut self, name: &str, address: &str) -> Result<NewHost, Failure> {
        let host = NewHost::parse(&format!("{name}={address}"))?;
        self.positional(&host.to_string())?;
        Ok(host)
    }
}
