//! Pre-pulls a release's images into containerd.

use std::fs;

use host_system::Error;
use secret::Secret;
use serde_json::Value;
use wire::Note;
use wire::kubernetes::{REGISTRY_ACCOUNTS, nested_coredns_image};

use super::ctr;
use super::download::with_retries;

/// Pulls the images that are missing.
pub fn pull_all(images: &[String]) -> Result<(), Error> {
    let present = ctr::images(&["check", "--quiet"], None)?;
    let flags = pull_flags(&ctr::version()?);
    let accounts = fs::read_to_string(REGISTRY_ACCOUNTS).map(Secret::new).ok();
    for image in images.iter().filter(|image| !present.lines().any(|line| line == *image)) {
        let (user, password) = accounts.as_ref().and_then(|accounts| account(accounts, image)).unzip();
        let user = user.map(|name| format!("--user={name}"));
        let pull = |name: &str| {
            let options = flags.iter().copied().chain(user.as_deref());
            let args = ["pull", "--hosts-dir", "/etc/containerd/certs.d"].into_iter().chain(options).chain([name]);
            ctr::images(&args.collect::<Vec<_>>(), password.as_ref())
        };
        let pull_nested = || {
            let other = nested_coredns_image(image)?;
            pull(&other).and_then(|_| ctr::images(&["tag", "--force", &other, image], None)).ok()
        };
        with_retries(|| pull(image).or_else(|error| pull_nested().ok_or(error))).map_err(|error| {
            let error = error.to_string();
            // The cause comes last, after the debug log of all requests.
            let cause = error.rsplit_once("ctr: ").map_or(error.as_str(), |(_, cause)| cause);
            Error::Noted(Note::new("kubernetes-unpulled").with("image", image).with("error", cause))
        })?;
    }
    Ok(())
}

/// The flags for `ctr images pull`. From version 2 on, `ctr` by default pulls through the daemon and fetches the
/// manifests of all platforms, which an air-gap bundle does not contain. Version 1 does neither, and rejects these
/// flags.
fn pull_flags(version: &str) -> &'static [&'static str] {
    let major = version.split_whitespace().nth(2).and_then(|word| word.trim_start_matches('v').split('.').next());
    if major == Some("1") { &[] } else { &["--local", "--skip-metadata"] }
}

/// The user and password for an image's registry, from the text of [`REGISTRY_ACCOUNTS`].
fn account(accounts: &Secret, image: &str) -> Option<(String, Secret)> {
    let accounts: Value = serde_json::from_str(accounts.expose()).ok()?;
    let entry = accounts.get("auths")?.get(image.split('/').next()?)?;
    let text = |key: &str| Some(entry.get(key)?.as_str()?.to_owned());
    Some((text("username")?, Secret::new(text("password")?)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_containerd_2_pulls_with_local_and_skip_metadata() {
        for (printed, flags) in [
            ("ctr github.com/containerd/containerd 1.6.20~ds1\n", 0),
            ("ctr containerd.io v1.7.28\n", 0),
            ("ctr github.com/containerd/containerd/v2 v2.3.4\n", 2),
        ] {
            assert_eq!(pull_flags(printed).len(), flags, "{printed}");
        }
    }

    #[test]
    fn registry_credentials_are_used_only_for_their_registry() {
        let accounts = Secret::new(r#"{"auths": {"a.io:5000": {"username": "me", "password": "p\"w"}}}"#.to_owned());
        let (user, password) = account(&accounts, "a.io:5000/k8s/pause:3.9").unwrap();
        assert_eq!((user.as_str(), password.expose()), ("me", "p\"w"));
        assert!(account(&accounts, "a.io/k8s/pause:3.9").is_none());
    }
}
