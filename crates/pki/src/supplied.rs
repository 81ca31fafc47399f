//! Certificates that the operator supplies for the gateways.

use rustls::client::verify_server_name;
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, PrivateKeyDer, ServerName};
use rustls::server::ParsedCertificate;
use rustls::sign::CertifiedKey;
use secret::Secret;
use time::OffsetDateTime;
use wire::{Note, code};

use crate::read;

/// Extracts and validates a chain and its key. Other content is ignored, so both may come from one file.
///
/// # Errors
/// When they cannot be used to serve clients now.
pub fn parse_supplied(certificates: &str, key: &Secret, now: OffsetDateTime) -> Result<(String, Secret), Note> {
    let certificates = normalized_blocks(certificates, "CERTIFICATE");
    if let Some(index) = certificates.iter().position(|block| validity(block).is_none()).filter(|index| *index > 0) {
        return Err(Note::new("tls-damaged").with("number", index + 1));
    }
    let (chain, key) = (certificates.concat(), Secret::new(normalized_blocks(key.expose(), "PRIVATE KEY").concat()));
    let (from, until) = validity(&chain).ok_or_else(|| Note::new("tls-no-certificate"))?;
    if now < from || until < now {
        return Err(Note::new(code::TLS_NOT_VALID).with("from", from.date()).with("until", until.date()));
    }
    let private = PrivateKeyDer::from_pem_slice(key.expose().as_bytes()).map_err(|_| Note::new("tls-no-key"))?;
    let public = CertificateDer::pem_slice_iter(chain.as_bytes()).flatten().collect();
    #[expect(deprecated, reason = "the key must load in the provider that serves it")]
    let provider = rustls::crypto::ring::default_provider();
    match CertifiedKey::from_der(public, private, &provider) {
        Ok(_) => Ok((chain, key)),
        Err(rustls::Error::InconsistentKeys(_)) => Err(Note::new("tls-other-key")),
        Err(error) => Err(Note::new("tls-unusable").with("error", error)),
    }
}

/// Whether the first certificate of a PEM text is valid for this name.
pub fn is_valid_for_name(pem: &str, name: &str) -> bool {
    let Some(Ok(der)) = CertificateDer::pem_slice_iter(pem.as_bytes()).next() else { return false };
    let server_name = ServerName::try_from(name.replace('*', "any"));
    ParsedCertificate::try_from(&der)
        .ok()
        .zip(server_name.ok())
        .is_some_and(|(leaf, name)| verify_server_name(&leaf, &name).is_ok())
}

fn validity(pem: &str) -> Option<(OffsetDateTime, OffsetDateTime)> {
    Some(read::validity(&read::parse_certificate(read::parse_blocks(pem)?.first()?)?))
}

/// The blocks whose label ends with `suffix`, in the strict form of RFC 7468. Line breaks in the text do not matter:
/// files get joined without one, and pasting turns them into spaces.
fn normalized_blocks(text: &str, suffix: &str) -> Vec<String> {
    const LINE_LENGTH: usize = 64;
    let text: String = text.split_inclusive(['\n', '\r']).filter(|line| !line.trim_start().starts_with('#')).collect();
    let block = |text: &str| {
        let (label, rest) = text.split_once("-----").filter(|(label, _)| label.ends_with(suffix))?;
        let body: Vec<_> = rest.split("-----END").next()?.chars().filter(|c| !c.is_whitespace()).collect();
        let lines: String = body.chunks(LINE_LENGTH).flat_map(|line| line.iter().chain(&['\n'])).collect();
        Some(format!("-----BEGIN {label}-----\n{lines}-----END {label}-----\n"))
    };
    text.split("-----BEGIN ").skip(1).filter_map(block).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn supplied_pem_is_normalized_and_invalid_chains_or_keys_are_rejected() {
        let now = OffsetDateTime::UNIX_EPOCH + time::Duration::days(20_000);
        let authority = crate::new_intermediate("demo", &crate::new_root("demo", now).unwrap(), now).unwrap();
        let issue = || crate::issue_server(&authority, "a", &["a.example.com".to_owned()], now).unwrap();
        let (one, other) = (issue(), issue());
        let both = format!("Bag Attributes\n{}{}", one.key.expose(), one.chain).replace('\n', "\r\n");
        assert_eq!(parse_supplied(&both, &Secret::new(both.clone()), now), Ok((one.chain.clone(), one.key.clone())));
        let plain = format!("{}{}", one.chain, one.key.expose());
        for saved in [
            plain.replace("-----\n-----", "----------"),
            plain.replace("-----BEGIN", "\u{feff}-----BEGIN"),
            plain.replace('\n', " "),
            plain.replace('\n', "\r"),
            plain.replace('\n', "\n\n  "),
            format!("# {}\n{plain}", other.chain.replace('\n', "\n# ")),
        ] {
            assert_eq!(
                parse_supplied(&saved, &Secret::new(saved.clone()), now),
                Ok((one.chain.clone(), one.key.clone()))
            );
        }
        assert!(is_valid_for_name(&one.chain, "a.example.com") && !is_valid_for_name(&one.chain, "b.example.com"));
        let refused = |chain: &str, key: &Secret, now| parse_supplied(chain, key, now).unwrap_err().code;
        assert_eq!(refused(&one.chain[..one.chain.len() - 100], &one.key, now), "tls-damaged");
        assert_eq!(refused(&one.chain, &other.key, now), "tls-other-key");
        assert_eq!(refused(&one.chain, &one.key, now + time::Duration::days(400)), "tls-not-valid");
        assert_eq!(refused(one.key.expose(), &one.key, now), "tls-no-certificate");
        assert_eq!(refused(&one.chain, &Secret::new(one.chain.clone()), now), "tls-no-key");
    }
}
