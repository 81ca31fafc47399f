//! The hosts of the bootstrap pair, and requests to them.

use std::time::Duration;

use model::{Cluster, Host};
use wire::Note;
use wire::registry::Uploads;

use crate::call::{self, Call};
use crate::fleet::comma_separated;
use crate::link::Link;
use crate::{Error, Fleet};

/// For an answer that needs little work.
pub(super) const LOOK: Duration = Duration::from_secs(20);
/// For what takes as long as the content is large; a host that is lost meanwhile is noticed by its connection.
pub(super) const LONG: Duration = Duration::from_secs(86_400);

pub(super) async fn ask<R>(link: &Link, call: Call<R>, limit: Duration) -> Result<R, Error> {
    link.call(call, limit).await.map_err(|note| Error::AtHost { host: link.host.clone(), note })
}

/// The hosts of the pair, the primary first.
///
/// # Errors
/// Where the cluster has none.
pub fn pair(cluster: &Cluster) -> Result<Vec<&Host>, Note> {
    Some(cluster.pair()).filter(|pair| !pair.is_empty()).ok_or_else(|| Note::new("bootstrap-none"))
}

/// One of them, by its name.
///
/// # Errors
/// Where it is none.
pub fn member<'c>(cluster: &'c Cluster, name: &str) -> Result<&'c Host, Note> {
    let pair = pair(cluster)?;
    let names = || comma_separated(pair.iter().map(|host| &host.name));
    let unknown = || Note::new("bootstrap-no-member").with("host", name).with("hosts", names());
    pair.iter().find(|host| host.name.as_str() == name).copied().ok_or_else(unknown)
}

/// Why a host is not connected.
pub(super) fn absent(fleet: &Fleet, host: &Host) -> Note {
    let why = fleet.absent.get(&host.name).map(|note| note.inner("error").unwrap_or_else(|| note.clone()));
    why.unwrap_or_else(|| Note::new("ssh-closed"))
}

/// What clients have uploaded, by all hosts of the pair that can tell.
///
/// # Errors
/// When none can.
pub async fn uploads(cluster: &Cluster, fleet: &Fleet) -> Result<Uploads, Error> {
    let (mut all, mut why) = (None::<Uploads>, Error::from(Note::new("bootstrap-nowhere")));
    for host in pair(cluster)? {
        let away = || Error::AtHost { host: host.name.clone(), note: absent(fleet, host) };
        match fleet.links.get(&host.name) {
            Some(link) => match ask(link, call::registry_uploads(), LONG).await {
                Ok(theirs) => {
                    let all = all.get_or_insert_default();
                    all.0.extend(all.news(&theirs).0);
                }
                Err(error) => why = error,
            },
            None => why = away(),
        }
    }
    all.ok_or(why)
}
