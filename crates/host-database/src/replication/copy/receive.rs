//! The receiver's side of a clone: unpacks it into a separate directory, and prepares it for a start.
#![allow(clippy::disallowed_methods, reason = "host crates may start processes")]

use std::fs;
use std::io::{self, Read, Write};
use std::net::TcpStream;
use std::path::{Path, PathBuf};
use std::process::{ChildStderr, Stdio};
use std::time::Duration;

use failover::Position;
use host_system::tls::TlsFiles;
use host_system::transfer::Meter;
use host_system::{Error, command};
use rustls::StreamOwned;
use wire::transfer::Kind;

use super::frames::{End, Head, read_frame, read_message};
use super::{Donor, INCOMING_DIR, POSITION_FILE, retention};
use crate::replication::data_identity;

const CONNECT_TIMEOUT: Duration = Duration::from_secs(3);
/// The timeout for the next frame. The donor's server may be busy.
const IO_TIMEOUT: Duration = Duration::from_secs(60);
/// The timeout of `mariabackup --prepare`.
pub(super) const PREPARE_TIMEOUT: Duration = Duration::from_secs(3600);
/// The space that must remain free after the clone.
const RESERVED_BYTES: u64 = 64 << 20;
/// The file in which mariabackup records the clone's binary log position. Newer versions use the first name.
const BINLOG_INFO_FILES: [&str; 2] = ["mariadb_backup_binlog_info", "xtrabackup_binlog_info"];

/// Receives a clone without replacing the data. Returns the directory in which it is ready, and the connection to the donor.
pub fn receive(donor: &Donor, trust: &TlsFiles, data: &Path) -> Result<(PathBuf, TcpStream), Error> {
    let new = data.join(INCOMING_DIR);
    clear(&new)?;
    let received = fetch(donor, trust, &new, data).and_then(|connection| prepare(&new, data).map(|()| connection));
    let connection = received.inspect_err(|_| drop(clear(&new)))?;
    Ok((new, connection))
}

fn fetch(donor: &Donor, trust: &TlsFiles, new: &Path, data: &Path) -> Result<TcpStream, Error> {
    let failed = |e: io::Error| donor_error("a copy", donor, &e);
    let stream = connect(donor).map_err(failed)?;
    let mut tls = StreamOwned::new(trust.client_connection(donor.address.ip())?, stream);
    tls.write_all(&[0]).and_then(|()| tls.flush()).map_err(failed)?;
    let estimate = match read_message(&mut tls).map_err(failed)? {
        Head::Coming { bytes, estimate } => ensure_space(data, bytes).map(|()| estimate)?,
        Head::Refused(why) => return Err(failed(io::Error::other(why))),
        Head::Logs => return Err(failed(io::ErrorKind::InvalidData.into())),
    };
    fs::create_dir(new).map_err(Error::file("creating", new))?;
    let mut meter = Meter::start(Kind::ReplicaClone, estimate);
    match unpack(&mut meter.wrap(&mut tls), new).map_err(failed)? {
        End::Whole => Ok(tls.sock),
        End::Failed(why) => Err(failed(io::Error::other(why))),
    }
}

pub(super) fn connect(donor: &Donor) -> io::Result<TcpStream> {
    let stream = TcpStream::connect_timeout(&donor.address, CONNECT_TIMEOUT)?;
    stream.set_read_timeout(Some(IO_TIMEOUT))?;
    stream.set_write_timeout(Some(IO_TIMEOUT))?;
    Ok(stream)
}

pub(super) fn donor_error(what: &str, donor: &Donor, error: &io::Error) -> Error {
    Error::Other(format!("{what} from {} at {}: {error}", donor.host, donor.address))
}

/// Fails if a clone of this size would fill the data disk, even after earlier replaced data is deleted.
fn ensure_space(directory: &Path, bytes: u64) -> Result<(), Error> {
    let needed = bytes.saturating_add(bytes / 10).saturating_add(RESERVED_BYTES);
    retention::reclaim_space(directory, needed, || host_system::disk::usage_of_mount(directory))
        .map_err(Error::file("deleting replaced data in", directory))?;
    let disk = rustix::fs::statvfs(directory)
        .map_err(|e| Error::file("checking the free space at", directory)(io::Error::from(e)))?;
    let free = disk.f_bavail.saturating_mul(disk.f_frsize);
    if free >= needed {
        return Ok(());
    }
    let (free, needed, path) = (free >> 20, needed >> 20, directory.display());
    Err(Error::Other(format!("a copy needs {needed} MiB at {path}, and {free} MiB are free")))
}

fn unpack(from: &mut impl Read, new: &Path) -> io::Result<End> {
    let mut child = command::build_command("mbstream")
        .arg("-x")
        .arg("-C")
        .arg(new)
        .stdin(Stdio::piped())
        .stdout(Stdio::null())
        .stderr(Stdio::piped())
        .spawn()?;
    let stderr = stderr_tail(child.stderr.take());
    let mut stdin = child.stdin.take();
    let mut buffer = Vec::new();
    let received = loop {
        match read_frame(from, &mut buffer) {
            Ok([]) => break read_message(from),
            Ok(frame) => {
                if let Err(e) = stdin.as_mut().map_or(Ok(()), |to| to.write_all(frame)) {
                    break Err(e);
                }
            }
            Err(e) => break Err(e),
        }
    };
    drop(stdin);
    let status = child.wait()?;
    let stderr = stderr();
    let end = received
        .map_err(|e| if stderr.is_empty() { e } else { io::Error::other(format!("{e}; mbstream: {stderr}")) })?;
    if !status.success() {
        return Err(io::Error::other(format!("mbstream: {stderr}")));
    }
    Ok(end)
}

/// Makes a received clone startable: runs crash recovery, writes its position and identity, and sets its owner.
fn prepare(new: &Path, data: &Path) -> Result<(), Error> {
    let target = format!("--target-dir={}", new.display());
    command::run_checked("mariabackup", &["--prepare", &target], PREPARE_TIMEOUT)?;
    let info = BINLOG_INFO_FILES.iter().find_map(|name| fs::read_to_string(new.join(name)).ok()).unwrap_or_default();
    let position =
        parse_gtid(&info).ok_or_else(|| Error::Other("the data copy has no binary log position".to_owned()))?;
    let path = new.join(POSITION_FILE);
    fs::write(&path, position.to_string()).map_err(Error::file("writing", path))?;
    data_identity::assign(new)?;
    // Debian's packages read the version of the data from these files.
    for entry in fs::read_dir(data).into_iter().flatten().flatten() {
        let name = entry.file_name().to_string_lossy().into_owned();
        if name == "mysql_upgrade_info" || (name.starts_with("debian-") && name.ends_with(".flag")) {
            let _ = fs::copy(entry.path(), new.join(&name));
        }
    }
    let owner = fs::metadata(data).map_err(Error::file("inspecting", data))?;
    chown_recursively(new, &owner).map_err(Error::file("changing the owner of", new))?;
    rustix::fs::sync();
    Ok(())
}

fn chown_recursively(path: &Path, owner: &fs::Metadata) -> io::Result<()> {
    use std::os::unix::fs::{MetadataExt, lchown};
    lchown(path, Some(owner.uid()), Some(owner.gid()))?;
    if path.symlink_metadata()?.is_dir() {
        for entry in fs::read_dir(path)? {
            chown_recursively(&entry?.path(), owner)?;
        }
    }
    Ok(())
}

/// Parses mariabackup's binlog info, whose fields are file, offset and GTID.
fn parse_gtid(info: &str) -> Option<Position> {
    info.lines().next()?.split('\t').nth(2)?.trim().parse().ok()
}

fn clear(directory: &Path) -> Result<(), Error> {
    match fs::remove_dir_all(directory) {
        Err(e) if e.kind() != io::ErrorKind::NotFound => Err(Error::file("clearing", directory)(e)),
        _ => Ok(()),
    }
}

/// Reads a process's stderr on a separate thread. The returned closure yields the last lines.
pub(super) fn stderr_tail(pipe: Option<ChildStderr>) -> impl FnOnce() -> String {
    const TAIL_BYTES: usize = 4096;
    let reader = pipe.map(|mut pipe| {
        std::thread::spawn(move || {
            let (mut kept, mut buffer) = (Vec::new(), [0; 4096]);
            while let Ok(read @ 1..) = pipe.read(&mut buffer) {
                kept.extend_from_slice(buffer.get(..read).unwrap_or_default());
                kept.drain(..kept.len().saturating_sub(TAIL_BYTES));
            }
            let text = String::from_utf8_lossy(&kept).into_owned();
            let tail: Vec<_> = text.trim().lines().rev().take(4).collect();
            tail.into_iter().rev().collect::<Vec<_>>().join("; ")
        })
    });
    move || reader.and_then(|r| r.join().ok()).unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_gtid_is_parsed_from_mariabackup_binlog_info() {
        assert_eq!(parse_gtid("bin.000003\t1512\t0-2-12\n"), Some(Position::at(2, 12)));
        assert_eq!(parse_gtid("bin.000003\t1512\n"), None);
        assert_eq!(parse_gtid(""), None);
    }

    #[test]
    fn a_clone_that_does_not_fit_is_refused_before_the_transfer() {
        let directory = std::env::temp_dir();
        assert!(ensure_space(&directory, 0).is_ok());
        let error = ensure_space(&directory, 1 << 60).unwrap_err().to_string();
        assert!(error.contains("MiB are free"), "{error}");
    }
}
