//! Checks a kubelet's CSR for a serving certificate. Its signer is the API servers' CA, so a node that could choose its
//! names could impersonate other nodes or the API.

use std::net::IpAddr;

use x509_parser::certification_request::X509CertificationRequest;
use x509_parser::extensions::{GeneralName, ParsedExtension};
use x509_parser::pem::parse_x509_pem;
use x509_parser::prelude::FromDer;

/// Whether a PEM request has this node's subject, and no name or address but its own. The signer verifies the
/// signature.
pub fn has_only_own_names(request: &[u8], node: &str, address: IpAddr) -> bool {
    // Other parsers may read text before the block, or additional attributes, differently.
    if !request.starts_with(b"-----BEGIN CERTIFICATE REQUEST-----") {
        return false;
    }
    let Ok((rest, pem)) = parse_x509_pem(request) else { return false };
    let Ok((_, request)) = X509CertificationRequest::from_der(&pem.contents) else { return false };
    let info = &request.certification_request_info;
    let is_own = |name: &GeneralName<'_>| match (name, address) {
        (GeneralName::DNSName(name), _) => *name == node,
        (GeneralName::IPAddress(bytes), IpAddr::V4(own)) => *bytes == own.octets(),
        (GeneralName::IPAddress(bytes), IpAddr::V6(own)) => *bytes == own.octets(),
        _ => false,
    };
    let has_own_names = |extension: &ParsedExtension<'_>| matches!(extension, ParsedExtension::SubjectAlternativeName(names) if names.general_names.iter().all(is_own));
    let user = format!("system:node:{node}");
    rest.trim_ascii().is_empty()
        && info.subject.iter_common_name().map(|name| name.as_str().ok()).eq([Some(user.as_str())])
        && info.subject.iter_organization().map(|name| name.as_str().ok()).eq([Some("system:nodes")])
        && info.attributes().len() == 1
        && request.requested_extensions().is_some_and(|mut extensions| extensions.all(has_own_names))
}

#[cfg(test)]
mod tests {
    use rcgen::{CertificateParams, DnType, KeyPair};

    use super::*;

    fn request(user: &str, names: &str) -> String {
        let mut params = CertificateParams::new(names.split(' ').map(str::to_owned).collect::<Vec<_>>()).unwrap();
        params.distinguished_name.push(DnType::OrganizationName, "system:nodes");
        params.distinguished_name.push(DnType::CommonName, user);
        params.serialize_request(&KeyPair::generate().unwrap()).unwrap().pem().unwrap()
    }

    #[test]
    fn a_node_may_request_only_its_own_name_and_address() {
        let accepts = |request: &str| has_only_own_names(request.as_bytes(), "a", [10, 0, 0, 1].into());
        for (user, names, accepted) in [
            ("system:node:a", "a 10.0.0.1", true),
            ("system:node:a", "10.0.0.1", true),
            ("system:node:b", "a 10.0.0.1", false),
            ("system:node:a", "a 10.0.0.1 10.0.0.2", false),
            ("system:node:a", "a kubernetes.default", false),
        ] {
            assert_eq!(accepts(&request(user, names)), accepted, "{user} {names}");
        }
        assert!(!accepts(&(request("system:node:a", "a") + &request("system:node:a", "b"))) && !accepts(""));
    }
}
