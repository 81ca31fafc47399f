//! The `notify` section of the cluster file.

use schemars::JsonSchema;
use serde::Deserialize;

use super::{DiscardedSecret, SecretSource};
use crate::notify::MailTls;
use crate::yaml::At;

/// Notification channels: one or more of `webhook`, `dingtalk`, `feishu`, `wecom` and `email`.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(crate) struct Notify {
    /// Message language: `en` or `zh-CN`.
    ///
    /// Default: `en`
    /// Example: `zh-CN`
    #[schemars(extend("enum" = ["en", "zh-CN", null]))]
    pub language: Option<At<String>>,
    /// HTTP proxy for all channels except email, without credentials.
    ///
    /// Default: none
    /// Example: `http://proxy.example.com:3128`
    pub proxy: Option<At<String>>,
    /// Webhook that receives each message as a JSON POST request.
    ///
    /// Default: none
    pub webhook: Option<Hook>,
    /// DingTalk group bot.
    ///
    /// Default: none
    pub dingtalk: Option<SignedHook>,
    /// Feishu or Lark group bot.
    ///
    /// Default: none
    pub feishu: Option<SignedHook>,
    /// WeCom group bot.
    ///
    /// Default: none
    pub wecom: Option<Hook>,
    /// Email over SMTP.
    ///
    /// Default: none
    pub email: Option<Email>,
}

/// A webhook.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(crate) struct Hook {
    /// Source of the webhook URL, which contains a token.
    ///
    /// Example: `{ env: HOOK }`
    pub url_from: At<SecretSource>,
}

/// A webhook with optional message signing.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(crate) struct SignedHook {
    /// Source of the webhook URL, which contains a token.
    ///
    /// Example: `{ env: HOOK }`
    pub url_from: At<SecretSource>,
    /// Source of the signing secret, if the bot requires signed messages.
    ///
    /// Example: `{ file: ~/robot }`
    pub secret_from: Option<At<SecretSource>>,
}

/// SMTP settings and recipients.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(crate) struct Email {
    /// Name or address of the SMTP server.
    ///
    /// Example: `smtp.example.com`
    pub server: At<String>,
    /// SMTP port.
    ///
    /// Default: 587, 465 or 25, depending on `tls`
    #[schemars(range(min = 1, max = 65535))]
    pub port: Option<At<i64>>,
    /// TLS mode. Use `none` only for a relay without a password.
    ///
    /// Default: `starttls`; at port 465 `implicit`
    /// Example: `implicit`
    #[schemars(with = "Option<MailTls>")]
    pub tls: Option<At<String>>,
    /// Sender address.
    pub from: At<String>,
    /// Recipient addresses.
    ///
    /// Example: `[ops@example.com]`
    #[schemars(with = "Vec<String>", length(min = 1))]
    pub to: At<Vec<At<String>>>,
    /// SMTP user name.
    ///
    /// Default: the sender address
    pub user: Option<At<String>>,
    /// Source of the SMTP password.
    ///
    /// Default: no login
    /// Example: `{ env: SMTP_PASSWORD }`
    pub password_from: Option<At<SecretSource>>,
    #[schemars(skip)]
    #[serde(default, deserialize_with = "DiscardedSecret::deserialize_present")]
    pub password: Option<At<DiscardedSecret>>,
}
