//! The framing of messages: a four-byte big-endian length, then that many bytes of JSON. A chunk of an image, a blob or
//! a dump follows its request unencoded, after a zero byte, which never occurs in JSON. A request that lists
//! hosts may be compressed with a [`Dictionary`] instead.

use serde::Serialize;
use serde::de::DeserializeOwned;

use crate::database::import::ImportRequest;
use crate::dictionary::Dictionary;
use crate::registry::BootstrapRequest;
use crate::{Envelope, Request};

/// The largest frame either side accepts, in bytes. A plan of a hundred hosts stays below a megabyte per host.
pub const MAX_FRAME: usize = 64 << 20;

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

pub fn decode<T: DeserializeOwned>(bytes: &[u8]) -> Result<T, FrameError> {
    if bytes.len() > MAX_FRAME {
        return Err(FrameError::TooLarge(bytes.len()));
    }
    Ok(serde_json::from_slice(bytes)?)
}

/// Encodes a request as its head (the JSON and any zero separator) and its binary payload, which is not copied.
/// `dictionary` must be the one that the helper has announced.
pub fn encode_request(
    mut request: Envelope<Request>,
    dictionary: Option<&Dictionary>,
) -> Result<(Vec<u8>, Vec<u8>), FrameError> {
    let mut head = encode(&request)?;
    // Compression is optional, so its failure is not an error.
    if let Some(Ok(compressed)) = dictionary.filter(|_| lists_hosts(&request.body)).map(|it| it.compress(&head)) {
        return Ok((compressed, vec![]));
    }
    let tail = payload(&mut request).map(std::mem::take);
    head.extend(tail.as_ref().map(|_| 0));
    let tail = tail.unwrap_or_default();
    if head.len() + tail.len() > MAX_FRAME {
        Err(FrameError::TooLarge(head.len() + tail.len()))
    } else {
        Ok((head, tail))
    }
}

/// Decodes a request from the frame's bytes up to the first zero (`head`) and the payload after it (`tail`).
pub fn decode_request(head: &[u8], tail: Vec<u8>) -> Result<Envelope<Request>, FrameError> {
    let mut request = decode(head.strip_suffix(&[0]).unwrap_or(head))?;
    if let Some(data) = payload(&mut request) {
        *data = tail;
    }
    Ok(request)
}

fn lists_hosts(request: &Request) -> bool {
    matches!(request, Request::Observe { .. } | Request::Probe { .. } | Request::Finish { .. })
}

fn payload(request: &mut Envelope<Request>) -> Option<&mut Vec<u8>> {
    match &mut request.body {
        Request::Engines { data, .. } | Request::Bootstrap(BootstrapRequest::Put { data, .. }) => Some(data),
        Request::Import(ImportRequest::Dump(request)) => request.payload(),
        _ => None,
    }
}

/// Speeds up a process that will transfer many large frames. The C library returns each frame's memory to the kernel,
/// and the next frame faults it in again, until an even larger block has been freed once (mallopt(3),
/// `M_MMAP_THRESHOLD`).
pub fn raise_mmap_threshold() {
    drop(std::hint::black_box(Vec::<u8>::with_capacity(24 << 20)));
}

/// The length in a frame's four-byte prefix.
pub fn frame_len(prefix: [u8; 4]) -> Result<usize, FrameError> {
    let length = u32::from_be_bytes(prefix) as usize;
    if length > MAX_FRAME { Err(FrameError::TooLarge(length)) } else { Ok(length) }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_image_chunk_is_sent_unencoded() {
        for data in [vec![], vec![0, b'}', 0, 0xff]] {
            let message = Envelope {
                id: 7,
                body: Request::Engines {
                    digest: "\0".to_owned(),
                    checksum: String::new(),
                    size: 9,
                    at: 5,
                    ahead: false,
                    data,
                },
            };
            let (head, tail) = encode_request(message.clone(), Some(&Dictionary::from_hosts_block(""))).unwrap();
            assert_eq!(head.iter().position(|byte| *byte == 0), Some(head.len() - 1));
            assert_eq!(decode_request(&head, tail).unwrap(), message);
        }
    }

    #[test]
    fn dump_rows_are_sent_unencoded_after_their_request() {
        use crate::database::import::{Batch, DumpRequest};
        let batch = Box::new(Batch { values: b"('\0')".to_vec(), ..Batch::default() });
        for request in
            [DumpRequest::Part { number: 1, data: batch.values.clone() }, DumpRequest::Insert { number: 1, batch }]
        {
            let message = Envelope { id: 7, body: Request::Import(ImportRequest::Dump(request)) };
            let (head, tail) = encode_request(message.clone(), Some(&Dictionary::from_hosts_block(""))).unwrap();
            assert_eq!(tail, b"('\0')");
            assert_eq!(decode_request(&head, tail).unwrap(), message);
        }
    }

    #[test]
    fn a_message_round_trips() {
        let message = Envelope { id: 7, body: Request::Probe { probes: vec![] } };
        let bytes = encode(&message).unwrap();
        let decoded: Envelope<Request> = decode(&bytes).unwrap();
        assert_eq!(decoded, message);
    }

    #[test]
    fn a_length_beyond_the_limit_is_refused_before_any_allocation() {
        assert!(matches!(frame_len([0xff; 4]), Err(FrameError::TooLarge(_))));
        assert_eq!(frame_len([0, 0, 1, 0]).unwrap(), 256);
    }
}
