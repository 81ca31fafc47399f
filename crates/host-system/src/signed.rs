//! Authenticates an agent's reports. The caller sends a random nonce, and the agent signs it together with the report.
//!
//! The agent's port stays plain HTTP for load balancers. Every host has the agent's certificate, whether or not the engines
//! use TLS. Both sides read their files for each report, so they follow a CA rotation without a restart.

use std::net::IpAddr;
use std::time::Duration;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use ring::rand::SystemRandom;
use ring::signature::{ECDSA_P256_SHA256_ASN1, ECDSA_P256_SHA256_ASN1_SIGNING, EcdsaKeyPair, UnparsedPublicKey};
use rustls::client::{verify_server_cert_signed_by_trust_anchor, verify_server_name};
use rustls::pki_types::{CertificateDer, ServerName, UnixTime};
use rustls::server::ParsedCertificate;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use crate::Error;
use crate::tls::TlsFiles;

/// Separates these signatures from the TLS handshakes that use the same key.
const SIGNATURE_CONTEXT: &str = "quorate signed agent report, version 1";

/// The certificate, key and trusted roots of this host's agent.
pub fn credentials() -> TlsFiles {
    let (ca, certificate, key) = components::agent_certificate();
    TlsFiles { ca, certificate, key }
}

#[derive(Debug, Serialize, Deserialize)]
pub struct SignedReport {
    /// JSON, kept as text so that both sides sign the same bytes.
    report: String,
    /// Base64 of DER, leaf first.
    chain: Vec<String>,
    signature: String,
}

/// One request for a report. Use a new challenge for each request.
pub struct Challenge {
    route: &'static str,
    nonce: String,
}

impl Challenge {
    pub fn random(route: &'static str) -> Self {
        Self { route, nonce: format!("{:032x}", u128::from_be_bytes(rand::random())) }
    }

    pub fn received(route: &'static str, nonce: String) -> Self {
        Self { route, nonce }
    }

    /// The path and query to request.
    pub fn path(&self) -> String {
        format!("{}?nonce={}", self.route, self.nonce)
    }

    fn message(&self, report: &str) -> Vec<u8> {
        serde_json::json!([SIGNATURE_CONTEXT, self.route, self.nonce, report]).to_string().into_bytes()
    }

    pub fn sign(&self, trust: &TlsFiles, report: &impl Serialize) -> Result<SignedReport, Error> {
        let report = serde_json::to_string(report).map_err(cannot_sign)?;
        let (chain, key) = trust.certificate_and_key()?;
        let random = SystemRandom::new();
        let pair = EcdsaKeyPair::from_pkcs8(&ECDSA_P256_SHA256_ASN1_SIGNING, key.secret_der(), &random);
        let signature = pair.map_err(cannot_sign)?.sign(&random, &self.message(&report)).map_err(cannot_sign)?;
        let chain = chain.iter().map(|certificate| STANDARD.encode(certificate)).collect();
        Ok(SignedReport { report, chain, signature: STANDARD.encode(signature) })
    }

    /// Returns the report if the cluster host at `peer` signed it for this challenge.
    pub fn verify<T: DeserializeOwned>(&self, trust: &TlsFiles, peer: IpAddr, signed: &SignedReport) -> Option<T> {
        let decode = |text: &String| STANDARD.decode(text).ok().map(CertificateDer::from);
        let chain: Vec<CertificateDer<'static>> = signed.chain.iter().map(decode).collect::<Option<_>>()?;
        let (leaf, intermediates) = chain.split_first()?;
        let parsed = ParsedCertificate::try_from(leaf).ok()?;
        let (_, fields) = x509_parser::parse_x509_certificate(leaf).ok()?;
        // The chain is checked as of the leaf's last valid second. A wrong clock or a missed renewal must not prevent
        // the start of a storage volume that does not use TLS. The nonce proves freshness, and a CA rotation revokes
        // keys.
        let expiry = u64::try_from(fields.validity().not_after.timestamp()).ok()?;
        let time = UnixTime::since_unix_epoch(Duration::from_secs(expiry.saturating_sub(1)));
        let algorithms = net::crypto::provider().signature_verification_algorithms.all;
        verify_server_cert_signed_by_trust_anchor(&parsed, &trust.roots().ok()?, intermediates, time, algorithms)
            .ok()?;
        verify_server_name(&parsed, &ServerName::from(peer)).ok()?;
        // A console's certificate also contains its host's address, but is valid only for server authentication.
        fields.extended_key_usage().ok()?.filter(|usage| usage.value.client_auth)?;
        let key: &[u8] = &fields.public_key().subject_public_key.data;
        let signature = STANDARD.decode(&signed.signature).ok()?;
        UnparsedPublicKey::new(&ECDSA_P256_SHA256_ASN1, key).verify(&self.message(&signed.report), &signature).ok()?;
        serde_json::from_str(&signed.report).ok()
    }
}

fn cannot_sign(error: impl std::fmt::Display) -> Error {
    Error::Other(format!("cannot sign a report with the agent's key: {error}"))
}

#[cfg(test)]
mod tests {
    use std::fs;
    use std::net::Ipv4Addr;

    use tempfile::TempDir;
    use time::OffsetDateTime;

    use super::*;

    const PEER: IpAddr = IpAddr::V4(Ipv4Addr::new(192, 0, 2, 1));

    /// Credentials for `PEER` from a new CA.
    fn issue(now: OffsetDateTime) -> (TempDir, TlsFiles) {
        let directory = tempfile::tempdir().unwrap();
        let root = pki::new_root("demo", now).unwrap();
        let intermediate = pki::new_intermediate("demo", &root, now).unwrap();
        let issued = pki::issue(&intermediate, "agent.a.demo", &[PEER.to_string()], now).unwrap();
        let [ca, certificate, key] = ["ca", "certificate", "key"].map(|name| directory.path().join(name));
        fs::write(&ca, &root.certificate).unwrap();
        fs::write(&certificate, &issued.chain).unwrap();
        fs::write(&key, issued.key.expose()).unwrap();
        (directory, TlsFiles { ca, certificate, key })
    }

    #[test]
    fn a_signature_covers_the_nonce_route_host_and_report() {
        let (_directory, trust) = issue(OffsetDateTime::now_utc());
        let challenge = Challenge::random("/brick");
        let signed = challenge.sign(&trust, &7).unwrap();
        assert_eq!(challenge.verify::<u8>(&trust, PEER, &signed), Some(7));
        for other in [Challenge::random("/brick"), Challenge::received("/grant", challenge.nonce.clone())] {
            assert_eq!(other.verify::<u8>(&trust, PEER, &signed), None);
        }
        assert_eq!(challenge.verify::<u8>(&trust, IpAddr::from([192, 0, 2, 2]), &signed), None);
        assert_eq!(challenge.verify::<u8>(&trust, PEER, &SignedReport { report: "8".to_owned(), ..signed }), None);
    }

    #[test]
    fn a_report_signed_with_a_server_only_certificate_is_rejected() {
        let ((_directory, trust), now) = (issue(OffsetDateTime::now_utc()), OffsetDateTime::now_utc());
        let root = pki::new_root("demo", now).unwrap();
        let intermediate = pki::new_intermediate("demo", &root, now).unwrap();
        let issued = pki::issue_server(&intermediate, "console.a.demo", &[PEER.to_string()], now).unwrap();
        fs::write(&trust.ca, &root.certificate).unwrap();
        fs::write(&trust.certificate, &issued.chain).unwrap();
        fs::write(&trust.key, issued.key.expose()).unwrap();
        let challenge = Challenge::random("/grant");
        assert_eq!(challenge.verify::<u8>(&trust, PEER, &challenge.sign(&trust, &7).unwrap()), None);
    }

    #[test]
    fn verification_follows_a_ca_rotation_and_ignores_expiry() {
        let (_old_directory, old) = issue(OffsetDateTime::now_utc() - time::Duration::days(400));
        let (_new_directory, new) = issue(OffsetDateTime::now_utc());
        let roots = [&old, &new].map(|trust| fs::read_to_string(&trust.ca).unwrap());
        let challenge = Challenge::random("/brick");
        let reports = [&old, &new].map(|trust| challenge.sign(trust, &7).unwrap());
        for (trusted, expected) in [(0..1, [true, false]), (0..2, [true, true]), (1..2, [false, true])] {
            fs::write(&old.ca, roots[trusted].concat()).unwrap();
            assert_eq!(reports.each_ref().map(|signed| challenge.verify::<u8>(&old, PEER, signed).is_some()), expected);
        }
    }
}
