//! Validates names for certificates. Peers compare names byte by byte and some read them as C strings, so only names
//! that all of them interpret identically are allowed.

use std::net::IpAddr;

use rcgen::SanType;

use crate::error::Error;

/// Longest common name, in bytes (RFC 5280, ub-common-name).
const MAX_COMMON_NAME: usize = 64;

const EXPECTED_LABEL: &str = "lower-case letters, digits and hyphens, at most 63";
const EXPECTED_DNS: &str = "a DNS name in lower case (labels of letters, digits and hyphens) or an IP address";

fn is_label(text: &str) -> bool {
    (1..=63).contains(&text.len())
        && text.bytes().all(|b| b.is_ascii_lowercase() || b.is_ascii_digit() || b == b'-')
        && !text.starts_with('-')
        && !text.ends_with('-')
}

fn is_dns_name(text: &str) -> bool {
    let labels = || text.split('.');
    // Four numbers are a mistyped address, not a name.
    let numbers = labels().count() == 4 && labels().all(|l| l.bytes().all(|b| b.is_ascii_digit()));
    text.len() <= 253 && labels().all(is_label) && !numbers
}

/// Validates the cluster's name for use in a CA's name.
pub(crate) fn validate_cluster_name(name: &str) -> Result<&str, Error> {
    if is_label(name) {
        Ok(name)
    } else {
        Err(Error::Name { what: "the cluster's name", name: name.to_owned(), expected: EXPECTED_LABEL })
    }
}

/// Validates the common name, and truncates it to fit. It need not be unique, because the SANs identify a peer.
pub(crate) fn validate_common_name(name: &str) -> Result<&str, Error> {
    if !is_dns_name(name) {
        return Err(Error::Name { what: "the common name", name: name.to_owned(), expected: EXPECTED_DNS });
    }
    Ok(truncate(name))
}

/// Truncates a common name like [`validate_common_name`], without validating it.
pub(crate) fn truncate(name: &str) -> &str {
    name.get(..MAX_COMMON_NAME).unwrap_or(name).trim_end_matches(['.', '-'])
}

/// Validates a DNS name or IP address as a subject alternative name.
pub(crate) fn parse_alt_name(text: &str) -> Result<SanType, Error> {
    if let Ok(address) = text.parse::<IpAddr>() {
        return Ok(SanType::IpAddress(address));
    }
    let refused = || Error::Name { what: "the subject", name: text.to_owned(), expected: EXPECTED_DNS };
    if !is_dns_name(text) {
        return Err(refused());
    }
    Ok(SanType::DnsName(text.try_into().map_err(|_| refused())?))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn invalid_alt_names_and_cluster_names_are_rejected() {
        for valid in ["node1", "node1.demo", "localhost", "a-b.c", "10.88.0.11", "fd00::1", "1", "1.2.3"] {
            assert!(parse_alt_name(valid).is_ok(), "{valid}");
        }
        for invalid in
            ["", ".", "a.", ".a", "a..b", "-a", "a-", "A", "a_b", "*.demo", "a b", "a\0.demo", "ä", "10.88.0.256"]
        {
            assert!(parse_alt_name(invalid).is_err(), "{invalid}");
        }
        assert!(
            validate_cluster_name("demo").is_ok()
                && validate_cluster_name("demo.example").is_err()
                && validate_cluster_name("").is_err()
        );
    }

    #[test]
    fn a_long_common_name_is_truncated_to_a_valid_name() {
        let long = format!("{}.{}", "a".repeat(63), "b".repeat(63));
        assert_eq!(validate_common_name(&long).unwrap(), "a".repeat(63));
        assert_eq!(validate_common_name("node1.demo").unwrap(), "node1.demo");
    }
}
