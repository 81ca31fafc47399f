//! Certificates that the operator brings for the gateways.

use rustls::client::verify_server_name;
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, PrivateKeyDer, ServerName};
use rustls::server::ParsedCertificate;
use rustls::sign::CertifiedKey;
use secret::Secret;
use time::OffsetDateTime;
use wire::Note;

use crate::read;

/// The certificates of one text and the key of another, without whatever else stands in them: they may be one file.
///
/// # Errors
/// Why clients would not be served with them now.
pub fn given(certificates: &str, key: &Secret, now: OffsetDateTime) -> Result<(String, Secret), Note> {
    let (chain, key) = (blocks(certificates, "CERTIFICATE"), Secret::new(blocks(key.expose(), "PRIVATE KEY")));
    let (from, until) = validity(&chain).ok_or_else(|| Note::new("tls-no-certificate"))?;
    if now < from || until < now {
        return Err(Note::new("tls-not-valid").with("from", from.date()).with("until", until.date()));
    }
    let private = PrivateKeyDer::from_pem_slice(key.expose().as_bytes()).map_err(|_| Note::new("tls-no-key"))?;
    let public = CertificateDer::pem_slice_iter(chain.as_bytes()).flatten().collect();
    match CertifiedKey::from_der(public, private, &rustls::crypto::ring::default_provider()) {
        Ok(_) => Ok((chain, key)),
        Err(rustls::Error::InconsistentKeys(_)) => Err(Note::new("tls-other-key")),
        Err(error) => Err(Note::new("tls-unusable").with("error", error)),
    }
}

/// Whether a client that asks for this name takes the first certificate of a text.
pub fn covers(pem: &str, name: &str) -> bool {
    let Some(Ok(der)) = CertificateDer::pem_slice_iter(pem.as_bytes()).next() else { return false };
    let asked = ServerName::try_from(name.replace('*', "any"));
    ParsedCertificate::try_from(&der)
        .ok()
        .zip(asked.ok())
        .is_some_and(|(leaf, name)| verify_server_name(&leaf, &name).is_ok())
}

/// When the first certificate of a text ends.
pub fn valid_until(pem: &str) -> Option<OffsetDateTime> {
    validity(pem).map(|(_, until)| until)
}

fn validity(pem: &str) -> Option<(OffsetDateTime, OffsetDateTime)> {
    Some(read::validity(&read::certificate(read::blocks(pem)?.first()?)?))
}

/// The blocks whose label ends so.
fn blocks(text: &str, label: &str) -> String {
    let (mut kept, mut inside) = (String::new(), false);
    for line in text.lines().map(str::trim) {
        inside |= line.starts_with("-----BEGIN") && line.trim_end_matches('-').ends_with(label);
        if inside {
            kept.extend([line, "\n"]);
        }
        inside &= !line.starts_with("-----END");
    }
    kept
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_certificate_is_valid_and_fits_its_key() {
        let now = OffsetDateTime::UNIX_EPOCH + time::Duration::days(20_000);
        let authority = crate::new_intermediate("demo", &crate::new_root("demo", now).unwrap(), now).unwrap();
        let issue = || crate::issue_server(&authority, "a", &["a.example.com".to_owned()], now).unwrap();
        let (one, other) = (issue(), issue());
        let both = format!("Bag Attributes\n{}{}", one.key.expose(), one.chain).replace('\n', "\r\n");
        assert_eq!(given(&both, &Secret::new(both.clone()), now), Ok((one.chain.clone(), one.key.clone())));
        assert!(covers(&one.chain, "a.example.com") && !covers(&one.chain, "b.example.com"));
        let refused = |chain: &str, key: &Secret, now| given(chain, key, now).unwrap_err().code;
        assert_eq!(refused(&one.chain, &other.key, now), "tls-other-key");
        assert_eq!(refused(&one.chain, &one.key, now + time::Duration::days(400)), "tls-not-valid");
        assert_eq!(refused(one.key.expose(), &one.key, now), "tls-no-certificate");
        assert_eq!(refused(&one.chain, &Secret::new(one.chain.clone()), now), "tls-no-key");
    }
}
