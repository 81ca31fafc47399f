//! Bundle signatures. One Ed25519 key signs a bundle's index and, as an OpenPGP key (RFC 4880, RFC 9580), its Debian
//! repository.
//!
//! A signer string holds the public key and its OpenPGP self-signature, so apt's keyring can be built from the cluster
//! file alone. OpenPGP data is never parsed here: this crate writes three kinds of packets, and apt verifies them.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use ring::digest::{SHA1_FOR_LEGACY_USE_ONLY, SHA256, digest};
use ring::signature::{ED25519, Ed25519KeyPair, KeyPair, UnparsedPublicKey};

/// The creation time of the key and of every signature: 2020-01-01. No host's clock is earlier, and signatures are
/// reproducible.
const CREATION_TIME: u32 = 1_577_836_800;
/// The same time in the format of a Release file.
pub const RELEASE_DATE: &str = "Wed, 01 Jan 2020 00:00:00 UTC";
const USER_NAME: &[u8] = b"Quorate bundles";
const EDDSA: u8 = 22;
const HASH_SHA256: u8 = 8;
const ED25519_OID: [u8; 10] = [9, 0x2b, 0x06, 0x01, 0x04, 0x01, 0xda, 0x47, 0x0f, 0x01];
/// Signature types.
const TEXT_SIGNATURE: u8 = 0x01;
const USER_CERTIFICATION: u8 = 0x13;
/// Packet tags.
const SIGNATURE: u8 = 2;
const PUBLIC_KEY: u8 = 6;
const USER_ID: u8 = 13;

/// The signer string of this key, as used in cluster files.
pub fn signer_string(key: &Ed25519KeyPair) -> String {
    let public = key.public_key().as_ref();
    STANDARD
        .encode([public, key.sign(&hash(public, USER_CERTIFICATION, &certification_data(public))).as_ref()].concat())
}

/// Whether `text` is a well-formed signer string.
pub fn is_signer(text: &str) -> bool {
    parse_signer(text).is_some()
}

/// Signs a bundle's index.
pub fn sign_index(key: &Ed25519KeyPair, index: &[u8]) -> String {
    STANDARD.encode(key.sign(&index_message(index)))
}

/// Whether this signer has signed this index.
pub fn has_signed(signer: &str, index: &[u8], signature: &str) -> bool {
    let Some(((public, self_signature), signature)) = parse_signer(signer).zip(STANDARD.decode(signature).ok()) else {
        return false;
    };
    let key = UnparsedPublicKey::new(&ED25519, &public);
    key.verify(&hash(&public, USER_CERTIFICATION, &certification_data(&public)), &self_signature).is_ok()
        && key.verify(&index_message(index), &signature).is_ok()
}

/// The message to sign for an index. It is longer than an OpenPGP digest, so neither signature is valid as the other.
fn index_message(index: &[u8]) -> Vec<u8> {
    [b"quorate bundle index ", digest(&SHA256, index).as_ref()].concat()
}

/// The signer's public key as an ASCII-armoured keyring for apt.
pub fn keyring(signer: &str) -> Option<String> {
    let (public, self_signature) = parse_signer(signer)?;
    let self_signature = signature(
        &public,
        USER_CERTIFICATION,
        &hash(&public, USER_CERTIFICATION, &certification_data(&public)),
        &self_signature,
    );
    Some(armour(
        "PUBLIC KEY BLOCK",
        &[packet(PUBLIC_KEY, &key_body(&public)), packet(USER_ID, USER_NAME), self_signature].concat(),
    ))
}

/// Clear-signs a Release file as InRelease. No line of `release` may begin with a hyphen or end with a space.
pub fn in_release(key: &Ed25519KeyPair, release: &str) -> String {
    let (public, text) = (key.public_key().as_ref(), release.trim_end());
    let hash = hash(public, TEXT_SIGNATURE, text.replace('\n', "\r\n").as_bytes());
    let signed = armour("SIGNATURE", &signature(public, TEXT_SIGNATURE, &hash, key.sign(&hash).as_ref()));
    format!("-----BEGIN PGP SIGNED MESSAGE-----\nHash: SHA256\n\n{text}\n{signed}")
}

fn parse_signer(signer: &str) -> Option<(Vec<u8>, Vec<u8>)> {
    let mut public = STANDARD.decode(signer).ok().filter(|bytes| bytes.len() == 96)?;
    let self_signature = public.split_off(32);
    Some((public, self_signature))
}

fn key_body(public: &[u8]) -> Vec<u8> {
    [&[4][..], &CREATION_TIME.to_be_bytes(), &[EDDSA], &ED25519_OID, &mpi(&[&[0x40], public].concat())].concat()
}

fn hashed_key(public: &[u8]) -> Vec<u8> {
    [&[0x99][..], &length_prefixed(&key_body(public))].concat()
}

fn certification_data(public: &[u8]) -> Vec<u8> {
    [&hashed_key(public)[..], &[0xb4, 0, 0], &length_prefixed(USER_NAME)].concat()
}

fn fingerprint(public: &[u8]) -> Vec<u8> {
    digest(&SHA1_FOR_LEGACY_USE_ONLY, &hashed_key(public)).as_ref().to_vec()
}

/// The hashed part of a signature packet: its creation time, the issuer's fingerprint and, in a self-signature, the key
/// flags (certify and sign).
fn hashed_header(public: &[u8], kind: u8) -> Vec<u8> {
    let flags: &[u8] = if kind == USER_CERTIFICATION { &[2, 27, 3] } else { &[] };
    let subpackets = [&[5, 2][..], &CREATION_TIME.to_be_bytes(), &[22, 33, 4], &fingerprint(public), flags].concat();
    [&[4, kind, EDDSA, HASH_SHA256][..], &length_prefixed(&subpackets)].concat()
}

fn hash(public: &[u8], kind: u8, data: &[u8]) -> Vec<u8> {
    let head = hashed_header(public, kind);
    digest(&SHA256, &[data, &head, &[4, 0xff, 0, 0], &encode_length(head.len())].concat()).as_ref().to_vec()
}

fn signature(public: &[u8], kind: u8, hash: &[u8], signed: &[u8]) -> Vec<u8> {
    let issuer = [&[9, 16], &fingerprint(public)[12..]].concat();
    let numbers: Vec<u8> = signed.chunks(32).flat_map(mpi).collect();
    packet(SIGNATURE, &[&hashed_header(public, kind), &length_prefixed(&issuer), &hash[..2], &numbers].concat())
}

fn encode_length(count: usize) -> [u8; 2] {
    u16::try_from(count).unwrap_or(u16::MAX).to_be_bytes()
}

fn length_prefixed(bytes: &[u8]) -> Vec<u8> {
    [&encode_length(bytes.len()), bytes].concat()
}

/// An OpenPGP multiprecision integer: the bit count, then the bytes without leading zeroes.
fn mpi(bytes: &[u8]) -> Vec<u8> {
    let bytes = &bytes[bytes.iter().take_while(|byte| **byte == 0).count()..];
    let bits = bytes.len() * 8 - bytes.first().map_or(0, |byte| byte.leading_zeros() as usize);
    [&encode_length(bits), bytes].concat()
}

/// Uses the legacy packet format, which apt expects at the beginning of a keyring.
fn packet(kind: u8, body: &[u8]) -> Vec<u8> {
    [&[0x81 | kind << 2][..], &length_prefixed(body)].concat()
}

fn armour(label: &str, bytes: &[u8]) -> String {
    let step = |crc: u32, _| if crc & 0x80_0000 == 0 { crc << 1 } else { crc << 1 ^ 0x186_4cfb };
    let crc = bytes.iter().fold(0xb7_04ce, |crc, byte| (0..8).fold(crc ^ u32::from(*byte) << 16, step));
    let lines: String = bytes.chunks(48).map(|line| STANDARD.encode(line) + "\n").collect();
    format!(
        "-----BEGIN PGP {label}-----\n\n{lines}={}\n-----END PGP {label}-----\n",
        STANDARD.encode(&crc.to_be_bytes()[1..])
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_index_verifies_only_with_its_signer() {
        let [key, other] = [1, 2].map(|seed| Ed25519KeyPair::from_seed_unchecked(&[seed; 32]).unwrap());
        let signature = sign_index(&key, b"{}");
        assert!(has_signed(&signer_string(&key), b"{}", &signature));
        assert!(
            !has_signed(&signer_string(&key), b"{ }", &signature)
                && !has_signed(&signer_string(&other), b"{}", &signature)
        );
        let mixed =
            [parse_signer(&signer_string(&key)).unwrap().0, parse_signer(&signer_string(&other)).unwrap().1].concat();
        assert!(!has_signed(&STANDARD.encode(mixed), b"{}", &signature), "apt would refuse that key");
        assert!(!has_signed("", b"{}", &signature) && keyring("abc").is_none());
    }

    #[test]
    fn mpis_have_no_leading_zeroes() {
        assert_eq!([mpi(&[0, 0, 1]), mpi(&[1, 255]), mpi(&[0])], [vec![0, 1, 1], vec![0, 9, 1, 255], vec![0, 0]]);
    }
}
