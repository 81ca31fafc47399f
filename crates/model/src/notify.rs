//! Who is told when something fails, and how.

use serde::{Deserialize, Serialize};

use crate::types::SecretSource;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Notify {
    pub chinese: bool,
    /// The HTTP proxy for hooks.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub proxy: Option<String>,
    /// Never empty; one of each kind at most.
    pub channels: Vec<Channel>,
}

/// One way to people.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Channel {
    /// The address holds a token, so it is a secret too. `secret`: with which messages are signed.
    Hook {
        kind: Hook,
        url: SecretSource,
        secret: Option<SecretSource>,
    },
    Email(Email),
}

/// What takes messages over HTTP.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Hook {
    Webhook,
    Dingtalk,
    Feishu,
    Wecom,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Email {
    pub server: String,
    pub port: u16,
    pub tls: MailTls,
    pub from: String,
    /// Never empty.
    pub to: Vec<String>,
    /// Never without TLS.
    pub login: Option<(String, SecretSource)>,
}

/// Encryption of the SMTP connection.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(rename_all = "camelCase")]
pub enum MailTls {
    /// Mandatory STARTTLS. Port 587.
    #[default]
    Starttls,
    /// Implicit TLS. Port 465.
    Implicit,
    /// No encryption, for a relay on the same network. Port 25.
    None,
}

impl MailTls {
    /// Every choice.
    pub const ALL: [Self; 3] = [Self::Starttls, Self::Implicit, Self::None];

    /// The choice as it is written in the file.
    pub const fn word(self) -> &'static str {
        match self {
            Self::Starttls => "starttls",
            Self::Implicit => "implicit",
            Self::None => "none",
        }
    }
}

impl Channel {
    /// What the names of its secrets begin with.
    pub const SECRETS: &str = "notify/";

    /// Its key in the file.
    pub const fn word(&self) -> &'static str {
        match self {
            Self::Hook { kind: Hook::Webhook, .. } => "webhook",
            Self::Hook { kind: Hook::Dingtalk, .. } => "dingtalk",
            Self::Hook { kind: Hook::Feishu, .. } => "feishu",
            Self::Hook { kind: Hook::Wecom, .. } => "wecom",
            Self::Email(_) => "email",
        }
    }

    /// The name among the cluster's secrets of its address; no account can be called so.
    pub fn url_name(&self) -> String {
        format!("{}{}-url", Self::SECRETS, self.word())
    }

    /// The same of its password, or of what it signs with.
    pub fn secret_name(&self) -> String {
        format!("{}{}-secret", Self::SECRETS, self.word())
    }

    /// Its secrets by their names, with where the operator keeps them.
    pub fn secrets(&self) -> Vec<(String, &SecretSource)> {
        let (url, secret) = match self {
            Self::Hook { url, secret, .. } => (Some(url), secret.as_ref()),
            Self::Email(email) => (None, email.login.as_ref().map(|(_, password)| password)),
        };
        let named = [(self.url_name(), url), (self.secret_name(), secret)];
        named.into_iter().filter_map(|(name, source)| Some((name, source?))).collect()
    }
}
