//! The keys in the operator's directory for a cluster. Some exist nowhere else, and the cluster's hosts may be lost, so
//! no key is ever overwritten. A replaced key is renamed and stays in the directory.

use std::fs;
use std::io::ErrorKind;
use std::path::{Path, PathBuf};

use model::Cluster;
use secret::Secret;
use time::OffsetDateTime;
use wire::Note;
use wire::state::{BackupSecrets, ClusterSecrets};

use crate::Error;
use crate::state::journal::write_private;

/// The key that decrypts backups.
pub const BACKUP_KEY_FILE: &str = "backup.key";
/// The root certificate that clients trust.
pub const ROOT_CERTIFICATE_FILE: &str = "root-ca.crt";
const ROOT_KEY_FILE: &str = "root-ca.key";
/// The root that clients need, if [`ROOT_CERTIFICATE_FILE`] lacks it. Not named `.crt`, because [`root_key_file`]
/// expects a key next to each such file.
const CURRENT_ROOT_FILE: &str = "current-root-ca.pem";

fn read(path: &Path) -> Result<Option<Vec<u8>>, Error> {
    match fs::read(path) {
        Ok(bytes) => Ok(Some(bytes)),
        Err(e) if e.kind() == ErrorKind::NotFound => Ok(None),
        Err(source) => Err(Error::File { what: "cannot read", path: path.to_owned(), source }),
    }
}

/// The private keys in a file, in any supported text encoding.
fn parse_private_keys(bytes: &[u8]) -> Option<Secret> {
    let text = Secret::new(textfile::decode(bytes).ok()?);
    backup::encryption::recipient(&text).ok().map(|_| text)
}

/// Adopts an existing local backup key when a cluster enables backups. The operator's copies of the key stay valid, and
/// the backups of an earlier cluster of the same name can still be decrypted.
pub fn adopt_backup_key(cluster: &Cluster, directory: &Path, secrets: &mut ClusterSecrets) -> Result<(), Error> {
    if secrets.backup.is_some() || cluster.backup_destination().is_none() {
        return Ok(());
    }
    if let Some(identity) = read(&directory.join(BACKUP_KEY_FILE))?.as_deref().and_then(parse_private_keys) {
        let identity = backup::encryption::first_identity(&identity).unwrap_or(identity);
        let backup = BackupSecrets { identity, cluster: None, inherited: true, access_key: None, secret_key: None };
        secrets.backup = Some(backup);
    }
    Ok(())
}

/// Saves the cluster's backup key on this machine. Returns notes about a first key, a rotated key or a renamed file.
pub fn save_backup_key(directory: &Path, backup: &BackupSecrets, now: OffsetDateTime) -> Result<Vec<Note>, Error> {
    let path = directory.join(BACKUP_KEY_FILE);
    let existing = read(&path)?;
    let recipient = |key: &Secret| backup::encryption::recipient(key).ok();
    // Compare the keys, not the bytes: the operator may have added comments to the file.
    if existing.as_deref().and_then(parse_private_keys).is_some_and(|k| recipient(&k) == recipient(&backup.identity)) {
        return Ok(vec![]);
    }
    let archived = archive_files(&[&path], now)?;
    write_private(&path, backup.identity.expose().as_bytes())?;
    let first = existing.is_none().then(|| Note::new("key-made-backup").with("path", path.display()));
    // After a rotation the cluster's key file still contains the previous key.
    let previous = existing.as_deref().and_then(parse_private_keys).and_then(|key| recipient(&key));
    let mut retained = backup.identity.expose().lines().filter_map(|line| recipient(&Secret::new(line.to_owned())));
    if retained.any(|key| Some(key) == previous) {
        return Ok(vec![Note::new("key-rotated-backup").with("path", path.display())]);
    }
    Ok(first.into_iter().chain(archive_notes("key-kept-backup", &archived)).collect())
}

/// Saves a new root CA on this machine. A root is never reused: the hosts of an earlier cluster may be compromised, and
/// their certificates must not be valid in this one.
///
/// Clients receive the certificate file, so the root for external clients (`outside`) stays in it. That root comes
/// first, because some clients read only one certificate.
pub fn save_root(
    directory: &Path,
    root: &pki::Root,
    outside: Option<&str>,
    now: OffsetDateTime,
) -> Result<Vec<Note>, Error> {
    let (certificate, key) = (directory.join(ROOT_CERTIFICATE_FILE), directory.join(ROOT_KEY_FILE));
    let archived = archive_files(&[&certificate, &key], now)?;
    write_private(&certificate, [outside.unwrap_or_default(), &root.certificate].concat().as_bytes())?;
    write_private(&key, root.key.expose().as_bytes())?;
    Ok([archive_notes("key-kept-root", &archived), vec![Note::new("key-made-root").with("path", key.display())]]
        .concat())
}

/// Saves the root that clients must trust, unless [`ROOT_CERTIFICATE_FILE`] has it. That file is not changed, because
/// it must match its key.
pub(crate) fn save_client_root(directory: &Path, certificate: &str) -> Result<(), Error> {
    let contains_root = |path: &Path| fs::read_to_string(path).is_ok_and(|text| text.contains(certificate.trim()));
    let path = directory.join(CURRENT_ROOT_FILE);
    if contains_root(&directory.join(ROOT_CERTIFICATE_FILE)) {
        if path.exists() {
            fs::remove_file(&path).map_err(|source| Error::File { what: "cannot remove", path, source })?;
        }
    } else if !contains_root(&path) {
        write_private(&path, certificate.as_bytes())?;
    }
    Ok(())
}

/// The root CA with this certificate, if its key is in the directory. Renamed keys are searched too.
pub fn root(directory: &Path, certificate: &str) -> Option<pki::Root> {
    let keys = key_files(directory, "root-ca").into_iter().filter_map(|path| fs::read_to_string(path).ok());
    let key = keys.map(Secret::new).find(|key| pki::key_matches(certificate, key))?;
    Some(pki::Root { certificate: certificate.to_owned(), key })
}

/// Warns if this machine has a root key, but none for the `trusted` roots: another machine has rotated the CAs.
pub(crate) fn outdated_root_warning(directory: &Path, trusted: &str) -> Option<Note> {
    let path = directory.join(ROOT_KEY_FILE);
    let outdated =
        path.exists() && pki::split_certificates(trusted).all(|certificate| root(directory, certificate).is_none());
    outdated.then(|| Note::new("key-root-outdated").with("path", path.display()))
}

/// The expected path of this root's key: next to the certificate file that was saved with it.
pub fn root_key_file(directory: &Path, certificate: &str) -> PathBuf {
    let is_certificate_file = |path: &PathBuf| {
        let ends_with_root =
            |text: String| pki::split_certificates(&text).last().is_some_and(|last| last == certificate);
        path.extension().is_some_and(|extension| extension == "crt")
            && fs::read_to_string(path).is_ok_and(ends_with_root)
    };
    let mut files = fs::read_dir(directory).into_iter().flatten().flatten().map(|entry| entry.path());
    files
        .find(is_certificate_file)
        .map_or_else(|| directory.join("root-ca-outside.key"), |path| path.with_extension("key"))
}

fn archive_notes(code: &str, archived: &[PathBuf]) -> Vec<Note> {
    let paths: Vec<_> = archived.iter().map(|p| p.display().to_string()).collect();
    if paths.is_empty() { vec![] } else { vec![Note::new(code).with("paths", paths.join(", "))] }
}

/// Renames related files to timestamped names, such as `root-ca-until-20261220T093000Z.key`.
fn archive_files(paths: &[&Path], now: OffsetDateTime) -> Result<Vec<PathBuf>, Error> {
    let mut archived = Vec::new();
    for path in paths.iter().filter(|p| p.symlink_metadata().is_ok()) {
        let part = |part: Option<&std::ffi::OsStr>| part.unwrap_or_default().to_string_lossy().into_owned();
        let (stem, extension) = (part(path.file_stem()), part(path.extension()));
        let stamp = backup::format_timestamp(now.unix_timestamp());
        let candidate = |n: u32| {
            let number = if n == 0 { String::new() } else { format!("-{n}") };
            path.with_file_name(format!("{stem}-until-{stamp}{number}.{extension}"))
        };
        let Some(name) = (0..1000).map(candidate).find(|p| p.symlink_metadata().is_err()) else {
            return Err(Note::new("key-no-room").with("path", path.display()).into());
        };
        fs::rename(path, &name).map_err(|source| Error::File {
            what: "cannot rename",
            path: path.to_path_buf(),
            source,
        })?;
        archived.push(name);
    }
    Ok(archived)
}

/// All local keys that may decrypt a backup: the current key and the renamed ones.
pub fn backup_keys(directory: &Path) -> Vec<Secret> {
    key_files(directory, "backup").iter().filter_map(|p| parse_private_keys(&fs::read(p).ok()?)).collect()
}

fn key_files(directory: &Path, stem: &str) -> Vec<PathBuf> {
    let mut paths: Vec<PathBuf> = fs::read_dir(directory).into_iter().flatten().flatten().map(|e| e.path()).collect();
    let is_key_file = |p: &PathBuf| {
        p.file_name().and_then(|n| n.to_str()).is_some_and(|n| n.starts_with(stem) && n.ends_with(".key"))
    };
    paths.retain(is_key_file);
    paths.sort();
    paths
}

#[cfg(test)]
mod tests {
    use super::*;

    const NOW: OffsetDateTime = OffsetDateTime::UNIX_EPOCH;

    fn cluster() -> Cluster {
        let text = model::preset(model::Preset::Single);
        let backup = "single: {}\n    backup: { to: { directory: { path: /mnt/backup } } }\n#";
        model::parse(&text.replace("single: {}", backup)).unwrap()
    }

    fn secrets() -> ClusterSecrets {
        crate::credentials::secrets::generate(&cluster(), OffsetDateTime::now_utc()).unwrap().0
    }

    #[test]
    fn a_new_cluster_adopts_the_existing_backup_key() {
        let directory = tempfile::tempdir().unwrap();
        let path = directory.path().join(BACKUP_KEY_FILE);
        let mut fresh = secrets();
        adopt_backup_key(&cluster(), directory.path(), &mut fresh).unwrap();
        assert!(fresh.backup.is_none(), "there is no key to adopt");
        let old = backup::encryption::new_identity();
        // A key with the operator's comment, as Notepad saves it: UTF-16 with CRLF.
        let text = format!("# production\r\n{}\r\n", old.expose());
        let saved: Vec<u8> = [0xfeffu16].into_iter().chain(text.encode_utf16()).flat_map(u16::to_le_bytes).collect();
        fs::write(&path, &saved).unwrap();
        adopt_backup_key(&cluster(), directory.path(), &mut fresh).unwrap();
        crate::credentials::secrets::add_missing(&cluster(), &mut fresh, &Default::default());
        let adopted = fresh.backup.unwrap();
        assert!(adopted.inherited && adopted.identity.expose() == old.expose() && adopted.cluster.is_some());
        assert!(save_backup_key(directory.path(), &adopted, NOW).unwrap().is_empty());
        assert_eq!(fs::read(&path).unwrap(), saved, "the file is unchanged");
    }

    #[test]
    fn the_external_root_stays_in_the_certificate_file_and_its_key_is_found() {
        let directory = tempfile::tempdir().unwrap();
        let [old, new, other] = [(); 3].map(|()| pki::new_root("demo", OffsetDateTime::now_utc()).unwrap());
        save_root(directory.path(), &old, None, NOW).unwrap();
        save_root(directory.path(), &new, Some(&old.certificate), NOW).unwrap();
        let contents = fs::read_to_string(directory.path().join(ROOT_CERTIFICATE_FILE)).unwrap();
        assert_eq!(contents, old.certificate.clone() + &new.certificate);
        let found = [&old, &new, &other].map(|wanted| root(directory.path(), &wanted.certificate));
        for saved in [&old, &new] {
            let key = fs::read_to_string(root_key_file(directory.path(), &saved.certificate)).unwrap();
            assert_eq!(key, saved.key.expose());
        }
        assert_eq!(found, [Some(old), Some(new), None]);
    }

    #[test]
    fn no_key_is_ever_overwritten() {
        let directory = tempfile::tempdir().unwrap();
        let mut identities = Vec::new();
        for _ in 0..3 {
            let mut secrets = secrets();
            crate::credentials::secrets::add_missing(&cluster(), &mut secrets, &Default::default());
            let backup = secrets.backup.unwrap();
            let backup_notes = save_backup_key(directory.path(), &backup, NOW).unwrap();
            assert_eq!(backup_notes[0].code, if identities.is_empty() { "key-made-backup" } else { "key-kept-backup" });
            identities.push(backup.identity.expose().to_owned());
            let (_, root) = crate::credentials::secrets::generate(&cluster(), OffsetDateTime::now_utc()).unwrap();
            let root_notes = save_root(directory.path(), &root, None, NOW).unwrap();
            identities.push(root.key.expose().to_owned());
            assert_eq!(root_notes.len(), 1 + usize::from(identities.len() > 2));
            assert_eq!(root_notes.last().unwrap().code, "key-made-root");
        }
        fs::write(directory.path().join(BACKUP_KEY_FILE), "no key").unwrap();
        let mut last = secrets();
        crate::credentials::secrets::add_missing(&cluster(), &mut last, &Default::default());
        assert_eq!(save_backup_key(directory.path(), &last.backup.unwrap(), NOW).unwrap().len(), 1);
        let files: Vec<String> =
            fs::read_dir(directory.path()).unwrap().map(|e| fs::read_to_string(e.unwrap().path()).unwrap()).collect();
        // The test itself has overwritten the third backup key.
        identities.remove(4);
        assert!(identities.iter().all(|i| files.contains(i)) && files.iter().any(|f| f == "no key"));
        assert_eq!(backup_keys(directory.path()).len(), 3);
    }

    #[test]
    fn a_rotated_backup_key_is_reported_as_rotated() {
        let (directory, mut secrets) = (tempfile::tempdir().unwrap(), secrets());
        crate::credentials::secrets::add_missing(&cluster(), &mut secrets, &Default::default());
        for expected in ["key-made-backup", "key-rotated-backup", "key-rotated-backup"] {
            let notes = save_backup_key(directory.path(), secrets.backup.as_ref().unwrap(), NOW).unwrap();
            assert_eq!(notes.iter().map(|note| &note.code).collect::<Vec<_>>(), [expected]);
            crate::credentials::rotation::rotate(
                &cluster(),
                &mut secrets,
                &crate::credentials::rotation::Rotation::BackupKey,
                |_| None,
                NOW,
            )
            .unwrap();
        }
    }

    #[test]
    fn a_root_key_is_outdated_once_the_cluster_stops_trusting_it() {
        let directory = tempfile::tempdir().unwrap();
        let [old, new] = [(); 2].map(|()| pki::new_root("demo", OffsetDateTime::now_utc()).unwrap());
        let warns = |trusted: &str| outdated_root_warning(directory.path(), trusted).is_some();
        assert!(!warns(&new.certificate), "this machine never had a key");
        save_root(directory.path(), &old, None, NOW).unwrap();
        assert!(!warns(&old.certificate) && !warns(&(new.certificate.clone() + &old.certificate)));
        assert!(warns(&new.certificate));
        save_root(directory.path(), &new, None, NOW).unwrap();
        assert!(!warns(&new.certificate));
    }

    #[test]
    fn saving_the_client_root_leaves_the_local_certificate_and_key_unchanged() {
        let temporary = tempfile::tempdir().unwrap();
        let directory = temporary.path();
        let [old, new] = [(); 2].map(|()| pki::new_root("demo", OffsetDateTime::now_utc()).unwrap());
        let text = |name: &str| fs::read_to_string(directory.join(name)).unwrap();
        let check = |current: &pki::Root, name: &str| {
            save_client_root(directory, &current.certificate).unwrap();
            assert_eq!(directory.join(CURRENT_ROOT_FILE).exists(), name == CURRENT_ROOT_FILE);
            assert_eq!(text(name), current.certificate);
        };
        check(&old, CURRENT_ROOT_FILE);
        check(&new, CURRENT_ROOT_FILE);
        save_root(directory, &old, None, NOW).unwrap();
        check(&old, ROOT_CERTIFICATE_FILE);
        // Another operator has rotated the CAs.
        check(&new, CURRENT_ROOT_FILE);
        assert_eq!(text(ROOT_CERTIFICATE_FILE), old.certificate);
        assert_eq!(text(ROOT_KEY_FILE), old.key.expose());
        assert_eq!(root_key_file(directory, &new.certificate), directory.join("root-ca-outside.key"));
    }
}
