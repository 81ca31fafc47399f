//! Instructions for accessing a cluster's read-only console.

use std::path::Path;

use messages::Texts;
use model::Cluster;

use crate::{Line, Tone, shell};

/// The addresses, the password command, and how to verify the certificate. Empty for a cluster without a console.
///
/// It never offers the cluster's root CA: a browser that trusted it would let any control host impersonate any site.
pub fn access(cluster: &Cluster, file: &Path, texts: &Texts) -> Vec<Line> {
    let urls = components::console::urls(cluster);
    if urls.is_empty() {
        return vec![];
    }
    let file = shell::file_argument(file).map(|name| format!(" --file {}", shell::quote(&name))).unwrap_or_default();
    let line = |id, name, value| Line::new(Tone::Plain, id, &[(name, value)], texts);
    let certificate = if cluster.console_certificate().is_some() {
        Line::new(Tone::Plain, "console-deployed-tls", &[], texts)
    } else {
        let read = format!("quorate exec{file} HOST cat {}", components::console::CERTIFICATE);
        line("console-deployed-exception", "command", format!("{read} | openssl x509 -noout -fingerprint -sha256"))
    };
    vec![
        line("console-deployed", "urls", urls.join("  ")),
        line("console-deployed-password", "file", file),
        certificate,
    ]
}
