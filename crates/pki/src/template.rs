//! Settings that all certificates of a cluster share: algorithm, serial number and validity period.

use rcgen::{CertificateParams, DistinguishedName, DnType, KeyPair, PKCS_ECDSA_P256_SHA256, SerialNumber};
use time::{Duration, OffsetDateTime};

use crate::error::Error;

pub(crate) const ORGANIZATION: &str = "Quorate";
/// Lifetimes in days. Each CA lasts at least twice as long as the certificates that it signs.
pub(crate) const ROOT_DAYS: i64 = 3652;
pub(crate) const INTERMEDIATE_DAYS: i64 = 1826;
pub(crate) const LEAF_DAYS: i64 = 365;

/// How far a peer's clock may be behind and still accept a newly issued certificate.
const MAX_CLOCK_SKEW: Duration = Duration::minutes(5);

/// Generates a key. All engines and libraries in use verify P-256 quickly and without configuration.
pub(crate) fn generate_key() -> Result<KeyPair, Error> {
    KeyPair::generate_for(&PKCS_ECDSA_P256_SHA256)
        .map_err(|e| Error::Generation { what: "private key", reason: e.to_string() })
}

/// A certificate's parameters. It is valid from now for `days`, but not beyond `until`, the expiry of its CA.
pub(crate) fn params(
    common_name: &str,
    now: OffsetDateTime,
    days: i64,
    until: Option<OffsetDateTime>,
) -> Result<CertificateParams, Error> {
    let out_of_range = || Error::Generation {
        what: "certificate",
        reason: format!("{now} is outside the date range of a certificate"),
    };
    let not_before = now.checked_sub(MAX_CLOCK_SKEW).ok_or_else(out_of_range)?;
    let not_after = now.checked_add(Duration::days(days)).ok_or_else(out_of_range)?;
    let mut params = CertificateParams::default();
    params.not_before = not_before;
    params.not_after = until.map_or(not_after, |u| u.min(not_after));
    params.serial_number = Some(serial());
    params.use_authority_key_identifier_extension = true;
    params.distinguished_name = DistinguishedName::new();
    params.distinguished_name.push(DnType::OrganizationName, ORGANIZATION);
    params.distinguished_name.push(DnType::CommonName, common_name);
    Ok(params)
}

/// A random serial number that is always positive and exactly 16 bytes long (RFC 5280 allows 20).
fn serial() -> SerialNumber {
    let mut bytes: [u8; 16] = rand::random();
    bytes[0] = bytes[0] & 0x3f | 0x40;
    SerialNumber::from_slice(&bytes)
}
