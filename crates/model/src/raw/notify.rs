//! Notifications, as they are written.

use schemars::JsonSchema;
use serde::Deserialize;

use super::{Hidden, SecretSource};
use crate::notify::MailTls;
use crate::yaml::At;

/// Who is told when something fails: one or several of webhook, dingtalk, feishu, wecom and email.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(crate) struct Notify {
    /// Language of the messages: en (the default) or zh-CN.
    pub language: Option<At<String>>,
    /// The HTTP proxy for all hooks, as `http://HOST:PORT`. Mail does not use it.
    pub proxy: Option<At<String>>,
    /// A server of yours, which gets each message as JSON in a POST.
    pub webhook: Option<Hook>,
    /// The robot of a DingTalk group.
    pub dingtalk: Option<SignedHook>,
    /// The bot of a Feishu or Lark group.
    pub feishu: Option<SignedHook>,
    /// The robot of a WeCom group.
    pub wecom: Option<Hook>,
    /// A mail server.
    pub email: Option<Email>,
}

/// An address that takes messages.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(crate) struct Hook {
    /// Where its URL comes from: it holds a token, and so is never written into this file.
    pub url_from: At<SecretSource>,
}

/// An address that takes messages, perhaps only signed ones.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(crate) struct SignedHook {
    /// Where its URL comes from: it holds a token, and so is never written into this file.
    pub url_from: At<SecretSource>,
    /// Where the secret comes from that messages are signed with, if the robot asks for that.
    pub secret_from: Option<At<SecretSource>>,
}

/// A mail server, and who gets the mail.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(crate) struct Email {
    /// Its name or address.
    pub server: At<String>,
    /// Default: 587, 465 or 25, as `tls` says.
    #[schemars(range(min = 1, max = 65535))]
    pub port: Option<At<i64>>,
    /// `starttls` (the default), `implicit`, or `none` for a relay that wants no password.
    #[schemars(with = "Option<MailTls>")]
    pub tls: Option<At<String>>,
    /// The sender's address.
    pub from: At<String>,
    /// The addresses of those who are told.
    #[schemars(with = "Vec<String>", length(min = 1))]
    pub to: At<Vec<At<String>>>,
    /// The account at the server; the sender's address unless said otherwise.
    pub user: Option<At<String>>,
    /// Where its password comes from; without it, nobody logs in.
    pub password_from: Option<At<SecretSource>>,
    #[schemars(skip)]
    #[serde(default, deserialize_with = "Hidden::there")]
    pub password: Option<At<Hidden>>,
}
