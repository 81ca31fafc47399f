//! Checks the steps that follow the removal of hosts, while those hosts still serve.

use messages::Texts;
use model::Host;
use planner::Plan;
use planner::leave::not_ended;
use runner::forecast::{after_removal, before_join};
use runner::renew::Renew;
use ssh::Limits;

use super::Leaving;
use crate::args::PlanArgs;
use crate::commands::apply::{self, Aim};
use crate::commands::plan;
use crate::failure::Failure;
use crate::files;
use crate::secret_sources::LocalSecrets;

impl Leaving {
    pub(super) fn plan_args(&self) -> PlanArgs {
        let run = &self.wish.run;
        let (from_generation, engines) = (run.from_generation, run.engines.clone());
        PlanArgs { from_generation, engines, ..plan::of_file(run.file.clone(), vec![]) }
    }

    /// If all hosts with the cluster state are replaced, their successors get it only when they join.
    pub(super) fn can_forecast(&self) -> bool {
        self.both.is_none()
            || self.facts.iter().any(|(host, facts)| !self.hosts.contains(host) && facts.state.is_some())
    }

    /// Checks the new file against the leaving hosts' state, as far as that is possible before their successors join.
    fn check_before_join(&self, leaving: &[Host], texts: &Texts) -> Result<(), Failure> {
        let states = self.facts.values().filter_map(|facts| facts.state.as_ref());
        let Some(state) = states.max_by_key(|state| state.version()) else { return Ok(()) };
        let (next, args) = (self.wish.next(), self.plan_args());
        let mut options = plan::options(&next, &args, Aim::default(), texts)?;
        options.passwords.extend(LocalSecrets::read(&next.cluster)?.complete_from(
            &next.cluster,
            Some(state),
            texts,
        )?);
        let (runtime, mut fleet) = next.connect(&args.file, Limits::default(), texts)?;
        let checked = runtime.block_on(before_join(&options, &mut fleet, leaving, state));
        checked.map_err(|error| Failure::of_run(error, &next.text, texts))
    }

    /// The deferred check: the successors have the cluster state now, and no host has been removed yet.
    pub(super) fn forecast_after_join(&self, texts: &Texts) -> Result<(), Failure> {
        let Err(failure) = self.forecast(texts) else { return Ok(()) };
        let Some(incomplete) = not_ended(&self.running.context.cluster).next() else { return Err(failure) };
        failure.print(texts);
        Err(Failure::note(failure.code, incomplete))
    }

    /// Returns the plan that brings the remaining and the new hosts to the new file, if it can be known yet.
    pub(super) fn forecast(&self, texts: &Texts) -> Result<Option<Plan>, Failure> {
        let Self { wish, hosts, facts, .. } = self;
        if let Some(note) = apply::later(&wish.after, texts) {
            return Err(note.into());
        }
        if wish.text != wish.saved.text {
            files::check_replaceable(&wish.run.file.file)?;
        }
        let leaving: Vec<_> =
            hosts.iter().filter_map(|host| self.running.context.cluster.host(host)).cloned().collect();
        if !self.can_forecast() {
            return self.check_before_join(&leaving, texts).map(|()| None);
        }
        let (next, args) = (wish.next(), self.plan_args());
        let check = |renew| {
            plan::dry_run(&next, &args, Aim { renew, ..Aim::default() }, texts, async |options, fleet| {
                after_removal(options, fleet, &leaving).await
            })
        };
        let (_, planned) = check(Renew::Nothing)?;
        // The CA rotation restarts more servers, which a host in maintenance may not allow.
        let in_maintenance = facts.values().any(|facts| !facts.maintenance.hosts.is_empty());
        if in_maintenance && !wish.keep_authorities && planned.absent.is_empty() {
            check(Renew::Authorities { outside: false, of_engines: false })?;
        }
        Ok(Some(planned))
    }
}
