//! Authenticates uploads. Pulls need no account, but Docker sends credentials only if the registry challenges all
//! clients for a token. So there are two tokens: an anonymous one, which nginx issues, and the uploader's.

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use net::hash;
use wire::registry::{Digest, UPLOADER};

pub(super) struct Account {
    /// Derived from the password, so both hosts accept it, and a new password invalidates it.
    token: Digest,
}

/// A field of a form or query string.
pub(super) fn field<'f>(form: &'f str, name: &str) -> Option<&'f str> {
    form.split('&').find_map(|pair| pair.strip_prefix(name)?.strip_prefix('='))
}

impl Account {
    pub(super) fn new(password: &str) -> Self {
        Self { token: hash::digest_bytes(format!("{UPLOADER}:{password}").as_bytes()) }
    }

    pub(super) fn token(&self) -> &str {
        self.token.hex()
    }

    /// Checks an `Authorization` header.
    pub(super) fn authenticates(&self, header: &str) -> bool {
        let presented = match header.split_once(' ') {
            Some((scheme, token)) if scheme.eq_ignore_ascii_case("bearer") => Some(token.to_owned()),
            Some((scheme, login)) if scheme.eq_ignore_ascii_case("basic") => {
                STANDARD.decode(login).ok().map(|login| hash::digest_bytes(&login).hex().to_owned())
            }
            _ => None,
        };
        presented.is_some_and(|presented| self.has_token(&presented))
    }

    /// Checks an OAuth form, as Helm and containerd send it. A generated password needs no form escaping.
    pub(super) fn authenticates_form(&self, form: &str) -> bool {
        let password = field(form, "password").filter(|_| field(form, "username") == Some(UPLOADER));
        password.is_some_and(|password| self.has_token(Self::new(password).token()))
    }

    /// Compares digests, to prevent timing attacks.
    fn has_token(&self, token: &str) -> bool {
        hash::digest_bytes(token.as_bytes()) == hash::digest_bytes(self.token().as_bytes())
    }
}
