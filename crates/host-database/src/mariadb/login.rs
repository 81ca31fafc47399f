//! Waits until the database endpoint accepts an application's login, so that services do not start before there is a writer.

use std::net::IpAddr;
use std::time::{Duration, Instant};

use host_system::{Error, command};
use mysql::{Conn, OptsBuilder, SslOpts};
use secret::Secret;
use wire::Note;

use super::Trouble;

const TIMEOUT: Duration = Duration::from_secs(180);
const ATTEMPT_TIMEOUT: Option<Duration> = Some(Duration::from_secs(5));
const PAUSE: Duration = Duration::from_millis(500);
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
    // The second attempt is for servers with `require_secure_transport`. The client knows only the address that it
    // connects to, so it checks the certificate's issuer but not its names.
    let tls = SslOpts::default()
        .with_root_cert_path(Some(components::etcd_access_of_agent(&[]).ca))
        .with_danger_skip_domain_validation(true);
    let log_in_at = |address: IpAddr| {
        let options = options.clone().ip_or_hostname(Some(address.to_string()));
        Conn::new(options.clone())
            .or_else(|error| Conn::new(options.ssl_opts(Some(tls.clone()))).map_err(|_| error))
            .map_err(Trouble::from)
    };
    // Given a name, the client would use the C library's resolver, which can crash a static binary.
    let log_in = || {
        let addresses = net::web::look_up(host, command::SHORT).unwrap_or_default();
        let mut outcome = Err(Trouble::Silent(format!("{host} has no address")));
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
        std::thread::sleep(PAUSE);
    }
}
