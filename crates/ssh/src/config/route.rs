//! Finds the routes that the SSH configuration offers for a host, and builds their targets.

use std::net::{IpAddr, Ipv4Addr};
use std::path::PathBuf;
use std::sync::{Arc, Mutex};

use wire::Note;

use super::policy::FailureHistory;
use super::query::Config;
use super::settings::{Hop, Omitted, Route, SSH_PORT, Settings, expand};
use crate::error::{Error, KeyFileReason, external_note};
use crate::keys::Identity;
use crate::target::{Auth, Routing, Sudo, Target};

/// A longer chain of jump hosts is treated as a loop.
pub const MAX_JUMPS: usize = 8;

/// Those of OpenSSH's default keys whose types are supported.
const DEFAULT_KEYS: [&str; 3] = ["~/.ssh/id_ed25519", "~/.ssh/id_ecdsa", "~/.ssh/id_rsa"];

/// The keys to offer to one server, in this order.
pub struct KeyRequest {
    pub loaded: Vec<Identity>,
    pub files: Vec<PathBuf>,
    /// Whether to offer the other keys in ssh-agent afterwards.
    pub with_agent: bool,
    pub may_prompt: bool,
}

/// Supplies keys, sudo passwords and name resolution from the operator's machine. The methods may block.
pub trait LocalMachine: Send + Sync {
    fn keys(&self, request: KeyRequest) -> Result<Vec<Identity>, Error>;

    /// How an account other than root becomes root on this host.
    fn sudo(&self, may_prompt: bool) -> Result<Sudo, Error>;

    fn resolve(&self, name: &str) -> Vec<IpAddr>;
}

/// Lets a target fall back to the operator's SSH configuration. Clones share their state.
#[derive(Clone)]
pub struct Fallback {
    pub(super) config: Arc<Config>,
    pub(super) omitted: Omitted,
    /// The host's name, and the address that it has in the cluster.
    name_and_address: (String, IpAddr),
    local: Arc<dyn LocalMachine>,
    pub(super) history: Arc<Mutex<FailureHistory>>,
}

impl std::fmt::Debug for Fallback {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "Fallback({})", self.config.path.display())
    }
}

/// The routes that the configuration has for one host.
#[derive(Default)]
pub(super) struct Candidates {
    /// From blocks that match this host in particular.
    pub specific: Vec<Route>,
    /// From blocks that match every host.
    pub common: Option<Route>,
    /// Ignored settings and errors in the file, to explain a failed connection.
    pub remarks: Vec<Note>,
    /// Unsupported sources of keys, to explain a failed login.
    pub key_remarks: Vec<Note>,
}

impl Target {
    /// Fails with the error of an unusable default key, unless the SSH configuration has settings for the host.
    pub async fn require_key(&self) -> Result<(), Error> {
        let Auth::Unavailable(error) = &self.auth else { return Ok(()) };
        let error = Error::clone(error);
        let Some(fallback) = &self.routing.fallback else { return Err(error) };
        let Candidates { specific, common, mut remarks, key_remarks } = fallback.candidates(self).await;
        if !specific.is_empty() || common.is_some() {
            return Ok(());
        }
        remarks.extend(key_remarks);
        // The SSH configuration may cover every host but this one, for example after a rename.
        if remarks.is_empty() {
            remarks.push(Note::new("ssh-config-no-settings").with("host", &self.host).with("address", self.address));
        }
        Err(fallback.annotate_error(self, error, remarks))
    }
}

impl Fallback {
    pub fn new(config: Arc<Config>, omitted: Omitted, member: (String, IpAddr), local: Arc<dyn LocalMachine>) -> Self {
        Self { config, omitted, name_and_address: member, local, history: Arc::default() }
    }

    pub(super) fn annotate_error(&self, target: &Target, error: Error, notes: Vec<Note>) -> Error {
        if notes.is_empty() {
            return error;
        }
        Error::WithSshConfig {
            host: target.host.clone(),
            source: Box::new(error),
            path: self.config.path.clone(),
            notes,
        }
    }

    /// The account, if the cluster file sets it.
    fn login<'t>(&self, target: &'t Target) -> Option<&'t str> {
        (!self.omitted.user).then_some(target.user.as_str())
    }

    pub(super) async fn route(&self, target: &Target, alias: &str) -> Option<Route> {
        let supplied = self.config.settings(alias, self.login(target)).await.ok()?.supplied(target, self.omitted);
        (!supplied.is_empty()).then(|| Route { alias: alias.to_owned(), supplied })
    }

    /// Looks up the host's address before its name, because `node1` may be an alias for another cluster's host.
    pub(super) async fn candidates(&self, target: &Target) -> Candidates {
        let (mut candidates, address) = (Candidates::default(), target.address.to_string());
        for alias in [address.clone(), target.host.clone()] {
            let settings = match self.config.settings(&alias, self.login(target)).await {
                Ok(settings) => settings,
                Err(error) => {
                    candidates.remarks.push(Note::new("ssh-config-unusable").with_note("error", &error));
                    break;
                }
            };
            let unsupported = [
                settings.has_identity_agent.then(|| Note::new("ssh-config-identity-agent")),
                settings.has_certificate_file.then(|| Note::new("ssh-config-certificate-file")),
            ];
            for note in unsupported.into_iter().flatten() {
                if !candidates.key_remarks.contains(&note) {
                    candidates.key_remarks.push(note);
                }
            }
            let is_specific = self.config.is_specific(&alias, self.login(target)).await;
            let overridden = settings.overridden(target, self.omitted);
            if is_specific && !overridden.is_empty() {
                candidates.remarks.push(Note::new("ssh-config-overridden").with("settings", overridden));
            }
            let route = Route { supplied: settings.supplied(target, self.omitted), alias };
            if route.is_cluster_file() {
                continue;
            }
            if is_specific {
                candidates.specific.push(route);
            } else if route.alias == address {
                candidates.common = Some(route);
            }
        }
        candidates.remarks.dedup();
        candidates
    }

    /// The address that the machine must have, if the route was found only by the host's name and sets `HostName`.
    pub(super) fn expected_address(&self, target: &Target, route: &Route) -> Option<IpAddr> {
        let (name, address) = &self.name_and_address;
        let is_redirected = route.supplied.hostname.is_some() && route.alias != target.address.to_string();
        is_redirected.then_some(if *name == target.host { *address } else { target.address })
    }

    pub(super) async fn target(&self, base: &Target, route: &Route, may_prompt: bool) -> Result<Target, Error> {
        let Route { alias, supplied } = route;
        if supplied.has_proxy_command {
            return Err(proxy_command_error(alias));
        }
        let mut target = Target { routing: Routing::default(), ..base.clone() };
        for (hop, settings) in self.hops(supplied.proxy_jump.clone()).await? {
            let user = match hop.user.or_else(|| settings.user.clone()) {
                Some(user) => user,
                None => self.config.local_user().await.map_err(Error::Input)?,
            };
            let mut jump = Target {
                host: hop.alias.clone(),
                address: Ipv4Addr::UNSPECIFIED.into(),
                port: hop.port.or(settings.port).unwrap_or(SSH_PORT),
                user,
                auth: Auth::Keys(Vec::new()),
                sudo: None,
                bastion: target.bastion.take(),
                routing: Routing::default(),
            };
            self.resolve_address(&mut jump, settings.hostname.as_deref().unwrap_or(&hop.alias)).await?;
            jump.auth = self.keys(&jump, &hop.alias, &settings, &base.auth, may_prompt).await?;
            target.bastion = Some(Box::new(jump));
        }
        if let Some(name) = &supplied.hostname {
            self.resolve_address(&mut target, name).await?;
        }
        target.port = supplied.port.unwrap_or(base.port);
        if let Some(user) = &supplied.user {
            target.user.clone_from(user);
            target.sudo = Some(self.blocking(move |local| local.sudo(may_prompt)).await?);
        }
        if self.omitted.key {
            target.auth = self.keys(&target, alias, supplied, &base.auth, may_prompt).await?;
        }
        Ok(target)
    }

    /// The jump hosts, nearest first. As with `ssh`, only the first of a list uses its own `ProxyJump`.
    pub(super) async fn hops(&self, mut list: Option<String>) -> Result<Vec<(Hop, Settings)>, Error> {
        let mut chain: Vec<(Hop, Settings)> = Vec::new();
        while let Some(text) = list {
            for hop in text.rsplit(',').map(Hop::parse) {
                if chain.len() == MAX_JUMPS {
                    return Err(Error::Input(Note::new("ssh-config-jump-loop").with("alias", &hop.alias)));
                }
                let settings = self.config.settings(&hop.alias, hop.user.as_deref()).await.map_err(Error::Input)?;
                chain.insert(0, (hop, settings));
            }
            list = chain.first().and_then(|(_, settings)| settings.proxy_jump.clone());
        }
        match chain.first() {
            Some((hop, settings)) if settings.has_proxy_command => Err(proxy_command_error(&hop.alias)),
            _ => Ok(chain),
        }
    }

    /// Resolves `name`, unless the target is behind a jump host, which resolves it itself.
    async fn resolve_address(&self, target: &mut Target, name: &str) -> Result<(), Error> {
        if let Ok(address) = name.parse() {
            target.address = address;
            return Ok(());
        }
        target.routing.hostname = Some(name.to_ascii_lowercase());
        if target.bastion.is_none() {
            let hostname = name.to_owned();
            let found = self.blocking(move |local| Ok(local.resolve(&hostname))).await?;
            target.address = found.into_iter().min_by_key(IpAddr::is_ipv6).ok_or_else(|| Error::Unreachable {
                host: target.host.clone(),
                address: target.endpoint(),
                reason: Note::new("ssh-name-unknown"),
            })?;
        }
        Ok(())
    }

    /// Without `IdentityFile`, the cluster file's keys are offered before OpenSSH's default ones. The cluster file's
    /// password is never offered.
    async fn keys(
        &self,
        server: &Target,
        alias: &str,
        settings: &Settings,
        file_auth: &Auth,
        may_prompt: bool,
    ) -> Result<Auth, Error> {
        let tokens = [
            ('%', "%".to_owned()),
            ('d', self.config.home.display().to_string()),
            ('h', server.hostname()),
            ('n', alias.to_owned()),
            ('p', server.port.to_string()),
            ('r', server.user.clone()),
            ('u', self.config.local_user().await.map_err(Error::Input)?),
        ];
        let is_default = settings.identity_files.is_empty();
        let files = if is_default { DEFAULT_KEYS.map(str::to_owned).to_vec() } else { settings.identity_files.clone() };
        let request = KeyRequest {
            loaded: match file_auth {
                Auth::Keys(keys) if is_default && !settings.identities_only => keys.clone(),
                _ => Vec::new(),
            },
            files: files.iter().map(|path| expand(path, &tokens, |name| std::env::var(name).ok()).into()).collect(),
            with_agent: !settings.identities_only,
            may_prompt,
        };
        match self.blocking(move |local| local.keys(request)).await {
            Err(Error::KeyFile { path, reason: KeyFileReason::Missing }) if !is_default => {
                Err(Error::KeyFile { path, reason: KeyFileReason::MissingIdentityFile })
            }
            keys => keys.map(Auth::Keys),
        }
    }

    async fn blocking<T: Send + 'static>(
        &self,
        work: impl FnOnce(&dyn LocalMachine) -> Result<T, Error> + Send + 'static,
    ) -> Result<T, Error> {
        let local = Arc::clone(&self.local);
        tokio::task::spawn_blocking(move || work(local.as_ref()))
            .await
            .map_err(|error| Error::Input(external_note(error)))?
    }
}

fn proxy_command_error(alias: &str) -> Error {
    Error::Input(Note::new("ssh-config-proxy-command").with("alias", alias))
}
