//! The framing of messages: a four-byte big-endian length, then that many bytes of JSON. A piece of an image or of a blob
//! follows its request as it is, behind a zero byte, which JSON never has.

use serde::Serialize;
use serde::de::DeserializeOwned;

use crate::bootstrap::Ask;
use crate::{Envelope, Request};

/// The largest frame either side accepts, in bytes. A plan of a hundred hosts stays below a megabyte per host.
pub const MAX_FRAME: usize = 64 << 20;

/// Why bytes are not a message.
#[derive(Debug, thiserror::Error)]
pub enum FrameError {
    #[error("a frame of {0} bytes is larger than the limit of {MAX_FRAME}")]
    TooLarge(usize),
    #[error("the frame is not a message of this protocol: {0}")]
    Malformed(#[from] serde_json::Error),
}

/// The JSON of one message, without its length.
pub fn encode<T: Serialize>(message: &T) -> Result<Vec<u8>, FrameError> {
    let bytes = serde_json::to_vec(message)?;
    if bytes.len() > MAX_FRAME { Err(FrameError::TooLarge(bytes.len())) } else { Ok(bytes) }
}

/// The message in one frame's bytes.
pub fn decode<T: DeserializeOwned>(bytes: &[u8]) -> Result<T, FrameError> {
    if bytes.len() > MAX_FRAME {
        return Err(FrameError::TooLarge(bytes.len()));
    }
    Ok(serde_json::from_slice(bytes)?)
}

/// A request with what follows it.
pub fn encode_request(request: &Envelope<Request>) -> Result<Vec<u8>, FrameError> {
    let mut bytes = encode(request)?;
    if let Request::Engines { data, .. } | Request::Bootstrap(Ask::Put { data, .. }) = &request.body {
        bytes.push(0);
        bytes.extend_from_slice(data);
    }
    if bytes.len() > MAX_FRAME { Err(FrameError::TooLarge(bytes.len())) } else { Ok(bytes) }
}

/// The request in one frame's bytes, with what follows it.
pub fn decode_request(bytes: &[u8]) -> Result<Envelope<Request>, FrameError> {
    let mut parts = bytes.splitn(2, |byte| *byte == 0);
    let mut request: Envelope<Request> = decode(parts.next().unwrap_or_default())?;
    if let Request::Engines { data, .. } | Request::Bootstrap(Ask::Put { data, .. }) = &mut request.body {
        *data = parts.next().unwrap_or_default().to_vec();
    }
    Ok(request)
}

/// For a process that is to pass many large frames. The C library returns each one's memory to the kernel, and the next has to
/// fault it in again, until a still larger block has been freed once (mallopt(3), `M_MMAP_THRESHOLD`).
pub fn reuse_memory() {
    drop(std::hint::black_box(Vec::<u8>::with_capacity(24 << 20)));
}

/// The length that a frame's first four bytes announce.
pub fn announced(prefix: [u8; 4]) -> Result<usize, FrameError> {
    let length = u32::from_be_bytes(prefix) as usize;
    if length > MAX_FRAME { Err(FrameError::TooLarge(length)) } else { Ok(length) }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_piece_of_an_image_travels_as_it_is() {
        for data in [vec![], vec![0, b'}', 0, 0xff]] {
            let message = Envelope { id: 7, body: Request::Engines { digest: "\0".to_owned(), size: 9, at: 5, data } };
            assert_eq!(decode_request(&encode_request(&message).unwrap()).unwrap(), message);
        }
    }

    #[test]
    fn a_message_survives_the_wire() {
        let message = Envelope { id: 7, body: Request::Probe { probes: vec![] } };
        let bytes = encode(&message).unwrap();
        let back: Envelope<Request> = decode(&bytes).unwrap();
        assert_eq!(back, message);
    }

    #[test]
    fn a_length_beyond_the_limit_is_refused_before_any_allocation() {
        assert!(matches!(announced([0xff; 4]), Err(FrameError::TooLarge(_))));
        assert_eq!(announced([0, 0, 1, 0]).unwrap(), 256);
    }
}
