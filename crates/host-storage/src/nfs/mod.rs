//! Mounts an external NFS server with the kernel's client.
//!
//! It calls the kernel directly instead of `mount.nfs`, so a server can be checked before anything is installed, and
//! NFSv4 needs no package.

pub mod export_check;
mod locks;
pub mod mount;

use std::net::{IpAddr, SocketAddr, TcpStream};
use std::path::Path;
use std::time::Duration;

use net::sanitize_line;
use nix::errno::Errno;
use nix::mount::MsFlags;
use wire::storage::nfs::Export;
use wire::{Note, code};

/// Timeout of the test connection before a mount, which the kernel would retry for minutes.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(3);

/// The server's reachable address, and this host's source address for it.
fn connect_to_server(export: &Export) -> Result<(IpAddr, IpAddr), Note> {
    let port = export
        .options
        .iter()
        .find_map(|option| option.strip_prefix("port=")?.parse().ok())
        .unwrap_or(components::reserved::NFS_PORT);
    let connect = || {
        let mut last = std::io::Error::other("cannot resolve the host name");
        for address in net::web::look_up(&export.server, host_system::command::DEFAULT_TIMEOUT).unwrap_or_default() {
            match TcpStream::connect_timeout(&SocketAddr::new(address, port), CONNECT_TIMEOUT) {
                Ok(stream) => return Ok((address, stream.local_addr()?.ip())),
                Err(error) => last = error,
            }
        }
        Err(last)
    };
    connect().map_err(|error| {
        let note = Note::new("export-unreachable").with("server", &export.server).with("port", port);
        note.with("error", sanitize_line(&error.to_string()))
    })
}

/// Mounts the export with `extra` appended to its options. Returns the negotiated version.
fn mount_export(export: &Export, mount_point: &Path, extra: &[&str]) -> Result<String, Note> {
    let addresses = connect_to_server(export)?;
    let versions = if export.version == "4" { &["4.2", "4.1", "4.0"][..] } else { &[export.version.as_str()] };
    let (source, flags) = (export.source(), MsFlags::MS_NODEV | MsFlags::MS_NOSUID);
    let mut last_error = Errno::EPROTONOSUPPORT;
    for version in versions {
        let options = options(export, version, addresses, extra);
        match nix::mount::mount(Some(source.as_str()), mount_point, Some("nfs"), flags, Some(options.as_str())) {
            Ok(()) => return Ok((*version).to_owned()),
            Err(error) => last_error = error,
        }
        // Older kernels return `EINVAL` for an unknown minor version.
        if ![Errno::EPROTONOSUPPORT, Errno::EINVAL].contains(&last_error) {
            break;
        }
    }
    Err(refusal(export, last_error))
}

fn options(export: &Export, version: &str, (server, client): (IpAddr, IpAddr), extra: &[&str]) -> String {
    let tcp = if server.is_ipv6() { "tcp6" } else { "tcp" };
    let version_option = if version == "3" { format!("mountproto={tcp}") } else { format!("clientaddr={client}") };
    let basic = format!("vers={version},addr={server},proto={tcp},{version_option},hard");
    let all = export.options.iter().map(String::as_str).chain(extra.iter().copied());
    all.fold(basic, |all, option| all + "," + option)
}

fn refusal(export: &Export, error: Errno) -> Note {
    let note = match error {
        Errno::ENODEV => return Note::new("export-no-client"),
        Errno::EACCES | Errno::EPERM | Errno::ENOENT | Errno::ENOTDIR => Note::new(code::EXPORT_DENIED),
        Errno::EPROTONOSUPPORT => Note::new(code::EXPORT_VERSION).with("version", &export.version),
        _ => Note::new("export-not-mounted").with("error", error.desc()),
    };
    note.with("export", export.source())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn export(server: &str, options: &[&str]) -> Export {
        let options = options.iter().map(|option| (*option).to_owned()).collect();
        Export { server: server.to_owned(), path: "/data".to_owned(), version: "4".to_owned(), options }
    }

    #[test]
    fn the_mount_options_match_those_of_mount_nfs() {
        let options_for = |server: &str, version, client: &str| {
            options(&export(server, &["noac"]), version, (server.parse().unwrap(), client.parse().unwrap()), &["soft"])
        };
        assert_eq!(
            options_for("10.0.0.1", "4.1", "10.0.0.2"),
            "vers=4.1,addr=10.0.0.1,proto=tcp,clientaddr=10.0.0.2,hard,noac,soft"
        );
        assert_eq!(
            options_for("fd00::1", "3", "fd00::2"),
            "vers=3,addr=fd00::1,proto=tcp6,mountproto=tcp6,hard,noac,soft"
        );
        assert_eq!(export("fd00::1", &[]).source(), "[fd00::1]:/data");
    }

    #[test]
    fn the_nfs_connection_test_uses_the_port_mount_option() {
        let listener = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
        // Without an NSS module, only Quorate's resolver resolves `*.localhost`.
        let export = export("nas.localhost", &[&format!("port={}", listener.local_addr().unwrap().port())]);
        assert_eq!(connect_to_server(&export).unwrap().0.to_string(), "127.0.0.1");
        drop(listener);
        assert_eq!(connect_to_server(&export).unwrap_err().code, "export-unreachable");
    }
}
