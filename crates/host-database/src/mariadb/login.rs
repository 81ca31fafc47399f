//! Waits until the database endpoint accepts an application's login, so that services do not start before there is a writer.

use std::fs;
use std::net::{IpAddr, SocketAddr};
use std::time::{Duration, Instant};

use host_system::{Error, command};
use mysql::{Conn, OptsBuilder};
use secret::Secret;
use wire::{Note, TlsVerification};

use super::{SessionError, verified_tls};

const TIMEOUT: Duration = Duration::from_secs(180);
const ATTEMPT_TIMEOUT: Option<Duration> = Some(Duration::from_secs(5));
const RETRY_INTERVAL: Duration = Duration::from_millis(500);
/// A new HAProxy uses every server until its first health checks have finished, so a single login proves nothing.
const CONSECUTIVE_LOGINS: u32 = 3;

pub fn wait_for_login((host, port): (&str, u16), user: &str, password: Option<&Secret>) -> Result<(), Error> {
    let options = OptsBuilder::new()
        .tcp_port(port)
        .user(Some(user))
        .pass(password.map(Secret::expose))
        .prefer_socket(false)
        .tcp_connect_timeout(ATTEMPT_TIMEOUT)
        .read_timeout(ATTEMPT_TIMEOUT)
        .write_timeout(ATTEMPT_TIMEOUT);
    // TLS is the fallback for servers with `require_secure_transport`. A proxy passes on the certificate of a member,
    // which need not list the endpoint's name, so only the issuer is checked.
    let with_tls = |address: IpAddr| {
        let ca = fs::read_to_string(components::etcd_agent_access(&[]).ca)?;
        let verification = TlsVerification { ca, checks_name: false };
        verified_tls::connect(options.clone(), host, SocketAddr::new(address, port), &verification)
    };
    let log_in_at = |address: IpAddr| {
        Conn::new(options.clone().ip_or_hostname(Some(address.to_string())))
            .or_else(|error| with_tls(address).map_err(|_| error))
            .map_err(SessionError::from)
    };
    // Given a name, the client would use the C library's resolver, which can crash a static binary.
    let log_in = || {
        let addresses = net::web::look_up(host, command::DEFAULT_TIMEOUT).unwrap_or_default();
        let mut outcome = Err(SessionError::Unresponsive(format!("{host} has no address")));
        for address in addresses {
            outcome = outcome.or_else(|_| log_in_at(address));
        }
        outcome
    };
    let (started, mut logins) = (Instant::now(), 0);
    loop {
        match log_in() {
            Ok(_) if logins + 1 == CONSECUTIVE_LOGINS => return Ok(()),
            Ok(_) => logins += 1,
            Err(_) if started.elapsed() < TIMEOUT => logins = 0,
            Err(error) => {
                let note = Note::new("database-login-timeout").with("user", user).with("error", error);
                return Err(Error::Noted(note.with("address", format!("{host}:{port}"))));
            }
        }
        std::thread::sleep(RETRY_INTERVAL);
    }
}
