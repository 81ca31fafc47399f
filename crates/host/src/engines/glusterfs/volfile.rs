//! Gives this host's mount its volume file. A client reads a file only when it starts; from a server it takes a new one with
//! files open and locks held. So this answers the one call of glusterd's that a client needs, on a socket of root's.

use std::fs;
use std::io::{self, Read, Write};
use std::os::unix::fs::PermissionsExt;
use std::os::unix::net::UnixListener;
use std::path::Path;

use sha2::{Digest, Sha256};
use wire::storage::{CERTIFICATE, CLIENT, GRAPH, MOUNT_DIR, SOCKET};

use crate::error::Error;
use crate::store;

/// What is served: the configuration at the last start or reload, when all of its files were written.
const SERVED: &str = "/run/quorate-mount/client.vol";
const NAME: &str = "graph-";

/// ONC RPC (RFC 5531): the program and the procedure, and what says that a fragment is a record's last.
const HANDSHAKE: u32 = 14_398_633;
const GETSPEC: u32 = 2;
const LAST: u32 = 1 << 31;
const LONGEST: u32 = 64 << 10;

/// Makes what is served what is configured.
pub(super) fn renew() -> Result<(), Error> {
    let (dir, mut digest) = (Path::new(MOUNT_DIR), Sha256::new());
    let text = fs::read_to_string(dir.join(CLIENT)).map_err(Error::file("cannot read", dir.join(CLIENT)))?;
    digest.update(&text);
    for name in [&format!("{CERTIFICATE}.crt"), "ca.crt"] {
        digest.update(fs::read(dir.join(name)).unwrap_or_default());
    }
    let name = format!("{NAME}{}", store::hex(&digest.finalize()[..8]));
    store::replace(Path::new(SERVED), text.replace(GRAPH, &name).as_bytes(), 0o644)
}

/// The translator that a client has once it has taken up what is served.
pub(crate) fn graph() -> Option<String> {
    let text = fs::read_to_string(SERVED).ok()?;
    text.lines().filter_map(|line| line.strip_prefix("volume ")).find(|name| name.starts_with(NAME)).map(str::to_owned)
}

/// Serves on threads of its own from now on.
pub(crate) fn serve() -> Result<(), Error> {
    let _ = fs::remove_file(SOCKET);
    let listener = UnixListener::bind(SOCKET).map_err(Error::file("cannot listen at", SOCKET))?;
    fs::set_permissions(SOCKET, fs::Permissions::from_mode(0o600)).map_err(Error::file("cannot protect", SOCKET))?;
    std::thread::spawn(move || {
        for stream in listener.incoming().flatten() {
            std::thread::spawn(move || answer(&stream, &stream, || fs::read(SERVED)));
        }
    });
    Ok(())
}

fn answer(mut calls: impl Read, mut replies: impl Write, text: impl Fn() -> io::Result<Vec<u8>>) -> io::Result<()> {
    loop {
        let mut mark = [0; 4];
        calls.read_exact(&mut mark)?;
        let length = u32::from_be_bytes(mark) & !LAST;
        if length > LONGEST {
            return Err(io::ErrorKind::InvalidData.into());
        }
        let mut call = vec![0; length as usize];
        calls.read_exact(&mut call)?;
        let words: Vec<u32> = call.as_chunks().0.iter().map(|word| u32::from_be_bytes(*word)).take(6).collect();
        let [id, _, _, program, _, procedure] = words[..] else { return Err(io::ErrorKind::InvalidData.into()) };
        let bytes = |words: &[u32]| words.iter().flat_map(|word| word.to_be_bytes()).collect::<Vec<u8>>();
        // A reply, accepted, without a verifier; then success, or that there is no such procedure.
        let mut reply = bytes(&[id, 1, 0, 0, 0]);
        if (program, procedure) == (HANDSHAKE, GETSPEC) {
            let text = text()?;
            let length = u32::try_from(text.len()).map_err(io::Error::other)?;
            reply.extend(bytes(&[0, length, 0, length]));
            reply.extend(text);
            // Padded, and without a dictionary.
            reply.resize(reply.len().next_multiple_of(4) + 4, 0);
        } else {
            reply.extend(bytes(&[3]));
        }
        let length = u32::try_from(reply.len()).map_err(io::Error::other)?;
        replies.write_all(&[bytes(&[length | LAST]), reply].concat())?;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_volume_file_is_given_and_nothing_else() {
        let answered = |calls: &[u32]| {
            let (calls, mut replies): (Vec<u8>, _) =
                (calls.iter().flat_map(|word| word.to_be_bytes()).collect(), Vec::new());
            let end = answer(&calls[..], &mut replies, || Ok(b"volume".to_vec())).unwrap_err().kind();
            (replies.as_chunks().0.iter().map(|word| u32::from_be_bytes(*word)).collect::<Vec<_>>(), end)
        };
        let text = [u32::from_be_bytes(*b"volu"), u32::from_be_bytes(*b"me\0\0")];
        let given = vec![LAST | 48, 7, 1, 0, 0, 0, 0, 6, 0, 6, text[0], text[1], 0];
        assert_eq!(answered(&[LAST | 28, 7, 0, 2, HANDSHAKE, 2, GETSPEC, 0]), (given, io::ErrorKind::UnexpectedEof));
        assert_eq!(answered(&[LAST | 24, 8, 0, 2, HANDSHAKE, 2, 9]).0, [LAST | 24, 8, 1, 0, 0, 0, 3]);
        assert_eq!(answered(&[LAST | 4, 1]), (vec![], io::ErrorKind::InvalidData));
        assert_eq!(answered(&[u32::MAX]), (vec![], io::ErrorKind::InvalidData));
    }
}
