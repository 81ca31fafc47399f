//! Recreates the pods that loaded a CA or token before its rotation: a few per controller at a time, respecting
//! disruption budgets. The list of pods is stored in Kubernetes, so any control plane node can resume an interrupted
//! restart.

use std::fs::File;
use std::time::{Duration, Instant};

use host_system::Error;
use net::kubernetes::Api;
use serde_json::Value;
use wire::kubernetes::NodeOperation;
use wire::registry::abbreviated_list;
use wire::{Note, code};

use super::api::namespaced_name;
use super::drain::{API_TIMEOUT, evict_pod};
use super::outdated_pods::{OutdatedPods, pods, runs_to_completion};
use super::tokens::TokenRollout;
use super::{api, etcd_secret, retry_until, state_file};

/// The longest wait for the next eviction to become possible.
const PROGRESS_TIMEOUT: Duration = Duration::from_secs(300);
/// How long one step evicts pods. Leaves time for the last pod before the step's timeout; the next `apply` continues.
const MAX_STEP_DURATION: Duration = Duration::from_secs(600);
const POLL_INTERVAL: Duration = Duration::from_secs(2);

fn pod_names(pods: &[&Value]) -> String {
    abbreviated_list(&pods.iter().map(|pod| namespaced_name(pod).join("/")).collect::<Vec<_>>())
}

enum Progress {
    Evicted,
    Done,
    /// Waiting would not help.
    Stuck(Note),
}

fn advance(api: &Api, outdated: &OutdatedPods) -> Result<Progress, Note> {
    std::thread::sleep(POLL_INTERVAL);
    let pods = pods(api)?;
    let round = outdated.round(&pods, |controller| controller.desired_replicas(api))?;
    // A refused eviction, as for a pod with two budgets, does not block the others.
    let evicted: Vec<_> = round.evict.iter().map(|pod| evict_pod(api, pod)).collect();
    if evicted.contains(&Ok(true)) {
        return Ok(Progress::Evicted);
    }
    if !round.awaited.is_empty() {
        return Err(Note::new("kubernetes-restart-unready").with("controllers", abbreviated_list(&round.awaited)));
    }
    if !round.evict.is_empty() {
        evicted.into_iter().try_for_each(|evicted| evicted.map(drop))?;
        return Err(Note::new("kubernetes-restart-budget").with("pods", pod_names(&round.evict)));
    }
    let unevictable = || Note::new("kubernetes-restart-kept").with("pods", pod_names(&round.unevictable));
    match &round.unevictable[..] {
        [] => Ok(Progress::Done),
        all if all.iter().all(|pod| runs_to_completion(pod)) => Err(unevictable()),
        _ => Ok(Progress::Stuck(unevictable())),
    }
}

pub(super) fn restart_outdated() -> Result<(), Error> {
    // The step of a killed run may still be running.
    let path = state_file("restart.lock");
    let _lock =
        File::create(&path).and_then(|file| file.lock().map(|()| file)).map_err(Error::file("cannot lock", path))?;
    let (api, started) = (api::admin_client().map_err(Error::Noted)?, Instant::now());
    let (secret, mut rollout) = retry_until(API_TIMEOUT, || Ok((etcd_secret::read(&api)?, TokenRollout::read(&api)?)))?;
    let (etcd_clients, api_clients) =
        (secret.as_ref().and_then(etcd_secret::outdated), rollout.as_mut().and_then(|rollout| rollout.outdated.take()));
    // Merge the lists, so that a pod on both restarts only once.
    let Some(all) = etcd_clients.iter().chain(&api_clients).cloned().reduce(OutdatedPods::merge) else { return Ok(()) };
    loop {
        match retry_until(PROGRESS_TIMEOUT, || advance(&api, &all))? {
            Progress::Evicted if started.elapsed() < MAX_STEP_DURATION => {}
            Progress::Evicted => {
                let timed_out = Note::new(code::STEP_TIMEOUT).with("seconds", MAX_STEP_DURATION.as_secs());
                return Err(Error::Noted(timed_out.with("doing", NodeOperation::RestartPods.key())));
            }
            Progress::Done => break,
            Progress::Stuck(why) => return Err(Error::Noted(why)),
        }
    }
    retry_until(API_TIMEOUT, || {
        etcd_clients.iter().try_for_each(|_| etcd_secret::clear_outdated(&api))?;
        rollout.iter().try_for_each(|rollout| rollout.write(&api))
    })
}
