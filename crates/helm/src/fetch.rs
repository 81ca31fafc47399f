//! Downloads a chart and verifies its checksum.

use std::io::{self, Read};

use wire::Note;
use wire::platform::{Chart, Source};

use crate::archive::ChartFiles;

/// The download size limit for an archive and for a repository's index.
const MAX_BYTES: u64 = 32 << 20;

/// Opens a URL.
pub type UrlOpener<'a> = &'a dyn Fn(&str) -> io::Result<Box<dyn Read>>;

pub struct VerifiedChart {
    pub archive: Vec<u8>,
    pub files: ChartFiles,
}

fn download(url: &str, open: UrlOpener<'_>) -> Result<Vec<u8>, Note> {
    let mut bytes = Vec::new();
    let failed = |error| Note::new("chart-download").with("url", url).with("error", error);
    open(url).and_then(|body| body.take(MAX_BYTES + 1).read_to_end(&mut bytes)).map_err(failed)?;
    if bytes.len() as u64 > MAX_BYTES {
        Err(Note::new("chart-download-large").with("url", url).with("mib", MAX_BYTES >> 20))
    } else {
        Ok(bytes)
    }
}

/// Extracts a chart. Rejects an unexpected version, which would upgrade the platform without the pre-upgrade checks and
/// backup.
pub fn unpack(chart: &Chart, url: &str, archive: &[u8]) -> Result<ChartFiles, Note> {
    let files = ChartFiles::unpack(archive, chart.directory.as_deref()).map_err(|error| match error.kind() {
        io::ErrorKind::FileTooLarge => {
            Note::new("chart-files-large").with("url", url).with("mib", crate::archive::MAX_BYTES >> 20)
        }
        _ => Note::new("chart-invalid").with("url", url).with("error", error),
    })?;
    match chart.version.as_deref().zip(files.metadata("version")) {
        // A fork may add a suffix.
        Some((expected, actual)) if actual.trim_start_matches('v').split(['-', '+']).next() != Some(expected) => {
            Err(Note::new("chart-version")
                .with("url", url)
                .with("actual", net::sanitize_line(&actual))
                .with("expected", expected))
        }
        _ => Ok(files),
    }
}

/// The URL of a version's archive, and its checksum if the index has one.
fn locate(url: &str, name: &str, version: &str, open: UrlOpener<'_>) -> Result<(String, Option<String>), Note> {
    let index_url = format!("{url}/index.yaml");
    let index =
        model::parse_kubernetes_yaml(&String::from_utf8_lossy(&download(&index_url, open)?)).unwrap_or_default();
    let has_version = |entry: &&serde_json::Value| {
        entry["version"].as_str().is_some_and(|it| it.trim_start_matches('v') == version.trim_start_matches('v'))
    };
    let entry = index["entries"][name].as_array().and_then(|entries| entries.iter().find(has_version));
    let located = entry.and_then(|entry| {
        let archive = url::Url::parse(&index_url).ok()?.join(entry["urls"][0].as_str()?).ok()?;
        Some((archive.into(), entry["digest"].as_str().filter(|it| !it.is_empty()).map(str::to_owned)))
    });
    located
        .ok_or_else(|| Note::new("chart-not-listed").with("url", index_url).with("name", name).with("version", version))
}

/// Downloads and verifies a chart. `local` is the archive of a [`Source::Local`].
pub fn fetch(chart: &Chart, local: Option<&[u8]>, open: UrlOpener<'_>) -> Result<VerifiedChart, Note> {
    let (url, archive, published) = match &chart.source {
        Source::Local { sha256 } => {
            ("install.chart".to_owned(), local.unwrap_or_default().to_vec(), Some(sha256.clone()))
        }
        Source::Repository { url, name, version } => {
            let (url, published) = locate(url, name, version, open)?;
            (url.clone(), download(&url, open)?, published)
        }
        Source::Archive { url } => {
            let is_pinned = chart.sha256.is_some() || chart.contents.is_some();
            let file = (!is_pinned).then(|| download(&format!("{url}.sha256"), open).ok()).flatten();
            let first_word =
                |bytes: Vec<u8>| String::from_utf8(bytes).ok()?.split_whitespace().next().map(str::to_owned);
            (url.clone(), download(url, open)?, file.and_then(first_word))
        }
    };
    let compare = |expected: &str, actual: &str| {
        let note = if chart.sha256.is_some() { Note::new("chart-pin-mismatch") } else { Note::new("chart-mismatch") };
        let note = note.with("url", &url).with("expected", net::sanitize_line(expected));
        let is_equal = expected.trim_start_matches("sha256:").eq_ignore_ascii_case(actual);
        if is_equal { Ok(()) } else { Err(note.with("actual", actual)) }
    };
    let sha256 = crate::archive::sha256(&archive);
    let expected = chart.sha256.as_ref().or(published.as_ref());
    expected.map(|expected| compare(expected, &sha256)).transpose()?;
    let files = unpack(chart, &url, &archive)?;
    match (expected, &chart.contents) {
        (Some(_), _) => {}
        (None, Some(contents)) => compare(contents, &files.digest())?,
        (None, None) => return Err(Note::new("chart-unverified").with("url", url).with("sha256", sha256)),
    }
    Ok(VerifiedChart { archive, files })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::archive::tests::files;

    #[test]
    fn a_chart_is_accepted_only_with_a_matching_checksum() {
        let chart = files(&["Chart.yaml"]);
        let archive = chart.pack().unwrap();
        let (good, bad) = (net::hash::digest_bytes(&archive).hex().to_owned(), "ab".repeat(32));
        let index = format!(
            "entries:\n  web:\n  - {{ version: v1.0.0, digest: '{good}', urls: [a.tgz] }}\n  \
             - {{ version: 2.0.0, digest: {bad}, urls: ['https://r/a.tgz'] }}\n  - {{ version: 3.0.0, urls: [a.tgz] }}\n"
        );
        let open = |url: &str| -> io::Result<Box<dyn Read>> {
            let bytes = match url {
                "https://r/index.yaml" => index.clone().into_bytes(),
                "https://r/a.tgz" | "https://r/b.tgz" => archive.clone(),
                "https://r/b.tgz.sha256" => format!("{good}  b.tgz\n").into_bytes(),
                _ => return Err(io::Error::other("HTTP 404")),
            };
            Ok(Box::new(io::Cursor::new(bytes)))
        };
        let repository_source =
            |version: &str| Source::Repository { url: "https://r".into(), name: "web".into(), version: version.into() };
        let archive_source = |name: &str| Source::Archive { url: format!("https://r/{name}.tgz") };
        let digest = chart.digest();
        for (source, sha256, contents, expected) in [
            (repository_source("1.0.0"), None, None, "ok"),
            (repository_source("1.0.0"), Some(&bad), None, "chart-pin-mismatch"),
            (repository_source("2.0.0"), None, None, "chart-mismatch"),
            (repository_source("3.0.0"), None, None, "chart-unverified"),
            (repository_source("4.0.0"), None, None, "chart-not-listed"),
            (archive_source("a"), None, None, "chart-unverified"),
            (archive_source("a"), Some(&good), Some(&bad), "ok"),
            (archive_source("a"), None, Some(&digest), "ok"),
            (archive_source("a"), None, Some(&bad), "chart-mismatch"),
            (archive_source("b"), None, None, "ok"),
            (archive_source("c"), Some(&good), None, "chart-download"),
        ] {
            let (sha256, contents) = (sha256.cloned(), contents.cloned());
            let chart = Chart { source, directory: None, sha256, contents, version: None };
            assert_eq!(
                fetch(&chart, None, &open).map_or_else(|note| note.code, |_| "ok".into()),
                expected,
                "{chart:?}"
            );
        }
    }

    #[test]
    fn oversized_downloads_and_archives_have_distinct_errors() {
        let endless = |_: &str| -> io::Result<Box<dyn Read>> { Ok(Box::new(io::repeat(0))) };
        assert_eq!(download("https://r/a.tgz", &endless).unwrap_err().code, "chart-download-large");

        let mut header = tar::Header::new_gnu();
        header.set_size(crate::archive::MAX_BYTES);
        header.set_cksum();
        let mut archive = Vec::new();
        let mut packed = flate2::read::GzEncoder::new(&header.as_bytes()[..], flate2::Compression::fast());
        packed.read_to_end(&mut archive).unwrap();
        let source = Source::Local { sha256: String::new() };
        let chart = Chart { source, directory: None, sha256: None, contents: None, version: None };
        assert_eq!(unpack(&chart, "a.tgz", &archive).unwrap_err().code, "chart-files-large");
    }
}
