//! This node's kubelet: its first certificate, its registration, another version, and the time for which the node takes no pods.

use std::collections::BTreeSet;
use std::fs;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::time::Duration;

use host_system::Error;
use host_system::resources::unit::systemctl;
use net::kubernetes::Api;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use time::OffsetDateTime;
use wire::Note;
use wire::kubernetes::{CA, CLIENT_CA, KUBELET, KUBELET_IDENTITY, Node, Roles, Taint};
use wire::resource::IssuedCertificate;

use super::api::{is_ready, kubelet_version, node_path};
use super::drain::{ANSWER, cordon, evict};
use super::master::{self, Written};
use super::{
    addons, api, authorities, link, note_file, patiently, put, read, release, reset, serving, settings, write,
};

/// The kubelet renews its certificate long before; one that has not was off, or could not.
const DUE: time::Duration = time::Duration::days(14);
const START: Duration = Duration::from_secs(180);
/// A virtual IP comes seconds after its first API server; an operator's balancer may take a minute to see one.
const REGISTER: Duration = Duration::from_secs(60);
/// The kubelet's default.
const PODS: &str = "110";
const AT_ONCE: Duration = Duration::from_secs(2);

/// Why a node is out of use. It is noted first, so that whoever comes after a kill finds it.
#[derive(Clone, Copy)]
pub(super) enum Pause {
    Upgrade,
    Maintenance,
}

/// How it was before.
#[derive(Serialize, Deserialize)]
struct Before {
    cordoned: bool,
    ready: bool,
}

impl Pause {
    fn file(self) -> PathBuf {
        note_file(match self {
            Self::Upgrade => "upgrade.json",
            Self::Maintenance => "maintenance.json",
        })
    }

    fn other(self) -> Self {
        match self {
            Self::Upgrade => Self::Maintenance,
            Self::Maintenance => Self::Upgrade,
        }
    }

    pub fn lasts(self) -> bool {
        self.file().exists()
    }

    fn begin(self, api: &Api, node: &str) -> Result<Before, Error> {
        let before = match read(self.file()).or_else(|| read(self.other().file())) {
            Some(before) => before,
            None => {
                let seen = patiently(ANSWER, || api.get(&node_path(node)))?;
                let cordoned = seen.as_ref().is_some_and(|it| it["spec"]["unschedulable"] == true);
                Before { cordoned, ready: is_ready(node, seen.as_ref()).is_ok() }
            }
        };
        write(&self.file(), &before).map(|()| before)
    }

    /// A node that the operator had cordoned stays so.
    pub fn end(self, api: &Api, node: &str) -> Result<(), Note> {
        if read(self.file()).is_some_and(|before: Before| !before.cordoned) && !self.other().lasts() {
            cordon(api, node, false)?;
        }
        let _ = fs::remove_file(self.file());
        Ok(())
    }

    /// Where the pods do not leave, the node is in use again.
    fn drain(self, api: &Api, node: &Node) -> Result<(), Error> {
        evict(api, &node.name, Duration::from_secs(node.drain_s)).inspect_err(|_| drop(self.end(api, &node.name)))
    }
}

pub(super) fn is_enrolled() -> bool {
    [(KUBELET_IDENTITY, CLIENT_CA), (serving::CURRENT, CA)].into_iter().all(|(file, stem)| {
        let until = authorities::current(&fs::read_to_string(file).unwrap_or_default(), stem);
        until.is_some_and(|until| until - OffsetDateTime::now_utc() >= DUE)
    })
}

/// `issued`: the client certificate and the serving certificate.
pub(super) fn enrol(issued: Option<(&IssuedCertificate, &IssuedCertificate)>, rolling: bool) -> Result<(), Error> {
    let (issued, server) =
        issued.ok_or_else(|| Error::Damaged("the step is missing the certificate to install".to_owned()))?;
    // The kubelet insists on a link, which it points to each certificate that it gets.
    let file = Path::new(KUBELET_IDENTITY).with_file_name("kubelet-client-first.pem");
    put(&file, format!("{}{}", issued.chain, issued.key.expose()).as_bytes(), 0o600)?;
    link(Path::new(KUBELET_IDENTITY), &file)?;
    serving::install(server)?;
    if host_system::systemd::unit(KUBELET).active == "active" {
        systemctl("restart", KUBELET)?;
    }
    if rolling { patiently(START, || super::probe::kubelet(components::kubernetes::KUBELET_HEALTH)) } else { Ok(()) }
}

pub(super) fn unenrol() -> Result<(), Error> {
    match fs::remove_file(KUBELET_IDENTITY) {
        Err(error) if error.kind() != std::io::ErrorKind::NotFound => {
            Err(Error::file("cannot remove", KUBELET_IDENTITY)(error))
        }
        _ => Ok(()),
    }
}

/// A kubelet that finds its node adds its labels to it, but no taint. Until it has reported, it admits pods by the room that
/// stands there, and a static pod that it has refused is never tried again.
fn object(name: &str, roles: Roles, taints: &BTreeSet<Taint>) -> Value {
    let taints: Vec<_> = addons::taint(roles).into_iter().chain(taints.iter().map(|taint| json!(taint))).collect();
    let processors = std::thread::available_parallelism().map_or(1, usize::from);
    let room = json!({ "cpu": processors.to_string(), "memory": format!("{}Mi", host_system::kernel::memory_mib()), "pods": PODS });
    json!({
        "apiVersion": "v1", "kind": "Node", "metadata": { "name": name },
        "spec": { "taints": taints }, "status": { "capacity": room, "allocatable": room },
    })
}

pub(super) fn register(name: &str, endpoint: &str, roles: Roles, taints: &BTreeSet<Taint>) -> Result<(), Error> {
    let node = object(name, roles, taints);
    let api = api::node_at(endpoint).map_err(Error::Noted)?;
    let registered = patiently(REGISTER, || api.ask("POST", "/api/v1/nodes", Some(("json", &node)), &[409]));
    let note = |why: Error| Note::new("kubernetes-not-joined").with("endpoint", endpoint).with_note("why", &why.note());
    registered.map(drop).map_err(|why| Error::Noted(note(why)))
}

pub(super) fn switch(version: &str, drain: bool) -> Result<(), Error> {
    let (node, api) = (settings()?, api::node(None).map_err(Error::Noted)?);
    let before = Pause::Upgrade.begin(&api, &node.name)?;
    if drain && before.ready {
        Pause::Upgrade.drain(&api, &node)?;
    }
    let former = release::current().unwrap_or_default();
    release::make_current(version)?;
    match Written::load() {
        Some(written) => restart_on_master(&node, &written)?,
        None => systemctl("restart", KUBELET)?,
    }
    patiently(START, || {
        let seen = api.get(&node_path(&node.name))?;
        let reported = seen.as_ref().and_then(kubelet_version).unwrap_or("-");
        // Those who build it themselves add to the version.
        if reported.split(['+', '-']).next() != Some(version) {
            return Err(Note::new("kubernetes-kubelet-awaited").with("node", &node.name).with("version", reported));
        }
        if before.ready {
            is_ready(&node.name, seen.as_ref())?;
        }
        Pause::Upgrade.end(&api, &node.name)
    })?;
    release::keep_only(&[version, &former]);
    Ok(())
}

/// Another kubelet may take the containers for changed ones and kill them, some seconds after its start. So the API server
/// ends first, in good order, and the step lasts until the new kubelet has brought it back.
fn restart_on_master(node: &Node, written: &Written) -> Result<(), Error> {
    let _alone = master::alone()?;
    let ready = |address: &SocketAddr| api::anonymous(*address, Duration::from_secs(5)).ready();
    patiently(START, || node.other_masters.iter().map(ready).reduce(Result::or).unwrap_or(Ok(())))?;
    crate::heartbeat::stop_kubelet()?;
    let ended = reset::end_api_server();
    systemctl("start", KUBELET).and(ended)?;
    patiently(START, || ready(&written.master.address))
}

/// The keeper puts the node into use again when the host is no longer in maintenance.
pub fn drain_for_maintenance() -> Result<(), Error> {
    // One that has never run has no pods.
    if release::current().is_none() {
        return Ok(());
    }
    let (node, api) = (settings()?, api::node(None).map_err(Error::Noted)?);
    if Pause::Maintenance.begin(&api, &node.name)?.ready {
        Pause::Maintenance.drain(&api, &node)
    } else {
        cordon(&api, &node.name, true).map_err(Error::Noted)
    }
}

/// The same at once, so that the next node's pods have somewhere to go when the operator's command ends.
pub fn end_maintenance(node: &str) -> Result<(), Note> {
    back_in_use(node, Some(AT_ONCE))
}

pub(super) fn back_in_use(node: &str, patience: Option<Duration>) -> Result<(), Note> {
    if maintenance_is_over(node) { Pause::Maintenance.end(&api::node(patience)?, node) } else { Ok(()) }
}

/// Whether that is still to be done.
pub(super) fn maintenance_is_over(node: &str) -> bool {
    Pause::Maintenance.lasts() && !host_system::maintenance::maintained().has(node)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_new_master_has_room_for_its_control_plane_and_keeps_other_pods_off() {
        let node = object("node2", Roles { master: true, worker: false }, &BTreeSet::new());
        let room = |of: &str| {
            node["status"]["allocatable"][of].as_str().unwrap().trim_end_matches("Mi").parse::<u64>().unwrap()
        };
        assert!(room("cpu") >= 1 && room("memory") > 0 && room("pods") > 3);
        assert_eq!(node["spec"]["taints"][0]["effect"], "NoSchedule");
        let of_worker =
            |taints| object("node4", Roles { master: false, worker: true }, &taints)["spec"]["taints"].take();
        assert_eq!(of_worker(BTreeSet::new()), json!([]));
        let taints = json!([{ "key": "a", "value": "b", "effect": "NoExecute" }]);
        assert_eq!(of_worker(serde_json::from_value(taints.clone()).unwrap()), taints);
    }
}
