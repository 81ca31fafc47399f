//! The Kubernetes CAs and their certificates. They are separate from the cluster's CA, because Kubernetes trusts the
//! user and group in any certificate of its CA, and every host has a certificate of the cluster's.

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use rcgen::{DistinguishedName, DnType, ExtendedKeyUsagePurpose, IsCa, KeyPair, KeyUsagePurpose};
use secret::Secret;
use time::OffsetDateTime;
use wire::encryption::{Keyring, NAME_DIGITS, NAME_PREFIX};
use wire::resource::IssuedCertificate;

use crate::authority::{Intermediate, Signer, ca_params};
use crate::error::Error;
use crate::{name, template};

/// The validity of leaf certificates in days.
pub const LEAF_DAYS: i64 = template::LEAF_DAYS;
pub const CA_DAYS: i64 = template::ROOT_DAYS;

/// The subject of a certificate.
#[derive(Clone, Copy, Debug)]
pub struct Subject<'a> {
    pub user: &'a str,
    pub group: Option<&'a str>,
    /// The names and addresses of a server; none for a client.
    pub alt_names: &'a [String],
    pub days: i64,
}

impl<'a> Subject<'a> {
    pub const fn client(user: &'a str, group: Option<&'a str>) -> Self {
        Self { user, group, alt_names: &[], days: LEAF_DAYS }
    }
}

/// Creates a self-signed CA that issues leaves, valid for ten years.
///
/// # Errors
/// When key generation fails.
pub fn new_ca(common_name: &str, now: OffsetDateTime) -> Result<Intermediate, Error> {
    let (params, key) = (ca_params(name::truncate(common_name), now, CA_DAYS, None, 0)?, template::generate_key()?);
    let certificate =
        params.self_signed(&key).map_err(|e| Error::Generation { what: "root certificate", reason: e.to_string() })?;
    Ok(Intermediate { certificate: certificate.pem(), key: Secret::new(key.serialize_pem()) })
}

/// Generates a token signing key, and returns it with its public key.
///
/// # Errors
/// When key generation fails.
pub fn new_signing_key() -> Result<(Secret, String), Error> {
    template::generate_key().map(|key| (Secret::new(key.serialize_pem()), key.public_key_pem()))
}

/// The public key of an existing signing key.
pub fn public_key(key: &Secret) -> Option<String> {
    KeyPair::from_pem(key.expose()).ok().map(|key| key.public_key_pem())
}

/// A random 256-bit key for Secrets at rest.
pub fn new_encryption_key() -> Keyring {
    let name = format!("{NAME_PREFIX}{:0NAME_DIGITS$x}", rand::random::<u64>());
    Keyring::single(name, Secret::new(STANDARD.encode(rand::random::<[u8; 32]>())))
}

/// Issues a leaf without its chain. If `key` is readable, it is reused: then only one file changes, and no reader ever
/// finds a mismatched pair.
///
/// # Errors
/// When the CA cannot sign, or a subject is not a valid name.
pub fn issue(
    issuer: &Intermediate,
    subject: Subject<'_>,
    key: Option<&Secret>,
    now: OffsetDateTime,
) -> Result<IssuedCertificate, Error> {
    let mut usages = vec![ExtendedKeyUsagePurpose::ClientAuth];
    usages.extend((!subject.alt_names.is_empty()).then_some(ExtendedKeyUsagePurpose::ServerAuth));
    issue_with_usages(issuer, subject, usages, key, now)
}

/// Issues a certificate that cannot authenticate a client.
///
/// # Errors
/// As [`issue`].
pub fn issue_serving(
    issuer: &Intermediate,
    subject: Subject<'_>,
    now: OffsetDateTime,
) -> Result<IssuedCertificate, Error> {
    issue_with_usages(issuer, subject, vec![ExtendedKeyUsagePurpose::ServerAuth], None, now)
}

fn issue_with_usages(
    issuer: &Intermediate,
    subject: Subject<'_>,
    usages: Vec<ExtendedKeyUsagePurpose>,
    key: Option<&Secret>,
    now: OffsetDateTime,
) -> Result<IssuedCertificate, Error> {
    let signer = Signer::load("Kubernetes", &issuer.certificate, &issuer.key, now)?;
    let mut params = template::params(subject.user, now, subject.days, Some(signer.expires_at))?;
    // Reset the subject, because Kubernetes treats each organisation in it as a group with permissions.
    params.distinguished_name = DistinguishedName::new();
    if let Some(group) = subject.group {
        params.distinguished_name.push(DnType::OrganizationName, group);
    }
    params.distinguished_name.push(DnType::CommonName, subject.user);
    params.subject_alt_names =
        subject.alt_names.iter().map(|alt_name| name::parse_alt_name(alt_name)).collect::<Result<_, _>>()?;
    params.extended_key_usages = usages;
    params.is_ca = IsCa::ExplicitNoCa;
    params.key_usages = vec![KeyUsagePurpose::DigitalSignature];
    let key = key.and_then(|key| KeyPair::from_pem(key.expose()).ok()).map_or_else(template::generate_key, Ok)?;
    Ok(IssuedCertificate {
        chain: signer.sign("leaf certificate", &params, &key)?,
        key: Secret::new(key.serialize_pem()),
    })
}

/// Issues an etcd member's certificate, followed by its CA as [`crate::needs_renewal`] expects.
///
/// # Errors
/// As [`issue`].
pub fn issue_etcd_member(
    issuer: &Intermediate,
    (common_name, subjects): (&str, &[String]),
    key: Option<&Secret>,
    now: OffsetDateTime,
) -> Result<IssuedCertificate, Error> {
    let issued =
        issue(issuer, Subject { alt_names: subjects, ..Subject::client(name::truncate(common_name), None) }, key, now)?;
    Ok(IssuedCertificate { chain: issued.chain + crate::first_certificate(&issuer.certificate), ..issued })
}

/// Finds the CA with this key among the certificates of a PEM text.
pub fn find_ca_by_key(authorities: &str, key: &Secret) -> Option<Intermediate> {
    let certificate = crate::split_certificates(authorities).find(|pem| crate::key_matches(pem, key))?;
    Some(Intermediate { certificate: certificate.to_owned(), key: key.clone() })
}

/// The expiry of the first certificate in a text, if this CA has signed it. The text may also contain keys.
pub fn valid_until(text: &str, authority: &str) -> Option<OffsetDateTime> {
    let first = crate::first_certificate(text.get(text.find("-----BEGIN CERTIFICATE-----")?..)?);
    let (leaf, issuer) = (crate::read::parse_blocks(first)?, crate::read::parse_blocks(authority)?);
    let (leaf, issuer) =
        (crate::read::parse_certificate(leaf.first()?)?, crate::read::parse_certificate(issuer.first()?)?);
    crate::read::is_signed_by(&leaf, &issuer).then(|| crate::read::validity(&leaf).1)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn renewal_reuses_the_key_and_adds_no_organization_to_the_subject() {
        let now = OffsetDateTime::now_utc();
        let (ca, other) = (new_ca("demo", now).unwrap(), new_ca("demo", now).unwrap());
        let subject = Subject::client("system:node:a", Some("system:nodes"));
        let first = issue(&ca, subject, None, now).unwrap();
        let second = issue(&ca, subject, Some(&first.key), now + time::Duration::days(358)).unwrap();
        assert!(crate::key_matches(&second.chain, &first.key));
        let until = |issued: &IssuedCertificate| {
            valid_until(&format!("{}{}", issued.key.expose(), issued.chain), &ca.certificate)
        };
        assert_eq!((until(&second).unwrap() - until(&first).unwrap()).whole_days(), 358);
        assert_eq!(valid_until(&first.chain, &other.certificate), None);
        let blocks = crate::read::parse_blocks(&first.chain).unwrap();
        assert_eq!(
            crate::read::parse_certificate(&blocks[0]).unwrap().subject().to_string(),
            "O=system:nodes, CN=system:node:a"
        );

        let subjects = ["a.demo".to_owned(), "127.0.0.1".to_owned()];
        for name in ["a.demo", ""] {
            let member = issue_etcd_member(&ca, (name, &subjects), None, now).unwrap();
            assert_eq!(crate::needs_renewal(&member.chain, true, &ca.certificate, name, &subjects, now), None);
        }
    }
}
