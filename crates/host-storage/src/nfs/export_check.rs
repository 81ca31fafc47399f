//! Checks an NFS export before a host mounts it (R517-7).
//!
//! The check runs in a separate process and mount namespace, so it can be killed if the server hangs, and never leaves
//! a mount behind.

use std::fs::{self, File};
use std::io;
use std::os::unix::fs::{FileExt, MetadataExt, OpenOptionsExt, fchown};
use std::path::Path;
use std::time::{Duration, Instant};

use host_system::{Error, command, disk, json_file, systemd};
use net::sanitize_line;
use nix::mount::{MsFlags, mount};
use nix::sched::{CloneFlags, unshare};
use wire::storage::nfs::{
    CONFIGURATION, Export, ExportCheck, ExportCheckResult, ExportFacts, LockTestResult, STATD_UNIT,
};
use wire::{Note, code};

use super::{locks, mount_export};
use crate::mount_watcher::PROBE_FILE_PREFIX;

/// Shorter than the timeout for all of a host's facts.
const CHECK_TIMEOUT: Duration = Duration::from_secs(25);
/// Exists on every host. The mount that covers it is private to the namespace.
const MOUNT_POINT: &str = "/tmp";
/// Fail within seconds, and disable caching so that the partner's writes are visible at once.
const CHECK_OPTIONS: [&str; 5] = ["soft", "timeo=50", "retrans=1", "noac", "lookupcache=none"];
/// The prefix of the test file's name, followed by the host's name.
const FILE_PREFIX: &str = ".quorate.check-";
/// How long to wait for the partner: the other host that runs the lock check at the same time.
const PARTNER_TIMEOUT: Duration = Duration::from_secs(10);

/// Checks an export unless this host already uses it. Its failure must then not block other work; `status` reports it.
pub fn check_unless_mounted(check: &ExportCheck) -> Option<ExportCheckResult> {
    if json_file::read::<Export>(Path::new(CONFIGURATION)).as_ref() == Some(&check.export) {
        return None;
    }
    let binary = format!("/proc/{}/exe", std::process::id());
    let request = serde_json::to_string(check).unwrap_or_default();
    let note = |code: &str| Note::new(code).with("export", check.export.source());
    let started = Instant::now();
    Some(match command::run(&binary, &["storage", "examine", &request], CHECK_TIMEOUT) {
        Ok(output) => serde_json::from_str(&output.stdout)
            .unwrap_or_else(|_| Err(note("export-not-mounted").with("error", sanitize_line(&output.stderr)))),
        Err(_) if started.elapsed() >= CHECK_TIMEOUT => {
            Err(note("export-late").with("seconds", CHECK_TIMEOUT.as_secs()))
        }
        Err(error) => Err(error.note()),
    })
}

/// The entry point of the check's process. Takes an [`ExportCheck`] and returns an [`ExportCheckResult`], both as JSON.
pub fn handle_request(request: &str) -> Result<String, Error> {
    let check = serde_json::from_str(request).map_err(|error| Error::Other(error.to_string()))?;
    Ok(serde_json::to_string(&run_checks(&check)).unwrap_or_default())
}

fn run_checks(ExportCheck { export, host, partner }: &ExportCheck) -> ExportCheckResult {
    let none = None::<&str>;
    unshare(CloneFlags::CLONE_NEWNS)
        .and_then(|()| mount(none, "/", none, MsFlags::MS_REC | MsFlags::MS_PRIVATE, none))
        .map_err(|error| Note::new("export-not-mounted").with("export", export.source()).with("error", error.desc()))?;
    let mount_point = Path::new(MOUNT_POINT);
    let locking = !export.needs_statd() || systemd::unit(STATD_UNIT).active == "active";
    let options = [&CHECK_OPTIONS[..], if locking { &[] } else { &["nolock"] }].concat();
    let version = mount_export(export, mount_point, &options).map_err(|refusal| with_other_version(export, refusal))?;

    let own = mount_point.join(format!("{FILE_PREFIX}{host}"));
    let unwritable = |error: io::Error| {
        Note::new("export-unwritable").with("export", export.source()).with("error", sanitize_line(&error.to_string()))
    };
    // An interrupted check may have left the file.
    let _ = fs::remove_file(&own);
    let file = File::options().write(true).create_new(true).mode(0o600).open(&own).map_err(unwritable)?;
    // A partner that has already mounted the export does not run the check.
    let partner =
        partner.as_ref().filter(|partner| !mount_point.join(format!("{PROBE_FILE_PREFIX}{partner}")).exists());
    let found = file.write_all_at(b"\n", 0).and_then(|()| file.sync_data()).map(|()| ExportFacts {
        version,
        root_stays: is_root_unsquashed(&file),
        round_trip_us: round_trip_us(mount_point),
        disk: disk::usage_of_mount(mount_point).unwrap_or_default(),
        locks: match locking {
            true => locks::check(
                &file,
                partner.map(|it| mount_point.join(format!("{FILE_PREFIX}{it}"))).as_deref(),
                PARTNER_TIMEOUT,
            ),
            false => LockTestResult::Untried,
        },
    });
    drop(file);
    let _ = fs::remove_file(&own);
    found.map_err(unwritable)
}

/// Tries the other NFS version for a better error. Many servers support only one, or use different paths for each.
fn with_other_version(export: &Export, refusal: Note) -> Note {
    let (version, options): (_, &[&str]) = if export.needs_statd() { ("4", &[]) } else { ("3", &["nolock"]) };
    let other = Export { version: version.to_owned(), ..export.clone() };
    let may_help = [code::EXPORT_VERSION, code::EXPORT_DENIED].contains(&refusal.code.as_str());
    if may_help && mount_export(&other, Path::new(MOUNT_POINT), &[&CHECK_OPTIONS[..], options].concat()).is_ok() {
        let note = Note::new("export-other-version").with("export", export.source());
        return note.with("version", &export.version).with("other", version);
    }
    refusal
}

fn is_root_unsquashed(file: &File) -> bool {
    let owner = || file.metadata().ok().map(|metadata| metadata.uid());
    let is_unsquashed = owner() == Some(0) && fchown(file, Some(1), None).is_ok() && owner() == Some(1);
    let _ = fchown(file, Some(0), None);
    is_unsquashed
}

/// Times `statfs`, which NFS clients never answer from their cache.
fn round_trip_us(mount_point: &Path) -> u64 {
    let once = |_| {
        let started = Instant::now();
        disk::usage_of_mount(mount_point);
        u64::try_from(started.elapsed().as_micros()).unwrap_or(u64::MAX)
    };
    (0..5).map(once).min().unwrap_or_default()
}
