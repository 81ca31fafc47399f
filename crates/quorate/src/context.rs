//! What every command that touches a cluster begins with: the file, this machine's directory for the cluster, the
//! operator's secrets, and the connections.

use std::collections::BTreeMap;
use std::io::{IsTerminal, Write};
use std::path::{Path, PathBuf};
use std::sync::{Arc, OnceLock};

use messages::Texts;
use model::{Cluster, HostName};
use runner::Fleet;
use runner::fleet::Connected;
use secret::Secret;
use ssh::{Limits, OnUnknownKey, Program, Target, Trust};
use wire::Note;

use crate::args::FileArgs;
use crate::failure::Failure;
use crate::login::{self, read_secret};
use crate::render::file::Refused;
use crate::{exit, files, render};

/// Which hosts a command needs to be let in by.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Who {
    /// It changes the cluster: nothing is done anywhere before the operator has looked at one that refuses.
    All,
    /// It can do without: it only looks, or the host is given up.
    Any,
}

/// A cluster file that was read and found right.
#[derive(Clone)]
pub struct Context {
    pub cluster: Cluster,
    pub text: String,
    /// Where this machine keeps what it knows of the cluster.
    pub directory: PathBuf,
    /// The hosts and what logs in to them: found once, for nobody wants to type a passphrase at every connection.
    targets: OnceLock<Vec<Target>>,
}

impl Context {
    /// Reads and checks the file.
    pub fn load(path: &Path, texts: &Texts) -> Result<Self, Failure> {
        let (cluster, text) = read(path, texts)?;
        let directory = state_home().join("quorate").join(&cluster.name);
        Ok(Self { cluster, text, directory, targets: OnceLock::new() })
    }

    /// The same cluster by another file; what logs in to the same hosts is not asked for again.
    pub fn with_file(self, cluster: Cluster, text: String, same_hosts: bool) -> Self {
        let targets = if same_hosts { self.targets } else { OnceLock::new() };
        Self { cluster, text, directory: self.directory, targets }
    }

    /// Connects to every host. Unknown host keys are shown and pinned after a yes.
    pub fn connect(
        &self,
        file: &FileArgs,
        limits: Limits,
        texts: &Texts,
    ) -> Result<(tokio::runtime::Runtime, Fleet), Failure> {
        self.connect_to(Who::All, file, limits, texts)
    }

    /// The same; `who` says what a host that refuses the login, or has another key than the pinned one, stands in the way of.
    pub fn connect_to(
        &self,
        who: Who,
        file: &FileArgs,
        limits: Limits,
        texts: &Texts,
    ) -> Result<(tokio::runtime::Runtime, Fleet), Failure> {
        let runtime = tokio::runtime::Builder::new_multi_thread()
            .enable_all()
            .build()
            .map_err(|e| Failure::plain(exit::FAILED, e.to_string()))?;
        let first = self.targets.get().is_none();
        let targets = match self.targets.get() {
            Some(targets) => targets,
            None => {
                let targets = login::targets(&self.cluster, &self.home(), &runtime, texts)?;
                self.targets.get_or_init(|| targets)
            }
        };
        let program = Program::current(&self.directory.join("program"))
            .map_err(|e| Failure::plain(exit::FAILED, e.to_string()))?;
        let policy = if file.accept_new_host_keys { OnUnknownKey::AcceptNew } else { OnUnknownKey::Refuse };
        let known = self.directory.join("known_hosts");
        // A bastion is seen before the hosts behind it, so there may be two questions.
        let mut asked = 0;
        loop {
            let trust = Arc::new(Trust::open(&known, policy).map_err(runner::Error::from)?);
            if first && asked == 0 {
                trust.remarks().iter().for_each(|note| render::warning(note, texts));
            }
            let connected =
                runtime.block_on(runner::fleet::connect(targets.clone(), Arc::clone(&trust), limits, &program));
            match connected {
                Connected::Fleet(fleet) => return Ok((runtime, fleet)),
                Connected::Refused(fleet, _) if who == Who::Any && !fleet.links.is_empty() => {
                    return Ok((runtime, fleet));
                }
                Connected::Refused(_, error) => return Err(error.into()),
                Connected::UnknownKeys(keys) if asked < 2 && std::io::stdin().is_terminal() => {
                    asked += 1;
                    eprintln!("{}", texts.plain("host-keys-new"));
                    for key in &keys {
                        eprintln!("  {:<16} {} {} {}", key.host, key.location(), key.algorithm, key.fingerprint);
                    }
                    if !ask_yes(&texts.plain("host-keys-question")) {
                        return Err(Failure::note(exit::USAGE, Note::new("host-keys-declined")));
                    }
                    trust.pin(&keys).map_err(runner::Error::from)?;
                }
                Connected::UnknownKeys(keys) => {
                    let listed: Vec<_> =
                        keys.iter().map(|k| format!("{} {} {}", k.host, k.algorithm, k.fingerprint)).collect();
                    let note = if self.was_taken_back() {
                        Note::new("cluster-taken-back").with("cluster", &self.cluster.name)
                    } else {
                        Note::new("host-keys-unknown")
                    };
                    return Err(Failure::note(exit::USAGE, note.with("keys", listed.join(", "))));
                }
            }
        }
    }

    /// One host and what logs in to it.
    pub fn target(&self, host: &HostName, runtime: &tokio::runtime::Runtime, texts: &Texts) -> Result<Target, Failure> {
        let mut cluster = self.cluster.clone();
        cluster.hosts.retain(|h| h.name == *host);
        let targets = login::targets(&cluster, &self.home(), runtime, texts)?;
        targets
            .into_iter()
            .next()
            .ok_or_else(|| Failure::note(exit::USAGE, Note::new("host-absent").with("host", host)))
    }

    /// Whether the cluster was applied from here and destroyed since: `destroy` leaves the runs, and forgets the hosts.
    fn was_taken_back(&self) -> bool {
        let there = |name| self.directory.join(name).exists();
        there("runs") && !there("known_hosts") && !there("memory.json")
    }

    /// Those of accounts and services that can be read here, and are no longer what the cluster keeps.
    pub fn changed_passwords(&self, kept: &BTreeMap<String, Secret>) -> Vec<String> {
        let logins =
            self.cluster.database.iter().flat_map(|d| d.logins()).map(|(user, source)| (user.to_owned(), source));
        let changed = |(name, source): (String, Option<_>)| {
            let given = read_secret(source?, &self.home()).ok()?;
            (*kept.get(&name)? != given).then_some(name)
        };
        logins.chain(self.cluster.service_secrets()).filter_map(changed).collect()
    }

    fn home(&self) -> PathBuf {
        home()
    }
}

/// Reads a cluster file; what is odd about it is printed here.
pub fn read(path: &Path, texts: &Texts) -> Result<(Cluster, String), Failure> {
    let text = files::cluster(path)?;
    match model::parse(&text) {
        Ok(mut cluster) => {
            cluster.doubts.extend(model::without_value(&text));
            render::file::warn(&cluster, texts);
            texts.name_services_of(&cluster);
            Ok((cluster, text))
        }
        Err(problems) => Err(Failure::file(Refused { path: path.to_owned(), text, problems })),
    }
}

/// The operator's home directory.
pub fn home() -> PathBuf {
    std::env::var_os("HOME").map_or_else(|| PathBuf::from("/root"), PathBuf::from)
}

/// Where this user's programs keep what they must remember.
pub fn state_home() -> PathBuf {
    std::env::var_os("XDG_STATE_HOME")
        .map(PathBuf::from)
        .filter(|p| p.is_absolute())
        .unwrap_or_else(|| home().join(".local/state"))
}

/// Asks at the terminal; anything but a yes is a no.
pub fn ask_yes(question: &str) -> bool {
    is_yes(&ask(question))
}

/// Whether an answer is a yes.
pub fn is_yes(answer: &str) -> bool {
    matches!(answer.trim().to_lowercase().as_str(), "y" | "yes" | "是")
}

/// Asks at the terminal for a line.
pub fn ask(question: &str) -> String {
    // What was typed before the question is no answer to it. Where nobody types, there is nothing to drop.
    let _ = rustix::termios::tcflush(std::io::stdin(), rustix::termios::QueueSelector::IFlush);
    eprint!("{question} ");
    let _ = std::io::stderr().flush();
    let mut line = String::new();
    let _ = std::io::stdin().read_line(&mut line);
    line.trim_end_matches(['\n', '\r']).to_owned()
}

/// Who runs this, for others who find the lock taken.
pub fn holder() -> String {
    format!("{} (pid {})", operator(), std::process::id())
}

/// Who is at work, such as `root@operator`.
pub fn operator() -> String {
    let user = std::env::var("USER").or_else(|_| std::env::var("LOGNAME")).unwrap_or_else(|_| "root".to_owned());
    let machine = std::fs::read_to_string("/proc/sys/kernel/hostname").unwrap_or_default();
    format!("{user}@{}", machine.trim())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_destroy_leaves_is_no_cluster_of_which_nothing_is_known() {
        let directory = tempfile::tempdir().unwrap();
        let text = model::preset(model::Preset::ThreeNode).to_owned();
        let cluster = model::parse(&text).unwrap();
        let context = Context { cluster, text, directory: directory.path().to_owned(), targets: OnceLock::new() };
        assert!(!context.was_taken_back(), "never applied from here");
        std::fs::create_dir(directory.path().join("runs")).unwrap();
        assert!(context.was_taken_back());
        std::fs::write(directory.path().join("known_hosts"), "").unwrap();
        assert!(!context.was_taken_back(), "applied again, and a host is new");
    }
}
