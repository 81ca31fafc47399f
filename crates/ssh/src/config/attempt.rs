//! Tries the routes to a host: the one that worked last, the cluster file's, then those of the SSH configuration.

use std::sync::{MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use wire::Note;

use super::addresses;
use super::policy::{Failure, FailureHistory, decisive_error, is_unreachable};
use super::route::Fallback;
use super::route_cache::CachedRoute;
use super::settings::Route;
use crate::connect::Connector;
use crate::error::Error;
use crate::session::Session;
use crate::target::Target;

/// An unreachable host is retried every few seconds, and tools such as fail2ban count each refused login.
const REFUSED_LOGIN_COOLDOWN: Duration = Duration::from_secs(300);

impl Connector {
    /// Connects and logs in, with the operator's SSH configuration if the target needs it.
    pub async fn connect(&self, target: &Target) -> Result<Session, Error> {
        self.try_routes(target, &|session| std::future::ready(Ok(session)), false).await
    }

    /// Like [`Self::connect`], but a route succeeds only if `start` does. That route is then tried first in the future.
    pub async fn connect_and<T, F>(&self, target: &Target, start: impl Fn(Session) -> F + Sync) -> Result<T, Error>
    where
        F: Future<Output = Result<T, Error>>,
    {
        self.try_routes(target, &start, true).await
    }

    async fn try_routes<T, F, S>(&self, target: &Target, start: &S, records_route: bool) -> Result<T, Error>
    where
        F: Future<Output = Result<T, Error>>,
        S: Fn(Session) -> F + Sync,
    {
        let Some(fallback) = &target.routing.fallback else {
            return start(self.connect_without_fallback(target).await?).await;
        };
        let failures = history(fallback).suspended.remove(&target.socket()).unwrap_or_default();
        let is_pinned = self.trust().has_key_for(target);
        let attempt = Attempt { connector: self, fallback, target, failures, is_pinned, records_route, is_down: false };
        Box::pin(attempt.run(start)).await
    }
}

fn history(fallback: &Fallback) -> MutexGuard<'_, FailureHistory> {
    fallback.history.lock().unwrap_or_else(PoisonError::into_inner)
}

struct Attempt<'a> {
    connector: &'a Connector,
    fallback: &'a Fallback,
    target: &'a Target,
    failures: Vec<Failure>,
    is_pinned: bool,
    records_route: bool,
    /// The cluster file's settings have reached this host before, but now it does not respond. That is normally an
    /// outage, so the operator is not prompted, `Host *` is not applied, and any other route must lead to the pinned
    /// key.
    is_down: bool,
}

impl Attempt<'_> {
    async fn run<T, F, S>(mut self, start: &S) -> Result<T, Error>
    where
        F: Future<Output = Result<T, Error>>,
        S: Fn(Session) -> F + Sync,
    {
        let mut routes = Vec::new();
        if let Some(CachedRoute::Alias(alias)) = self.connector.trust().routes.get(self.target.socket()) {
            routes.extend(self.fallback.route(self.target, &alias).await);
        }
        routes.push(Route::default());
        if let Some(outcome) = self.try_each(routes, start).await {
            return outcome;
        }

        let memory = &self.connector.trust().routes;
        if self.failures.iter().any(|failure| failure.route.is_cluster_file() && is_unreachable(&failure.error)) {
            self.is_down = self.is_pinned && !memory.relies_on_config(self.target.socket());
        }
        let candidates = self.fallback.candidates(self.target).await;
        let (mut routes, mut remarks) = (candidates.specific, candidates.remarks);
        match candidates.common {
            Some(route) if !self.is_down => routes.push(route),
            Some(route) if !self.is_ruled_out(&route) && routes.is_empty() => {
                remarks.push(Note::new("ssh-config-skipped").with("settings", &route.supplied));
            }
            _ => {}
        }
        // A fallback route may pin a key. That key must not later count as proof that the cluster file's route worked.
        if !self.is_pinned && !routes.is_empty() && memory.get(self.target.socket()).is_none() {
            self.cache_route(Some(CachedRoute::Unproven));
        }
        match self.try_each(routes, start).await {
            Some(outcome) => outcome,
            None => {
                if !self.failures.iter().all(|failure| is_unreachable(&failure.error)) {
                    remarks.extend(candidates.key_remarks);
                }
                Err(self.error(remarks))
            }
        }
    }

    /// `None` if all `routes` have failed and other routes may be tried.
    async fn try_each<T, F, S>(&mut self, routes: Vec<Route>, start: &S) -> Option<Result<T, Error>>
    where
        F: Future<Output = Result<T, Error>>,
        S: Fn(Session) -> F + Sync,
    {
        for route in routes {
            if self.is_ruled_out(&route) {
                continue;
            }
            if let Some(failure) = self.recent_refusal(&route) {
                self.failures.push(failure);
                continue;
            }
            let outcome = match self.log_in(&route).await {
                Ok(session) => start(session).await,
                Err(error) => Err(error),
            };
            let failure = match outcome {
                Ok(started) => {
                    self.cache_route((!route.is_cluster_file()).then_some(CachedRoute::Alias(route.alias)));
                    return Some(Ok(started));
                }
                Err(error) => Failure { route, error },
            };
            if failure.error.unknown_host_key().is_some() && self.reports_unknown_key(&failure.error) {
                history(self.fallback).suspended.insert(self.target.socket(), std::mem::take(&mut self.failures));
                return Some(Err(failure.error));
            }
            let allows_another = failure.allows_another_route();
            if allows_another && !self.failures.is_empty() && !is_unreachable(&failure.error) {
                history(self.fallback).refused.push((self.target.socket(), Instant::now(), failure.clone()));
            }
            self.failures.push(failure);
            if !allows_another {
                return Some(Err(self.error(Vec::new())));
            }
        }
        None
    }

    async fn log_in(&self, route: &Route) -> Result<Session, Error> {
        if route.is_cluster_file() {
            return self.connector.connect_without_fallback(self.target).await;
        }
        let mut target = self.fallback.target(self.target, route, !self.is_down).await?;
        target.routing.same_key_as = self.is_down.then(|| self.target.socket());
        let session = self.connector.connect_without_fallback(&target).await?;
        if let Some(address) = self.fallback.expected_address(self.target, route) {
            addresses::require_address(&session, address).await?;
        }
        Ok(session)
    }

    /// Whether to report an unknown host key. An unconfirmed key stops the whole command, which an unreachable host
    /// must not cause.
    ///
    /// The exception is a known host that has moved: the caller must learn that its new address presents another key.
    fn reports_unknown_key(&self, error: &Error) -> bool {
        let trust = self.connector.trust();
        let has_moved = !self.is_pinned && !trust.has_route_for(self.target) && trust.knows_host(&self.target.host);
        let is_absent = self.failures.first().is_some_and(|failure| failure.error.is_offline());
        !self.is_down && (!is_absent || trust.may_prompt() || (has_moved && matches!(error, Error::UnknownHostKey(_))))
    }

    fn is_ruled_out(&self, route: &Route) -> bool {
        self.failures.iter().any(|failure| failure.rules_out(route))
    }

    fn recent_refusal(&self, route: &Route) -> Option<Failure> {
        let mut history = history(self.fallback);
        history.refused.retain(|(_, at, _)| at.elapsed() < REFUSED_LOGIN_COOLDOWN);
        let mut refused = history.refused.iter().filter(|(socket, ..)| *socket == self.target.socket());
        let found = refused.find(|(.., failure)| failure.route == *route).map(|(.., failure)| failure.clone());
        found.filter(|_| !self.failures.is_empty())
    }

    fn cache_route(&self, route: Option<CachedRoute>) {
        if self.records_route {
            self.connector.trust().routes.set(self.target.socket(), route);
        }
    }

    fn error(&self, remarks: Vec<Note>) -> Error {
        let (error, mut notes) = decisive_error(&self.failures).unwrap_or_else(|| {
            // The cluster file's route is always tried.
            (Error::Lost { host: self.target.host.clone(), reason: Note::new("ssh-closed") }, Vec::new())
        });
        notes.extend(remarks);
        self.fallback.annotate_error(self.target, error, notes)
    }
}
