//! Parses PEM certificates.

use time::OffsetDateTime;
use x509_parser::pem::Pem;
use x509_parser::prelude::X509Certificate;

/// The last line of a certificate, including the line break.
const PEM_FOOTER: &str = "-----END CERTIFICATE-----\n";

/// The certificates of a PEM text, in its order; `None` when it holds anything else or nothing.
pub(crate) fn parse_blocks(pem: &str) -> Option<Vec<Pem>> {
    let blocks: Vec<Pem> = Pem::iter_from_buffer(pem.as_bytes()).collect::<Result<_, _>>().ok()?;
    (!blocks.is_empty() && blocks.iter().all(|b| b.label == "CERTIFICATE")).then_some(blocks)
}

/// The first certificate of a PEM text. Among several trusted roots, it is the one for new certificates.
pub fn first_certificate(pem: &str) -> &str {
    split_certificates(pem).next().unwrap_or_default()
}

/// Every certificate of a PEM text, verbatim.
pub fn split_certificates(pem: &str) -> impl Iterator<Item = &str> {
    pem.split_inclusive(PEM_FOOTER)
}

/// The certificate in a block, if it is one and nothing follows it.
pub(crate) fn parse_certificate(block: &Pem) -> Option<X509Certificate<'_>> {
    let (rest, certificate) = x509_parser::parse_x509_certificate(&block.contents).ok()?;
    rest.is_empty().then_some(certificate)
}

/// The start and end of a certificate's validity period.
pub(crate) fn validity(certificate: &X509Certificate<'_>) -> (OffsetDateTime, OffsetDateTime) {
    let validity = certificate.validity();
    (validity.not_before.to_datetime(), validity.not_after.to_datetime())
}

/// Whether `issuer` is a CA and signed `certificate`.
pub(crate) fn is_signed_by(certificate: &X509Certificate<'_>, issuer: &X509Certificate<'_>) -> bool {
    issuer.is_ca()
        && certificate.issuer().as_raw() == issuer.subject().as_raw()
        && certificate.verify_signature(Some(issuer.public_key())).is_ok()
}
