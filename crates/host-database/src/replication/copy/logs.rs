//! Supplies binary logs to the backup host while its own server is not up to date. The agents transfer them over the
//! same kind of connection as a clone.

use std::fs::File;
use std::io::{self, Read, Write};
use std::net::TcpStream;
use std::path::PathBuf;

use host_system::Error;
use host_system::tls::TlsFiles;
use rustls::StreamOwned;
use serde::{Deserialize, Serialize};

use super::Donor;
use super::frames::{Head, IO_TIMEOUT, copy_as_frames, read_frame, read_message, write_frame, write_message};
use super::receive::{connect, donor_error};
use crate::binlogs::{is_current, rotate_and_list};
use crate::mariadb::Session;

/// The first byte of a request for logs. Any other value requests a clone.
pub(super) const LOGS_REQUEST: u8 = 1;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct LogSelection {
    /// Omits the logs that ended before this Unix time.
    pub since_s: i64,
    /// Omits the logs up to and including the one with this start time and sequence number.
    pub after: Option<(i64, u32)>,
}

/// A closed binary log: its sequence number, and its start and end in Unix time.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Log {
    pub from_s: i64,
    pub sequence: u32,
    pub to_s: i64,
}

impl LogSelection {
    fn includes(&self, log: &Log) -> bool {
        log.to_s >= self.since_s && self.after.is_none_or(|after| (log.from_s, log.sequence) > after)
    }
}

pub(super) fn serve_logs(to: &mut (impl Read + Write)) -> io::Result<()> {
    let wanted: LogSelection = read_message(to)?;
    let logs = match closed_logs() {
        Ok(logs) => logs,
        Err(error) => return write_message(to, &Head::Refused(error.note().to_string())),
    };
    write_message(to, &Head::Logs)?;
    for (log, path) in logs.into_iter().filter(|(log, _)| wanted.includes(log)) {
        // The server may have purged the file meanwhile.
        let Ok(mut file) = File::open(path) else { continue };
        write_message(to, &Some(log))?;
        copy_as_frames(&mut file, to)?;
        write_frame(to, &[])?;
    }
    write_message(to, &None::<Log>)
}

/// Rotates the binary log, and returns all closed logs. Fails if this server is not up to date.
fn closed_logs() -> Result<Vec<(Log, PathBuf)>, Error> {
    let mut session = Session::open(IO_TIMEOUT)?;
    if !is_current(&mut session)? {
        return Err(Error::Other("this server is not up to date either".to_owned()));
    }
    let logs = rotate_and_list(&mut session)?.unwrap_or_default();
    Ok(logs.into_iter().map(|(from_s, sequence, to_s, path)| (Log { from_s, sequence, to_s }, path)).collect())
}

/// Requests logs from another host's agent, and passes each to `keep` as it arrives.
pub fn fetch_logs(
    donor: &Donor,
    trust: &TlsFiles,
    wanted: LogSelection,
    mut keep: impl FnMut(Log, &mut dyn Read) -> Result<(), Error>,
) -> Result<(), Error> {
    let failed = |e: io::Error| donor_error("binary logs", donor, &e);
    let stream: TcpStream = connect(donor).map_err(failed)?;
    let mut tls = StreamOwned::new(trust.client_connection(donor.address.ip())?, stream);
    tls.write_all(&[LOGS_REQUEST]).and_then(|()| write_message(&mut tls, &wanted)).map_err(failed)?;
    match read_message(&mut tls).map_err(failed)? {
        Head::Logs => {}
        Head::Refused(why) => return Err(failed(io::Error::other(why))),
        Head::Coming { .. } => return Err(failed(io::Error::other("its agent runs an older version"))),
    }
    while let Some(log) = read_message::<Option<Log>>(&mut tls).map_err(failed)? {
        let mut content = FrameReader { from: &mut tls, frame: Vec::new(), offset: 0, ended: false };
        keep(log, &mut content)?;
    }
    Ok(())
}

/// Reads the payload of consecutive frames, up to the empty one.
struct FrameReader<'t, T> {
    from: &'t mut T,
    frame: Vec<u8>,
    offset: usize,
    ended: bool,
}

impl<T: Read> Read for FrameReader<'_, T> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        if self.offset == self.frame.len() && !self.ended {
            self.ended = read_frame(self.from, &mut self.frame)?.is_empty();
            self.offset = 0;
        }
        let mut rest = self.frame.get(self.offset..).unwrap_or_default();
        let read = rest.read(buffer)?;
        self.offset += read;
        Ok(read)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn log_selection_omits_old_and_already_archived_binlogs() {
        let log = |from_s: i64, sequence| Log { from_s, sequence, to_s: from_s + 100 };
        let wanted = LogSelection { since_s: 250, after: None };
        assert_eq!([100, 150, 200].map(|from_s| wanted.includes(&log(from_s, 1))), [false, true, true]);
        // A reinstalled server numbers its logs from one again.
        let wanted = LogSelection { since_s: 0, after: Some((200, 7)) };
        assert_eq!(
            [log(100, 6), log(200, 7), log(300, 8), log(400, 1)].map(|l| wanted.includes(&l)),
            [false, false, true, true]
        );
    }

    #[test]
    fn a_truncated_log_is_an_error() {
        let mut wire = Vec::new();
        for frame in [&b"abc"[..], b"de", b""] {
            write_frame(&mut wire, frame).unwrap();
        }
        let read = |mut from: &[u8]| {
            let mut all = String::new();
            FrameReader { from: &mut from, frame: vec![], offset: 0, ended: false }
                .read_to_string(&mut all)
                .map(|_| all)
        };
        assert_eq!(read(&wire).unwrap(), "abcde");
        assert!(read(&wire[..wire.len() - 4]).is_err());
    }
}
