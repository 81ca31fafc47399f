/// Why a certificate could not be created.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Error {
    /// A name that is not allowed in a certificate.
    #[error("{what} {name:?} is not valid in a certificate: use {expected}")]
    Name { what: &'static str, name: String, expected: &'static str },
    /// A leaf without any name or address would match no host.
    #[error("the certificate for {common_name:?} would name no host: give it at least one DNS name or IP address")]
    NoSubjects { common_name: String },
    /// The signing CA is unusable.
    #[error(
        "the {authority} CA cannot sign: {reason}; \
         restore its certificate and key from a backup, or create a new {authority} CA"
    )]
    UnusableCa { authority: &'static str, reason: String },
    /// The signing CA has expired, or is not yet valid.
    #[error(
        "the {authority} CA is valid from {from} to {until}, and this machine's clock says {now}: \
         correct the clock, or create a new {authority} CA"
    )]
    NotValid { authority: &'static str, from: String, until: String, now: String },
    /// Key generation or signing failed.
    #[error("cannot create the {what}: {reason}")]
    Generation { what: &'static str, reason: String },
}
