//! The format of an object at the backup target: compressed, encrypted to the cluster's key, and authenticated (MAC).
//!
//! ```text
//! age(zstd(data)) ‖ HMAC-SHA256(mac_key, name ‖ 0 ‖ age(zstd(data)))
//! ```
//!
//! age provides confidentiality and detects modification. But anyone can encrypt to a public key, so the MAC proves
//! that a host of the cluster wrote the object, and binds it to its name. The MAC key is derived from the private key,
//! so only the private key must be kept.

use std::io::{self, Read, Write};

use age::secrecy::ExposeSecret;
use hmac::{Hmac, KeyInit, Mac};
use secret::Secret;
use sha2::Sha256;

/// The length of the MAC at the end of an object.
pub const MAC_BYTES: usize = 32;
/// zstd's default level. It compresses to about a third, at several hundred MB/s.
const ZSTD_LEVEL: i32 = 3;
/// The context string for deriving the MAC key.
const MAC_KEY_CONTEXT: &[u8] = b"quorate backup seal v1";

type HmacSha256 = Hmac<Sha256>;

/// Why an object cannot be encrypted or decrypted.
#[derive(Debug, thiserror::Error)]
pub enum EncryptionError {
    #[error("not a valid backup private key (age, X25519)")]
    InvalidPrivateKey,
    #[error("not a valid backup public key (age, X25519)")]
    InvalidPublicKey,
    /// The key or name is wrong, or the content is modified or truncated.
    #[error("authentication failed: the file was modified, renamed or not written by this cluster")]
    Tampered,
    #[error(transparent)]
    Io(#[from] io::Error),
}

/// Generates a private key, which age calls an identity.
#[expect(deprecated, reason = "released versions and the age CLI in Debian read only X25519")]
pub fn new_identity() -> Secret {
    Secret::new(age::x25519::Identity::generate().to_string().expose_secret().to_owned())
}

fn parse_identity(identity: &Secret) -> Result<age::x25519::Identity, EncryptionError> {
    // A key file may contain comments.
    let line = identity.expose().lines().map(str::trim).find(|l| l.starts_with("AGE-SECRET-KEY-"));
    line.and_then(|l| l.parse().ok()).ok_or(EncryptionError::InvalidPrivateKey)
}

/// This many leading bytes of an object identify the key that decrypts it, whatever else its header holds.
pub const HEADER_BYTES: u64 = 8 << 10;

/// Finds the key in `keys` (one per line) that decrypts the object that starts with `head`.
pub fn find_decryption_key(head: &[u8], keys: &Secret) -> Option<Secret> {
    key_lines(keys).find(|key| open_header(head, key).is_ok())
}

/// Whether no key could decrypt the object that starts with `head`, as opposed to none of `keys`.
pub fn is_header_damaged(head: &[u8], keys: &Secret) -> bool {
    key_lines(keys).any(|key| open_header(head, &key).is_err_and(|it| !matches!(it, age::DecryptError::NoMatchingKeys)))
}

fn key_lines(keys: &Secret) -> impl Iterator<Item = Secret> {
    let lines = keys.expose().lines().map(str::trim).filter(|l| l.starts_with("AGE-SECRET-KEY-"));
    lines.map(|l| Secret::new(l.to_owned()))
}

fn open_header(head: &[u8], key: &Secret) -> Result<(), age::DecryptError> {
    let identity = parse_identity(key).map_err(|_| age::DecryptError::NoMatchingKeys)?;
    age::Decryptor::new_buffered(head)?.decrypt(std::iter::once(&identity as &dyn age::Identity)).map(drop)
}

/// The first private key in a text, without comments or other lines.
pub fn first_identity(identity: &Secret) -> Result<Secret, EncryptionError> {
    Ok(Secret::new(parse_identity(identity)?.to_string().expose_secret().to_owned()))
}

/// The public key of an identity, which age calls a recipient.
pub fn recipient(identity: &Secret) -> Result<String, EncryptionError> {
    Ok(parse_identity(identity)?.to_public().to_string())
}

/// Derives the MAC key with which hosts authenticate their objects. It reveals nothing about the private key.
pub fn derive_mac_key(identity: &Secret) -> Result<Secret, EncryptionError> {
    let key = parse_identity(identity)?.to_string();
    let mut hash = new_mac(key.expose_secret().as_bytes());
    hash.update(MAC_KEY_CONTEXT);
    Ok(Secret::new(hash.finalize().into_bytes().iter().map(|b| format!("{b:02x}")).collect()))
}

fn new_mac(key: &[u8]) -> HmacSha256 {
    // HMAC accepts keys of any length, so this cannot fail.
    HmacSha256::new_from_slice(key).unwrap_or_else(|_| HmacSha256::new(&Default::default()))
}

fn start_mac(mac_key: &Secret, name: &str) -> HmacSha256 {
    let mut hash = new_mac(mac_key.expose().as_bytes());
    hash.update(name.as_bytes());
    hash.update(&[0]);
    hash
}

/// Compresses, encrypts and authenticates data on its way to the target.
pub struct ObjectEncryptor<W: Write> {
    encoder: zstd::Encoder<'static, age::stream::StreamWriter<MacWriter<W>>>,
    raw_bytes: u64,
}

impl<W: Write> ObjectEncryptor<W> {
    /// Starts the object `name`.
    #[expect(deprecated, reason = "released versions and the age CLI in Debian read only X25519")]
    pub fn new(target: W, name: &str, recipient: &str, mac_key: &Secret) -> Result<Self, EncryptionError> {
        let recipient: age::x25519::Recipient = recipient.parse().map_err(|_| EncryptionError::InvalidPublicKey)?;
        let encryptor = age::Encryptor::with_recipients(std::iter::once(&recipient as &dyn age::Recipient))
            .map_err(|_| EncryptionError::InvalidPublicKey)?;
        let encrypted = encryptor.wrap_output(MacWriter { target, mac: start_mac(mac_key, name), written: 0 })?;
        Ok(Self { encoder: zstd::Encoder::new(encrypted, ZSTD_LEVEL)?, raw_bytes: 0 })
    }

    /// Appends the MAC. Returns the writer, the raw size and the stored size.
    pub fn finish(self) -> Result<(W, u64, u64), EncryptionError> {
        let mut writer = self.encoder.finish()?.finish()?;
        let mac = writer.mac.clone().finalize().into_bytes();
        writer.target.write_all(&mac)?;
        Ok((writer.target, self.raw_bytes, writer.written + MAC_BYTES as u64))
    }
}

impl<W: Write> Write for ObjectEncryptor<W> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        let written = self.encoder.write(bytes)?;
        self.raw_bytes += written as u64;
        Ok(written)
    }

    fn flush(&mut self) -> io::Result<()> {
        self.encoder.flush()
    }
}

struct MacWriter<W> {
    target: W,
    mac: HmacSha256,
    written: u64,
}

impl<W: Write> Write for MacWriter<W> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        let written = self.target.write(bytes)?;
        self.mac.update(&bytes[..written]);
        self.written += written as u64;
        Ok(written)
    }

    fn flush(&mut self) -> io::Result<()> {
        self.target.flush()
    }
}

/// An I/O error of the target, as opposed to a damaged object.
#[derive(Debug, thiserror::Error)]
#[error("{0}")]
struct TargetError(io::Error);

/// Decrypts an object into `out`. The output may be used only after `Ok`, because the MAC is at the end.
pub fn decrypt<R: Read>(
    target: R,
    name: &str,
    identity: &Secret,
    out: &mut impl Write,
) -> Result<u64, EncryptionError> {
    let key = parse_identity(identity)?;
    let mut reader =
        MacReader { target, mac: start_mac(&derive_mac_key(identity)?, name), lookahead: Vec::new(), ended: false };
    let copied = (|| -> Result<u64, EncryptionError> {
        let decryptor = age::Decryptor::new_buffered(io::BufReader::new(&mut reader)).map_err(classify_age_error)?;
        let decrypted = decryptor.decrypt(std::iter::once(&key as &dyn age::Identity)).map_err(classify_age_error)?;
        let mut decoder = zstd::Decoder::new(decrypted)?;
        let mut buffer = vec![0; 128 << 10];
        let mut copied = 0;
        loop {
            let read = decoder.read(&mut buffer).map_err(classify_io_error)?;
            if read == 0 {
                return Ok(copied);
            }
            out.write_all(&buffer[..read])?;
            copied += read as u64;
        }
    })()?;
    reader.verify()?;
    Ok(copied)
}

fn classify_age_error(error: age::DecryptError) -> EncryptionError {
    match error {
        age::DecryptError::Io(error) => classify_io_error(error),
        _ => EncryptionError::Tampered,
    }
}

/// Any error that does not come from the target means that the object is damaged.
fn classify_io_error(error: io::Error) -> EncryptionError {
    match error.downcast::<TargetError>() {
        Ok(TargetError(error)) => EncryptionError::Io(error),
        Err(_) => EncryptionError::Tampered,
    }
}

/// Reads all but the last [`MAC_BYTES`] bytes of an object.
struct MacReader<R> {
    target: R,
    mac: HmacSha256,
    /// Read from the target but not returned yet. At the end of the object, this is the MAC.
    lookahead: Vec<u8>,
    ended: bool,
}

impl<R: Read> MacReader<R> {
    /// Checks that no data remains, and verifies the MAC.
    fn verify(mut self) -> Result<(), EncryptionError> {
        let rest = io::copy(&mut self, &mut io::sink()).map_err(classify_io_error)?;
        let is_valid = self.mac.verify_slice(&self.lookahead).is_ok();
        if rest == 0 && is_valid { Ok(()) } else { Err(EncryptionError::Tampered) }
    }
}

impl<R: Read> Read for MacReader<R> {
    fn read(&mut self, out: &mut [u8]) -> io::Result<usize> {
        let mut buffer = [0; 64 << 10];
        while !self.ended && self.lookahead.len() <= MAC_BYTES {
            match self.target.read(&mut buffer) {
                Ok(0) => self.ended = true,
                Ok(read) => self.lookahead.extend_from_slice(&buffer[..read]),
                Err(e) if e.kind() == io::ErrorKind::Interrupted => {}
                Err(e) => return Err(io::Error::other(TargetError(e))),
            }
        }
        let ready = self.lookahead.len().saturating_sub(MAC_BYTES).min(out.len());
        out[..ready].copy_from_slice(&self.lookahead[..ready]);
        self.mac.update(&self.lookahead[..ready]);
        self.lookahead.drain(..ready);
        Ok(ready)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn encrypted(data: &[u8], name: &str, identity: &Secret) -> Vec<u8> {
        let (recipient, mac_key) = (recipient(identity).unwrap(), derive_mac_key(identity).unwrap());
        let mut encryptor = ObjectEncryptor::new(Vec::new(), name, &recipient, &mac_key).unwrap();
        encryptor.write_all(data).unwrap();
        let (object, raw, stored) = encryptor.finish().unwrap();
        assert_eq!((raw, stored), (data.len() as u64, object.len() as u64));
        object
    }

    fn decrypted(object: &[u8], name: &str, identity: &Secret) -> Result<Vec<u8>, EncryptionError> {
        let mut data = Vec::new();
        decrypt(object, name, identity, &mut data).map(|_| data)
    }

    #[test]
    fn the_private_key_alone_decrypts_an_object() {
        let identity = new_identity();
        for data in [&b""[..], b"row", &[7; 300_000], &(0..400_000u32).flat_map(u32::to_le_bytes).collect::<Vec<_>>()] {
            let object = encrypted(data, "base/x.age", &identity);
            assert_eq!(decrypted(&object, "base/x.age", &identity).unwrap(), data);
            assert!(matches!(decrypted(&object, "base/x.age", &new_identity()), Err(EncryptionError::Tampered)));
        }
        let commented = Secret::new(format!("# of cluster demo\n{}\n", identity.expose()));
        assert_eq!(recipient(&commented).unwrap(), recipient(&identity).unwrap());
        assert!(matches!(recipient(&Secret::new("AGE-SECRET-KEY-1".into())), Err(EncryptionError::InvalidPrivateKey)));
    }

    #[test]
    fn keys_have_the_format_of_age_keygen() {
        let (private, public) = include_str!("../fixtures/age-keygen.txt").trim().split_once('\n').unwrap();
        let key = Secret::new(private.to_owned());
        assert_eq!((first_identity(&key).unwrap().expose(), recipient(&key).unwrap().as_str()), (private, public));
    }

    #[test]
    #[expect(clippy::disallowed_methods, reason = "operators can open a backup without Quorate")]
    fn the_age_cli_decrypts_a_backup() {
        if !without_lab::has_tool("age") {
            return;
        }
        let (identity, directory) = (new_identity(), tempfile::tempdir().unwrap());
        let object = encrypted(b"row", "base/x.age", &identity);
        std::fs::write(directory.path().join("key"), identity.expose()).unwrap();
        std::fs::write(directory.path().join("object"), &object[..object.len() - MAC_BYTES]).unwrap();
        let mut age = std::process::Command::new("age");
        let output = age.args(["--decrypt", "-i", "key", "object"]).current_dir(directory.path()).output().unwrap();
        assert_eq!(zstd::decode_all(&output.stdout[..]).unwrap(), b"row", "{output:?}");
    }

    #[test]
    fn a_backup_in_format_1_is_decrypted() {
        let key = Secret::new(include_str!("../fixtures/format-1.key").to_owned());
        let object = include_bytes!("../fixtures/format-1.age");
        let data: Vec<u8> = (0..40_000u32).flat_map(|n| n.wrapping_mul(2_654_435_761).to_le_bytes()).collect();
        assert_eq!(decrypted(object, "base/format-1.age", &key).unwrap(), data);
    }

    /// Version dba2f92f had its own implementation of the age format. The backup spans two encrypted chunks.
    #[test]
    fn a_backup_from_version_dba2f92f_is_decrypted() {
        let key = Secret::new(include_str!("../fixtures/dba2f92f.key").to_owned());
        let name = "files/20261231T195013Z-node3-b7d208f95a418c05.age";
        let archive = decrypted(include_bytes!("../fixtures/dba2f92f.age"), name, &key).unwrap();
        let digest =
            <Sha256 as sha2::Digest>::digest(archive).iter().map(|byte| format!("{byte:02x}")).collect::<String>();
        assert_eq!(digest, "6c02b89cceb590978ecc5025ef7491b45e8ef4bc1e2a403d1cae67fac0beb61a");
    }

    #[test]
    fn a_damaged_header_is_distinguished_from_another_key() {
        let key = new_identity();
        let object = encrypted(b"row", "base/x.age", &key);
        assert!(!is_header_damaged(&object, &key) && !is_header_damaged(&object, &new_identity()));
        for head in [&b""[..], &object[..60], &object[1..], &[0; 500]] {
            assert!(is_header_damaged(head, &key));
        }
    }

    #[test]
    fn the_header_identifies_the_key_that_decrypts_an_object() {
        let (old, new) = (new_identity(), new_identity());
        let object = encrypted(&[7; 100_000], "base/x.age", &old);
        let head = &object[..object.len().min(usize::try_from(HEADER_BYTES).unwrap())];
        let ring = Secret::new(format!("# of two clusters\n{}\n{}\n", new.expose(), old.expose()));
        assert_eq!(find_decryption_key(head, &ring).unwrap().expose(), old.expose());
        assert!(
            find_decryption_key(head, &new).is_none()
                && find_decryption_key(b"", &old).is_none()
                && find_decryption_key(head, &Secret::new("".into())).is_none()
        );
    }

    #[test]
    fn any_tampering_is_detected() {
        let identity = new_identity();
        let data: Vec<u8> = (0..100_000u32).flat_map(|n| n.wrapping_mul(2_654_435_761).to_le_bytes()).collect();
        let object = encrypted(&data, "base/x.age", &identity);
        let refused =
            |object: &[u8], name: &str| matches!(decrypted(object, name, &identity), Err(EncryptionError::Tampered));
        for at in [0, 30, 150, 200, object.len() / 2, object.len() - MAC_BYTES - 1, object.len() - 1] {
            let mut changed = object.clone();
            changed[at] ^= 1;
            assert!(refused(&changed, "base/x.age"), "byte {at}");
            assert!(refused(&object[..at], "base/x.age"), "cut at {at}");
        }
        assert!(refused(&[object.as_slice(), b"x"].concat(), "base/x.age"), "longer");
        assert!(refused(&object, "base/y.age"), "another name");
        // Anyone can encrypt to the public key, but only the cluster's hosts can compute the MAC.
        let wrong_key = Secret::new("guess".into());
        let mut forged =
            ObjectEncryptor::new(Vec::new(), "base/x.age", &recipient(&identity).unwrap(), &wrong_key).unwrap();
        forged.write_all(&data).unwrap();
        assert!(refused(&forged.finish().unwrap().0, "base/x.age"), "forged");
    }

    #[test]
    fn a_read_error_is_not_reported_as_tampering() {
        struct Fails<'a>(&'a [u8]);
        impl Read for Fails<'_> {
            fn read(&mut self, out: &mut [u8]) -> io::Result<usize> {
                if self.0.is_empty() { Err(io::Error::other("gone")) } else { self.0.read(out) }
            }
        }
        let identity = new_identity();
        let object = encrypted(&[1; 10_000], "x", &identity);
        for at in [0, 10, object.len() / 2, object.len() - 3] {
            let outcome = decrypt(Fails(&object[..at]), "x", &identity, &mut Vec::new());
            assert!(matches!(outcome, Err(EncryptionError::Io(_))), "at {at}: {outcome:?}");
        }
    }
}
