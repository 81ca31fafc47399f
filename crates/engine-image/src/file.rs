//! The format of an image file: its description, signature and digest.

use std::fs::File;
use std::io::{self, BufReader, Read, Write};
use std::path::{Path, PathBuf};

use ring::digest::{Context, SHA256};
use wire::Note;
use wire::engines::{Image, PACKAGE_LIST_FILE};

use crate::Error;
use crate::signature::{self, Key};

/// The magic number of zstd's first skippable frame type (RFC 8878).
const SKIPPABLE_MAGIC: [u8; 4] = [0x50, 0x2a, 0x4d, 0x18];
/// The header of the last frame. That frame has the digest of all preceding bytes, to detect truncation and corruption.
const TRAILER_HEADER: [u8; 8] = [0x51, 0x2a, 0x4d, 0x18, 32, 0, 0, 0];
const TRAILER_BYTES: usize = TRAILER_HEADER.len() + 32;
/// The size limit of the description, which contains a few unit files.
const MAX_DESCRIPTION_BYTES: u32 = 1 << 20;

/// Uses ring, which has vector code for processors without SHA instructions.
pub(crate) struct Sha256(Context);

impl Sha256 {
    pub fn of(bytes: &[u8]) -> Self {
        let mut hash = Self(Context::new(&SHA256));
        hash.update(bytes);
        hash
    }

    pub fn update(&mut self, bytes: &[u8]) {
        self.0.update(bytes);
    }

    fn current_digest(&self) -> Vec<u8> {
        self.0.clone().finish().as_ref().to_vec()
    }

    pub fn hex(&self) -> String {
        self.current_digest().iter().map(|b| format!("{b:02x}")).collect()
    }
}

impl Write for Sha256 {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        self.update(bytes);
        Ok(bytes.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

/// A verified image file on the operator's machine.
#[derive(Clone, Debug)]
pub struct ImageFile {
    pub image: Image,
    pub path: PathBuf,
    pub bytes: u64,
}

impl ImageFile {
    /// The image's packages and their versions, one per line.
    pub fn package_list(&self) -> Result<String, Error> {
        let read = || {
            for entry in tar::Archive::new(zstd::Decoder::new(File::open(&self.path)?)?).entries()? {
                let entry = entry?;
                if entry.path()? == Path::new(PACKAGE_LIST_FILE) {
                    return io::read_to_string(entry.take(MAX_DESCRIPTION_BYTES.into()));
                }
            }
            Err(io::ErrorKind::NotFound.into())
        };
        read().map_err(Error::file("cannot read the list of packages in", &self.path))
    }
}

/// Reads an image and verifies its digest and signature.
pub fn open(path: &Path) -> Result<ImageFile, Error> {
    let refused = |code: &str| Error::Noted(Note::new(code).with("path", path.display()));
    let unreadable = || Error::file("cannot read", path);
    let mut file = BufReader::with_capacity(256 << 10, File::open(path).map_err(unreadable())?);
    let (mut magic, mut length_bytes) = ([0; 4], [0; 4]);
    let header = file.read_exact(&mut magic).and_then(|()| file.read_exact(&mut length_bytes));
    let length = u32::from_le_bytes(length_bytes);
    if header.is_err() || magic != SKIPPABLE_MAGIC || length > MAX_DESCRIPTION_BYTES {
        return Err(refused("engines-no-image"));
    }
    let mut description = vec![0; length as usize];
    file.read_exact(&mut description).map_err(|_| refused("engines-no-image"))?;
    let mut image: Image = serde_json::from_slice(&description).map_err(|_| refused("engines-no-image"))?;
    let header_bytes = 8 + u64::from(length);
    let bytes = std::fs::metadata(path).map_err(unreadable())?.len();
    let mut hash = Sha256::of(&[magic, length_bytes].concat());
    hash.update(&description);
    let archive_bytes = bytes.saturating_sub(header_bytes + (TRAILER_BYTES + signature::FRAME_BYTES) as u64);
    io::copy(&mut (&mut file).take(archive_bytes), &mut hash).map_err(unreadable())?;
    let mut tail = Vec::new();
    file.read_to_end(&mut tail).map_err(unreadable())?;
    let signature_frame = tail.drain(..tail.len().saturating_sub(TRAILER_BYTES)).collect::<Vec<_>>();
    // Images of earlier releases have no signature.
    if signature::is_signature_frame(&signature_frame) {
        let signer = signature::signer(&signature_frame, &hash.current_digest());
        image.signer = Some(signer.ok_or_else(|| refused("engines-file-damaged"))?);
    }
    hash.update(&signature_frame);
    if tail != trailer(&hash) {
        return Err(refused("engines-file-damaged"));
    }
    hash.update(&tail);
    image.digest = hash.hex();
    Ok(ImageFile { image, path: path.to_owned(), bytes })
}

/// Reads the images of one cluster or bundle, which has at most one for each architecture.
pub fn open_all(paths: &[PathBuf]) -> Result<Vec<ImageFile>, Error> {
    let mut files: Vec<ImageFile> = Vec::new();
    for path in paths {
        let file = open(path)?;
        if let Some(other) = files.iter().find(|other| other.image.architecture == file.image.architecture) {
            let note = Note::new("engines-same-architecture").with("architecture", file.image.architecture);
            return Err(Error::Noted(note.with("first", other.path.display()).with("second", path.display())));
        }
        files.push(file);
    }
    Ok(files)
}

/// Writes the frame with the description; the archive follows it.
pub fn write_header(output: &mut impl Write, image: &Image) -> io::Result<()> {
    let description = serde_json::to_vec(image)?;
    let length = u32::try_from(description.len()).unwrap_or(u32::MAX);
    output.write_all(&SKIPPABLE_MAGIC)?;
    output.write_all(&length.to_le_bytes())?;
    output.write_all(&description)
}

/// Appends the signature and the trailer to an otherwise complete file.
pub fn append_signature_and_trailer(path: &Path, key: &Key) -> io::Result<()> {
    let mut hash = Sha256::of(&[]);
    io::copy(&mut File::open(path)?, &mut hash)?;
    let mut file = File::options().append(true).open(path)?;
    let signature_frame = key.frame(&hash.current_digest());
    hash.update(&signature_frame);
    file.write_all(&signature_frame)?;
    file.write_all(&trailer(&hash))?;
    file.sync_all()
}

fn trailer(before: &Sha256) -> Vec<u8> {
    [&TRAILER_HEADER[..], &before.current_digest()].concat()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_image_round_trips_and_damaged_files_are_rejected() {
        let directory = tempfile::tempdir().unwrap();
        let path = directory.path().join("image");
        let code = |path: &Path| open(path).unwrap_err().note().code;
        let image = Image { architecture: wire::Architecture::Aarch64, ..Image::default() };
        let key_path = directory.path().join("keys/engines.key");
        let key = Key::load_or_create(&key_path).unwrap();
        let write = |image: &Image| {
            write_header(&mut File::create(&path).unwrap(), image)
                .and_then(|()| append_signature_and_trailer(&path, &key))
                .unwrap();
        };
        write(&image);
        let opened = open(&path).unwrap();
        assert_eq!(opened.image.architecture, image.architecture);
        assert_eq!((opened.image.digest.len(), opened.bytes), (64, std::fs::metadata(&path).unwrap().len()));
        assert_eq!(open_all(&[path.clone(), path.clone()]).unwrap_err().note().code, "engines-same-architecture");
        let signer = opened.image.signer;
        assert_eq!(signer.as_ref().map(String::len), Some(44));
        let again = Key::load_or_create(&key_path).unwrap();
        write_header(&mut File::create(&path).unwrap(), &image)
            .and_then(|()| append_signature_and_trailer(&path, &again))
            .unwrap();
        assert_eq!(open(&path).unwrap().image.signer, signer, "the key is kept");
        let mut unsigned = std::fs::read(&path).unwrap();
        unsigned.truncate(unsigned.len() - TRAILER_BYTES - signature::FRAME_BYTES);
        let tail = trailer(&Sha256::of(&unsigned));
        std::fs::write(&path, [unsigned.clone(), tail].concat()).unwrap();
        assert_eq!(open(&path).unwrap().image.signer, None, "an unsigned image of an earlier release");
        let forged = [unsigned, key.frame(&[0; 32])].concat();
        let tail = trailer(&Sha256::of(&forged));
        std::fs::write(&path, [forged, tail].concat()).unwrap();
        assert_eq!(code(&path), "engines-file-damaged", "signed for something else");
        write(&image);
        File::options().write(true).open(&path).unwrap().set_len(opened.bytes - 1).unwrap();
        assert_eq!(code(&path), "engines-file-damaged", "cut off");
        write(&image);
        let mut bytes = std::fs::read(&path).unwrap();
        let offset = bytes.len() - TRAILER_BYTES - 3;
        bytes[offset] ^= 1;
        std::fs::write(&path, bytes).unwrap();
        assert!(code(&path).starts_with("engines-"), "changed");
        for text in ["", "apiVersion: quorate.dev/v1alpha1\n"] {
            std::fs::write(&path, text).unwrap();
            assert_eq!(code(&path), "engines-no-image");
        }
        assert_eq!(code(&directory.path().join("none")), "engines-failed");
    }
}
