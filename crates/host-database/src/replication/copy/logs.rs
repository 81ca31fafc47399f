//! Binary logs for the host that keeps the backups, while its own server does not have what is written: from agent to
//! agent, as copies of the data are.

use std::fs::File;
use std::io::{self, Read, Write};
use std::net::TcpStream;
use std::path::PathBuf;

use host_system::Error;
use host_system::tls::Trust;
use rustls::StreamOwned;
use serde::{Deserialize, Serialize};

use super::Donor;
use super::frames::{Head, PATIENCE, hear, pump, put, say, take};
use super::receive::{connect, failed};
use crate::binlogs::{closed, is_current};
use crate::mariadb::Session;

/// The byte that asks for logs, where another one asks for a copy.
pub(super) const LOGS: u8 = 1;

/// Which logs are asked for.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Wanted {
    /// None that ended before this second since 1970.
    pub since_s: i64,
    /// None up to this one, by when it was begun and its number.
    pub after: Option<(i64, u32)>,
}

/// One closed log.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Log {
    pub from_s: i64,
    pub sequence: u32,
    pub to_s: i64,
}

impl Wanted {
    fn holds(&self, log: &Log) -> bool {
        log.to_s >= self.since_s && self.after.is_none_or(|after| (log.from_s, log.sequence) > after)
    }
}

/// Answers whoever has asked for logs.
pub(super) fn give(to: &mut (impl Read + Write)) -> io::Result<()> {
    let wanted: Wanted = hear(to)?;
    let logs = match present() {
        Ok(logs) => logs,
        Err(error) => return say(to, &Head::Refused(error.note().to_string())),
    };
    say(to, &Head::Logs)?;
    for (log, path) in logs.into_iter().filter(|(log, _)| wanted.holds(log)) {
        // Let go by the server in the meantime.
        let Ok(mut file) = File::open(path) else { continue };
        say(to, &Some(log))?;
        pump(&mut file, to)?;
        put(to, &[])?;
    }
    say(to, &None::<Log>)
}

/// Every log up to now, closed.
fn present() -> Result<Vec<(Log, PathBuf)>, Error> {
    let mut session = Session::open(PATIENCE)?;
    if !is_current(&mut session)? {
        return Err(Error::Damaged("this server is not up to date either".to_owned()));
    }
    let logs = closed(&mut session)?.unwrap_or_default();
    Ok(logs.into_iter().map(|(from_s, sequence, to_s, path)| (Log { from_s, sequence, to_s }, path)).collect())
}

/// Asks another host's agent for logs; each is handed over as it comes.
pub fn fetch_logs(
    donor: &Donor,
    trust: &Trust,
    wanted: Wanted,
    mut keep: impl FnMut(Log, &mut dyn Read) -> Result<(), Error>,
) -> Result<(), Error> {
    let failed = |e: io::Error| failed("binary logs", donor, &e);
    let stream: TcpStream = connect(donor).map_err(failed)?;
    let mut tls = StreamOwned::new(trust.receiver(donor.address.ip())?, stream);
    tls.write_all(&[LOGS]).and_then(|()| say(&mut tls, &wanted)).map_err(failed)?;
    match hear(&mut tls).map_err(failed)? {
        Head::Logs => {}
        Head::Refused(why) => return Err(failed(io::Error::other(why))),
        Head::Coming { .. } => return Err(failed(io::Error::other("its agent runs an older version"))),
    }
    while let Some(log) = hear::<Option<Log>>(&mut tls).map_err(failed)? {
        let mut content = Content { from: &mut tls, piece: Vec::new(), at: 0, ended: false };
        keep(log, &mut content)?;
    }
    Ok(())
}

/// What comes in pieces, up to the empty one.
struct Content<'t, T> {
    from: &'t mut T,
    piece: Vec<u8>,
    at: usize,
    ended: bool,
}

impl<T: Read> Read for Content<'_, T> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        if self.at == self.piece.len() && !self.ended {
            self.ended = take(self.from, &mut self.piece)?.is_empty();
            self.at = 0;
        }
        let mut rest = self.piece.get(self.at..).unwrap_or_default();
        let read = rest.read(buffer)?;
        self.at += read;
        Ok(read)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_what_is_missing_is_sent() {
        let log = |from_s: i64, sequence| Log { from_s, sequence, to_s: from_s + 100 };
        let wanted = Wanted { since_s: 250, after: None };
        assert_eq!([100, 150, 200].map(|from_s| wanted.holds(&log(from_s, 1))), [false, true, true]);
        // A server that was set up again counts from one.
        let wanted = Wanted { since_s: 0, after: Some((200, 7)) };
        assert_eq!(
            [log(100, 6), log(200, 7), log(300, 8), log(400, 1)].map(|l| wanted.holds(&l)),
            [false, false, true, true]
        );
    }

    #[test]
    fn a_log_that_breaks_off_is_not_taken_for_a_whole_one() {
        let mut wire = Vec::new();
        for piece in [&b"abc"[..], b"de", b""] {
            put(&mut wire, piece).unwrap();
        }
        let read = |mut from: &[u8]| {
            let mut all = String::new();
            Content { from: &mut from, piece: vec![], at: 0, ended: false }.read_to_string(&mut all).map(|_| all)
        };
        assert_eq!(read(&wire).unwrap(), "abcde");
        assert!(read(&wire[..wire.len() - 4]).is_err());
    }
}
