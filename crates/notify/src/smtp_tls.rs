//! Connects to a mail server, and verifies its certificate by the same rules as for webhooks.

use std::time::Duration;

use lettre::transport::smtp::client::{CertificateStore, SmtpConnection, TlsParameters};
use lettre::transport::smtp::extension::ClientId;
use model::{Email, MailTls};
use net::web::{self, TlsFailure, TrustStore};

pub fn connect(
    email: &Email,
    trust: &TrustStore,
    timeout: Duration,
) -> Result<SmtpConnection, Box<dyn std::error::Error>> {
    let addresses = web::resolve(&email.server, email.port);
    if addresses.is_empty() {
        return Err(format!("cannot resolve {}", email.server).into());
    }
    let hello = ClientId::default();
    let open = |tls| SmtpConnection::connect(&addresses[..], Some(timeout), &hello, tls, None);
    if email.tls == MailTls::None {
        return Ok(open(None)?);
    }
    // lettre takes no custom verifier. It still checks that the server holds the certificate's key; the certificate
    // itself is verified below, when nothing but EHLO has been sent.
    let tls = TlsParameters::builder(email.server.clone())
        .certificate_store(CertificateStore::None)
        .dangerous_accept_invalid_certs(true)
        .dangerous_accept_invalid_hostnames(true)
        .build()?;
    let mut connection = open((email.tls == MailTls::Implicit).then_some(&tls))?;
    if email.tls == MailTls::Starttls {
        connection.starttls(&tls, &hello)?;
    }
    trust.verify(&connection.certificate_chain()?, &email.server).map_err(TlsFailure)?;
    Ok(connection)
}

#[cfg(test)]
mod tests {
    use std::io::{BufRead, BufReader, Read, Write};
    use std::net::TcpListener;
    use std::sync::Arc;

    use rustls::sign::{CertifiedKey, SingleCertAndKey};

    use super::*;

    fn reply(stream: &mut (impl Read + Write), text: &str) -> std::io::Result<()> {
        BufReader::new(&mut *stream).read_line(&mut String::new())?;
        stream.write_all(text.as_bytes())
    }

    fn serve(tls: MailTls, certificate: &rcgen::Certificate, key: &rcgen::KeyPair) -> Email {
        let provider = net::crypto::provider();
        let key = provider.key_provider.load_private_key(key.serialize_der().try_into().unwrap()).unwrap();
        let identity = SingleCertAndKey::from(CertifiedKey::new(vec![certificate.der().clone()], key));
        let config = rustls::ServerConfig::builder_with_provider(provider).with_safe_default_protocol_versions();
        let config = Arc::new(config.unwrap().with_no_client_auth().with_cert_resolver(Arc::new(identity)));
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let port = listener.local_addr().unwrap().port();
        std::thread::spawn(move || {
            let mut stream =
                rustls::StreamOwned::new(rustls::ServerConnection::new(config).unwrap(), listener.accept()?.0);
            if tls == MailTls::Starttls {
                stream.sock.write_all(b"220 mail\r\n")?;
                reply(&mut stream.sock, "250-mail\r\n250 STARTTLS\r\n")?;
                reply(&mut stream.sock, "220 ready\r\n")?;
            } else {
                stream.write_all(b"220 mail\r\n")?;
            }
            reply(&mut stream, "250 mail\r\n")
        });
        Email { server: "127.0.0.1".to_owned(), port, tls, from: String::new(), to: vec![], login: None }
    }

    #[test]
    fn a_self_signed_server_needs_an_installed_certificate_and_its_key() {
        let [key, other_key] = [(); 2].map(|()| rcgen::KeyPair::generate().unwrap());
        let mut params = rcgen::CertificateParams::new(["127.0.0.1".to_owned()]).unwrap();
        params.is_ca = rcgen::IsCa::Ca(rcgen::BasicConstraints::Unconstrained);
        let certificate = params.self_signed(&key).unwrap();
        let (installed, absent) = (TrustStore::new(certificate.pem().as_bytes()), TrustStore::new(&[]));
        for tls in [MailTls::Starttls, MailTls::Implicit] {
            let open = |key, trust| connect(&serve(tls, &certificate, key), trust, Duration::from_secs(60));
            assert!(open(&key, &installed).unwrap().is_encrypted());
            assert!(open(&key, &absent).is_err_and(|error| error.is::<TlsFailure>()));
            assert!(open(&other_key, &installed).is_err());
        }
    }
}
