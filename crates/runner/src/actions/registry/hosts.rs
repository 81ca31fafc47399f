//! The hosts of the bootstrap pair, and requests to them.

use std::time::Duration;

use model::{Cluster, Host};
use wire::Note;
use wire::registry::Uploads;

use crate::connection::call::{self, Call};
use crate::connection::fleet::comma_separated;
use crate::connection::link::Link;
use crate::{Error, Fleet};

pub(super) const QUERY_TIMEOUT: Duration = Duration::from_secs(20);
/// Timeout of requests whose duration grows with the content's size. The connection itself detects a lost host.
pub(super) const BULK_TIMEOUT: Duration = Duration::from_secs(86_400);

pub(super) async fn request<R>(link: &Link, call: Call<R>, limit: Duration) -> Result<R, Error> {
    link.call(call, limit).await.map_err(|note| Error::AtHost { host: link.host.clone(), note })
}

/// The hosts of the pair, the primary first.
///
/// # Errors
/// If the cluster has no bootstrap pair.
pub fn pair(cluster: &Cluster) -> Result<Vec<&Host>, Note> {
    Some(cluster.bootstrap_hosts()).filter(|pair| !pair.is_empty()).ok_or_else(|| Note::new("bootstrap-none"))
}

/// The host of the pair with this name.
///
/// # Errors
/// If there is no such host in the pair.
pub fn member<'c>(cluster: &'c Cluster, name: &str) -> Result<&'c Host, Note> {
    let pair = pair(cluster)?;
    let names = || comma_separated(pair.iter().map(|host| &host.name));
    let unknown = || Note::new("bootstrap-no-member").with("host", name).with("hosts", names());
    pair.iter().find(|host| host.name.as_str() == name).copied().ok_or_else(unknown)
}

/// Why a host is not connected.
pub(super) fn absence_reason(fleet: &Fleet, host: &Host) -> Note {
    let why = fleet.absent.get(&host.name).map(|note| note.inner("error").unwrap_or_else(|| note.clone()));
    why.unwrap_or_else(|| Note::new("ssh-closed"))
}

/// The images that clients have uploaded, merged from all hosts of the pair that answer.
///
/// # Errors
/// If no host answers.
pub async fn uploads(cluster: &Cluster, fleet: &Fleet) -> Result<Uploads, Error> {
    let (mut all, mut last_error) = (None::<Uploads>, Error::from(Note::new("bootstrap-nowhere")));
    for host in pair(cluster)? {
        let not_connected = || Error::AtHost { host: host.name.clone(), note: absence_reason(fleet, host) };
        match fleet.links.get(&host.name) {
            Some(link) => match request(link, call::registry_uploads(), BULK_TIMEOUT).await {
                Ok(host_uploads) => {
                    let all = all.get_or_insert_default();
                    all.0.extend(all.newer_in(&host_uploads).0);
                }
                Err(error) => last_error = error,
            },
            None => last_error = not_connected(),
        }
    }
    all.ok_or(last_error)
}
