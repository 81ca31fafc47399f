//! The files and the expiry warnings of a certificate that the operator supplies.

use model::SiteCertificate;
use wire::service::{Escape, SecretPiece};
use wire::{Note, ProbeReport, Resource, UnitTrigger, reading};

use super::secret_resource;
use crate::{AlertRule, Metric};

pub const SECONDS_LEFT: &str = reading::SECONDS_LEFT;
/// How long before expiry warnings begin: enough time to order another certificate.
const EXPIRY_WARNING_S: u64 = 14 * 86_400;

/// The certificate's two files. `private` holds the chain and the key, for root and `group`. `public` holds only the
/// chain, from which the agent reads the expiry. Chain and key share a file, so that a server never starts with the key
/// of another certificate.
pub fn files(
    site: SiteCertificate<'_>,
    (private, public): (&str, &str),
    group: Option<&str>,
    touches: Vec<UnitTrigger>,
) -> [Resource; 2] {
    let file = |path: &str, group: &str, mode, names: &[String], touches| {
        let pieces = names.iter().map(|name| SecretPiece::Secret(name.clone(), Escape::None)).collect();
        secret_resource(path, group, mode, &names.join(", "), pieces, touches)
    };
    let (secrets, mode) = (site.secret_names(), if group.is_some() { 0o640 } else { 0o600 });
    [
        file(private, group.unwrap_or("root"), mode, &secrets, touches),
        file(public, "root", 0o644, &secrets[..1], vec![]),
    ]
}

pub fn alert(seconds_left: &Metric) -> AlertRule {
    let expression = format!("{} < {EXPIRY_WARNING_S}", seconds_left.name);
    AlertRule::advisory("certificate", 60, expression)
}

/// Adds the date to `remark` if the certificate expires soon. It is only a remark, because no run could renew it.
pub fn expiry_note(report: &ProbeReport, remark: Note) -> Option<Note> {
    let left_s: u64 = report.number(SECONDS_LEFT)?;
    (left_s < EXPIRY_WARNING_S).then_some(remark.with("until", report.text(reading::EXPIRY_DATE)?))
}
