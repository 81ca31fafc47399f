//! Probes an NFS 4 server. A connection alone proves nothing: the kernel also accepts it for a frozen server.

use std::net::{SocketAddr, TcpStream};

use wire::Note;

use super::PROBE_TIMEOUT;
use crate::rpc;

/// The program number of NFS, its version, and the NULL procedure.
const NULL_CALL: [u32; 3] = [100_003, 4, 0];

pub fn check_null_call(address: SocketAddr) -> Result<(), Note> {
    let call = || {
        let mut stream = TcpStream::connect_timeout(&address, PROBE_TIMEOUT)?;
        stream.set_read_timeout(Some(PROBE_TIMEOUT))?;
        rpc::call(&mut stream, NULL_CALL)
    };
    call().map_err(|error| Note::new("service-nfs-silent").with("address", address).with("error", error))
}
