//! Adds, removes and replaces hosts. These workflows edit the cluster file in place; applying a file that was edited by
//! hand has the same effect.

mod fence;
mod forecast;
mod new_host;
mod preview;
mod readdress_rename;
mod removal;
mod request;

use model::{DatabaseMode, HostName, Role};
use planner::host_removal::{NOT_IN_FILE, REPLACEMENT_UNFINISHED, added_hosts, dropped_hosts};
use runner::Fleet;
use wire::Note;

pub use self::fence::fence;
pub use self::new_host::NewHost;
pub use self::readdress_rename::{ReaddressOptions, readdress, rename};
pub use self::removal::Removed;
pub use self::request::RemoveOptions;
use self::request::{CheckedRemoval, RemovalRequest};
use crate::cluster_file::{ClusterFile, as_argument, comma_separated};
use crate::connect::RequiredHosts;
use crate::failure::{Failure, Reason};
use crate::inputs;
use crate::plan::{Planned, plan};
use crate::preview::{Level, Preview};
use crate::run::{Mode, RunOptions};
use crate::session::Session;
use crate::session::boxed;

pub fn parse_roles(names: &[String]) -> Result<Vec<Role>, Failure> {
    let unknown =
        |name| Note::new("node-role").with("role", name).with("roles", Role::ALL.map(Role::as_str).join(", "));
    names.iter().map(|name| Role::from_name(name).ok_or_else(|| Failure::input(unknown(name)))).collect()
}

/// Adds hosts to the file if planning succeeds. Returns the new file and its plan, which is not applied.
pub async fn add(
    session: &Session,
    file: &ClusterFile,
    hosts: &[NewHost],
    roles: &[Role],
) -> Result<(ClusterFile, Planned), Failure> {
    /// Adding a second server converts a single server to a Galera cluster.
    const SINGLE: &str = "single: {}";
    if let Some(host) = hosts.iter().find(|host| file.cluster.host(&host.name).is_some()) {
        return Err(Failure::input(Note::new("node-there-already").with("host", &host.name)));
    }
    let with_host = |text: String, host: &NewHost| {
        host.with_other_addresses(&model::edit::with_host(&text, host.name.as_str(), host.address, roles)?)
    };
    let mut text = hosts.iter().try_fold(file.text.clone(), with_host);
    let is_single = matches!(file.cluster.database.as_ref().map(|database| &database.mode), Some(DatabaseMode::Single));
    if let Some(text) =
        text.as_mut().filter(|text| is_single && roles.contains(&Role::Database) && text.matches(SINGLE).count() == 1)
    {
        session.report(Level::Info, Note::new("node-to-galera"));
        *text = text.replace(SINGLE, "galera: {}");
    }
    let next = file.edited(text)?;
    // The file changes last, so that a mistyped address is corrected by repeating the command.
    let planned = plan(session, &next, &RunOptions::default()).await.inspect_err(|_| {
        session.report(Level::Progress, Note::new("node-not-added").with("path", file.path.display()));
    })?;
    session.check_cancelled()?;
    file.replace_with(session, &next, "nothing")?;
    Ok((next, planned))
}

/// Removes hosts from the cluster and from the file.
pub async fn remove(
    session: &Session,
    file: &ClusterFile,
    hosts: &[HostName],
    options: RemoveOptions,
) -> Result<Removed, Failure> {
    let names: Vec<_> = hosts.iter().map(HostName::as_str).collect();
    let next = file.edited(model::edit::without_hosts(&file.text, &names));
    if matches!(next, Err(Failure { reason: Reason::InvalidFile(_), .. })) {
        let remaining = file.cluster.database_members().into_iter().filter(|host| !hosts.contains(&host.name));
        runner::actions::removal::refuse_single_database_member(&file.cluster, remaining.count())
            .map_err(Failure::input)?;
        session.report(Level::Notice, Note::new("node-remove-refused").with("hosts", as_argument(hosts)));
    }
    let request = RemovalRequest { session, original: file, next: next?, options };
    boxed(|| remove_named(request, hosts, &[])).await
}

/// Replaces a host. Where possible, the successor joins before the host leaves.
pub async fn replace(
    session: &Session,
    file: &ClusterFile,
    host: &HostName,
    successor: &NewHost,
    options: RemoveOptions,
) -> Result<Removed, Failure> {
    let (NewHost { name, address, .. }, hosts) = (successor, std::slice::from_ref(host));
    if file.cluster.host(host).is_none() && file.cluster.host(name).is_some() {
        return Err(Failure::input(Note::new("node-replaced-already").with("host", host).with("successor", name)));
    }
    if let Err(unknown) = file.require_hosts(hosts) {
        // `host` may be the successor in an unfinished replacement.
        let applied = session.connect_applied_quietly(file, RequiredHosts::AnyHost).await.ok();
        return Err(applied
            .and_then(|(applied, _)| unfinished_replacement(applied.cluster.host(host)?))
            .unwrap_or(unknown));
    }
    let next = file.edited(match file.cluster.successor(host) {
        Some(new) if new.name == *name && new.address == *address => {
            model::edit::without_hosts(&file.text, &[host.as_str()])
        }
        _ => {
            file.cluster.host(host).map_or(Ok(()), |former| successor.check_service_addresses(former))?;
            model::edit::with_successor(&file.text, host.as_str(), name.as_str(), *address)
                .and_then(|text| successor.with_other_addresses(&text))
        }
    })?;
    let inherited = next.cluster.host(name).filter(|_| successor.external_address.is_none());
    if let Some(address) = inherited.and_then(|successor| successor.external_address) {
        session.report(Level::Notice, Note::new("node-successor-reached").with("host", name).with("address", address));
    }
    let request = RemovalRequest { session, original: file, next, options };
    boxed(|| remove_named(request, hosts, std::slice::from_ref(name))).await
}

async fn remove_named(
    request: RemovalRequest<'_>,
    hosts: &[HostName],
    successors: &[HostName],
) -> Result<Removed, Failure> {
    let saved = request.original;
    let (applied, fleet) = request.connect(saved).await?;
    check_new_hosts(&request, successors, &fleet).await?;
    let addresses: Vec<_> = hosts.iter().filter_map(|name| Some(saved.cluster.host(name)?.address)).collect();
    let is_selected = |host: &model::Host| hosts.contains(&host.name) || addresses.contains(&host.address);
    if addresses.len() == hosts.len() && !applied.cluster.hosts.iter().any(is_selected) {
        saved.replace_with(request.session, &request.next, "nothing")?;
        request.session.report(Level::Info, Note::new("node-never-applied").with("hosts", comma_separated(hosts)));
        return Ok(Removed { hosts: hosts.to_vec(), report: None, ca_rotated: false });
    }
    applied.require_hosts(hosts)?;
    let mut others = dropped_hosts(&applied.cluster, &request.next.cluster);
    others.retain(|host| !hosts.contains(&host.name));
    if let Some(refusal) = others.iter().copied().find_map(unfinished_replacement) {
        return Err(refusal);
    }
    if !others.is_empty() {
        let others = names_of(others);
        let note = Note::new("node-also-left").with("hosts", comma_separated(&others));
        return Err(Failure::input(note.with("all", as_argument(hosts.iter().chain(&others)))));
    }
    check_new_hosts(&request, &names_of(added_hosts(&applied.cluster, &saved.cluster)), &fleet).await?;
    let removal = boxed(|| CheckedRemoval::check(request, applied, fleet, hosts.to_vec())).await?;
    boxed(|| removal::run(removal)).await
}

/// Whether a file was refused only because it no longer lists some hosts.
pub fn only_drops_hosts(refusal: &Failure) -> bool {
    let Reason::Findings(findings) = &refusal.reason else { return false };
    findings.iter().all(|finding| [NOT_IN_FILE, REPLACEMENT_UNFINISHED].contains(&finding.note.code.as_str()))
}

/// Previews applying a file that drops hosts; see [`check_dropped`] for `None`.
pub async fn preview_dropped(
    session: &Session,
    file: &ClusterFile,
    run: RunOptions,
) -> Result<Option<Preview>, Failure> {
    let Some(removal) = check_dropped(session, file, RemoveOptions { run, ..Default::default() }).await? else {
        return Ok(None);
    };
    preview::build(&removal).await.map(Some)
}

pub(crate) async fn remove_dropped(
    session: &Session,
    file: &ClusterFile,
    options: RemoveOptions,
) -> Result<Option<Removed>, Failure> {
    let Some(removal) = check_dropped(session, file, options).await? else { return Ok(None) };
    boxed(|| removal::run(removal)).await.map(Some)
}

/// Checks the removal of the hosts that `file` no longer lists. Returns `None` if the applied file lacks them too, so
/// that they exist only in a member list such as etcd's.
async fn check_dropped<'a>(
    session: &'a Session,
    file: &'a ClusterFile,
    options: RemoveOptions,
) -> Result<Option<CheckedRemoval<'a>>, Failure> {
    let request = RemovalRequest { session, original: file, next: file.clone(), options };
    let (applied, fleet) = request.connect(file).await?;
    let hosts = names_of(dropped_hosts(&applied.cluster, &file.cluster));
    if hosts.is_empty() {
        return Ok(None);
    }
    check_new_hosts(&request, &names_of(added_hosts(&applied.cluster, &file.cluster)), &fleet).await?;
    CheckedRemoval::check(request, applied, fleet, hosts).await.map(Some)
}

/// Fails unless these hosts of the edited cluster file are reachable and pass preflight.
async fn check_new_hosts(
    request: &RemovalRequest<'_>,
    hosts: &[HostName],
    current_fleet: &Fleet,
) -> Result<(), Failure> {
    if hosts.is_empty() {
        return Ok(());
    }
    let RemovalRequest { session, next, options, .. } = request;
    let mode = Mode::default();
    let (inputs, mut fleet) =
        boxed(|| inputs::load_for_later_phase(session, next, &options.run, &mode, current_fleet)).await?;
    let cluster = &inputs.cluster;
    if let Some(host) = hosts.iter().filter(|host| fleet.absent.contains_key(*host)).find_map(|host| cluster.host(host))
    {
        let note = Note::new("node-successor-silent").with("host", &host.name).with("address", host.address);
        return Err(Failure::failed(fleet.add_connection_errors(note)));
    }
    match runner::new_host_errors(&inputs, &mut fleet, hosts).await {
        errors if errors.is_empty() => Ok(()),
        findings => Err(Failure::failed(Reason::Findings(findings))),
    }
}

fn unfinished_replacement(successor: &model::Host) -> Option<Failure> {
    let note = Note::new("node-other-successor").with("host", successor.replaces.as_ref()?);
    Some(Failure::input(note.with("successor", &successor.name)))
}

fn names_of(hosts: Vec<&model::Host>) -> Vec<HostName> {
    hosts.into_iter().map(|host| host.name.clone()).collect()
}
