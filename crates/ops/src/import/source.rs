//! The source of an import: a server or a dump.

use std::net::{IpAddr, Ipv6Addr};
use std::path::PathBuf;

use model::{DatabaseTls, SecretSource};
use wire::{ExternalServer, Note, TlsVerification};

use crate::failure::Failure;
use crate::frontend::SecretOrigin;
use crate::secrets::{read_database_ca, read_secret};
use crate::session::Session;

const DEFAULT_USER: &str = "root";

#[derive(Clone, Debug)]
pub enum Source {
    Server {
        address: ServerAddress,
        password: SecretSource,
        tls: DatabaseTls,
    },
    Dump {
        path: PathBuf,
        /// The target schema for a dump that specifies none.
        schema_as: Option<String>,
    },
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ServerAddress {
    pub user: String,
    pub host: String,
    pub port: u16,
}

impl ServerAddress {
    /// Parses `[USER@]HOST[:PORT]`. Errors never repeat the text, which may contain a password.
    pub fn parse(text: &str) -> Result<Self, Failure> {
        let (user, authority) = text.rsplit_once('@').unwrap_or((DEFAULT_USER, text));
        if user.contains(':') && !user.contains("://") {
            return Err(Failure::input(Note::new("import-password-in-address")));
        }
        match host_and_port(authority).filter(|_| !user.is_empty() && !user.contains(':')) {
            Some((host, port)) => Ok(Self { user: user.to_owned(), host: host.to_owned(), port }),
            None => Err(Failure::input(Note::new("import-bad-address"))),
        }
    }

    pub(super) fn is_loopback(&self) -> bool {
        self.host.eq_ignore_ascii_case("localhost") || self.host.parse().is_ok_and(|ip: IpAddr| ip.is_loopback())
    }

    /// Reads the CA file, and then the password, which may prompt.
    pub(super) fn login(
        &self,
        session: &Session,
        cluster: &str,
        password: &SecretSource,
        tls: &DatabaseTls,
    ) -> Result<ExternalServer, Failure> {
        let ca = tls.ca_file().map(|path| read_database_ca(session, path)).transpose()?;
        let verify = ca.map(|ca| TlsVerification { ca, checks_name: tls.verifies_name() });
        let origin = SecretOrigin { cluster, key: "import", repetition: 0 };
        let password = read_secret(session, password, origin).map_err(|error| match password {
            SecretSource::Prompt(_) => Failure::input(Note::new("import-needs-password")),
            _ => Failure::input(error),
        })?;
        let (host, user) = (self.host.clone(), self.user.clone());
        Ok(ExternalServer { host, port: self.port, user, tls: tls.is_required(), verify, password: Some(password) })
    }
}

fn host_and_port(authority: &str) -> Option<(&str, u16)> {
    let is_ipv6 = |host: &str| host.parse::<Ipv6Addr>().is_ok();
    if is_ipv6(authority) {
        return Some((authority, model::DATABASE_PORT));
    }
    let (host, port) = match authority.rsplit_once(':').filter(|_| !authority.ends_with(']')) {
        Some((host, port)) => (host, port.parse().ok().filter(|port: &u16| *port != 0)?),
        None => (authority, model::DATABASE_PORT),
    };
    let is_name = !host.is_empty() && host.chars().all(|c| c.is_ascii_alphanumeric() || "-._".contains(c));
    let bracketed = host.strip_prefix('[').and_then(|rest| rest.strip_suffix(']')).filter(|host| is_ipv6(host));
    Some((bracketed.or(is_name.then_some(host))?, port))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::session::tests::unattended;

    #[test]
    fn an_address_has_a_default_user_and_port() {
        for (text, user, host, port, is_loopback) in [
            ("db1.example.com", "root", "db1.example.com", 3306, false),
            ("mover@10.0.0.5:3307", "mover", "10.0.0.5", 3307, false),
            ("mover@tenant@LocalHost", "mover@tenant", "LocalHost", 3306, true),
            ("127.0.0.2:1", "root", "127.0.0.2", 1, true),
            ("::1", "root", "::1", 3306, true),
            ("[fd00::5]", "root", "fd00::5", 3306, false),
            ("mover@[fd00::5]:3307", "mover", "fd00::5", 3307, false),
        ] {
            let address = ServerAddress::parse(text).unwrap();
            assert_eq!(address, ServerAddress { user: user.into(), host: host.into(), port }, "{text}");
            assert_eq!(address.is_loopback(), is_loopback, "{text}");
        }
    }

    #[test]
    fn a_ca_file_that_cannot_be_used_is_refused_before_the_password_is_read() {
        let directory = tempfile::tempdir().unwrap();
        let (address, password) = (ServerAddress::parse("db").unwrap(), SecretSource::Env("QUORATE_UNSET".into()));
        let damaged = b"-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n".as_slice();
        for (content, code) in [
            (None, "ca-file-unreadable"),
            (Some(damaged), "database-ca-invalid"),
            (Some(b"".as_slice()), "database-ca-invalid"),
            (Some(b"\x30\x82\x03\x00\x30\x82".as_slice()), "database-ca-invalid"),
        ] {
            let path = directory.path().join("ca.pem");
            if let Some(content) = content {
                std::fs::write(&path, content).unwrap();
            }
            let login = address.login(&unattended(), "demo", &password, &DatabaseTls::VerifyCa(path));
            assert_eq!(login.unwrap_err().note().unwrap().code, code, "{content:?}");
        }
    }

    #[test]
    fn a_ca_file_with_a_trailing_nul_byte_is_accepted() {
        let (directory, root) = (tempfile::tempdir().unwrap(), pki::new_root("db", time::OffsetDateTime::now_utc()));
        let (path, pem) = (directory.path().join("ca.pem"), root.unwrap().certificate);
        std::fs::write(&path, format!("{pem}\0")).unwrap();
        assert_eq!(read_database_ca(&unattended(), &path).unwrap(), pem);
    }

    #[test]
    fn an_invalid_address_is_rejected_and_not_echoed_in_the_error() {
        let bad = ["", "@db", "root@", "db:", "db:0", "db:65536", "db:x", "db/shop", "a b", "[db]", "mysql://root@db"];
        let cases = bad.into_iter().map(|text| (text, "import-bad-address"));
        for (text, code) in cases.chain([("root:hunter2@db", "import-password-in-address")]) {
            assert_eq!(ServerAddress::parse(text).unwrap_err().note(), Some(&Note::new(code)), "{text}");
        }
    }
}
