//! Entry points of the host's timers: `quorate backup take`, `ship`, `files` and `snapshots`.

use std::io::{self, Write};
use std::process::ExitCode;
use std::time::Duration;

use host_system::Error;
use host_system::store::Store;
use retry::Retry;
use secret::Secret;
use wire::STATE_DIR;
use wire::backup::FailedBackup;

use super::catch_up::catch_up;
use super::context::{self, Context};
use super::{files, live_server, now_s, ship, snapshots, status, take};

/// A backup that is still unverified after this long is verified by any host that has the key.
const VERIFY_AFTER_S: i64 = 30 * 60;
/// How long to wait for each preferred host to start the file backup, and for the mount to appear after a boot.
const FILES_WAIT: Duration = Duration::from_secs(120);
const NOT_DUE_MESSAGE: &str = "no backup is due: the latest started less than half an interval ago. To take one now, run `quorate backup create db`";

/// Takes a scheduled backup, unless a host with a shorter delay has started one.
pub fn run_backup_timer() -> ExitCode {
    run_and_report(|| {
        let context = Context::load()?;
        let state = live_server::server_state(&context.config.host);
        let Some(delay) = backup::start_delay(&context.config.makers, &context.config.host, state) else {
            return Ok("the database on this host is not serving; leaving the backup to the other hosts".to_owned());
        };
        std::thread::sleep(delay);
        status::run_recorded_backup(&context, || {
            let due = || context.start_times().map(|begun| backup::is_due(now_s(), context.config.interval_s, begun));
            if !due()? {
                return Ok(NOT_DUE_MESSAGE.to_owned());
            }
            let completeness = catch_up()?;
            let _lock = context::lock_database()?;
            if !due()? {
                return Ok(NOT_DUE_MESSAGE.to_owned());
            }
            let (created, removed) = take::take(&context, completeness, private_key()?.as_ref())?;
            let warning = if created.record.without_primary {
                "; the primary was unreachable, so recent writes may be missing"
            } else {
                ""
            };
            let verified = if created.verified.is_some() { "verified by a test restore" } else { "not verified yet" };
            Ok(format!(
                "{} created, {} bytes, {verified}; {} removed{warning}",
                created.record.name,
                created.record.stored_bytes,
                removed.len()
            ))
        })
    })
}

/// Archives the binary logs, and verifies the latest backup if that is overdue.
pub fn run_archive_timer() -> ExitCode {
    run_and_report(|| {
        let context = Context::load()?;
        // A failed snapshot does not prevent the archiving.
        let taken = snapshots::take_if_due(&context);
        let shipped = status::run_recorded(&context, || ship::ship(&context).and_then(|until| taken.map(|()| until)))?;
        let last = context.backups()?.into_iter().rfind(|b| !b.of_another);
        let late =
            last.filter(|b| b.verified.is_none() && b.failed.is_none() && now_s() - b.record.ended_s > VERIFY_AFTER_S);
        if let (Some(late), Some(identity), Ok(_lock)) = (late, private_key()?, context::try_lock_database()) {
            status::run_recorded_backup(&context, || take::verify(&context, &late.record.name, &identity))?;
        }
        Ok(shipped.map_or_else(
            || "the server has no closed binary log to archive".to_owned(),
            |at_s| format!("binary logs are archived up to {}", backup::format_timestamp(at_s)),
        ))
    })
}

/// Takes etcd snapshots on a host that archives no binary logs.
pub fn run_snapshot_timer() -> ExitCode {
    run_and_report(|| {
        let context = Context::load()?;
        status::run_recorded(&context, || snapshots::take_if_due(&context))
            .map(|()| "no further snapshot is due".to_owned())
    })
}

/// Takes a scheduled backup of the shared files, unless a preferred host has started one.
pub fn run_files_timer(ensure_current: files::StalenessCheck) -> ExitCode {
    run_and_report(|| {
        let context = Context::load()?;
        let earlier_hosts = context.config.files.iter().take_while(|host| **host != context.config.host);
        earlier_hosts.for_each(|_| std::thread::sleep(FILES_WAIT));
        Retry::new(FILES_WAIT, Duration::from_secs(1)).until_true(|| host_system::shared_mount::probe().ok);
        let take = || {
            if !files::list_stored(&context)?.is_due(context.cluster_id(), context.config.interval_s, now_s()) {
                return Ok("no backup is due. To take one now, run `quorate backup create files`".to_owned());
            }
            let _lock = context::try_lock_files()?;
            let created = files::take(&context, private_key()?.as_ref(), ensure_current)?;
            Ok(format!(
                "{} created, {}",
                created.name,
                if created.verified.is_some() { "verified" } else { "not verified" }
            ))
        };
        let taken: Result<_, Error> = take();
        let failed = taken.as_ref().err().map(|error| FailedBackup { at_s: now_s(), why: error.note() });
        let _ = status::update(&context, |status| status.files_failed = failed.or(status.files_failed.take()));
        taken
    })
}

/// The private key, if this host stores the cluster's secrets.
fn private_key() -> Result<Option<Secret>, Error> {
    Ok(Store::new(STATE_DIR).state()?.and_then(|s| s.secrets.backup).map(|b| b.identity))
}

/// Runs `work`, and prints its outcome to the systemd journal.
fn run_and_report(work: impl FnOnce() -> Result<String, Error>) -> ExitCode {
    match work() {
        Ok(message) => {
            let _ = writeln!(io::stdout(), "{message}");
            ExitCode::SUCCESS
        }
        Err(error) => {
            let _ = writeln!(io::stderr(), "{}", error.note());
            ExitCode::FAILURE
        }
    }
}
