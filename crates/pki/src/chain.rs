//! Problems of a server's certificate chain that the server ignores and clients reject.

use time::OffsetDateTime;
use wire::{Note, code};
use x509_parser::error::X509Error;
use x509_parser::prelude::X509Certificate;
use x509_parser::public_key::PublicKey;

use crate::read;

const MIN_RSA_BITS: usize = 2048;
const WEAK_SIGNATURES: [(&str, &str); 5] = [
    ("1.2.840.113549.1.1.4", "MD5"),
    ("1.2.840.113549.1.1.5", "SHA-1"),
    ("1.3.14.3.2.29", "SHA-1"),
    ("1.2.840.10045.4.1", "SHA-1"),
    ("1.2.840.10040.4.3", "SHA-1"),
];

/// Why clients may reject a PEM chain, which begins with the server's certificate.
pub fn client_problems(pem: &str, now: OffsetDateTime) -> Vec<Note> {
    let blocks = read::parse_blocks(pem).unwrap_or_default();
    let chain: Vec<_> = blocks.iter().filter_map(read::parse_certificate).collect();
    let path = certification_path(&chain);
    let (Some(leaf), Some(top)) = (path.first(), path.last()) else { return vec![] };
    let mut problems = leaf_problems(leaf);
    // A chain normally omits its root. It is incomplete if it has no issuer at all, or has an unconnected certificate.
    let unconnected = chain.iter().any(|other| path.iter().all(|used| used.subject() != other.subject()));
    if !is_self_issued(top) && (path.len() == 1 || unconnected) {
        problems.push(Note::new("tls-issuer-missing").with("issuer", top.issuer()));
    }
    for (depth, certificate) in path.iter().enumerate() {
        let mut report = |note: Note| problems.push(note.with("subject", certificate.subject()));
        let (from, until) = read::validity(certificate);
        if now < from || until < now {
            report(Note::new("tls-chain-not-valid").with("from", from.date()).with("until", until.date()));
        }
        if depth > 0 && !may_issue(certificate, depth - 1) {
            report(Note::new("tls-issuer-not-ca"));
        }
        // Clients do not verify the signature of a root.
        let algorithm = certificate.signature_algorithm.algorithm.to_id_string();
        if let Some((_, hash)) = WEAK_SIGNATURES.iter().find(|(oid, _)| *oid == algorithm)
            && !is_self_issued(certificate)
        {
            report(Note::new(code::TLS_WEAK_SIGNATURE).with("hash", hash));
        }
        if let Ok(PublicKey::RSA(key)) = certificate.public_key().parsed() {
            let bits = key.modulus.iter().skip_while(|byte| **byte == 0).count() * 8;
            if bits < MIN_RSA_BITS {
                report(Note::new(code::TLS_WEAK_KEY).with("bits", bits));
            }
        }
    }
    problems
}

/// When the first certificate of a PEM text, or one of its issuers in that text, expires.
pub fn valid_until(pem: &str) -> Option<OffsetDateTime> {
    let blocks = read::parse_blocks(pem)?;
    let chain: Vec<_> = blocks.iter().filter_map(read::parse_certificate).collect();
    certification_path(&chain).into_iter().map(|certificate| read::validity(certificate).1).min()
}

fn leaf_problems(leaf: &X509Certificate<'_>) -> Vec<Note> {
    let mut problems = Vec::new();
    if !matches!(leaf.subject_alternative_name(), Ok(Some(_))) {
        problems.push(Note::new("tls-no-san"));
    }
    if matches!(leaf.extended_key_usage(), Ok(Some(usage)) if !usage.value.server_auth) {
        problems.push(Note::new("tls-key-usage").with("usage", "serverAuth"));
    }
    if matches!(leaf.key_usage(), Ok(Some(usage)) if !usage.value.digital_signature()) {
        problems.push(Note::new("tls-key-usage").with("usage", "digitalSignature"));
    }
    if is_self_issued(leaf) {
        problems.push(Note::new("tls-self-signed"));
    }
    problems
}

/// The first certificate and its issuers, which may be in any order. For a reissued CA, the latest expiry wins.
fn certification_path<'c, 'd>(chain: &'c [X509Certificate<'d>]) -> Vec<&'c X509Certificate<'d>> {
    let mut path: Vec<_> = chain.first().into_iter().collect();
    while let Some(last) = path.last().copied().filter(|last| !is_self_issued(last) && path.len() < chain.len()) {
        let issuers = chain.iter().filter(|issuer| has_issued(issuer, last));
        let Some(issuer) = issuers.max_by_key(|issuer| read::validity(issuer).1) else { break };
        path.push(issuer);
    }
    path
}

/// Compares key identifiers if both are present, because signatures by weak or unusual keys cannot be verified here.
fn has_issued(issuer: &X509Certificate<'_>, certificate: &X509Certificate<'_>) -> bool {
    use x509_parser::extensions::ParsedExtension::{AuthorityKeyIdentifier, SubjectKeyIdentifier};
    if issuer.subject().to_string() != certificate.issuer().to_string() {
        return false;
    }
    let authority_key_id = certificate.extensions().iter().find_map(|extension| match extension.parsed_extension() {
        AuthorityKeyIdentifier(authority) => authority.key_identifier.as_ref().map(|id| id.0),
        _ => None,
    });
    let subject_key_id = issuer.extensions().iter().find_map(|extension| match extension.parsed_extension() {
        SubjectKeyIdentifier(id) => Some(id.0),
        _ => None,
    });
    match authority_key_id.zip(subject_key_id) {
        Some((authority_key_id, subject_key_id)) => authority_key_id == subject_key_id,
        None => certificate.verify_signature(Some(issuer.public_key())) != Err(X509Error::SignatureVerificationError),
    }
}

fn is_self_issued(certificate: &X509Certificate<'_>) -> bool {
    certificate.subject().as_raw() == certificate.issuer().as_raw()
}

fn may_issue(issuer: &X509Certificate<'_>, intermediates_below: usize) -> bool {
    let constraints_allow = match issuer.basic_constraints() {
        Ok(Some(constraints)) => {
            let limit = constraints.value.path_len_constraint.and_then(|limit| usize::try_from(limit).ok());
            constraints.value.ca && limit.is_none_or(|limit| intermediates_below <= limit)
        }
        // Version 1 roots have no extensions.
        _ => is_self_issued(issuer),
    };
    constraints_allow
        && !matches!(issuer.key_usage(), Ok(Some(usage)) if !usage.value.key_cert_sign())
        && !matches!(issuer.extended_key_usage(), Ok(Some(usage)) if !usage.value.server_auth && !usage.value.any)
}

#[cfg(test)]
mod tests {
    use rcgen::{
        BasicConstraints, CertificateParams, DnType, ExtendedKeyUsagePurpose, IsCa, Issuer, KeyPair, KeyUsagePurpose,
        date_time_ymd,
    };

    use super::*;

    type Edit = fn(&mut CertificateParams);

    /// Leaf, intermediate and root.
    fn chain(edit_leaf: Edit, edit_intermediate: Edit) -> [String; 3] {
        let params = |name: &str, is_ca, edit: Edit| {
            let mut params = CertificateParams::new([name.to_owned()]).unwrap();
            params.distinguished_name.push(DnType::CommonName, name);
            params.is_ca = is_ca;
            edit(&mut params);
            (params, KeyPair::generate().unwrap())
        };
        let ca = || IsCa::Ca(BasicConstraints::Unconstrained);
        let (root, middle) = (params("root", ca(), |_| {}), params("middle", ca(), edit_intermediate));
        let leaf = params("leaf", IsCa::NoCa, edit_leaf);
        [(&leaf, &middle), (&middle, &root), (&root, &root)].map(|(subject, issuer)| {
            subject.0.signed_by(&subject.1, &Issuer::from_params(&issuer.0, &issuer.1)).unwrap().pem()
        })
    }

    fn codes(pem: &str) -> Vec<String> {
        client_problems(pem, date_time_ymd(2030, 1, 1)).into_iter().map(|note| note.code).collect()
    }

    #[test]
    fn each_defect_of_a_certificate_is_reported() {
        let cases: [(Edit, Edit, &str); 6] = [
            (|leaf| leaf.subject_alt_names.clear(), |_| {}, "tls-no-san"),
            (|leaf| leaf.extended_key_usages = vec![ExtendedKeyUsagePurpose::ClientAuth], |_| {}, "tls-key-usage"),
            (|leaf| leaf.key_usages = vec![KeyUsagePurpose::KeyEncipherment], |_| {}, "tls-key-usage"),
            (|_| {}, |ca| ca.not_after = date_time_ymd(2029, 1, 1), "tls-chain-not-valid"),
            (|_| {}, |ca| ca.not_before = date_time_ymd(2031, 1, 1), "tls-chain-not-valid"),
            (|_| {}, |ca| ca.is_ca = IsCa::ExplicitNoCa, "tls-issuer-not-ca"),
        ];
        for (leaf, intermediate, code) in cases {
            assert_eq!(codes(&chain(leaf, intermediate).concat()), [code]);
        }
        assert_eq!(codes(include_str!("../fixtures/sha1-by-rsa1024.pem")), ["tls-weak-signature", "tls-weak-key"]);
    }

    #[test]
    fn a_missing_intermediate_is_reported_but_an_omitted_root_is_not() {
        let ([leaf, middle, root], [_, same_name_ca, _]) = (chain(|_| {}, |_| {}), chain(|_| {}, |_| {}));
        for rest in [middle.clone(), root.clone() + &middle, leaf.clone() + &middle] {
            assert_eq!(codes(&(leaf.clone() + &rest)), [""; 0]);
        }
        for rest in ["", &root, &same_name_ca] {
            assert_eq!(codes(&(leaf.clone() + rest)), ["tls-issuer-missing"]);
        }
        assert_eq!(codes(&root), ["tls-self-signed"]);
    }

    #[test]
    fn a_chain_expires_with_its_intermediate() {
        let pem = chain(|_| {}, |ca| ca.not_after = date_time_ymd(2031, 1, 1)).concat();
        assert_eq!(valid_until(&pem), Some(date_time_ymd(2031, 1, 1)));
    }
}
