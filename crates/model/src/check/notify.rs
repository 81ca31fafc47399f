//! Validation of notifications: at least one recipient, and no password in plain text.

use super::{Findings, fields, names, ssh};
use crate::notify::{Channel, Email, MailTls, Notify, WebhookKind};
use crate::yaml::At;
use crate::{codes, raw};

const IMPLICIT_TLS_PORT: u16 = 465;

pub(super) fn check(at: &At<raw::Notify>, found: &mut Findings) -> Notify {
    // Destructure exhaustively, so that a new channel cannot be accepted and then silently ignored.
    let raw @ raw::Notify { language: _, proxy: _, email: _, webhook, wecom, dingtalk, feishu } = &at.value;
    let plain = [(WebhookKind::Webhook, webhook), (WebhookKind::Wecom, wecom)];
    let signed = [(WebhookKind::Dingtalk, dingtalk), (WebhookKind::Feishu, feishu)];
    let plain = plain.into_iter().filter_map(|(kind, hook)| Some((kind, &hook.as_ref()?.url_from, None)));
    let signed = signed
        .into_iter()
        .filter_map(|(kind, hook)| hook.as_ref().map(|h| (kind, &h.url_from, h.secret_from.as_ref())));
    let hooks: Vec<_> = plain.chain(signed).collect();
    if hooks.is_empty() && raw.email.is_none() {
        found.add(codes::NOTIFY_NOBODY.at(at.span));
    }
    let mut channels = Vec::new();
    for (kind, url, secret) in hooks {
        let secret = secret.and_then(|at| ssh::secret_source("secretFrom", at, found));
        channels.extend(ssh::secret_source("urlFrom", url, found).map(|url| Channel::Hook { kind, url, secret }));
    }
    channels.extend(raw.email.as_ref().map(|raw| Channel::Email(email(raw, found))));
    let language_tag = |chinese| if chinese { "zh-CN" } else { "en" };
    let proxy = super::http_proxy::check("notify.proxy", raw.proxy.as_ref(), found);
    Notify {
        chinese: fields::parse_keyword("language", raw.language.as_ref(), &[false, true], language_tag, found),
        proxy,
        channels,
    }
}

fn email(raw: &raw::Email, found: &mut Findings) -> Email {
    names::check_server(&raw.server, found);
    ssh::refuse_password(raw.password.as_ref(), found);
    let tls = match (&raw.tls, &raw.port) {
        // Port 465 always uses implicit TLS.
        (None, Some(port)) if port.value == i64::from(IMPLICIT_TLS_PORT) => MailTls::Implicit,
        (tls, _) => fields::parse_keyword("tls", tls.as_ref(), &MailTls::ALL, MailTls::as_str, found),
    };
    let default_port = match tls {
        MailTls::Starttls => 587,
        MailTls::Implicit => IMPLICIT_TLS_PORT,
        MailTls::None => 25,
    };
    if raw.to.value.is_empty() {
        found.add(codes::NOTIFY_NOBODY.at(raw.to.span));
    }
    for at in raw.to.value.iter().chain([&raw.from]).filter(|at| !is_mailbox(&at.value)) {
        found.add(codes::BAD_MAILBOX.at(at.span).arg("address", &at.value));
    }
    if let Some(at) = raw.password_from.as_ref().filter(|_| tls == MailTls::None) {
        found.add(codes::MAIL_PASSWORD_IN_CLEAR.at(at.span));
    }
    let user = raw.user.as_ref().unwrap_or(&raw.from).value.clone();
    Email {
        server: raw.server.value.clone(),
        port: raw.port.as_ref().and_then(|at| found.port(at)).unwrap_or(default_port),
        tls,
        from: raw.from.value.clone(),
        to: raw.to.value.iter().map(|at| at.value.clone()).collect(),
        login: raw
            .password_from
            .as_ref()
            .and_then(|at| ssh::password_source(at, found))
            .map(|password| (user, password)),
    }
}

fn is_mailbox(address: &str) -> bool {
    let is_atom =
        |part: &str| !part.is_empty() && part.chars().all(|c| c.is_ascii_alphanumeric() || "_%+-=".contains(c));
    address.split_once('@').is_some_and(|(local, domain)| {
        local.split('.').all(is_atom) && names::is_dns_name(&domain.to_ascii_lowercase())
    })
}
