//! The storage class. Each claim gets a directory on the shared storage, which all nodes mount, so no driver or image
//! is needed. Directories are never removed.

use std::collections::{BTreeMap, BTreeSet};
use std::os::unix::fs::PermissionsExt;
use std::path::Path;
use std::time::{Duration, Instant};
use std::{fs, io};

use components::kubernetes::BALANCER;
use host_system::Error;
use net::kubernetes::Api;
use net::probes;
use net::probes::ProbeResult;
use serde_json::{Value, json};
use time::OffsetDateTime;
use time::format_description::well_known::Rfc3339;
use wire::Note;
use wire::kubernetes::{Node, PROVISIONER, VOLUMES};
use wire::registry::abbreviated_list;

use super::api::namespaced_name;
use super::control_plane::ControlPlaneRecord;
use super::fencing::{lock, volume_link};
use super::lease::Lease;
use super::{api, retry_until};

const CLASSES_PATH: &str = "/apis/storage.k8s.io/v1/storageclasses";
const CLAIMS_PATH: &str = "/api/v1/persistentvolumeclaims";
const VOLUMES_API_PATH: &str = "/api/v1/persistentvolumes";
const PROVISIONED_BY: &str = "pv.kubernetes.io/provisioned-by";
const DEFAULT_CLASS_ANNOTATIONS: [&str; 2] =
    ["storageclass.kubernetes.io/is-default-class", "storageclass.beta.kubernetes.io/is-default-class"];
/// The label and its value on the classes that Quorate created. Users may create others with the same provisioner.
const MANAGED_BY: [&str; 2] = ["app.kubernetes.io/managed-by", "quorate"];
/// Kubernetes sets these annotations when no volume matches a claim. The first exists since 1.23.
const PROVISIONER_ANNOTATIONS: [&str; 2] =
    ["volume.kubernetes.io/storage-provisioner", "volume.beta.kubernetes.io/storage-provisioner"];
/// GlusterFS can corrupt a directory that two hosts create at once. The lease outlasts a storage failover.
const PROVISIONING_LEASE: Lease = Lease { name: "quorate-volumes", duration_ms: 20_000 };
const TIMEOUT: Duration = Duration::from_secs(60);

/// All storage classes with their provisioners, and the names of those that Quorate created.
pub(super) fn classes(api: &Api) -> Result<(BTreeMap<String, String>, BTreeSet<String>), Note> {
    let all = api.list(CLASSES_PATH)?;
    let name_and_provisioner =
        |class: &Value| Some((namespaced_name(class)[1].to_owned(), class["provisioner"].as_str()?.to_owned()));
    let own = all.iter().filter(|class| {
        class["metadata"]["labels"][MANAGED_BY[0]] == MANAGED_BY[1] && class["provisioner"] == PROVISIONER
    });
    Ok((
        all.iter().filter_map(name_and_provisioner).collect(),
        own.map(|class| namespaced_name(class)[1].to_owned()).collect(),
    ))
}

/// The shared storage mount point of a volume that Quorate created.
fn mount_of(volume: &Value) -> Option<&str> {
    if let Some((_, storage)) = volume_link::of_volume(volume) {
        return Some(storage);
    }
    let path = volume["spec"]["hostPath"]["path"]
        .as_str()
        .filter(|_| volume["metadata"]["annotations"][PROVISIONED_BY] == PROVISIONER)?;
    Path::new(path).parent().filter(|all| all.ends_with(VOLUMES))?.parent()?.to_str()
}

pub(super) fn by_mount(api: &Api) -> Result<BTreeMap<String, Vec<String>>, Note> {
    let mut all = BTreeMap::<String, Vec<String>>::new();
    for pair in api.list_reduced(VOLUMES_API_PATH, |volume| json!([mount_of(&volume), namespaced_name(&volume)[1]]))? {
        if let Some((mount, name)) = pair[0].as_str().zip(pair[1].as_str()) {
            all.entry(mount.to_owned()).or_default().push(name.to_owned());
        }
    }
    Ok(all)
}

fn unfenced_claim(volume: &Value) -> Option<String> {
    let is_unfenced =
        mount_of(volume).is_some() && volume_link::is_exclusive(volume) && volume_link::of_volume(volume).is_none();
    let claim = ["namespace", "name"].map(|key| volume["spec"]["claimRef"][key].as_str().unwrap_or_default());
    (is_unfenced && volume["status"]["phase"] == "Bound").then(|| claim.join("/"))
}

/// The claims of the `ReadWriteOnce` volumes that an earlier release created without a fencing symlink.
pub(super) fn unfenced_claims(api: &Api) -> Result<Vec<String>, Note> {
    let claims = api.list_reduced(VOLUMES_API_PATH, |volume| json!(unfenced_claim(&volume)))?;
    Ok(claims.iter().filter_map(Value::as_str).map(str::to_owned).collect())
}

/// Creates the storage class, as the default unless a default exists.
pub(super) fn create_class(name: &str) -> Result<(), Error> {
    let api = api::admin_client().map_err(Error::Noted)?;
    retry_until(TIMEOUT, || {
        let is_default =
            |class: &Value| DEFAULT_CLASS_ANNOTATIONS.iter().any(|key| class["metadata"]["annotations"][key] == "true");
        let becomes_default = !api.list(CLASSES_PATH)?.iter().any(is_default);
        let metadata = json!({ "name": name, "labels": { MANAGED_BY[0]: MANAGED_BY[1] }, "annotations": { DEFAULT_CLASS_ANNOTATIONS[0]: becomes_default.to_string() } });
        let class = json!({ "metadata": metadata, "provisioner": PROVISIONER, "reclaimPolicy": "Retain" });
        api.request("POST", CLASSES_PATH, Some(("json", &class)), &[409]).map(drop)
    })
}

pub(super) fn remove_class(name: &str) -> Result<(), Error> {
    let api = api::admin_client().map_err(Error::Noted)?;
    retry_until(TIMEOUT, || api.request("DELETE", &format!("{CLASSES_PATH}/{name}"), None, &[404]).map(drop))
}

fn is_pending(claim: &Value) -> bool {
    let is_requested = PROVISIONER_ANNOTATIONS.iter().any(|key| claim["metadata"]["annotations"][key] == PROVISIONER);
    is_requested && claim["spec"]["volumeName"].is_null() && claim["metadata"]["deletionTimestamp"].is_null()
}

fn pending_claims(api: &Api) -> Result<Vec<Value>, Note> {
    let kept = api.list_reduced(CLAIMS_PATH, |claim| if is_pending(&claim) { claim } else { Value::Null })?;
    Ok(kept.into_iter().filter(Value::is_object).collect())
}

/// The field of a claim that an empty directory cannot satisfy.
fn unsupported(claim: &Value) -> Option<&'static str> {
    let block = (claim["spec"]["volumeMode"] == "Block").then_some("volumeMode: Block");
    block.or_else(|| ["dataSource", "dataSourceRef", "selector"].into_iter().find(|key| !claim["spec"][key].is_null()))
}

fn uid(claim: &Value) -> &str {
    claim["metadata"]["uid"].as_str().unwrap_or_default()
}

/// The name of a claim's directory. It includes the UID, so that a later claim of the same name gets a new directory.
fn directory(claim: &Value) -> String {
    let [namespace, name] = namespaced_name(claim);
    format!("{namespace}_{name:.120}_{}", uid(claim))
}

fn reference(claim: &Value) -> Value {
    let [namespace, name] = namespaced_name(claim);
    json!({ "apiVersion": "v1", "kind": "PersistentVolumeClaim", "namespace": namespace, "name": name, "uid": uid(claim) })
}

fn volume(claim: &Value, storage: &Path) -> Value {
    let mut annotations = json!({ PROVISIONED_BY: PROVISIONER });
    let path = if volume_link::is_exclusive(claim) {
        annotations[volume_link::STORAGE_MOUNT_ANNOTATION] = json!(storage);
        volume_link::volume_path(uid(claim), &directory(claim))
    } else {
        storage.join(VOLUMES).join(directory(claim))
    };
    let legacy_class = claim["metadata"]["annotations"].get("volume.beta.kubernetes.io/storage-class");
    let spec = json!({
        "claimRef": reference(claim), "storageClassName": legacy_class.unwrap_or(&claim["spec"]["storageClassName"]),
        "accessModes": claim["spec"]["accessModes"], "capacity": { "storage": claim["spec"]["resources"]["requests"]["storage"] },
        // With type `Directory`, a pod does not start on a node where the storage is not mounted.
        "hostPath": { "path": path, "type": "Directory" }, "persistentVolumeReclaimPolicy": "Retain",
    });
    json!({ "metadata": { "name": format!("pvc-{}", uid(claim)), "annotations": annotations }, "spec": spec })
}

/// Records an event for `kubectl describe`. Its name is fixed, so it is recorded only once.
fn record_event(api: &Api, claim: &Value, suffix: &str, message: &str) -> Result<(), Note> {
    let now = OffsetDateTime::now_utc().format(&Rfc3339).ok();
    let event = json!({
        "metadata": { "name": format!("{}.{suffix}", uid(claim)) }, "involvedObject": reference(claim), "type": "Warning",
        "reason": "ProvisioningFailed", "message": message, "source": { "component": PROVISIONER },
        "firstTimestamp": now, "lastTimestamp": now,
    });
    // A terminating namespace rejects events.
    api.request(
        "POST",
        &format!("/api/v1/namespaces/{}/events", namespaced_name(claim)[0]),
        Some(("json", &event)),
        &[403, 409],
    )
    .map(drop)
}

fn create_directory(path: &Path, mode: u32) -> Result<(), Error> {
    let created = match fs::create_dir(path) {
        Err(error)
            if error.kind() == io::ErrorKind::AlreadyExists && path.symlink_metadata().is_ok_and(|it| it.is_dir()) =>
        {
            Ok(())
        }
        created => created,
    };
    created
        .and_then(|()| fs::set_permissions(path, fs::Permissions::from_mode(mode)))
        .and_then(|()| fs::File::open(path)?.sync_all())
        .map_err(Error::file("cannot create", path))
}

fn provision(api: &Api, claim: &Value, storage: &Path) -> Result<(), Error> {
    let volumes_dir = storage.join(VOLUMES);
    let path = volumes_dir.join(directory(claim));
    // Any user in a pod may write. The parent directory's mode keeps the host's users out.
    create_directory(&volumes_dir, 0o700).and_then(|()| create_directory(&path, 0o777))?;
    let volume = volume(claim, storage);
    api.request("POST", VOLUMES_API_PATH, Some(("json", &volume)), &[409]).map(drop).map_err(Error::Noted)
}

/// Whether no claim has changed since the resource version `since`.
fn is_unchanged(api: &Api, since: &str) -> bool {
    let events = api.send("GET", &format!("{CLAIMS_PATH}?watch=1&timeoutSeconds=1&resourceVersion={since}"), None);
    events.is_ok_and(|(status, events)| status == 200 && events.is_empty())
}

/// The resource version at which no claim was pending, and when it was read.
pub(super) type IdleVersion = Option<(String, Instant)>;

/// One round of the node daemon on a control plane node.
pub(super) fn provision_pending(node: &Node, idle_version: &mut IdleVersion) -> Result<(), Error> {
    let Some(storage) = node.storage.as_ref().filter(|_| ControlPlaneRecord::load().is_some()) else { return Ok(()) };
    let api = api::admin_client().map_err(Error::Noted)?;
    // A snapshot restore reverts resource versions, so all claims are listed periodically.
    *idle_version =
        idle_version.take().filter(|(version, read_at)| read_at.elapsed() < TIMEOUT && is_unchanged(&api, version));
    if idle_version.is_some() {
        return Ok(());
    }
    lock::prepare(&api).map_err(Error::Noted)?;
    let list = api.get(&format!("{CLAIMS_PATH}?limit=1")).map_err(Error::Noted)?.unwrap_or_default();
    let current_version =
        list["metadata"]["resourceVersion"].as_str().map(|version| (version.to_owned(), Instant::now()));
    let (mut outcome, mut idle) = (Ok(()), true);
    for claim in pending_claims(&api).map_err(Error::Noted)? {
        if let Some(key) = unsupported(&claim) {
            let message =
                format!("shared storage volumes start as empty directories: create the claim without `{key}`");
            record_event(&api, &claim, "unsupported", &message).map_err(Error::Noted)?;
            continue;
        }
        idle = false;
        if !host_system::shared_mount::probe().ok {
            let message = format!("{} cannot write to the shared storage: see `quorate status`", node.name);
            record_event(&api, &claim, &format!("storage-{}", node.name), &message).map_err(Error::Noted)?;
            continue;
        }
        if PROVISIONING_LEASE.acquire(&api, &node.name).map_err(Error::Noted)?.is_some() {
            break;
        }
        let provisioned = provision(&api, &claim, Path::new(storage));
        outcome = outcome
            .and(provisioned.inspect_err(|error| drop(record_event(&api, &claim, "failed", &error.to_string()))));
    }
    *idle_version = current_version.filter(|_| idle);
    outcome
}

fn find_problem(api: &Api, class: &str) -> Result<Option<Note>, Note> {
    if !classes(api)?.0.contains_key(class) {
        return Ok(Some(Note::new("kubernetes-no-class").with("class", class)));
    }
    let created_at =
        |claim: &Value| OffsetDateTime::parse(claim["metadata"]["creationTimestamp"].as_str()?, &Rfc3339).ok();
    let is_overdue = |claim: &Value| {
        unsupported(claim).is_none() && created_at(claim).is_some_and(|at| at + TIMEOUT < OffsetDateTime::now_utc())
    };
    let claims: Vec<_> =
        pending_claims(api)?.into_iter().filter(is_overdue).map(|claim| namespaced_name(&claim).join("/")).collect();
    Ok((!claims.is_empty()).then(|| Note::new("kubernetes-unbound").with("claims", abbreviated_list(&claims))))
}

/// Fails if no API server responds. Passes with a warning if the class is missing or claims stay unbound.
pub(super) fn probe(class: &str) -> ProbeResult {
    let seen = api::admin(BALANCER, probes::PROBE_TIMEOUT).and_then(|api| find_problem(&api, class));
    seen.map_or_else(ProbeResult::failed, |note| ProbeResult { note, ..ProbeResult::passed() })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn claim(spec: &Value) -> Value {
        let (namespace, name, uid) = ("s".repeat(63), "n".repeat(253), "a".repeat(36));
        json!({ "metadata": { "namespace": namespace, "name": name, "uid": uid, "annotations": { PROVISIONER_ANNOTATIONS[1]: PROVISIONER } }, "spec": spec })
    }

    #[test]
    fn only_pending_claims_without_unsupported_fields_are_provisioned() {
        assert!(
            is_pending(&claim(&json!({})))
                && !is_pending(&claim(&json!({ "volumeName": "a" })))
                && !is_pending(&json!({}))
        );
        let specs =
            [json!({ "volumeMode": "Filesystem" }), json!({ "volumeMode": "Block" }), json!({ "dataSource": {} })];
        assert_eq!(specs.map(|spec| unsupported(&claim(&spec))), [None, Some("volumeMode: Block"), Some("dataSource")]);
    }

    #[test]
    fn only_quorate_volumes_report_a_storage_mount() {
        for (mode, gated) in [("ReadWriteOnce", true), ("ReadWriteOncePod", true), ("ReadWriteMany", false)] {
            let mut volume = volume(&claim(&json!({ "accessModes": [mode] })), Path::new("/srv/shared"));
            assert_eq!((mount_of(&volume), volume_link::of_volume(&volume).is_some()), (Some("/srv/shared"), gated));
            volume["metadata"]["annotations"] = json!({});
            assert_eq!(mount_of(&volume), None);
        }
    }

    #[test]
    fn only_bound_rwo_volumes_without_a_fencing_symlink_are_unfenced() {
        for (mode, is_legacy, phase, expected) in [
            ("ReadWriteOnce", true, "Bound", true),
            ("ReadWriteOnce", true, "Released", false),
            ("ReadWriteOnce", false, "Bound", false),
            ("ReadWriteMany", true, "Bound", false),
        ] {
            let claim = claim(&json!({ "accessModes": [mode] }));
            let mut volume = volume(&claim, Path::new("/shared"));
            volume["status"] = json!({ "phase": phase });
            if is_legacy {
                volume["spec"]["hostPath"]["path"] = json!("/shared/kube-volumes/a");
            }
            assert_eq!(
                unfenced_claim(&volume),
                expected.then(|| namespaced_name(&claim).join("/")),
                "{mode} {is_legacy} {phase}"
            );
        }
    }

    #[test]
    fn volume_directory_supports_the_longest_claim_name_and_rejects_symlinks() {
        let storage = tempfile::tempdir().unwrap();
        let (path, link) = (storage.path().join(directory(&claim(&json!({})))), storage.path().join("link"));
        create_directory(&path, 0o777).and_then(|()| create_directory(&path, 0o777)).unwrap();
        std::os::unix::fs::symlink(&path, &link).unwrap();
        assert!(create_directory(&link, 0o700).is_err());
        assert_eq!(path.metadata().unwrap().permissions().mode() & 0o777, 0o777);
    }
}
