//! Parses the output of `ssh -G`, and selects the settings that the cluster file omits. No I/O.

use std::net::IpAddr;

use crate::target::Target;

pub(super) const SSH_PORT: u16 = 22;

/// Which settings of a host have their default value because the cluster file does not set them.
#[derive(Clone, Copy, Debug)]
pub struct Omitted {
    pub user: bool,
    pub port: bool,
    pub key: bool,
}

/// The directives that Quorate uses.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Settings {
    pub hostname: Option<String>,
    pub user: Option<String>,
    pub port: Option<u16>,
    /// These paths may contain `~` and `%` tokens, which `ssh -G` does not expand.
    pub identity_files: Vec<String>,
    pub identities_only: bool,
    pub proxy_jump: Option<String>,
    /// `ProxyCommand` is not supported. The command is not kept, because it can contain a password.
    pub has_proxy_command: bool,
    /// `IdentityAgent` and `CertificateFile` are not supported. These flags only explain a failed login.
    pub has_identity_agent: bool,
    pub has_certificate_file: bool,
}

/// One way to connect. The default route uses only the cluster file's settings.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Route {
    /// The name that was looked up: the host's address or its name.
    pub alias: String,
    pub supplied: Settings,
}

impl Route {
    pub(super) fn is_cluster_file(&self) -> bool {
        self.supplied.is_empty()
    }
}

impl Settings {
    pub(super) fn parse(alias: &str, output: &str) -> Self {
        let mut settings = Self::default();
        for (keyword, value) in output.lines().filter_map(|line| line.split_once(' ')) {
            match keyword {
                "hostname" if !value.eq_ignore_ascii_case(alias) => settings.hostname = Some(value.to_owned()),
                "user" => settings.user = Some(value.to_owned()),
                "port" => settings.port = value.parse().ok().filter(|port| *port != SSH_PORT),
                "identityfile" if value != "none" => settings.identity_files.push(value.to_owned()),
                "identitiesonly" => settings.identities_only = value == "yes",
                "proxyjump" if value != "none" => settings.proxy_jump = Some(value.to_owned()),
                "proxycommand" => settings.has_proxy_command = value != "none",
                "identityagent" => settings.has_identity_agent = !["none", "SSH_AUTH_SOCK"].contains(&value),
                "certificatefile" => settings.has_certificate_file = true,
                _ => {}
            }
        }
        settings
    }

    /// `ssh -G` prints the tokens of `ProxyJump` unexpanded. They describe the destination, not the jump host.
    pub(super) fn expand_jumps(mut self, alias: &str, local_user: &str) -> Self {
        let tokens = [
            ('%', "%".to_owned()),
            ('h', self.hostname.as_deref().unwrap_or(alias).to_owned()),
            ('n', alias.to_owned()),
            ('p', self.port.unwrap_or(SSH_PORT).to_string()),
            ('r', self.user.as_deref().unwrap_or(local_user).to_owned()),
        ];
        self.proxy_jump = self.proxy_jump.map(|jumps| expand(&jumps, &tokens, |_| None));
        self
    }

    /// The settings that would change the connection to `target`, and that the cluster file does not override.
    pub(super) fn supplied(&self, target: &Target, omitted: Omitted) -> Self {
        let is_direct = target.bastion.is_none();
        Self {
            hostname: self.hostname.clone().filter(|name| name.parse::<IpAddr>() != Ok(target.address)),
            user: self.user.clone().filter(|user| omitted.user && *user != target.user),
            port: self.port.filter(|port| omitted.port && *port != target.port),
            identity_files: if omitted.key { self.identity_files.clone() } else { Vec::new() },
            identities_only: omitted.key && self.identities_only,
            proxy_jump: self.proxy_jump.clone().filter(|_| is_direct),
            has_proxy_command: self.has_proxy_command && is_direct,
            ..Self::default()
        }
    }

    /// The settings that are ignored because the cluster file has another value.
    pub(super) fn overridden(&self, target: &Target, omitted: Omitted) -> Self {
        Self {
            user: self.user.clone().filter(|user| !omitted.user && *user != target.user),
            port: self.port.filter(|port| !omitted.port && *port != target.port),
            identity_files: if omitted.key { Vec::new() } else { self.identity_files.clone() },
            ..Self::default()
        }
    }

    pub(super) fn is_empty(&self) -> bool {
        *self == Self::default()
    }

    /// Whether both lead to the same server through the same jump hosts, regardless of the login.
    pub(super) fn has_same_path(&self, other: &Self) -> bool {
        (&self.hostname, self.port, &self.proxy_jump, self.has_proxy_command)
            == (&other.hostname, other.port, &other.proxy_jump, other.has_proxy_command)
    }
}

impl std::fmt::Display for Settings {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let mut parts = Vec::new();
        parts.extend(self.hostname.iter().map(|name| format!("HostName {name}")));
        parts.extend(self.user.iter().map(|user| format!("User {user}")));
        parts.extend(self.port.iter().map(|port| format!("Port {port}")));
        parts.extend(self.identity_files.iter().map(|path| format!("IdentityFile {path}")));
        parts.extend(self.identities_only.then(|| "IdentitiesOnly yes".to_owned()));
        parts.extend(self.proxy_jump.iter().map(|jumps| format!("ProxyJump {jumps}")));
        parts.extend(self.has_proxy_command.then(|| "ProxyCommand".to_owned()));
        f.write_str(&parts.join(", "))
    }
}

/// One element of `ProxyJump`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Hop {
    pub user: Option<String>,
    pub alias: String,
    pub port: Option<u16>,
}

impl Hop {
    /// `[ssh://][user@]host[:port]`, which OpenSSH has validated.
    pub(super) fn parse(text: &str) -> Self {
        let text = text.strip_prefix("ssh://").unwrap_or(text).trim_end_matches('/');
        let (user, rest) = text.rsplit_once('@').map_or((None, text), |(user, rest)| (Some(user.to_owned()), rest));
        let with_port = rest.rsplit_once(':').and_then(|(host, port)| Some((host, port.parse::<u16>().ok()?)));
        let (host, port) = with_port.map_or((rest, None), |(host, port)| (host, Some(port)));
        Self { user, alias: host.trim_matches(['[', ']']).to_owned(), port }
    }
}

/// Expands a leading `~`, `%` tokens and `${VARIABLE}` in one pass. Unknown ones are left as they are.
pub(super) fn expand(path: &str, tokens: &[(char, String)], variable: impl Fn(&str) -> Option<String>) -> String {
    let path = path.strip_prefix("~/").map_or_else(|| path.to_owned(), |rest| format!("%d/{rest}"));
    let (mut expanded, mut rest) = (String::new(), path.as_str());
    loop {
        let token = tokens.iter().find_map(|(name, value)| {
            let after = rest.strip_prefix('%')?.strip_prefix(*name)?;
            Some((value.clone(), after))
        });
        let braced = rest.strip_prefix("${").and_then(|rest| rest.split_once('}'));
        if let Some((value, after)) = token.or_else(|| braced.and_then(|(name, after)| Some((variable(name)?, after))))
        {
            expanded.push_str(&value);
            rest = after;
        } else {
            let mut characters = rest.chars();
            let Some(character) = characters.next() else { return expanded };
            expanded.push(character);
            rest = characters.as_str();
        }
    }
}
