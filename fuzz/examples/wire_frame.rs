//! Any bytes as frames between operator and helper: messages or an error, never a panic, and what was understood says
//! the same after another trip over the wire.

#![no_main]

use wire::{Envelope, Reply, frame};

libfuzzer_sys::fuzz_target!(|bytes: &[u8]| {
    if let Some(prefix) = bytes.first_chunk::<4>() {
        assert!(frame::frame_len(*prefix).is_ok_and(|n| n <= frame::MAX_FRAME) || frame::frame_len(*prefix).is_err());
    }
    let (head, tail) = bytes.split_at(bytes.iter().position(|byte| *byte == 0).map_or(bytes.len(), |zero| zero + 1));
    if let Ok(request) = frame::decode_request(head, tail.to_vec()) {
        let again =
            frame::encode_request(request.clone(), None).and_then(|(head, tail)| frame::decode_request(&head, tail));
        assert!(again.is_ok_and(|a| a == request));
    }
    if let Ok(reply) = frame::decode::<Envelope<Reply>>(bytes) {
        let again = frame::encode(&reply).and_then(|b| frame::decode::<Envelope<Reply>>(&b));
        assert!(again.is_ok_and(|a| a == reply));
    }
});
