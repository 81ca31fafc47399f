//! Who signs bundles. One Ed25519 key signs a bundle's index and, as an OpenPGP key (RFC 4880, RFC 9580), its Debian repository.
//!
//! A signer is written as the public key and OpenPGP's signature of that key by itself. So the line in a cluster file is all that
//! is needed for apt's keyring. Nothing of OpenPGP is ever read here: three packets are written, and apt checks them.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use ring::digest::{SHA1_FOR_LEGACY_USE_ONLY, SHA256, digest};
use ring::signature::{ED25519, Ed25519KeyPair, KeyPair, UnparsedPublicKey};

/// Of the key and of every signature: 2020-01-01. No host's clock is before it, and the same text is always signed alike.
const MADE: u32 = 1_577_836_800;
/// The same, as a Release file has it.
pub const RELEASE_DATE: &str = "Wed, 01 Jan 2020 00:00:00 UTC";
const USER: &[u8] = b"Quorate bundles";
const EDDSA: u8 = 22;
const WITH_SHA256: u8 = 8;
const CURVE: [u8; 10] = [9, 0x2b, 0x06, 0x01, 0x04, 0x01, 0xda, 0x47, 0x0f, 0x01];
/// Kinds of signatures.
const OF_TEXT: u8 = 0x01;
const OF_USER: u8 = 0x13;
/// Kinds of packets.
const SIGNATURE: u8 = 2;
const PUBLIC_KEY: u8 = 6;
const USER_ID: u8 = 13;

/// The signer of this key, as it stands in cluster files.
pub fn of(key: &Ed25519KeyPair) -> String {
    let public = key.public_key().as_ref();
    STANDARD.encode([public, key.sign(&hash(public, OF_USER, &certified(public))).as_ref()].concat())
}

/// Whether a text has the form of one.
pub fn is_signer(text: &str) -> bool {
    parts(text).is_some()
}

/// Signs a bundle's index.
pub fn sign_index(key: &Ed25519KeyPair, index: &[u8]) -> String {
    STANDARD.encode(key.sign(&of_index(index)))
}

/// Whether this signer has signed this index.
pub fn has_signed(signer: &str, index: &[u8], signature: &str) -> bool {
    let Some(((public, own), signature)) = parts(signer).zip(STANDARD.decode(signature).ok()) else { return false };
    let key = UnparsedPublicKey::new(&ED25519, &public);
    key.verify(&hash(&public, OF_USER, &certified(&public)), &own).is_ok()
        && key.verify(&of_index(index), &signature).is_ok()
}

/// What OpenPGP signs is shorter, so neither signature can pass for the other.
fn of_index(index: &[u8]) -> Vec<u8> {
    [b"quorate bundle index ", digest(&SHA256, index).as_ref()].concat()
}

/// The signer's key for apt.
pub fn keyring(signer: &str) -> Option<String> {
    let (public, own) = parts(signer)?;
    let own = signature(&public, OF_USER, &hash(&public, OF_USER, &certified(&public)), &own);
    Some(armour("PUBLIC KEY BLOCK", &[packet(PUBLIC_KEY, &key_body(&public)), packet(USER_ID, USER), own].concat()))
}

/// A Release file as InRelease. None of its lines begins with a hyphen or ends with a space.
pub fn in_release(key: &Ed25519KeyPair, release: &str) -> String {
    let (public, text) = (key.public_key().as_ref(), release.trim_end());
    let hash = hash(public, OF_TEXT, text.replace('\n', "\r\n").as_bytes());
    let signed = armour("SIGNATURE", &signature(public, OF_TEXT, &hash, key.sign(&hash).as_ref()));
    format!("-----BEGIN PGP SIGNED MESSAGE-----\nHash: SHA256\n\n{text}\n{signed}")
}

fn parts(signer: &str) -> Option<(Vec<u8>, Vec<u8>)> {
    let mut public = STANDARD.decode(signer).ok().filter(|bytes| bytes.len() == 96)?;
    let own = public.split_off(32);
    Some((public, own))
}

fn key_body(public: &[u8]) -> Vec<u8> {
    [&[4][..], &MADE.to_be_bytes(), &[EDDSA], &CURVE, &number(&[&[0x40], public].concat())].concat()
}

fn hashed_key(public: &[u8]) -> Vec<u8> {
    [&[0x99][..], &counted(&key_body(public))].concat()
}

fn certified(public: &[u8]) -> Vec<u8> {
    [&hashed_key(public)[..], &[0xb4, 0, 0], &counted(USER)].concat()
}

fn fingerprint(public: &[u8]) -> Vec<u8> {
    digest(&SHA1_FOR_LEGACY_USE_ONLY, &hashed_key(public)).as_ref().to_vec()
}

/// What a signature says of itself, and signs too: its time, its key, and of a key that it certifies and signs.
fn head(public: &[u8], kind: u8) -> Vec<u8> {
    let flags: &[u8] = if kind == OF_USER { &[2, 27, 3] } else { &[] };
    let said = [&[5, 2][..], &MADE.to_be_bytes(), &[22, 33, 4], &fingerprint(public), flags].concat();
    [&[4, kind, EDDSA, WITH_SHA256][..], &counted(&said)].concat()
}

fn hash(public: &[u8], kind: u8, data: &[u8]) -> Vec<u8> {
    let head = head(public, kind);
    digest(&SHA256, &[data, &head, &[4, 0xff, 0, 0], &length(head.len())].concat()).as_ref().to_vec()
}

fn signature(public: &[u8], kind: u8, hash: &[u8], signed: &[u8]) -> Vec<u8> {
    let issuer = [&[9, 16], &fingerprint(public)[12..]].concat();
    let numbers: Vec<u8> = signed.chunks(32).flat_map(number).collect();
    packet(SIGNATURE, &[&head(public, kind), &counted(&issuer), &hash[..2], &numbers].concat())
}

fn length(count: usize) -> [u8; 2] {
    u16::try_from(count).unwrap_or(u16::MAX).to_be_bytes()
}

fn counted(bytes: &[u8]) -> Vec<u8> {
    [&length(bytes.len()), bytes].concat()
}

/// Without zeroes in front, behind the count of its bits.
fn number(bytes: &[u8]) -> Vec<u8> {
    let bytes = &bytes[bytes.iter().take_while(|byte| **byte == 0).count()..];
    let bits = bytes.len() * 8 - bytes.first().map_or(0, |byte| byte.leading_zeros() as usize);
    [&length(bits), bytes].concat()
}

/// In the older form, which apt looks for at the beginning of a keyring.
fn packet(kind: u8, body: &[u8]) -> Vec<u8> {
    [&[0x81 | kind << 2][..], &counted(body)].concat()
}

fn armour(what: &str, bytes: &[u8]) -> String {
    let step = |sum: u32, _| if sum & 0x80_0000 == 0 { sum << 1 } else { sum << 1 ^ 0x186_4cfb };
    let sum = bytes.iter().fold(0xb7_04ce, |sum, byte| (0..8).fold(sum ^ u32::from(*byte) << 16, step));
    let lines: String = bytes.chunks(48).map(|line| STANDARD.encode(line) + "\n").collect();
    format!(
        "-----BEGIN PGP {what}-----\n\n{lines}={}\n-----END PGP {what}-----\n",
        STANDARD.encode(&sum.to_be_bytes()[1..])
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_index_counts_with_its_signer_alone() {
        let [key, other] = [1, 2].map(|seed| Ed25519KeyPair::from_seed_unchecked(&[seed; 32]).unwrap());
        let signature = sign_index(&key, b"{}");
        assert!(has_signed(&of(&key), b"{}", &signature));
        assert!(!has_signed(&of(&key), b"{ }", &signature) && !has_signed(&of(&other), b"{}", &signature));
        let mixed = [parts(&of(&key)).unwrap().0, parts(&of(&other)).unwrap().1].concat();
        assert!(!has_signed(&STANDARD.encode(mixed), b"{}", &signature), "apt would refuse that key");
        assert!(!has_signed("", b"{}", &signature) && keyring("abc").is_none());
    }

    #[test]
    fn numbers_have_no_zeroes_in_front() {
        assert_eq!(
            [number(&[0, 0, 1]), number(&[1, 255]), number(&[0])],
            [vec![0, 1, 1], vec![0, 9, 1, 255], vec![0, 0]]
        );
    }
}
