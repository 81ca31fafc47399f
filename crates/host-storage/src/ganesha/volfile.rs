//! Emulates the two glusterd calls that GlusterFS's library needs: the volume file and the volume ID. There is no
//! glusterd, and nfs-ganesha cannot read a volume file from disk.

use std::net::TcpListener;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::thread;

use net::rpc::{answer, encode_words, length, opaque};
use wire::storage::VOLUME_ID;

const HANDSHAKE: u32 = 14_398_633;
const GET_SPEC: u32 = 2;
const GET_VOLUME_INFO: u32 = 6;
/// nfs-ganesha needs one connection, but any local user can connect.
const MAX_CONNECTIONS: usize = 8;

fn rpc_reply(text: &[u8], program: u32, procedure: u32) -> Vec<u8> {
    let (key, value) = (b"volume_id", format!("{VOLUME_ID}\0").into_bytes());
    let dictionary = [&encode_words(&[1, length(key), length(&value)]), &key[..], b"\0", &value].concat();
    match (program, procedure) {
        (HANDSHAKE, GET_SPEC) => [encode_words(&[length(text), 0]), opaque(text), opaque(b"")].concat(),
        (HANDSHAKE, GET_VOLUME_INFO) => [encode_words(&[0, 0]), opaque(b""), opaque(&dictionary)].concat(),
        // Pings.
        _ => [encode_words(&[0, 0]), opaque(b"")].concat(),
    }
}

/// Never returns.
pub(super) fn serve(listener: &TcpListener, text: &[u8]) {
    let open = &AtomicUsize::new(0);
    thread::scope(|scope| {
        for mut stream in listener.incoming().flatten().filter(|_| open.load(Ordering::SeqCst) < MAX_CONNECTIONS) {
            open.fetch_add(1, Ordering::SeqCst);
            scope.spawn(move || {
                while answer(&mut stream, |program, procedure| rpc_reply(text, program, procedure)).is_ok() {}
                open.fetch_sub(1, Ordering::SeqCst);
            });
        }
    });
}
