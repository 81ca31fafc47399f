//! Validates the `platforms` of a bundle's recipe, such as `linux/amd64`.

use net::oci;
use wire::Note;

/// The values of `GOARCH`, which container images use.
const ARCHITECTURES: [&str; 14] = [
    "386", "amd64", "arm", "arm64", "loong64", "mips", "mips64", "mips64le", "mipsle", "ppc64", "ppc64le", "riscv64",
    "s390x", "wasm",
];

/// A misspelled platform would leave its packages out of the bundle, which is noticed only at the air-gapped site.
pub(super) fn check(platforms: &[String]) -> Result<(), Note> {
    let unknown = platforms.iter().find(|input| !is_known(&oci::normalize_platform(input)));
    unknown.map_or(Ok(()), |input| Err(Note::new("bundle-bad-platform").with("platform", input.escape_debug())))
}

/// Whether the platform has the form `OS/ARCHITECTURE[/VARIANT]`.
fn is_known(platform: &str) -> bool {
    let parts: Vec<&str> = platform.split('/').collect();
    let is_word = |part: &&str| !part.is_empty() && part.chars().all(|c| c.is_ascii_alphanumeric() || c == '.');
    parts.len() <= 3 && parts.iter().all(is_word) && parts.get(1).is_some_and(|name| ARCHITECTURES.contains(name))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_misspelled_platform_is_refused() {
        for input in ["x86_64", "ARM64", "linux/aarch64", "linux/arm/v7", "s390x", "windows/amd64"] {
            assert!(check(&[input.to_owned()]).is_ok(), "{input}");
        }
        for input in ["x86-64", "all", "", "linux/", "amd64 arm64", "linux/amd64,linux/arm64", "linux/arm64/v8/x"] {
            assert!(check(&["arm64".to_owned(), input.to_owned()]).is_err(), "{input}");
        }
    }
}
