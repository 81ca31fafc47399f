//! Evaluates the operator's SSH configuration with `ssh -G`, which prints the settings for a name without connecting.
//!
//! Only OpenSSH's parser agrees with the operator's `ssh` in every case. The `russh-config` crate has no `Include`.
//! `ssh2-config` adds the settings of a `Match` block to the preceding `Host`, and rejects valid values such as
//! `AddKeysToAgent confirm`.

use std::collections::HashMap;
use std::io::{ErrorKind, Write};
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};
use std::process::Stdio;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

use tempfile::NamedTempFile;
use tokio::process::Command;
use tokio::sync::{OnceCell, Semaphore};
use wire::Note;
use wire::text::printable;

use super::settings::Settings;
use crate::channel::with_timeout;
use crate::error::external_note;

/// `Match exec` and `CanonicalizeHostname` can block.
const QUERY_TIMEOUT: Duration = Duration::from_secs(20);
/// A long-running web console notices an edited SSH configuration after this time.
const CACHE_TTL: Duration = Duration::from_secs(60);
const MAX_PARALLEL_QUERIES: usize = 8;
/// Only patterns such as `Host *` match this name.
const ANY_HOST: &str = "quorate-any-host.invalid";
const UNSET: &str = "quorate-unset";

/// A name, and the account that is passed with `-l`.
type Destination = (String, Option<String>);
type CachedSettings = Arc<OnceCell<Result<Settings, Note>>>;

/// The operator's SSH configuration. Nothing is read until a host needs it.
pub struct Config {
    pub(super) home: PathBuf,
    pub(super) path: PathBuf,
    defaults: OnceCell<Result<Settings, Note>>,
    cache: Mutex<HashMap<Destination, (Instant, CachedSettings)>>,
    processes: Semaphore,
}

impl Config {
    /// `None` if the operator has no `~/.ssh/config`.
    pub fn find(home: &Path) -> Option<Self> {
        let path = home.join(".ssh/config");
        path.is_file().then(|| Self {
            home: home.to_owned(),
            path,
            defaults: OnceCell::new(),
            cache: Mutex::default(),
            processes: Semaphore::new(MAX_PARALLEL_QUERIES),
        })
    }

    /// The settings for a name that differ from OpenSSH's defaults.
    ///
    /// `login` is an account that was chosen elsewhere, for `Match user`. The result still has the file's own `User`.
    pub(super) async fn settings(&self, alias: &str, login: Option<&str>) -> Result<Settings, Note> {
        let mut settings = self.cached(alias, None).await?;
        if login.is_some() {
            settings = Settings { user: settings.user, ..self.cached(alias, login).await? };
        }
        Ok(settings.expand_jumps(alias, &self.local_user().await?))
    }

    async fn cached(&self, alias: &str, login: Option<&str>) -> Result<Settings, Note> {
        let destination = (alias.to_owned(), login.map(str::to_owned));
        let cell = {
            let mut cache = self.cache.lock().unwrap_or_else(PoisonError::into_inner);
            cache.retain(|_, (queried_at, _)| queried_at.elapsed() < CACHE_TTL);
            Arc::clone(&cache.entry(destination).or_insert_with(|| (Instant::now(), CachedSettings::default())).1)
        };
        cell.get_or_init(|| self.evaluate(alias, login)).await.clone()
    }

    /// Whether the configuration has settings for this name beyond those for every host.
    pub(super) async fn is_specific(&self, alias: &str, login: Option<&str>) -> bool {
        let (Ok(own), Ok(mut common)) = (self.settings(alias, login).await, self.settings(ANY_HOST, login).await)
        else {
            return false;
        };
        common.hostname = common.hostname.map(|name| name.replace(ANY_HOST, alias));
        common.proxy_jump = common.proxy_jump.map(|jumps| jumps.replace(ANY_HOST, alias));
        own != common
    }

    /// The account on this machine, which is OpenSSH's default for a jump host.
    pub(super) async fn local_user(&self) -> Result<String, Note> {
        Ok(self.defaults().await?.user.unwrap_or_default())
    }

    async fn defaults(&self) -> Result<Settings, Note> {
        self.defaults.get_or_init(|| self.run(Path::new("/dev/null"), ANY_HOST, None)).await.clone()
    }

    async fn evaluate(&self, alias: &str, login: Option<&str>) -> Result<Settings, Note> {
        let defaults = self.defaults().await?;
        let (text, was_converted) = self.read(defaults.user.as_deref().unwrap_or_default())?;
        let mut settings = if was_converted {
            self.run_on_copy(&text, alias, login).await?
        } else {
            self.run(&self.path, alias, login).await?
        };
        if settings.identity_files == defaults.identity_files {
            settings.identity_files.clear();
        }
        // `ssh -G` prints the local account if `User` is unset. To detect that, append a marker: the first value wins.
        if login.is_none() && settings.user == defaults.user {
            // OpenSSH knows `final` only since 8.0.
            let last_block = if has_final_pass(&text) { "Match final all" } else { "Host *" };
            let marked = [text, format!("\n{last_block}\nUser {UNSET}\n").into_bytes()].concat();
            if self.run_on_copy(&marked, alias, None).await?.user.as_deref() == Some(UNSET) {
                settings.user = None;
            }
        }
        Ok(settings)
    }

    /// The file in a form that OpenSSH accepts, and whether that required a conversion, such as removing a byte order
    /// mark.
    fn read(&self, local_user: &str) -> Result<(Vec<u8>, bool), Note> {
        // The file can run commands, and `ssh` skips its permission check for a file that is passed with -F.
        let file = self.path.metadata().map_err(external_note)?;
        let groups = std::fs::read_to_string("/etc/group").unwrap_or_default();
        let user = (local_user, rustix::process::getuid().as_raw());
        if others_can_modify((file.uid(), file.gid(), file.mode()), user, &groups) {
            return Err(Note::new("ssh-config-writable").with("path", self.path.display()));
        }
        let bytes = std::fs::read(&self.path).map_err(external_note)?;
        // OpenSSH accepts comments in any legacy encoding.
        let text = textfile::decode(&bytes).map_or_else(|_| bytes.clone(), String::into_bytes);
        let was_converted = text != bytes;
        Ok((text, was_converted))
    }

    /// Uses a temporary file, not a pipe: for `Match final` and `CanonicalizeHostname`, `ssh` reads the file twice.
    async fn run_on_copy(&self, text: &[u8], alias: &str, login: Option<&str>) -> Result<Settings, Note> {
        let mut copy = NamedTempFile::new().map_err(external_note)?;
        copy.write_all(text).map_err(external_note)?;
        let path = copy.into_temp_path();
        self.run(&path, alias, login).await
    }

    async fn run(&self, file: &Path, alias: &str, login: Option<&str>) -> Result<Settings, Note> {
        let _permit = self.processes.acquire().await;
        let mut command = Command::new("ssh");
        command.args(login.into_iter().flat_map(|user| ["-l", user]));
        command.args(["-G", "-T", "-F"]).arg(file).args(["--", alias]).env("HOME", &self.home).kill_on_drop(true);
        let spawned = command.stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::piped()).spawn();
        let child = spawned.map_err(|error| match error.kind() {
            ErrorKind::NotFound => Note::new("ssh-config-no-client"),
            _ => external_note(error),
        })?;
        let output = with_timeout(QUERY_TIMEOUT, child.wait_with_output()).await;
        let timeout = || Note::new("ssh-config-timeout").with("alias", alias).with("seconds", QUERY_TIMEOUT.as_secs());
        let output = output.ok_or_else(timeout)?.map_err(external_note)?;
        if output.status.success() {
            return Ok(Settings::parse(alias, &String::from_utf8_lossy(&output.stdout)));
        }
        let stderr =
            String::from_utf8_lossy(&output.stderr).replace(&*file.to_string_lossy(), &self.path.to_string_lossy());
        let stderr = stderr.lines().next().map_or_else(|| output.status.to_string(), str::to_owned);
        Err(external_note(printable(stderr.trim())))
    }
}

/// OpenSSH's permission check. As in Debian's build, the user's private group may write: a umask of 002 is common
/// there.
pub(super) fn others_can_modify((owner, group, mode): (u32, u32, u32), (user, uid): (&str, u32), groups: &str) -> bool {
    let entry = format!("{user}:x:{group}:");
    let has_private_group =
        groups.lines().filter_map(|line| line.strip_prefix(&entry)).any(|members| ["", user].contains(&members));
    ![0, uid].contains(&owner) || mode & 0o002 != 0 || (mode & 0o020 != 0 && !has_private_group)
}

/// Whether the file has a `Match final` block, whose settings come after those of all other blocks.
fn has_final_pass(text: &[u8]) -> bool {
    String::from_utf8_lossy(text).to_ascii_lowercase().lines().any(|line| {
        let mut words = line.split([' ', '\t', '=']).filter(|word| !word.is_empty());
        words.next() == Some("match") && words.any(|word| word == "final")
    })
}
