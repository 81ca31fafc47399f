//! A private key with its certificate chain, and the root CA certificate that verifies peers.

use std::fs;

use secret::Secret;
use time::OffsetDateTime;
use wire::Difference;
use wire::resource::{Certificate, FORMER_ROOT};

use super::{change, file, from_changes};
use crate::Error;
use crate::store::Store;

pub fn observe(wanted: &Certificate) -> Result<Difference, Error> {
    let [chain, key, root] = wanted.paths();
    let (Ok(text), Ok(secret)) = (fs::read_to_string(&chain), fs::read_to_string(&key).map(Secret::new)) else {
        return Ok(Difference::Missing);
    };
    // With `with_root`, the chain ends with the root certificate. An older chain lacks it until its renewal.
    let root_pem = pki::first_certificate(&wanted.root);
    let text = text.strip_suffix(root_pem).filter(|_| wanted.with_root && !root_pem.is_empty()).unwrap_or(&text);
    let mut changes = Vec::new();
    if !pki::key_matches(text, &secret) {
        changes.push(change("certificate", "of another key", "renewed"));
    }
    let reason =
        pki::needs_renewal(text, true, &wanted.root, &wanted.common_name, &wanted.subjects, OffsetDateTime::now_utc());
    if let Some(reason) = reason {
        changes.push(change("certificate", format!("{reason:?}"), "renewed"));
    }
    let present = fs::read_to_string(&root).unwrap_or_default();
    if present != wanted.root {
        let has_old_root = pki::split_certificates(&present).any(|root| !wanted.root.contains(root));
        let lacks_new_root = pki::split_certificates(&wanted.root).any(|root| !present.contains(root));
        // The same roots in another order do not count as a root change.
        let aspect = if has_old_root {
            FORMER_ROOT
        } else if lacks_new_root {
            "root"
        } else {
            "certificate"
        };
        changes.push(change(aspect, "another", "the cluster's"));
    }
    if !is_pem(text, 2) || !is_pem(secret.expose(), 1) {
        changes.push(change("certificate", "edited", "renewed"));
    }
    for (path, owner, mode) in [(&chain, "root", 0o644), (&key, wanted.owner.as_str(), 0o400), (&root, "root", 0o644)] {
        if let Difference::Differs(attributes) = file::observe_attributes(path, owner, mode)? {
            changes.extend(attributes);
        }
    }
    Ok(from_changes(changes))
}

/// Whether a text is exactly this many PEM blocks. Text that PEM parsers skip still counts as a manual edit.
fn is_pem(text: &str, blocks: usize) -> bool {
    let (mut inside, mut found) = (false, 0);
    for line in text.lines() {
        match (inside, line.starts_with("-----BEGIN "), line.starts_with("-----END ")) {
            (false, true, _) => inside = true,
            (true, _, true) => (inside, found) = (false, found + 1),
            (true, false, false) => {}
            _ => return false,
        }
    }
    !inside && found == blocks
}

pub fn apply(store: &Store, cluster: &str, wanted: &Certificate) -> Result<(), Error> {
    let Some(issued) = &wanted.issued else {
        return Err(Error::Other("the step is missing the certificate to install".to_owned()));
    };
    let [chain, key, root] = wanted.paths();
    let group = "root";
    for path in [&chain, &key, &root] {
        file::record_original(store, cluster, &format!("file:{}", path.display()), path)?;
    }
    // The key is written last. A crash before that leaves a mismatched pair, which the next run reissues.
    file::apply(store, cluster, &root, wanted.root.as_bytes(), "root", group, 0o644)?;
    let full_chain = issued.chain.clone() + if wanted.with_root { pki::first_certificate(&wanted.root) } else { "" };
    file::apply(store, cluster, &chain, full_chain.as_bytes(), "root", group, 0o644)?;
    file::apply(store, cluster, &key, issued.key.expose().as_bytes(), &wanted.owner, group, 0o400)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn text_outside_pem_blocks_counts_as_an_edit() {
        let block = "-----BEGIN X-----\nabc=\n-----END X-----\n";
        assert!(is_pem(block, 1));
        assert!(is_pem(&block.repeat(2), 2));
        let wrong = [
            String::new(),
            block.repeat(2),
            format!("{block}# a\n"),
            format!("\n{block}"),
            block.replace("-----END", ""),
        ];
        for text in wrong {
            assert!(!is_pem(&text, 1), "{text}");
        }
    }
}
