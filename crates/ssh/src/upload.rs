//! The client side of the bootstrap script: the sudo prompt, the ready line and, if necessary, the upload.
//!
//! Only the password is sent before the ready line, and nothing follows the binary until it is acknowledged. This
//! prevents a process on the host from consuming input that is meant for the next process.

use std::time::Duration;

use bytes::{Bytes, BytesMut};
use tokio::sync::Semaphore;
use wire::Note;

use crate::binary::Binary;
use crate::bootstrap::{self, Ready, count_prompts, diagnose, find_line, tail};
use crate::channel::{Exec, Exit, with_timeout};
use crate::compression::Encoding;
use crate::error::{Error, Phase, SudoReason};
use crate::host_binaries::HostBinaries;
use crate::pipe::HelperPipe;
use crate::session::Session;
use crate::target::{Sudo, Target};

/// Exceeds any login banner. A shell that prints more before the ready line is unusable.
const MAX_BANNER_BYTES: usize = 256 * 1024;

/// The upload timeout applies to each chunk separately.
const CHUNK_SIZE: usize = 1024 * 1024;

/// Unpacking and hashing the binary may take this multiple of the start timeout. Keepalives detect a lost host
/// meanwhile.
const INSTALL_TIMEOUT_FACTOR: u32 = 6;

/// Uploads share this machine's bandwidth. With hundreds at once, none would send a chunk within the timeout.
static UPLOAD_SLOTS: Semaphore = Semaphore::const_new(16);

impl Session {
    /// Uploads the binary for the host's architecture to `dir` if it is missing, and starts it as root with the
    /// argument `helper`.
    pub async fn start_helper(&self, binaries: impl Into<HostBinaries>, dir: &str) -> Result<HelperPipe, Error> {
        let binaries: HostBinaries = binaries.into();
        binaries.load().await;
        let target = self.target();
        let command = bootstrap::command(&binaries, dir, target.sudo.as_ref())?;
        let exec = self.exec(&command).await?;
        let mut startup = Startup { session: self, target, exec, output: BytesMut::new() };

        let limit = self.limits().start;
        let ready =
            with_timeout(limit, startup.wait_until_ready()).await.ok_or_else(|| startup.start_timeout_error())??;
        let host = || target.host.clone();
        if !ready.is_root {
            return Err(Error::NotRoot { host: host(), user: target.user.clone() });
        }
        let binary =
            binaries.select(&ready.architecture).map_err(|reason| Error::Architecture { host: host(), reason })?;
        let mut uploaded = None;
        if !ready.is_installed {
            let encoding = Encoding::select(ready.has_zstd, self.round_trip());
            uploaded = Some(startup.upload(binary, encoding, dir).await?);
        }
        Ok(HelperPipe::new(self.clone(), startup.exec, startup.output, uploaded))
    }

    /// Runs a shell-quoted command as root. If sudo prompts, it gets the target's password; the command never does.
    pub async fn exec_as_root(&self, command: &str) -> Result<Exec, Error> {
        let target = self.target();
        let Some(sudo) = &target.sudo else { return self.exec(command).await };
        let exec = self.exec(&bootstrap::with_ready_line(command, sudo)).await?;
        let mut startup = Startup { session: self, target, exec, output: BytesMut::new() };
        with_timeout(self.limits().start, startup.wait_until_ready())
            .await
            .ok_or_else(|| startup.start_timeout_error())??;
        startup.exec.stdout.unread(startup.output.freeze());
        startup.exec.control.discard_stderr_through(bootstrap::SUDO_PROMPT);
        Ok(startup.exec)
    }
}

struct Startup<'a> {
    session: &'a Session,
    target: &'a Target,
    exec: Exec,
    output: BytesMut,
}

impl Startup<'_> {
    async fn wait_until_ready(&mut self) -> Result<Ready, Error> {
        let mut stderr = self.exec.control.stderr_seen();
        let mut answered = false;
        loop {
            if let Some((rest, used)) = find_line(&self.output, "quorate-ready") {
                let _ = self.output.split_to(used);
                return Ready::parse(&rest).ok_or_else(|| self.unexpected_output());
            }
            if self.output.len() > MAX_BANNER_BYTES {
                return Err(self.unexpected_output());
            }
            tokio::select! {
                chunk = self.exec.stdout.next() => match chunk {
                    Some(chunk) => self.output.extend_from_slice(&chunk),
                    None => return Err(self.exit_error().await),
                },
                _ = stderr.changed() => match (count_prompts(&self.exec.stderr()), &self.target.sudo) {
                    (1, Some(Sudo::Password(password))) if !answered => {
                        answered = true;
                        let line = Bytes::from(format!("{}\n", password.expose()));
                        // A failure is detected at EOF on stdout, together with its reason.
                        let _ = self.exec.control.send(line).await;
                    }
                    (0 | 1, _) => {}
                    _ => return Err(self.sudo_error(SudoReason::PasswordWrong)),
                },
            }
        }
    }

    /// Returns the number of bytes sent.
    async fn upload(&mut self, binary: &Binary, encoding: Encoding, dir: &str) -> Result<u64, Error> {
        let _permit = UPLOAD_SLOTS.acquire().await;
        let (body, encoding) = (binary.encoded(encoding).await, encoding.name());
        tracing::debug!(host = self.target.host, how = encoding, bytes = body.len(), "uploading the helper");

        let limit = self.session.limits().start;
        let control = self.exec.control.clone();
        let size = body.len() as u64;
        let sending = async move {
            let mut rest = body;
            let mut next = Bytes::from(format!("{encoding} {size}\n"));
            while !next.is_empty() {
                match with_timeout(limit, control.send(next)).await {
                    Some(Ok(())) => next = rest.split_to(rest.len().min(CHUNK_SIZE)),
                    // The script has exited, and its output has the reason.
                    Some(Err(_)) => return true,
                    None => return false,
                }
            }
            true
        };
        tokio::pin!(sending);
        let install_limit = limit.saturating_mul(INSTALL_TIMEOUT_FACTOR);
        let mut sent = false;
        loop {
            if let Some((_, used)) = find_line(&self.output, "quorate-ok") {
                let _ = self.output.split_to(used);
                return Ok(size);
            }
            if let Some((step, _)) = find_line(&self.output, "quorate-failed") {
                return Err(self.install_error(dir, &step).await);
            }
            tokio::select! {
                succeeded = &mut sending, if !sent => match succeeded {
                    true => sent = true,
                    false => return Err(self.session.timeout(Phase::Upload)),
                },
                chunk = self.exec.stdout.next() => match chunk {
                    Some(chunk) => self.output.extend_from_slice(&chunk),
                    None => return Err(self.exit_error().await),
                },
                () = tokio::time::sleep(install_limit), if sent => {
                    let (host, address) = (self.target.host.clone(), self.target.endpoint());
                    return Err(Error::Timeout { host, address, phase: Phase::Upload, after: install_limit });
                }
            }
        }
    }

    async fn install_error(&mut self, dir: &str, step: &str) -> Error {
        // Stderr may still be in transit.
        let _ = with_timeout(Duration::from_secs(1), self.exec.wait()).await;
        let (host, dir) = (self.target.host.clone(), dir.to_owned());
        Error::Upload { host, dir, step: step.to_owned(), output: tail(&self.exec.stderr()) }
    }

    async fn exit_error(&mut self) -> Error {
        let exit = self.exec.wait().await;
        diagnose(self.target, exit, &String::from_utf8_lossy(&self.output), &self.exec.stderr())
    }

    /// The error for a missing ready line. Any output from sudo is more useful than a plain timeout.
    fn start_timeout_error(&self) -> Error {
        let output = tail(&format!("{}\n{}", String::from_utf8_lossy(&self.output), self.exec.stderr()));
        if self.target.sudo.is_some() && !output.is_empty() {
            return self.sudo_error(SudoReason::Stuck(output));
        }
        self.session.timeout(Phase::Start)
    }

    fn unexpected_output(&self) -> Error {
        let output = tail(&String::from_utf8_lossy(&self.output));
        let exit = Exit::Lost(Note::new("ssh-shell-noise"));
        Error::Shell { host: self.target.host.clone(), user: self.target.user.clone(), exit, output }
    }

    fn sudo_error(&self, reason: SudoReason) -> Error {
        Error::Sudo { host: self.target.host.clone(), user: self.target.user.clone(), reason }
    }
}
