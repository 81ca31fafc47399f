//! Decides whether a certificate must be renewed. The helper runs this on every host for every plan; it only reads.

use std::collections::BTreeSet;
use std::net::IpAddr;

use rcgen::{KeyPair, PublicKeyData};
use secret::Secret;
use serde::{Deserialize, Serialize};
use time::OffsetDateTime;
use x509_parser::extensions::GeneralName;
use x509_parser::prelude::X509Certificate;

use crate::authority::Intermediate;
use crate::{name, read};

/// Why a certificate must be recreated.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Reason {
    /// The certificate or its key is missing.
    Missing,
    /// The file is not a leaf followed by its intermediate.
    Damaged,
    /// The chain does not end in this cluster's root.
    OtherRoot,
    /// Its names or addresses differ from the desired ones.
    OtherSubjects,
    /// It was issued by a machine whose clock is ahead, and no peer accepts it yet.
    NotYetValid,
    /// Less than a third of its lifetime is left until it or one of its CAs expires.
    Expiring,
}

impl Reason {
    /// The identifier in messages and JSON.
    pub fn id(self) -> &'static str {
        match self {
            Self::Missing => "missing",
            Self::Damaged => "damaged",
            Self::OtherRoot => "otherRoot",
            Self::OtherSubjects => "otherSubjects",
            Self::NotYetValid => "notYetValid",
            Self::Expiring => "expiring",
        }
    }
}

/// Why a host's chain must be reissued, if it must. Returns the first [`Reason`] that applies.
///
/// `chain_pem` is the file's content, or empty without a file. Use [`key_matches`] to check that the key matches.
pub fn needs_renewal(
    chain_pem: &str,
    key_pem_present: bool,
    root_pem: &str,
    common_name: &str,
    subjects: &[String],
    now: OffsetDateTime,
) -> Option<Reason> {
    if chain_pem.trim().is_empty() || !key_pem_present {
        return Some(Reason::Missing);
    }
    let Some(blocks) = read::parse_blocks(chain_pem) else { return Some(Reason::Damaged) };
    let chain: Option<Vec<_>> = blocks.iter().map(read::parse_certificate).collect();
    let Some([leaf, intermediate]) = chain.as_deref() else { return Some(Reason::Damaged) };
    if leaf.is_ca() || !read::is_signed_by(leaf, intermediate) {
        return Some(Reason::Damaged);
    }
    let root_blocks = read::parse_blocks(root_pem).unwrap_or_default();
    let Some(root) = root_blocks.first().and_then(read::parse_certificate) else { return Some(Reason::OtherRoot) };
    let is_its_anchor = root.public_key().raw == intermediate.public_key().raw;
    if !is_its_anchor && !read::is_signed_by(intermediate, &root) {
        return Some(Reason::OtherRoot);
    }
    if !has_exact_names(leaf, common_name, subjects) {
        return Some(Reason::OtherSubjects);
    }
    check_validity(&[leaf, intermediate, &root], now)
}

/// Why the intermediate must be recreated, if it must. That requires the root's key. While this returns `None`, the
/// intermediate outlives every new leaf.
pub fn intermediate_needs_renewal(intermediate: &Intermediate, root_pem: &str, now: OffsetDateTime) -> Option<Reason> {
    let blocks = read::parse_blocks(&intermediate.certificate).unwrap_or_default();
    let Some(certificate) = blocks.first().and_then(read::parse_certificate) else { return Some(Reason::Damaged) };
    if !key_matches(&intermediate.certificate, &intermediate.key) {
        return Some(Reason::Damaged);
    }
    let root_blocks = read::parse_blocks(root_pem).unwrap_or_default();
    match root_blocks.first().and_then(read::parse_certificate) {
        Some(root) if read::is_signed_by(&certificate, &root) => check_validity(&[&certificate, &root], now),
        _ => Some(Reason::OtherRoot),
    }
}

/// Whether a private key matches the chain's first certificate. A crash between writing the two leaves a mismatch.
pub fn key_matches(chain_pem: &str, key_pem: &Secret) -> bool {
    let blocks = read::parse_blocks(chain_pem).unwrap_or_default();
    let (Some(leaf), Ok(key)) = (blocks.first().and_then(read::parse_certificate), KeyPair::from_pem(key_pem.expose()))
    else {
        return false;
    };
    key.subject_public_key_info() == leaf.public_key().raw
}

/// Whether a certificate has exactly this common name and these SANs, in any order and address notation.
fn has_exact_names(leaf: &X509Certificate<'_>, common_name: &str, subjects: &[String]) -> bool {
    let mut common_names = leaf.subject().iter_common_name().filter_map(|a| a.as_str().ok());
    let found =
        leaf.subject_alternative_name().ok().flatten().and_then(|extension| {
            extension.value.general_names.iter().map(alt_name_text).collect::<Option<BTreeSet<_>>>()
        });
    let wanted = subjects.iter().map(|s| s.parse::<IpAddr>().map_or_else(|_| s.clone(), |a| a.to_string())).collect();
    common_names.next() == Some(name::truncate(common_name)) && found == Some(wanted)
}

/// A subject alternative name as text; `None` for a kind that Quorate never issues.
fn alt_name_text(name: &GeneralName<'_>) -> Option<String> {
    match name {
        GeneralName::DNSName(name) => Some((*name).to_owned()),
        GeneralName::IPAddress(bytes) => match bytes.len() {
            4 => <[u8; 4]>::try_from(*bytes).ok().map(|b| IpAddr::from(b).to_string()),
            16 => <[u8; 16]>::try_from(*bytes).ok().map(|b| IpAddr::from(b).to_string()),
            _ => None,
        },
        _ => None,
    }
}

/// Checks a chain's validity period. The time that remains is compared with the first certificate's lifetime.
fn check_validity(chain: &[&X509Certificate<'_>], now: OffsetDateTime) -> Option<Reason> {
    let periods: Vec<_> = chain.iter().map(|c| read::validity(c)).collect();
    if periods.iter().any(|(from, _)| now < *from) {
        return Some(Reason::NotYetValid);
    }
    let (from, until) = *periods.first()?;
    let end = periods.iter().map(|(_, until)| *until).min()?;
    ((end - now) * 3 < until - from).then_some(Reason::Expiring)
}
