//! The root and intermediate CAs.

use rcgen::{BasicConstraints, CertificateParams, IsCa, Issuer, KeyPair, KeyUsagePurpose, PublicKeyData};
use secret::Secret;
use serde::{Deserialize, Serialize};
use time::OffsetDateTime;

use crate::error::Error;
use crate::{name, read, template};

/// The root CA that every host trusts, valid for ten years. Its key is never sent to a host.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Root {
    /// PEM.
    pub certificate: String,
    /// PKCS#8, PEM.
    pub key: Secret,
}

/// The CA that issues leaf certificates, signed by the root and valid for five years. It cannot sign other CAs.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Intermediate {
    /// PEM.
    pub certificate: String,
    /// PKCS#8, PEM.
    pub key: Secret,
}

/// Creates a root CA for a cluster.
///
/// # Errors
/// When the cluster's name is not a DNS label, or key generation fails.
pub fn new_root(cluster: &str, now: OffsetDateTime) -> Result<Root, Error> {
    let params =
        ca_params(&format!("{} root", name::validate_cluster_name(cluster)?), now, template::ROOT_DAYS, None, 1)?;
    let key = template::generate_key()?;
    let certificate =
        params.self_signed(&key).map_err(|e| Error::Generation { what: "root certificate", reason: e.to_string() })?;
    Ok(Root { certificate: certificate.pem(), key: Secret::new(key.serialize_pem()) })
}

/// Creates an intermediate CA, signed by the root.
///
/// # Errors
/// When the root is unreadable, has expired, or its key does not match its certificate.
pub fn new_intermediate(cluster: &str, root: &Root, now: OffsetDateTime) -> Result<Intermediate, Error> {
    issue_intermediate(&template::generate_key()?, cluster, root, now)
}

/// Renews an intermediate CA for five years. It keeps its key, so its [`trust_anchor`] stays valid.
///
/// # Errors
/// As [`new_intermediate`].
pub fn renew_intermediate(
    cluster: &str,
    key: &Secret,
    root: &Root,
    now: OffsetDateTime,
) -> Result<Intermediate, Error> {
    issue_intermediate(&parse_key(key)?, cluster, root, now)
}

fn issue_intermediate(key: &KeyPair, cluster: &str, root: &Root, now: OffsetDateTime) -> Result<Intermediate, Error> {
    let signer = Signer::load("root", &root.certificate, &root.key, now)?;
    let params = ca_params(&intermediate_name(cluster)?, now, template::INTERMEDIATE_DAYS, Some(signer.expires_at), 0)?;
    Ok(Intermediate {
        certificate: signer.sign("intermediate certificate", &params, key)?,
        key: Secret::new(key.serialize_pem()),
    })
}

/// A trust anchor with an intermediate's name and key. A peer that trusts it accepts only this intermediate's
/// certificates, and no others under the same root. It is self-signed, because by default OpenSSL ends a chain only at
/// such a certificate.
///
/// # Errors
/// When the key cannot be read.
pub fn trust_anchor(cluster: &str, intermediate: &Intermediate, now: OffsetDateTime) -> Result<String, Error> {
    let params = ca_params(&intermediate_name(cluster)?, now, template::ROOT_DAYS, None, 0)?;
    let certificate = params.self_signed(&parse_key(&intermediate.key)?);
    Ok(certificate.map_err(|e| Error::Generation { what: "root certificate", reason: e.to_string() })?.pem())
}

fn intermediate_name(cluster: &str) -> Result<String, Error> {
    Ok(format!("{} intermediate", name::validate_cluster_name(cluster)?))
}

fn parse_key(intermediate: &Secret) -> Result<KeyPair, Error> {
    KeyPair::from_pem(intermediate.expose()).map_err(|_| Error::UnusableCa {
        authority: "intermediate",
        reason: "its key is not in PKCS#8 PEM format".to_owned(),
    })
}

/// The parameters of a CA certificate. `path_length` is its path length constraint.
pub(crate) fn ca_params(
    common_name: &str,
    now: OffsetDateTime,
    days: i64,
    until: Option<OffsetDateTime>,
    path_length: u8,
) -> Result<CertificateParams, Error> {
    let mut params = template::params(common_name, now, days, until)?;
    params.is_ca = IsCa::Ca(BasicConstraints::Constrained(path_length));
    params.key_usages = vec![KeyUsagePurpose::KeyCertSign, KeyUsagePurpose::CrlSign];
    Ok(params)
}

/// A CA that is ready to sign.
pub(crate) struct Signer {
    issuer: Issuer<'static, KeyPair>,
    /// The CA's expiry. Certificates that it signs must not outlive it.
    pub expires_at: OffsetDateTime,
}

impl Signer {
    /// Loads a CA, and verifies that it can sign now.
    pub fn load(authority: &'static str, pem: &str, key: &Secret, now: OffsetDateTime) -> Result<Self, Error> {
        let unusable = |reason: String| Error::UnusableCa { authority, reason };
        let blocks =
            read::parse_blocks(pem).ok_or_else(|| unusable("its certificate is not in PEM format".to_owned()))?;
        let certificate = blocks
            .first()
            .and_then(read::parse_certificate)
            .ok_or_else(|| unusable("its certificate is damaged".to_owned()))?;
        let (from, until) = read::validity(&certificate);
        if now < from || now > until {
            let (from, until, now) = (from.to_string(), until.to_string(), now.to_string());
            return Err(Error::NotValid { authority, from, until, now });
        }
        let key =
            KeyPair::from_pem(key.expose()).map_err(|_| unusable("its key is not in PKCS#8 PEM format".to_owned()))?;
        // A signature by another key would only show up later, as failed handshakes.
        if key.subject_public_key_info() != certificate.public_key().raw {
            return Err(unusable("its key does not match its certificate".to_owned()));
        }
        let issuer = Issuer::from_ca_cert_pem(pem, key).map_err(|e| unusable(e.to_string()))?;
        Ok(Self { issuer, expires_at: until })
    }

    /// Signs a certificate for a key, and returns it as PEM.
    pub fn sign(&self, what: &'static str, params: &CertificateParams, key: &KeyPair) -> Result<String, Error> {
        let certificate =
            params.signed_by(key, &self.issuer).map_err(|e| Error::Generation { what, reason: e.to_string() })?;
        Ok(certificate.pem())
    }
}
