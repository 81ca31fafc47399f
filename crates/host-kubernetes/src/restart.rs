//! Recreates the pods that read a CA or token before its rotation: a few per controller at a time, respecting
//! disruption budgets. The list is stored in Kubernetes, so any control plane node can resume an interrupted restart.

use std::fs::File;
use std::time::{Duration, Instant};

use host_system::Error;
use net::kubernetes::Api;
use serde_json::Value;
use wire::kubernetes::Work;
use wire::registry::abbreviated_list;
use wire::{Note, code};

use super::api::name;
use super::drain::{API_WAIT, evict_pod};
use super::outdated_pods::{Outdated, pods, runs_to_completion};
use super::tokens::TokenRollout;
use super::{api, etcd_secret, retry_until, state_file};

/// How long to wait until the next pod can be evicted.
const PROGRESS: Duration = Duration::from_secs(300);
/// How long one step evicts, which leaves time for the last pod before the step's timeout. The next pass continues.
const STEP: Duration = Duration::from_secs(600);
/// Between two lists of all pods.
const PAUSE: Duration = Duration::from_secs(2);

fn named(pods: &[&Value]) -> String {
    abbreviated_list(&pods.iter().map(|pod| name(pod).join("/")).collect::<Vec<_>>())
}

enum Progress {
    Evicted,
    Done,
    /// Waiting would not help.
    Stuck(Note),
}

fn advance(api: &Api, outdated: &Outdated) -> Result<Progress, Note> {
    std::thread::sleep(PAUSE);
    let pods = pods(api)?;
    let round = outdated.round(&pods, |controller| controller.wants(api))?;
    // A refused eviction, as for a pod with two budgets, does not block the others.
    let gone: Vec<_> = round.evict.iter().map(|pod| evict_pod(api, pod)).collect();
    if gone.contains(&Ok(true)) {
        return Ok(Progress::Evicted);
    }
    if !round.awaited.is_empty() {
        return Err(Note::new("kubernetes-restart-unready").with("controllers", abbreviated_list(&round.awaited)));
    }
    if !round.evict.is_empty() {
        gone.into_iter().try_for_each(|gone| gone.map(drop))?;
        return Err(Note::new("kubernetes-restart-budget").with("pods", named(&round.evict)));
    }
    let kept = || Note::new("kubernetes-restart-kept").with("pods", named(&round.kept));
    match &round.kept[..] {
        [] => Ok(Progress::Done),
        all if all.iter().all(|pod| runs_to_completion(pod)) => Err(kept()),
        _ => Ok(Progress::Stuck(kept())),
    }
}

pub(super) fn outdated() -> Result<(), Error> {
    // The step of a killed run may still be running.
    let path = state_file("restart.lock");
    let _lock =
        File::create(&path).and_then(|file| file.lock().map(|()| file)).map_err(Error::file("cannot lock", path))?;
    let (api, begun) = (api::admin_client().map_err(Error::Noted)?, Instant::now());
    let (secret, mut told) = retry_until(API_WAIT, || Ok((etcd_secret::read(&api)?, TokenRollout::read(&api)?)))?;
    let (of_secret, of_api) =
        (secret.as_ref().and_then(etcd_secret::outdated), told.as_mut().and_then(|told| told.outdated.take()));
    // Together, so that a pod on both lists restarts once.
    let Some(all) = of_secret.iter().chain(&of_api).cloned().reduce(Outdated::and) else { return Ok(()) };
    loop {
        match retry_until(PROGRESS, || advance(&api, &all))? {
            Progress::Evicted if begun.elapsed() < STEP => {}
            Progress::Evicted => {
                let late = Note::new(code::STEP_TIMEOUT).with("seconds", STEP.as_secs());
                return Err(Error::Noted(late.with("doing", Work::RestartPods.key())));
            }
            Progress::Done => break,
            Progress::Stuck(why) => return Err(Error::Noted(why)),
        }
    }
    retry_until(API_WAIT, || {
        of_secret.iter().try_for_each(|_| etcd_secret::restarted(&api))?;
        told.iter().try_for_each(|told| told.write(&api))
    })
}
