//! Leaf certificates, which a host or an engine presents to its peers as server and as client.

use rcgen::{CertificateParams, ExtendedKeyUsagePurpose, IsCa, KeyUsagePurpose};
use secret::Secret;
use time::{Duration, OffsetDateTime};
use wire::resource::IssuedCertificate;

use crate::authority::{Intermediate, Signer};
use crate::error::Error;
use crate::{name, template};

/// Issues a certificate with a new key for these DNS names and IP addresses. It is valid for a year, or until the
/// intermediate expires if that is earlier. The chain holds the leaf and the intermediate; the key is PKCS#8.
///
/// A common name of more than 64 bytes is truncated; peers verify the subject alternative names.
///
/// # Errors
/// When a name is invalid, none is given, or the intermediate cannot sign.
pub fn issue(
    intermediate: &Intermediate,
    common_name: &str,
    subjects: &[String],
    now: OffsetDateTime,
) -> Result<IssuedCertificate, Error> {
    // Members of etcd and Galera are servers and clients of one another.
    let both = vec![ExtendedKeyUsagePurpose::ServerAuth, ExtendedKeyUsagePurpose::ClientAuth];
    issue_for(both, intermediate, common_name, subjects, now)
}

/// Like [`issue`], but for server authentication only.
///
/// # Errors
/// As [`issue`].
pub fn issue_server(
    intermediate: &Intermediate,
    common_name: &str,
    subjects: &[String],
    now: OffsetDateTime,
) -> Result<IssuedCertificate, Error> {
    issue_for(vec![ExtendedKeyUsagePurpose::ServerAuth], intermediate, common_name, subjects, now)
}

/// The subject of a certificate from [`issue`], in OpenSSL's one-line format.
pub fn distinguished_name(common_name: &str) -> String {
    format!("/O={}/CN={}", template::ORGANIZATION, name::truncate(common_name))
}

fn issue_for(
    purposes: Vec<ExtendedKeyUsagePurpose>,
    intermediate: &Intermediate,
    common_name: &str,
    subjects: &[String],
    now: OffsetDateTime,
) -> Result<IssuedCertificate, Error> {
    let signer = Signer::load("intermediate", &intermediate.certificate, &intermediate.key, now)?;
    let mut params =
        template::params(name::validate_common_name(common_name)?, now, template::LEAF_DAYS, Some(signer.expires_at))?;
    for subject in subjects {
        let subject = name::parse_alt_name(subject)?;
        if !params.subject_alt_names.contains(&subject) {
            params.subject_alt_names.push(subject);
        }
    }
    if params.subject_alt_names.is_empty() {
        return Err(Error::NoSubjects { common_name: common_name.to_owned() });
    }
    params.extended_key_usages = purposes;
    sign_with_new_key(&signer, intermediate, params)
}

/// Issues a certificate with a new key for client authentication only. It is meant for a client that runs for at most
/// `lifetime` and never stores its key.
///
/// # Errors
/// When the common name is not a DNS name, or the intermediate cannot sign.
pub fn issue_client(
    intermediate: &Intermediate,
    common_name: &str,
    lifetime: Duration,
    now: OffsetDateTime,
) -> Result<IssuedCertificate, Error> {
    let signer = Signer::load("intermediate", &intermediate.certificate, &intermediate.key, now)?;
    let until = now.checked_add(lifetime).map_or(signer.expires_at, |u| u.min(signer.expires_at));
    let mut params = template::params(name::validate_common_name(common_name)?, now, template::LEAF_DAYS, Some(until))?;
    params.subject_alt_names.push(name::parse_alt_name(common_name)?);
    params.extended_key_usages = vec![ExtendedKeyUsagePurpose::ClientAuth];
    sign_with_new_key(&signer, intermediate, params)
}

/// Signs a leaf's parameters for a fresh key.
fn sign_with_new_key(
    signer: &Signer,
    intermediate: &Intermediate,
    mut params: CertificateParams,
) -> Result<IssuedCertificate, Error> {
    params.is_ca = IsCa::ExplicitNoCa;
    params.key_usages = vec![KeyUsagePurpose::DigitalSignature];
    let key = template::generate_key()?;
    let leaf = signer.sign("leaf certificate", &params, &key)?;
    Ok(IssuedCertificate { chain: leaf + &intermediate.certificate, key: Secret::new(key.serialize_pem()) })
}
