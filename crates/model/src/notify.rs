//! Notification channels.

use serde::{Deserialize, Serialize};

use crate::types::SecretSource;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Notify {
    /// Whether messages are in Chinese instead of English.
    pub chinese: bool,
    /// The HTTP proxy for webhooks.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub proxy: Option<String>,
    /// Never empty; at most one of each kind.
    pub channels: Vec<Channel>,
}

/// A notification destination.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Channel {
    /// The URL contains a token, so it is also a secret. `secret` signs the messages.
    Hook {
        kind: WebhookKind,
        url: SecretSource,
        secret: Option<SecretSource>,
    },
    Email(Email),
}

/// The kind of an HTTP destination.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum WebhookKind {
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
    /// User and password; never set without TLS.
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
    pub const ALL: [Self; 3] = [Self::Starttls, Self::Implicit, Self::None];

    /// The name in the cluster file.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Starttls => "starttls",
            Self::Implicit => "implicit",
            Self::None => "none",
        }
    }
}

impl Channel {
    /// The name prefix of channel secrets.
    pub const SECRET_PREFIX: &str = "notify/";

    /// The channel's key in the cluster file.
    pub const fn name(&self) -> &'static str {
        match self {
            Self::Hook { kind: WebhookKind::Webhook, .. } => "webhook",
            Self::Hook { kind: WebhookKind::Dingtalk, .. } => "dingtalk",
            Self::Hook { kind: WebhookKind::Feishu, .. } => "feishu",
            Self::Hook { kind: WebhookKind::Wecom, .. } => "wecom",
            Self::Email(_) => "email",
        }
    }

    /// The name of the webhook URL among the cluster's secrets. It cannot collide with an account name.
    pub fn url_secret_name(&self) -> String {
        format!("{}{}-url", Self::SECRET_PREFIX, self.name())
    }

    /// The name of the channel's password or signing secret among the cluster's secrets.
    pub fn secret_name(&self) -> String {
        format!("{}{}-secret", Self::SECRET_PREFIX, self.name())
    }

    /// The names and sources of the channel's secrets.
    pub fn secrets(&self) -> Vec<(String, &SecretSource)> {
        let (url, secret) = match self {
            Self::Hook { url, secret, .. } => (Some(url), secret.as_ref()),
            Self::Email(email) => (None, email.login.as_ref().map(|(_, password)| password)),
        };
        let named = [(self.url_secret_name(), url), (self.secret_name(), secret)];
        named.into_iter().filter_map(|(name, source)| Some((name, source?))).collect()
    }
}
