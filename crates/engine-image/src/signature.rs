//! The builder's signing key, and the signature frame of an image.

use std::fs;
use std::path::Path;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use ring::rand::SystemRandom;
use ring::signature::{ED25519, Ed25519KeyPair, KeyPair, UnparsedPublicKey};
use wire::Note;

use crate::Error;

/// A frame that zstd skips, with the public key and the signature.
const FRAME_HEADER: [u8; 8] = [0x52, 0x2a, 0x4d, 0x18, 96, 0, 0, 0];
const PUBLIC_KEY_BYTES: usize = 32;
pub(crate) const FRAME_BYTES: usize = FRAME_HEADER.len() + 96;

/// The key that signs images.
pub struct Key(Ed25519KeyPair);

impl Key {
    /// Reads the key, or generates it if it does not exist.
    pub fn load_or_create(path: &Path) -> Result<Self, Error> {
        let refused = || Error::Noted(Note::new("engines-no-key").with("path", path.display()));
        if !path.exists() {
            let generated = Ed25519KeyPair::generate_pkcs8(&SystemRandom::new()).map_err(|_| refused())?;
            if let Some(parent) = path.parent() {
                atomic_file::create_dir_all(parent, 0o700)
                    .map_err(Error::file("cannot create the directory", parent))?;
            }
            atomic_file::create_new(path, generated.as_ref(), atomic_file::PRIVATE_MODE)
                .map_err(Error::file("cannot write", path))?;
        }
        let key = fs::read(path).map_err(Error::file("cannot read", path))?;
        Ed25519KeyPair::from_pkcs8_maybe_unchecked(&key).map(Self).map_err(|_| refused())
    }

    /// For signing other artifacts, such as bundles.
    pub fn pair(&self) -> &Ed25519KeyPair {
        &self.0
    }

    /// The signature frame for a file whose preceding bytes have this digest.
    pub(crate) fn frame(&self, digest: &[u8]) -> Vec<u8> {
        [&FRAME_HEADER[..], self.0.public_key().as_ref(), self.0.sign(digest).as_ref()].concat()
    }
}

pub(crate) fn is_signature_frame(bytes: &[u8]) -> bool {
    bytes.len() == FRAME_BYTES && bytes.starts_with(&FRAME_HEADER)
}

/// The signer's public key, as written in cluster files. `None` if the signature does not match the digest.
pub(crate) fn signer(frame: &[u8], digest: &[u8]) -> Option<String> {
    let (public, signature) = frame.get(FRAME_HEADER.len()..)?.split_at_checked(PUBLIC_KEY_BYTES)?;
    UnparsedPublicKey::new(&ED25519, public).verify(digest, signature).ok().map(|()| STANDARD.encode(public))
}
