//! Creates, lists and revokes kubeconfigs. Their keys are generated on this machine and never leave it.

use std::time::Duration;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use components::kubernetes::{authorities, endpoint, kubeconfig};
use model::{Cluster, HostName};
use pki::kubernetes::Subject;
use runner::Fleet;
use runner::connection::call;
use secret::Secret;
use time::OffsetDateTime;
use wire::Note;
use wire::kubernetes::{ADMINS, AccessGrant, AccessRequest};

use crate::cluster_file::ClusterFile;
use crate::failure::Failure;
use crate::session::Session;

const REQUEST_TIMEOUT: Duration = Duration::from_secs(60);

/// The permissions of a user kubeconfig.
#[derive(Clone, Debug)]
pub struct Access {
    pub user: String,
    /// A ClusterRole.
    pub role: String,
    /// `None`: all namespaces.
    pub namespace: Option<String>,
}

impl Access {
    /// A user name and its `quorate:` prefix must fit a certificate's common name. The other names become parts of API
    /// paths.
    fn validate(&self) -> Result<(), Note> {
        let names = [("user", &self.user, "._@-", 56), ("role", &self.role, ".:_-", 253)].into_iter();
        for (what, name, punctuation, max_length) in
            names.chain(self.namespace.iter().map(|name| ("namespace", name, "-", 63)))
        {
            let is_allowed = |c: char| c.is_ascii_alphanumeric() || punctuation.contains(c);
            if !name.starts_with(|c: char| c.is_ascii_alphanumeric())
                || name.len() > max_length
                || !name.chars().all(is_allowed)
            {
                return Err(Note::new("kubeconfig-name").with("what", what).with("name", name));
            }
        }
        Ok(())
    }
}

async fn connect(session: &Session, file: &ClusterFile) -> Result<Fleet, Failure> {
    if file.cluster.kubernetes.is_none() {
        return Err(Failure::input(Note::new("kubernetes-none")));
    }
    session.connect(file).await
}

/// Returns the kubeconfig and its certificate. The `quorate:` prefix avoids collisions with built-in and OIDC users.
async fn issue(
    cluster: &Cluster,
    fleet: &mut Fleet,
    user: &str,
    group: &str,
    days: i64,
) -> Result<(Secret, String), Failure> {
    let (secrets, user) = (runner::observe::health::stored_secrets(fleet).await?, format!("quorate:{user}"));
    let subject = Subject { days, ..Subject::client(&user, Some(group)) };
    let (issued, ca) = authorities::client(&secrets, subject, OffsetDateTime::now_utc()).map_err(Failure::failed)?;
    let data = [ca.as_str(), &issued.chain, issued.key.expose()].map(|pem| STANDARD.encode(pem));
    let text = kubeconfig(&cluster.name, &endpoint(cluster), &format!("{user}@{}", cluster.name), data);
    Ok((Secret::new(text), issued.chain))
}

/// Tries the reachable control plane nodes in turn.
async fn call_any(cluster: &Cluster, fleet: &Fleet, request: AccessRequest) -> Result<Vec<AccessGrant>, Failure> {
    let mut error = None;
    for link in cluster.control_plane_nodes().into_iter().filter_map(|host| fleet.links.get(&host.name)) {
        match link.call(call::access(request.clone()), REQUEST_TIMEOUT).await {
            Ok(grants) => return Ok(grants),
            Err(note) if note.code.starts_with("kubeconfig-") => return Err(Failure::input(note)),
            Err(note) => error = error.or(Some(note)),
        }
    }
    Err(Failure::failed(error.unwrap_or_else(|| Note::new("kubeconfig-no-control-plane"))))
}

/// An administrator kubeconfig. It writes nothing to Kubernetes, so it is available during an outage and independent of
/// snapshots, but cannot be revoked individually.
pub async fn admin(session: &Session, file: &ClusterFile, days: i64) -> Result<Secret, Failure> {
    let mut fleet = connect(session, file).await?;
    Ok(issue(&file.cluster, &mut fleet, &session.settings.operator, ADMINS, days).await?.0)
}

pub async fn create(
    session: &Session,
    file: &ClusterFile,
    access: Access,
    days: i64,
) -> Result<(AccessGrant, Secret), Failure> {
    access.validate().map_err(Failure::input)?;
    let (mut fleet, Access { user, role, namespace }) = (connect(session, file).await?, access);
    let (id, expires_ms) =
        (format!("{:016x}", rand::random::<u64>()), runner::observe::facts::now_ms() + days * wire::history::DAY_MS);
    let grant = AccessGrant { id, user, role, namespace, expires_ms };
    let (text, certificate) = issue(&file.cluster, &mut fleet, &grant.user, &grant.group(), days).await?;
    call_any(&file.cluster, &fleet, AccessRequest::Grant { grant: grant.clone(), certificate }).await?;
    Ok((grant, text))
}

/// The user kubeconfigs that are valid now.
pub async fn list(session: &Session, file: &ClusterFile) -> Result<Vec<AccessGrant>, Failure> {
    let mut grants = call_any(&file.cluster, &connect(session, file).await?, AccessRequest::List).await?;
    grants.sort_by(|a, b| (&a.user, a.expires_ms).cmp(&(&b.user, b.expires_ms)));
    Ok(grants)
}

pub async fn revoke(session: &Session, file: &ClusterFile, id: &str) -> Result<AccessGrant, Failure> {
    let fleet = connect(session, file).await?;
    let grant = call_any(&file.cluster, &fleet, AccessRequest::List).await?.into_iter().find(|grant| grant.id == id);
    let grant = grant.ok_or_else(|| Failure::input(Note::new("kubeconfig-unknown").with("id", id)))?;
    // Every control plane node records the revocation, and one node is enough to enforce it.
    let request = |name: &HostName| {
        let is_control_plane = file.cluster.control_plane_nodes().iter().any(|host| host.name == *name);
        is_control_plane.then(|| call::access(AccessRequest::Revoke { id: id.to_owned() }))
    };
    let answer = runner::connection::fleet::call_each(&fleet.links, REQUEST_TIMEOUT, request)
        .await
        .into_values()
        .reduce(Result::or);
    answer.unwrap_or_else(|| Err(Note::new("kubeconfig-no-control-plane"))).map(|_| grant).map_err(Failure::failed)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn invalid_user_role_and_namespace_names_are_rejected() {
        for (user, role, namespace, invalid) in [
            ("alice@example.com", "system:monitoring", Some("team-a"), ""),
            ("system:node:node1", "view", None, "user"),
            ("", "view", None, "user"),
            ("alice", "../roles", None, "role"),
            ("alice", "view", Some("a/b"), "namespace"),
        ] {
            let access =
                Access { user: user.to_owned(), role: role.to_owned(), namespace: namespace.map(str::to_owned) };
            assert_eq!(access.validate().err().map(|note| note.args["what"].clone()).unwrap_or_default(), invalid);
        }
    }
}
