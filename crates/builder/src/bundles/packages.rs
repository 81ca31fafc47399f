//! Adds Debian packages and their dependencies to a bundle, as a flat repository signed with the bundle's key. apt
//! resolves, fetches and verifies them, with private lists and as if nothing were installed.
#![allow(clippy::disallowed_methods, reason = "apt is the one that knows what a package needs")]

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write as _;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use bundle::read_error;
use wire::registry::{Digest, PACKAGES_PREFIX};
use wire::{Architecture, Note};

use crate::bundles::collector::Collector;
use crate::bundles::recipe::Packages;
use crate::bundles::write_error;

/// Small packages are fetched in batches of this many bytes.
const BATCH_BYTES: u64 = 32 << 20;

pub struct Apt {
    directory: PathBuf,
}

/// A package's stanza in a `Packages` index.
pub struct Stanza(String);

impl Stanza {
    fn field(&self, name: &str) -> &str {
        self.0.lines().find_map(|line| line.strip_prefix(name)?.strip_prefix(": ")).unwrap_or_default()
    }

    /// `NAME=VERSION`, as an argument for apt.
    fn name_and_version(&self) -> String {
        format!("{}={}", self.field("Package"), self.field("Version"))
    }
}

fn apt_error(text: impl ToString) -> Note {
    Note::new("bundle-apt").with("said", text)
}

/// This machine's Debian sources, adapted to a release.
#[cfg(target_os = "linux")]
fn local_sources(release: Option<&str>) -> Result<String, Note> {
    release.map_or(Ok(lab::Release::default()), str::parse).and_then(lab::rootfs::debian_sources).map_err(apt_error)
}

#[cfg(not(target_os = "linux"))]
fn local_sources(_: Option<&str>) -> Result<String, Note> {
    Err(Note::new("bundle-needs-linux").with("key", "packages"))
}

impl Apt {
    pub fn new(collector: &Collector<'_>, wanted: &Packages, architecture: Architecture) -> Result<Self, Note> {
        let architecture = architecture.debian_name();
        let directory =
            std::path::absolute(collector.work_dir.join(format!("apt-{architecture}"))).map_err(write_error)?;
        let (name, sources) = match wanted.sources.as_ref().map(|path| collector.resolve_path(path)) {
            Some(path) => {
                let text = fs::read_to_string(&path).map_err(read_error(&path))?;
                (if text.lines().any(|line| line.starts_with("Types:")) { "from.sources" } else { "from.list" }, text)
            }
            None => ("from.sources", local_sources(wanted.release.as_deref())?),
        };
        let at = directory.display();
        let settings = format!(
            "#clear APT::Update;\n#clear APT::Default-Release;\n#clear APT::Architectures;\n#clear Dir::Cache::pkgcache;\n\
             Dir::State \"{at}\"; Dir::State::lists \"{at}/lists\"; Dir::State::status \"{at}/status\"; Dir::Cache \"{at}\";\n\
             Dir::Cache::pkgcache \"pkgcache.bin\"; Dir::Etc::sourcelist \"{at}/{name}\"; Dir::Etc::sourceparts \"{at}/none\";\n\
             Dir::Etc::preferences \"{at}/status\"; Dir::Etc::preferencesparts \"{at}/none\"; Debug::NoLocking \"true\";\n\
             Acquire::Languages \"none\"; Acquire::GzipIndexes \"false\"; Acquire::Retries \"3\"; APT::Install-Recommends \"false\";\n\
             APT::Update::Error-Mode \"any\"; APT::Architecture \"{architecture}\"; APT::Architectures:: \"{architecture}\";\n"
        );
        let folders =
            ["lists/partial", "archives/partial", "none"].map(|folder| fs::create_dir_all(directory.join(folder)));
        let files = [("status", ""), (name, &sources), ("apt.conf", &settings)]
            .map(|(name, text)| fs::write(directory.join(name), text));
        folders.into_iter().chain(files).collect::<Result<(), _>>().map_err(write_error)?;
        let apt = Self { directory };
        apt.run("apt-get", &["update"], &[], &apt.directory).map(|_| apt)
    }

    fn run(&self, program: &str, args: &[&str], names: &[String], working_dir: &Path) -> Result<String, Note> {
        let mut command = Command::new(program);
        command.arg("-q").arg("-c").arg(self.directory.join("apt.conf")).args(args).arg("--").args(names);
        let output = command.current_dir(working_dir).env("LC_ALL", "C").stdin(Stdio::null()).output();
        let output = output.map_err(|error| apt_error(format!("{program}: {error}")))?;
        let (stdout, stderr) = (String::from_utf8_lossy(&output.stdout), String::from_utf8_lossy(&output.stderr));
        if output.status.success() {
            return Ok(stdout.into_owned());
        }
        let unmet = stdout.lines().filter(|line| line.contains("Depends: ") || line.contains("Conflicts: "));
        let errors = stderr.lines().filter_map(|line| line.strip_prefix("E: "));
        Err(apt_error(unmet.chain(errors).take(4).map(str::trim).collect::<Vec<_>>().join("; ")))
    }

    /// These packages and all their dependencies, with versions.
    pub fn with_dependencies(&self, names: &[String]) -> Result<Vec<String>, Note> {
        let simulation = self.run(
            "apt-get",
            &["-o", "APT::Cmd::Pattern-Only=true", "--simulate", "install"],
            names,
            &self.directory,
        )?;
        let parse_line = |line: &str| {
            let (name, rest) = line.strip_prefix("Inst ")?.split_once(" (")?;
            Some(format!("{name}={}", rest.split(' ').next()?))
        };
        Ok(simulation.lines().filter_map(parse_line).collect())
    }

    pub fn fetch(&self, collector: &mut Collector<'_>, versioned: &BTreeSet<String>) -> Result<Vec<Stanza>, Note> {
        if versioned.is_empty() {
            return Ok(vec![]);
        }
        let shown =
            self.run("apt-cache", &["show"], &versioned.iter().cloned().collect::<Vec<_>>(), &self.directory)?;
        let all = shown.split("\n\n").map(|paragraph| Stanza(paragraph.trim().to_owned()));
        let all: BTreeMap<_, _> = all
            .map(|stanza| (stanza.name_and_version(), stanza))
            .filter(|(name, _)| versioned.contains(name))
            .collect();
        let digest = |stanza: &Stanza| {
            Digest::from_hex(stanza.field("SHA256")).ok_or_else(|| apt_error(stanza.name_and_version()))
        };
        let (mut batch, mut bytes) = (Vec::new(), 0);
        for stanza in all.values() {
            if collector.reuse_blob(&digest(stanza)?).is_none() {
                batch.push(stanza.name_and_version());
                bytes += stanza.field("Size").parse().unwrap_or(BATCH_BYTES);
            }
            if bytes >= BATCH_BYTES {
                self.download(collector, &std::mem::take(&mut batch))?;
                bytes = 0;
            }
        }
        self.download(collector, &batch)?;
        let register = |stanza: Stanza| {
            let blob = collector.reuse_blob(&digest(&stanza)?).ok_or_else(|| apt_error(stanza.name_and_version()))?;
            let (upstream_path, version) =
                (stanza.field("Filename"), stanza.field("Version").rsplit(':').next().unwrap_or_default());
            let pool_path = format!("pool/{}_{version}_{}.deb", stanza.field("Package"), stanza.field("Architecture"));
            collector.register_file(format!("{PACKAGES_PREFIX}{pool_path}"), blob)?;
            Ok(Stanza(stanza.0.replace(&format!("\nFilename: {upstream_path}"), &format!("\nFilename: {pool_path}"))))
        };
        all.into_values().map(register).collect()
    }

    fn download(&self, collector: &mut Collector<'_>, versioned: &[String]) -> Result<(), Note> {
        let folder = self.directory.join("fetched");
        let _ = fs::remove_dir_all(&folder);
        if versioned.is_empty() {
            return Ok(());
        }
        fs::create_dir(&folder).map_err(write_error)?;
        self.run("apt-get", &["download"], versioned, &folder)?;
        let mut files: Vec<_> = fs::read_dir(&folder).map_err(write_error)?.flatten().map(|file| file.path()).collect();
        files.sort();
        files.iter().try_for_each(|path| {
            collector.add_file(path, None).and_then(|_| fs::remove_file(path).map_err(write_error))
        })
    }
}

/// Adds the repository's index. Every bundle has one, even without packages, because apt on the hosts requests it.
pub fn add_repository_index(collector: &mut Collector<'_>, packages: &[Stanza]) -> Result<(), Note> {
    // A package for all architectures is listed once.
    let mut seen = BTreeSet::new();
    let unique = packages.iter().filter(|stanza| seen.insert(stanza.field("Filename").to_owned()));
    let list = unique.fold(String::new(), |list, stanza| list + &stanza.0 + "\n\n");
    let (digest, size) = collector.add_bytes(list.as_bytes())?;
    // The date is constant: apt rejects a date that moves back, which would prevent a rollback to the previous bundle.
    let mut release = format!("Origin: Quorate\nLabel: Quorate\nDate: {}\nSHA256:\n", signer::RELEASE_DATE);
    let _ = writeln!(release, " {} {size} Packages", digest.hex());
    let signed = collector.add_bytes(signer::in_release(collector.options.key.pair(), &release).as_bytes())?;
    collector.register_file(format!("{PACKAGES_PREFIX}Packages"), (digest, size))?;
    collector.register_file(format!("{PACKAGES_PREFIX}InRelease"), signed)
}
