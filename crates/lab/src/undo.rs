//! Reverts a fault even if the process that injected it has died.
//!
//! A killed or paused host cannot recover by itself, so a supervisor process is started before such a fault. It has its
//! own session and runs in the lab's cgroup, so it outlives the operator's process and ends with the lab. After a
//! delay, it executes its undo job, unless that was cancelled. The job is a file in the lab's directory. The supervisor
//! locks that file until it exits, so no PID is needed.

use std::fs::{self, File, TryLockError};
use std::io::{ErrorKind, Write};
use std::path::{Path, PathBuf};
use std::process::Stdio;
use std::thread;
use std::time::{Duration, Instant};

use serde::{Deserialize, Serialize};

use crate::command::{new_command, tail};
use crate::error::IoContext;
use crate::lab::Lab;
use crate::state::Cut;
use crate::{Error, Result, Site};

/// The action that reverts a fault.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Undo {
    Start(Vec<String>),
    Resume(Vec<String>),
    /// Removes only this network fault.
    Heal(Cut),
}

#[derive(Debug, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
struct UndoJob {
    what: Undo,
    after_ms: u64,
}

/// The supervisor's command. It must call [`supervise`] with the site from the environment. The lab and the job are in
/// [`UNDO_JOB_ENV`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Supervisor {
    pub program: PathBuf,
    pub args: Vec<String>,
}

/// The environment variable with a supervisor's lab and job ID: `LAB/ID`.
pub const UNDO_JOB_ENV: &str = "QUORATE_LAB_UNDO";

/// The timeout for a supervisor to lock its job file.
const STARTUP_TIMEOUT: Duration = Duration::from_secs(10);
const POLL_INTERVAL: Duration = Duration::from_millis(20);
/// The number of attempts, one per second. After the last, the job file and the log are kept for inspection.
const MAX_ATTEMPTS: usize = 60;

/// Joins the cgroup in the first argument, and forks the command into a new session. The shell then exits.
const LAUNCH_SCRIPT: &str = r#"echo $$ > "$1/cgroup.procs"; shift; exec setsid --fork "$@""#;

/// The handle of a waiting supervisor. Dropping it does not cancel the job, and neither does the death of this
/// process.
#[derive(Debug)]
#[must_use = "the fault is undone when the time has come, unless the order is taken back"]
pub struct UndoHandle {
    path: PathBuf,
    job_file: File,
}

impl UndoHandle {
    /// Cancels the job after the caller has reverted the fault. Waits for the supervisor to exit, so that an undo in
    /// progress completes first.
    pub fn disarm(self) -> Result<()> {
        remove(&self.path)?;
        // The supervisor holds the lock for as long as it lives.
        self.job_file.lock().doing("cannot lock", &self.path)?;
        remove(&log_path(&self.path))
    }
}

impl Supervisor {
    /// The running binary, as `quorate lab supervise`.
    fn current_binary(lab: &str) -> Result<Self> {
        let program = std::env::current_exe().doing("cannot find", "/proc/self/exe")?;
        Ok(Self { program, args: ["lab", "--name", lab, "supervise"].map(str::to_owned).into() })
    }
}

impl Lab {
    /// Starts a supervisor that reverts a fault after this delay, and waits until it is ready. Call it before injecting
    /// the fault. Binaries other than `quorate` must use [`Lab::arm_undo_with`].
    pub fn arm_undo(&self, after: Duration, action: Undo) -> Result<UndoHandle> {
        self.arm_undo_with(&Supervisor::current_binary(self.name())?, after, action)
    }

    /// Like [`Lab::arm_undo`], with a custom supervisor command.
    ///
    /// # Errors
    /// If the supervisor does not start. The job is then removed.
    pub fn arm_undo_with(&self, supervisor: &Supervisor, after: Duration, what: Undo) -> Result<UndoHandle> {
        match &what {
            Undo::Start(hosts) | Undo::Resume(hosts) => hosts.iter().try_for_each(|h| self.host(h).map(drop))?,
            Undo::Heal(_) => {}
        }
        let id: String = rand::random::<[u8; 4]>().iter().map(|b| format!("{b:02x}")).collect();
        let path = job_path(&self.dir, &id);
        let after_ms = u64::try_from(after.as_millis()).unwrap_or(u64::MAX);
        write(&path, &UndoJob { what, after_ms })?;
        let armed = UndoHandle { job_file: File::open(&path).doing("cannot open", &path)?, path };
        match self.launch(supervisor, &id, &armed) {
            Ok(()) => Ok(armed),
            Err(error) => {
                let _ = remove(&armed.path);
                let _ = remove(&log_path(&armed.path));
                Err(error)
            }
        }
    }

    fn launch(&self, supervisor: &Supervisor, id: &str, armed: &UndoHandle) -> Result<()> {
        let log = log_path(&armed.path);
        let output = File::create(&log).doing("cannot write", &log)?;
        let errors = output.try_clone().doing("cannot write", &log)?;
        let mut command = new_command("sh");
        command.args(["-c", LAUNCH_SCRIPT, "launch"]).arg(self.lab_cgroup()?.create_supervisor_group()?);
        command.arg(&supervisor.program).args(&supervisor.args);
        command.env(UNDO_JOB_ENV, format!("{}/{id}", self.name()));
        command.env("QUORATE_LAB_STATE", &self.site.state).env("QUORATE_LAB_CACHE", &self.site.cache);
        command.current_dir("/").stdin(Stdio::null()).stdout(output).stderr(errors);
        let status = command
            .status()
            .map_err(|e| Error::SupervisorNotStarted { lab: self.name().to_owned(), output: e.to_string() });
        let start = Instant::now();
        while status.as_ref().is_ok_and(std::process::ExitStatus::success) && start.elapsed() < STARTUP_TIMEOUT {
            match armed.job_file.try_lock_shared() {
                Err(TryLockError::WouldBlock) => return Ok(()),
                Err(TryLockError::Error(e)) => return Err(e).doing("cannot lock", &armed.path),
                Ok(()) => armed.job_file.unlock().doing("cannot unlock", &armed.path)?,
            }
            thread::sleep(POLL_INTERVAL / 4);
        }
        status?;
        let output = tail(&fs::read_to_string(&log).unwrap_or_default(), 3);
        Err(Error::SupervisorNotStarted { lab: self.name().to_owned(), output })
    }

    /// The IDs of the jobs that were neither cancelled nor executed, to detect leftovers.
    pub fn pending_undo_jobs(&self) -> Vec<String> {
        let entries = fs::read_dir(&self.dir).into_iter().flatten().flatten();
        let ids = entries
            .filter_map(|e| Some(e.file_name().to_str()?.strip_prefix("undo-")?.strip_suffix(".json")?.to_owned()));
        let mut ids: Vec<String> = ids.collect();
        ids.sort();
        ids
    }

    /// Cancels the jobs that would end a network impairment. After a manual repair, they would end the next one early.
    pub fn cancel_impairment_undo_jobs(&self) -> Result<()> {
        for path in self.pending_undo_jobs().iter().map(|id| job_path(&self.dir, id)) {
            let Ok(order) = File::open(&path) else { continue };
            if let Ok(UndoJob { what: Undo::Heal(Cut::Impaired { .. }), .. }) = serde_json::from_reader(&order) {
                UndoHandle { path, job_file: order }.disarm()?;
            }
        }
        Ok(())
    }

    fn undo(&mut self, action: &Undo) -> Result<()> {
        let hosts: Vec<&str> = match action {
            Undo::Start(hosts) | Undo::Resume(hosts) => hosts.iter().map(String::as_str).collect(),
            Undo::Heal(_) => vec![],
        };
        match action {
            Undo::Start(_) => self.start_all(&hosts),
            Undo::Resume(_) => self.resume_all(&hosts),
            Undo::Heal(cut) => self.heal_cut(cut),
        }
    }
}

/// The supervisor's entry point: waits until the job in [`UNDO_JOB_ENV`] is due, and executes it.
///
/// # Errors
/// If the job does not exist, or all attempts fail.
pub fn supervise(site: &Site) -> Result<()> {
    let lab_and_id = std::env::var(UNDO_JOB_ENV).unwrap_or_default();
    let (lab, id) = lab_and_id.split_once('/').unwrap_or((&lab_and_id, ""));
    let path = job_path(&site.lab_dir(lab), id);
    let file = File::open(&path).doing("cannot open the fault's undo record", &path)?;
    file.lock().doing("cannot lock", &path)?;
    let start = Instant::now();
    let job: UndoJob = serde_json::from_reader(&file).map_err(std::io::Error::from).doing("cannot read", &path)?;
    while start.elapsed() < Duration::from_millis(job.after_ms) {
        if !path.exists() {
            return Ok(());
        }
        thread::sleep(POLL_INTERVAL);
    }
    let mut attempts_left = MAX_ATTEMPTS;
    while path.exists() {
        attempts_left -= 1;
        match Lab::open(site, lab).and_then(|mut lab| lab.undo(&job.what)) {
            Ok(()) => {
                remove(&log_path(&path))?;
                return remove(&path);
            }
            Err(error) if attempts_left == 0 => return Err(error),
            Err(error) => {
                let _ = writeln!(std::io::stderr(), "{error}");
            }
        }
        thread::sleep(Duration::from_secs(1));
    }
    Ok(())
}

fn job_path(lab_dir: &Path, id: &str) -> PathBuf {
    lab_dir.join(format!("undo-{id}.json"))
}

fn log_path(job: &Path) -> PathBuf {
    job.with_extension("log")
}

fn write(path: &Path, job: &UndoJob) -> Result<()> {
    let bytes = serde_json::to_vec(job).map_err(std::io::Error::from).doing("cannot write", path)?;
    let file = File::create_new(path);
    file.and_then(|mut f| f.write_all(&bytes)).doing("cannot write", path)
}

fn remove(path: &Path) -> Result<()> {
    match fs::remove_file(path) {
        Err(e) if e.kind() == ErrorKind::NotFound => Ok(()),
        other => other.doing("cannot remove", path),
    }
}
