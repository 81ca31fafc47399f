//! Acquires, renews and releases the run lock on a majority of the state hosts.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use model::HostName;
use wire::lock::LOCK_TTL_MS;
use wire::{Facts, LockGrant, LockRequest, Note, code};

use crate::connection::call;
use crate::connection::fleet::{call_each, comma_separated, successes};
use crate::connection::link::Link;
use crate::observe::facts::now_ms;

/// Fails with the reason unless a majority of the state hosts granted the lock.
pub fn require_majority(state_hosts: &[HostName], grants: &BTreeMap<HostName, LockGrant>) -> Result<(), Note> {
    let granted = state_hosts.iter().filter(|k| matches!(grants.get(k), Some(LockGrant::Granted))).count();
    if granted * 2 > state_hosts.len() {
        return Ok(());
    }
    let refusals = grants.iter().filter_map(|(host, grant)| match grant {
        LockGrant::Refused(holder) if holder.left_ms > 0 => Some((host, holder)),
        _ => None,
    });
    // A host may still list a run that died during a step there. Of several holders, the latest has the lock.
    let refusal = refusals.max_by_key(|(_, holder)| holder.token);
    Err(match refusal {
        Some((host, holder)) => Note::new(code::LOCK_HELD)
            .with("holder", &holder.holder)
            .with("since_ms", holder.since_ms)
            .with("left", (holder.left_ms + 999) / 1000)
            .with("host", host),
        None => {
            let missing = state_hosts.iter().filter(|k| !matches!(grants.get(*k), Some(LockGrant::Granted)));
            Note::new("lock-no-majority")
                .with("granted", granted)
                .with("keepers", state_hosts.len())
                .with("missing", comma_separated(missing))
        }
    })
}

/// Adds the root cause to an error of [`require_majority`].
pub fn explain(fleet: &crate::Fleet, refusal: Note) -> Note {
    if refusal.code == code::LOCK_HELD { refusal } else { fleet.add_connection_errors(refusal) }
}

/// Fails if too few hosts are connected to grant the lock.
pub fn require_reachable_majority(cluster: &model::Cluster, fleet: &crate::Fleet) -> Result<(), Note> {
    let best_case = fleet.links.keys().map(|host| (host.clone(), LockGrant::Granted)).collect();
    require_majority(&crate::state::revision::state_hosts(cluster), &best_case)
        .map_err(|note| fleet.add_connection_errors(note))
}

/// A fencing token above all that the hosts have seen. It is at least the current time in milliseconds, and so also
/// above the forgotten tokens of a cluster that was destroyed on these hosts.
pub fn next_token(facts: &BTreeMap<HostName, Facts>) -> u64 {
    let seen = facts.values().map(|f| f.token).max().unwrap_or(0);
    u64::try_from(now_ms()).unwrap_or(0).max(seen + 1)
}

/// Fails if this binary is too old for the cluster, or if another run holds the lock. Call it before every request for
/// the lock: a refused request still leaves its token on the hosts without a grant, and they would reject the holder's
/// remaining steps.
pub async fn require_free(
    state_hosts: &[HostName],
    links: &BTreeMap<HostName, Link>,
    facts: &BTreeMap<HostName, Facts>,
) -> Result<(), Note> {
    super::version::require_may_change(facts)?;
    if lock_held_error(state_hosts, facts).is_none() {
        return Ok(());
    }
    // The holder may have ended since the facts were collected.
    let current =
        call_each(links, Duration::from_secs(10), |host| state_hosts.contains(host).then(|| call::facts(vec![]))).await;
    lock_held_error(state_hosts, &successes(current)).map_or(Ok(()), Err)
}

fn lock_held_error(state_hosts: &[HostName], facts: &BTreeMap<HostName, Facts>) -> Option<Note> {
    let grant = |facts: &Facts| facts.lock.clone().map_or(LockGrant::Granted, LockGrant::Refused);
    let grants = facts.iter().map(|(host, facts)| (host.clone(), grant(facts))).collect();
    require_majority(state_hosts, &grants).err().filter(|note| note.code == code::LOCK_HELD)
}

/// Renews the lock until dropped. When a majority no longer grants it, `lost` is set and no new step may start.
pub struct Renewer {
    task: tokio::task::JoinHandle<()>,
    lost: Arc<AtomicBool>,
}

impl Renewer {
    pub fn start(mut links: BTreeMap<HostName, Link>, state_hosts: Vec<HostName>, token: u64) -> Self {
        // The other hosts store only the token, and have no grant that could expire.
        links.retain(|host, _| state_hosts.contains(host));
        let lost = Arc::new(AtomicBool::new(false));
        let flag = Arc::clone(&lost);
        let task = tokio::spawn(async move {
            let pause = Duration::from_millis(LOCK_TTL_MS / 4);
            loop {
                tokio::time::sleep(pause).await;
                let answers = call_each(&links, pause, |_| Some(call::lock(LockRequest::Renew { token }))).await;
                let grants = successes(answers);
                // One unresponsive host does not end the lock. The lock is lost when another run holds it, or when
                // fewer than a majority renew it.
                if require_majority(&state_hosts, &grants).is_err() {
                    flag.store(true, Ordering::SeqCst);
                    return;
                }
            }
        });
        Self { task, lost }
    }

    pub fn is_lost(&self) -> bool {
        self.lost.load(Ordering::SeqCst)
    }
}

impl Drop for Renewer {
    fn drop(&mut self) {
        self.task.abort();
    }
}

/// Releases a minority of grants, and only on the hosts that gave them: another run may have started with the same
/// token, and the hosts that refused this run may have granted the lock to that one.
pub async fn release_partial_grants(
    links: &BTreeMap<HostName, Link>,
    grants: &BTreeMap<HostName, LockGrant>,
    token: u64,
) {
    let has_granted = |host: &HostName| matches!(grants.get(host), Some(LockGrant::Granted));
    call_each(links, Duration::from_secs(5), |host| {
        has_granted(host).then(|| call::lock(LockRequest::Release { token }))
    })
    .await;
}

/// Sends the new holder's token to the hosts that refused it, so that they reject further changes from the previous
/// holder: a run that lost its majority, or died during a step.
pub async fn fence(links: &BTreeMap<HostName, Link>, grants: &BTreeMap<HostName, LockGrant>, token: u64) {
    let has_refused = |host: &HostName| matches!(grants.get(host), Some(LockGrant::Refused(_)));
    call_each(links, Duration::from_secs(5), |host| {
        has_refused(host).then(|| call::lock(LockRequest::Renew { token }))
    })
    .await;
}

/// The run lock of an operation that commits no cluster file, such as a drill or a switchover.
pub struct RunLockGuard {
    pub token: u64,
    links: BTreeMap<HostName, Link>,
    renewer: Renewer,
}

impl RunLockGuard {
    /// Takes the lock on a majority of the state hosts, and renews it until it is released or dropped.
    ///
    /// # Errors
    /// If another run holds the lock, or too few state hosts are reachable.
    pub async fn take(
        cluster: &model::Cluster,
        fleet: &crate::Fleet,
        facts: &BTreeMap<HostName, Facts>,
        holder: String,
        run: String,
    ) -> Result<Self, Note> {
        let (state_hosts, token, links) =
            (crate::state::revision::state_hosts(cluster), next_token(facts), fleet.links.clone());
        require_free(&state_hosts, &links, facts).await?;
        let control = |host: &HostName| state_hosts.contains(host);
        let acquire = |host: &HostName| {
            let (holder, run, control) = (holder.clone(), run.clone(), control(host));
            Some(call::lock(LockRequest::Acquire { token, holder, run, control }))
        };
        let grants = successes(call_each(&links, Duration::from_secs(10), acquire).await);
        if let Err(note) = require_majority(&state_hosts, &grants) {
            release_partial_grants(&links, &grants, token).await;
            return Err(explain(fleet, note));
        }
        fence(&links, &grants, token).await;
        let renewer = Renewer::start(links.clone(), state_hosts, token);
        Ok(Self { token, links, renewer })
    }

    /// Hands the renewer to a run, which checks the lock before each step. The caller must [`release`] the lock later.
    pub(crate) fn into_renewer(self) -> Renewer {
        self.renewer
    }

    /// Releases the lock on all hosts.
    pub async fn release(self) {
        drop(self.renewer);
        release(&self.links, self.token).await;
    }
}

/// Releases the lock on all hosts. On a host that misses the request, it expires.
pub async fn release(links: &BTreeMap<HostName, Link>, token: u64) {
    call_each(links, Duration::from_secs(5), |_| Some(call::lock(LockRequest::Release { token }))).await;
}

#[cfg(test)]
mod tests {
    use wire::LockHolder;

    use super::*;

    #[test]
    fn the_latest_of_several_lock_holders_is_reported() {
        let state_hosts: Vec<HostName> = ["node1", "node2", "node3"].map(HostName::from).into();
        let refused = |token, holder: &str| {
            let (run, since_ms, left_ms) = (holder.to_owned(), 0, 9000);
            LockGrant::Refused(LockHolder { token, holder: holder.to_owned(), run, since_ms, left_ms })
        };
        let grants = [refused(5, "died"), refused(8, "works"), refused(8, "works")];
        let note = require_majority(&state_hosts, &state_hosts.iter().cloned().zip(grants).collect()).unwrap_err();
        assert_eq!((note.code.as_str(), note.args["holder"].as_str()), ("lock-held", "works"));
    }

    #[test]
    fn a_missing_majority_is_reported_with_the_error_of_each_host() {
        let stalled = Note::new("host-silent");
        let refused = Note::new("host-unreachable").with_note("error", &Note::new("ssh-connection-refused"));
        let fleet = crate::Fleet {
            absent: [("node1".into(), stalled), ("node2".into(), refused)].into(),
            ..Default::default()
        };
        let note = require_reachable_majority(&model::parse(model::preset(model::Preset::ThreeNode)).unwrap(), &fleet)
            .unwrap_err();
        let causes: Vec<_> = note.causes().map(|cause| cause.to_string()).collect();
        assert_eq!(causes, ["host-silent host=node1", "ssh-connection-refused host=node2"]);
        assert_eq!(fleet.missing_state_error().code, "state-unreachable");
    }
}
