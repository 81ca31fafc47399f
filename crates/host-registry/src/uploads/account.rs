//! Who may upload. Pulls need no account, and Docker sends none unless everybody is asked for a token: so there is one
//! for nobody, which nginx hands out, and this one.

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use net::hash;
use wire::registry::{Digest, UPLOADER};

pub(super) struct Account {
    /// Follows from the password, so both hosts take it, and it ends with that.
    token: Digest,
}

/// Of a form or a query.
pub(super) fn field<'f>(form: &'f str, name: &str) -> Option<&'f str> {
    form.split('&').find_map(|pair| pair.strip_prefix(name)?.strip_prefix('='))
}

impl Account {
    pub(super) fn new(password: &str) -> Self {
        Self { token: hash::of(format!("{UPLOADER}:{password}").as_bytes()) }
    }

    pub(super) fn token(&self) -> &str {
        self.token.hex()
    }

    /// By the header `Authorization`.
    pub(super) fn admits(&self, header: &str) -> bool {
        let shown = match header.split_once(' ') {
            Some((scheme, token)) if scheme.eq_ignore_ascii_case("bearer") => Some(token.to_owned()),
            Some((scheme, login)) if scheme.eq_ignore_ascii_case("basic") => {
                STANDARD.decode(login).ok().map(|login| hash::of(&login).hex().to_owned())
            }
            _ => None,
        };
        shown.is_some_and(|shown| self.is(&shown))
    }

    /// By OAuth's form, as Helm and containerd ask. A generated password has nothing that a form would escape.
    pub(super) fn admits_form(&self, form: &str) -> bool {
        let password = field(form, "password").filter(|_| field(form, "username") == Some(UPLOADER));
        password.is_some_and(|password| self.is(Self::new(password).token()))
    }

    /// By their digests, so that the time of the comparison tells nothing.
    fn is(&self, token: &str) -> bool {
        hash::of(token.as_bytes()) == hash::of(self.token().as_bytes())
    }
}
