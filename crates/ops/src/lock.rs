//! The run lock, for workflows that move roles or change settings without a plan.

use std::time::Duration;

use model::Cluster;
use runner::Fleet;
use runner::lock::Held;
use wire::{Note, code};

use crate::failure::Failure;
use crate::preview::Level;
use crate::session::{Session, boxed};

/// A host that hangs must not delay the operation that moves its roles away.
const FACTS_LIMIT: Duration = Duration::from_secs(3);

/// The reaction to a lock that another run holds.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum IfLocked {
    #[default]
    Refuse,
    /// Refuse, and name the front end's option for [`Self::Proceed`].
    SuggestOverride,
    /// For an emergency during a run that is stuck. That run keeps its lock.
    Proceed,
}

impl Session {
    /// Runs `work` while no other run can start. `name` identifies the run on the hosts.
    ///
    /// Without a majority of the control hosts, `work` runs unlocked: no other run can get the lock either, and the
    /// operation may be part of the repair.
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
        mut fleet: Fleet,
        name: &'static str,
    ) -> Result<Option<Held>, Failure> {
        let facts = runner::observe::facts(cluster, &mut fleet, FACTS_LIMIT, |_| vec![]).await.facts;
        self.checkpoint()?;
        match Held::take(cluster, &fleet, &facts, self.settings.lock_holder(), runner::unique::name(name)).await {
            Ok(lock) => Ok(Some(lock)),
            Err(refusal) if refusal.code != code::LOCK_HELD => Ok(None),
            Err(refusal) => match self.if_locked {
                IfLocked::Refuse => Err(refusal.into()),
                IfLocked::SuggestOverride => Err(Failure::failed(Note::new("lock-override")).after(refusal.into())),
                IfLocked::Proceed => {
                    let holder = refusal.args.get("holder").map_or("-", String::as_str);
                    self.report(Level::Warning, Note::new("lock-ignored").with("holder", holder));
                    Ok(None)
                }
            },
        }
    }
}
