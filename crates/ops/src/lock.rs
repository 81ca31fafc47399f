//! Takes the cluster-wide run lock for workflows that move roles or change settings without a plan.

use std::collections::BTreeMap;
use std::time::Duration;

use model::{Cluster, HostName};
use runner::Fleet;
use runner::state::lock::{RunLockGuard, require_reachable_majority};
use wire::{Note, code};

use crate::failure::Failure;
use crate::preview::Level;
use crate::session::{IfLocked, Session, boxed};

/// A host that hangs must not delay the operation that moves its roles away.
const FACTS_TIMEOUT: Duration = Duration::from_secs(3);

impl Session {
    /// Runs `work` while no other run can start. `name` identifies the run on the hosts.
    ///
    /// If no majority of the control hosts is online, `work` runs unlocked with a warning: no other run can get the
    /// lock either, and the operation may be part of the repair.
    pub(crate) fn exclusively<T>(
        &self,
        cluster: &Cluster,
        fleet: Fleet,
        name: &'static str,
        work: impl Future<Output = Result<T, Failure>>,
    ) -> impl Future<Output = Result<T, Failure>> {
        let work = Box::pin(work);
        async move {
            let lock = boxed(|| self.take_lock(cluster, fleet, name)).await?;
            let outcome = work.await;
            if let Some(lock) = lock {
                lock.release().await;
            }
            outcome
        }
    }

    async fn take_lock(
        &self,
        cluster: &Cluster,
        fleet: Fleet,
        name: &'static str,
    ) -> Result<Option<RunLockGuard>, Failure> {
        let mut responsive = fleet.clone();
        let mut facts =
            runner::observe::facts::collect(cluster, &mut responsive, FACTS_TIMEOUT, |_| vec![]).await.facts;
        let needs_slow_hosts = require_reachable_majority(cluster, &responsive).is_err()
            && require_reachable_majority(cluster, &fleet).is_ok();
        if needs_slow_hosts && self.if_locked != IfLocked::Proceed {
            self.check_cancelled()?;
            let timeout = runner::observe::facts::FACTS_TIMEOUT;
            self.report(Level::Progress, Note::new("lock-waiting").with("seconds", timeout.as_secs()));
            responsive = fleet;
            facts = runner::observe::facts::collect(cluster, &mut responsive, timeout, |_| vec![]).await.facts;
        }
        self.check_cancelled()?;
        match RunLockGuard::take(cluster, &responsive, &facts, self.settings.lock_holder(), runner::unique::name(name))
            .await
        {
            Ok(lock) => Ok(Some(lock)),
            Err(refusal) => {
                self.report(Level::Warning, check_lock_bypass(cluster, &responsive.absent, refusal, self.if_locked)?);
                Ok(None)
            }
        }
    }
}

/// Returns a warning if the workflow may continue although it did not get the lock.
fn check_lock_bypass(
    cluster: &Cluster,
    absent: &BTreeMap<HostName, Note>,
    refusal: Note,
    if_locked: IfLocked,
) -> Result<Note, Failure> {
    let state_hosts = runner::state::revision::state_hosts(cluster);
    let online = state_hosts.iter().filter(|host| absent.get(*host).is_none_or(is_slow)).count();
    let is_held = refusal.code == code::LOCK_HELD;
    let argument = |name: &str| refusal.args.get(name).map_or("-", String::as_str);
    let (warning, hint) = if is_held {
        (Note::new("lock-ignored").with("holder", argument("holder")), Note::new("lock-override"))
    } else {
        (Note::new("lock-skipped").with("hosts", argument("missing")), Note::new("lock-override-slow"))
    };
    match if_locked {
        _ if refusal.code == wire::version::TOO_OLD => Err(refusal.into()),
        _ if !is_held && 2 * online <= state_hosts.len() => Ok(warning),
        IfLocked::Proceed => Ok(warning),
        IfLocked::Refuse => Err(refusal.into()),
        IfLocked::SuggestOverride => Err(Failure::failed(hint).caused_by(refusal.into())),
    }
}

/// Whether a host accepted the connection and then timed out. It may still grant the lock to another run.
fn is_slow(why: &Note) -> bool {
    why.code == code::HOST_UNRESPONSIVE
        || (why.code == code::SSH_TIMEOUT && why.args.get("phase").is_some_and(|phase| phase != "connect"))
        || why.inner("error").is_some_and(|inner| is_slow(&inner))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lock_bypass_warns_and_needs_an_offline_majority_or_an_override() {
        use IfLocked::{Proceed, Refuse, SuggestOverride};
        let cluster = model::parse(model::preset(model::Preset::ThreeNode)).unwrap();
        let timeout = |phase: &str| {
            Note::new(code::HOST_UNREACHABLE).with_note("error", &Note::new(code::SSH_TIMEOUT).with("phase", phase))
        };
        let (offline, slow_login, slow) = (timeout("connect"), timeout("login"), Note::new(code::HOST_UNRESPONSIVE));
        let (no_majority, held) = ("lock-no-majority", code::LOCK_HELD);
        for (reasons, refusal, if_locked, expected) in [
            (vec![&offline, &offline], no_majority, Refuse, Ok("lock-skipped")),
            (vec![&offline, &slow], no_majority, Refuse, Err(no_majority)),
            (vec![&slow_login, &slow_login], no_majority, SuggestOverride, Err("lock-override-slow")),
            (vec![&slow, &slow], no_majority, Proceed, Ok("lock-skipped")),
            (vec![], no_majority, Refuse, Err(no_majority)),
            (vec![&offline, &offline], held, SuggestOverride, Err("lock-override")),
            (vec![], held, Proceed, Ok("lock-ignored")),
        ] {
            let absent: BTreeMap<_, _> =
                cluster.hosts.iter().map(|host| host.name.clone()).zip(reasons.into_iter().cloned()).collect();
            let outcome = check_lock_bypass(&cluster, &absent, Note::new(refusal), if_locked);
            let codes = outcome.as_ref().map(|it| it.code.as_str()).map_err(|it| it.note().unwrap().code.as_str());
            assert_eq!(codes, expected, "{absent:?}");
        }
    }
}
