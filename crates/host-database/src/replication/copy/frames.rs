//! The framing of a clone stream: length-prefixed frames, an empty frame, and then the outcome. A truncated stream is
//! therefore never mistaken for a complete one.

use std::io::{self, Read, Write};
use std::time::Duration;

use serde::{Deserialize, Serialize};

/// How long the peer may take to accept a frame.
pub(super) const IO_TIMEOUT: Duration = Duration::from_secs(30);
/// The maximum size of a frame, which holds one read from the source.
pub const MAX_FRAME_BYTES: usize = 256 * 1024;
/// The maximum size of a JSON message, such as [`Head`] or [`End`].
const MAX_MESSAGE_BYTES: usize = 64 * 1024;

/// The donor's first message.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Head {
    /// The data follows. `bytes` is the size of the donor's data directory.
    Coming {
        bytes: u64,
        /// The expected size of the stream, which omits logs. Earlier releases do not send it.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        estimate: Option<u64>,
    },
    /// Binary logs follow, each after a header message.
    Logs,
    Refused(String),
}

/// The donor's last message: the outcome of the backup.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum End {
    /// The backup is complete.
    Whole,
    Failed(String),
}

pub fn write_frame(to: &mut impl Write, frame: &[u8]) -> io::Result<()> {
    let length = u32::try_from(frame.len()).map_err(|_| io::ErrorKind::InvalidInput)?;
    to.write_all(&length.to_be_bytes())?;
    to.write_all(frame)
}

/// Reads one frame into `buffer`. An empty frame marks the end of the data.
pub fn read_frame<'b>(from: &mut impl Read, buffer: &'b mut Vec<u8>) -> io::Result<&'b [u8]> {
    let mut length = [0; 4];
    from.read_exact(&mut length)?;
    let length = u32::from_be_bytes(length) as usize;
    if length > MAX_FRAME_BYTES {
        return Err(io::ErrorKind::InvalidData.into());
    }
    buffer.resize(length, 0);
    from.read_exact(buffer)?;
    Ok(buffer)
}

/// Writes a JSON message as one frame, and flushes it.
pub fn write_message(to: &mut impl Write, message: &impl Serialize) -> io::Result<()> {
    write_frame(to, &serde_json::to_vec(message)?)?;
    to.flush()
}

pub fn read_message<W: for<'de> Deserialize<'de>>(from: &mut impl Read) -> io::Result<W> {
    let mut buffer = Vec::new();
    let frame = read_frame(from, &mut buffer)?;
    if frame.len() > MAX_MESSAGE_BYTES {
        return Err(io::ErrorKind::InvalidData.into());
    }
    Ok(serde_json::from_slice(frame)?)
}

pub(super) fn copy_as_frames(from: &mut impl Read, to: &mut impl Write) -> io::Result<()> {
    let mut buffer = vec![0; MAX_FRAME_BYTES];
    loop {
        match from.read(&mut buffer)? {
            0 => return Ok(()),
            read => write_frame(to, buffer.get(..read).unwrap_or_default())?,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_truncated_clone_stream_is_an_error() {
        let mut wire = Vec::new();
        write_message(&mut wire, &Head::Coming { bytes: 7, estimate: None }).unwrap();
        write_frame(&mut wire, b"abc").unwrap();
        write_frame(&mut wire, b"").unwrap();
        write_message(&mut wire, &End::Whole).unwrap();
        let read = |mut from: &[u8]| -> io::Result<(Vec<u8>, End)> {
            assert_eq!(read_message::<Head>(&mut from)?, Head::Coming { bytes: 7, estimate: None });
            let (mut all, mut buffer) = (Vec::new(), Vec::new());
            loop {
                match read_frame(&mut from, &mut buffer)? {
                    [] => return Ok((all, read_message(&mut from)?)),
                    frame => all.extend_from_slice(frame),
                }
            }
        };
        assert_eq!(read(&wire).unwrap(), (b"abc".to_vec(), End::Whole));
        for cut in 25..wire.len() {
            assert!(read(&wire[..cut]).is_err(), "{cut}");
        }
        assert!(read_frame(&mut &[0xff; 8][..], &mut Vec::new()).is_err());
    }
}
