//! Uninstalls a cluster from all its hosts, or from one that is no longer a member.

use std::collections::BTreeMap;

use model::{Cluster, Host, HostName};
use runner::Fleet;
pub use runner::actions::destroy::UninstallResults;
use serde::Serialize;
use ssh::Limits;
use wire::Note;

use crate::cluster_file::ClusterFile;
use crate::connect::RequiredHosts;
use crate::failure::Failure;
use crate::node::NewHost;
use crate::preview::{Level, Preview};
use crate::session::Session;

#[derive(Debug, Serialize)]
pub struct Destroyed {
    pub hosts: UninstallResults,
    pub unreachable: BTreeMap<HostName, Note>,
}

impl Destroyed {
    pub fn is_complete(&self) -> bool {
        self.unreachable.is_empty() && self.hosts.values().all(Result::is_ok)
    }
}

/// Uninstalls everything that `apply` created. The operator confirms that by typing the cluster's `name`.
pub async fn destroy(
    session: &Session,
    file: &ClusterFile,
    name: &str,
    delete_data: bool,
) -> Result<Destroyed, Failure> {
    if name != file.cluster.name {
        return Err(Failure::input(Note::new("destroy-declined").with("cluster", &file.cluster.name)));
    }
    let mut fleet = session.connect(file).await?;
    let hosts = uninstall(session, &file.cluster, &mut fleet, "destroy", delete_data).await?;
    let destroyed = Destroyed { hosts, unreachable: fleet.absent };
    if destroyed.is_complete() {
        // A new cluster of the same name must not be mistaken for this one. Its journals and root key stay.
        for name in ["memory.json", "known_hosts", ssh::config::ROUTES_FILE] {
            let _ = std::fs::remove_file(file.directory.join(name));
        }
    }
    Ok(destroyed)
}

/// Uninstalls the cluster from a host that was removed as lost and has come back. Such a host still acts as a member,
/// and its running services prevent any other use of it.
pub async fn clean(
    session: &Session,
    file: &ClusterFile,
    host: &NewHost,
    delete_data: bool,
) -> Result<UninstallResults, Failure> {
    let NewHost { name, address, .. } = host;
    refuse_member(&file.cluster, host)?;
    // The file may lack a host that the cluster still depends on.
    let (applied, fleet) = session.connect_applied(file, RequiredHosts::AnyHost, Limits::default()).await?;
    refuse_member(&applied.cluster, host)?;
    // Require a majority of the control hosts, because a minority may not know that the host was added.
    let control = runner::state::revision::state_hosts(&applied.cluster);
    if control.iter().filter(|host| fleet.links.contains_key(host)).count() * 2 <= control.len() {
        return Err(Failure::failed(fleet.add_connection_errors(Note::new("clean-nobody-tells").with("host", name))));
    }
    drop(fleet);

    // A cluster of this host alone, with the SSH settings of the others.
    let from_template = |other: &Host| Host {
        name: name.clone(),
        address: *address,
        external_address: host.external_address,
        service_addresses: host.service_addresses.clone(),
        ..other.clone()
    };
    let hosts = file.cluster.hosts.first().map(from_template).into_iter().collect();
    let single_host = file.with_version(Cluster { hosts, ..file.cluster.clone() }, applied.text);
    let mut fleet = session.connect(&single_host).await?;
    if !fleet.absent.is_empty() {
        let note = Note::new("node-successor-silent").with("host", name).with("address", address);
        return Err(Failure::failed(fleet.add_connection_errors(note)));
    }
    let note = Note::new("node-clean").with("host", name).with("cluster", &file.cluster.name);
    session.confirm_workflow(&Preview::of(Level::Info, note)).await?;
    uninstall(session, &single_host.cluster, &mut fleet, "clean", delete_data).await
}

async fn uninstall(
    session: &Session,
    cluster: &Cluster,
    fleet: &mut Fleet,
    command: &str,
    delete_data: bool,
) -> Result<UninstallResults, Failure> {
    let (holder, run) = (session.settings.lock_holder(), runner::unique::name(command));
    Ok(runner::actions::destroy::destroy(cluster, fleet, &holder, &run, delete_data).await?)
}

fn refuse_member(cluster: &Cluster, former: &NewHost) -> Result<(), Failure> {
    match cluster.hosts.iter().find(|host| host.name == former.name || host.address == former.address) {
        Some(host) => {
            Err(Failure::input(Note::new("clean-belongs").with("host", &host.name).with("address", host.address)))
        }
        None => Ok(()),
    }
}
