//! Delivers messages to webhooks and mail servers. Errors never include URLs, because these contain tokens.

use std::collections::BTreeMap;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::time::{Duration, Instant};

use lettre::message::header::ContentType;
use lettre::transport::smtp::authentication::{Credentials, DEFAULT_MECHANISMS};
use model::{Channel, Cluster, Email, WebhookKind};
use net::web;
use secret::Secret;

use crate::ledger::{Event, Ledger};
use crate::message::{Message, Translator, is_retryable, rejection_error};
use crate::smtp::{self, ContentRejected, MailState, SkippedRecipients};

/// The timeout for one message, which must be sent within its notifier's turn.
const SEND_TIMEOUT: Duration = Duration::from_secs(6);
/// Pending messages are started only within this time after the start of a delivery.
const BACKLOG_WINDOW: Duration = Duration::from_millis(500);
/// The latest message replaces a rejected one only within this time after the start of a delivery.
const SUBSTITUTE_WINDOW: Duration = Duration::from_secs(2);
const MAX_RESPONSE_BYTES: u64 = 64 << 10;

/// Whether this is a valid webhook URL.
pub fn is_url(url: &Secret) -> bool {
    // Non-ASCII characters that were pasted from a web page would become part of the token.
    let plain = Some(url.expose().trim()).filter(|url| url.is_ascii());
    plain.and_then(|url| url.parse::<ureq::http::Uri>().ok()).is_some_and(|uri| {
        matches!(uri.scheme_str(), Some("http" | "https")) && uri.host().is_some_and(|host| !host.is_empty())
    })
}

struct DeliveryError {
    why: String,
    /// The channel rejected the content, for example because of a missing keyword or a forbidden word.
    is_content_rejected: bool,
}

impl<T: ToString> From<T> for DeliveryError {
    fn from(why: T) -> Self {
        Self { why: why.to_string(), is_content_rejected: false }
    }
}

/// The channels of a cluster, with their secrets by name.
pub struct Sender<'a> {
    pub cluster: &'a Cluster,
    pub secrets: &'a BTreeMap<String, Secret>,
    pub translate: Translator<'a>,
}

impl Sender<'_> {
    pub fn channels(&self) -> impl Iterator<Item = &Channel> {
        self.cluster.notify.iter().flat_map(|notify| &notify.channels)
    }

    /// A hash that changes with the mail server or the recipients.
    pub fn mail_settings_hash(&self) -> u64 {
        let mut hasher = DefaultHasher::new();
        for channel in self.channels() {
            if let Channel::Email(email) = channel {
                (&email.server, email.port, email.tls.as_str(), &email.from, &email.to).hash(&mut hasher);
            }
        }
        hasher.finish()
    }

    /// Sends the pending events to all channels in parallel, oldest first. Returns the errors by channel name.
    pub fn deliver(&self, ledger: &mut Ledger) -> BTreeMap<&'static str, String> {
        let (before, start) = (&ledger.clone(), Instant::now());
        let deliver_to = |channel: &Channel| {
            let mut own = before.clone();
            let send = |event: &Event, state: &mut MailState| {
                self.send(channel, &Message::new(&self.cluster.name, event, self.translate), state)
            };
            if let Channel::Email(email) = channel {
                match (own.mail.backoff_reason(crate::now_s()), own.oldest_pending(channel.name()).is_some()) {
                    (Some(why), true) if own.mail.blocks_channel() => return (own, Some((channel.name(), why))),
                    (None, false) => self.retry_skipped(email, self.secrets.get(&channel.secret_name()), &mut own),
                    _ => {}
                }
            }
            while let Some(event) =
                own.oldest_pending(channel.name()).filter(|_| start.elapsed() < BACKLOG_WINDOW).cloned()
            {
                if let Err(DeliveryError { why: error, is_content_rejected: refused }) = send(&event, &mut own.mail) {
                    // A permanently rejected event must not hide an outage. The latest event lists all firing alerts.
                    let latest =
                        own.substitute(channel.name()).filter(|_| refused && start.elapsed() < SUBSTITUTE_WINDOW);
                    if latest.is_some_and(|latest| send(&latest, &mut own.mail).is_ok()) {
                        tracing::warn!(channel = channel.name(), %error, "a notification was rejected; delivered the latest one instead");
                        while own.oldest_pending(channel.name()).is_some() {
                            own.mark_delivered(channel.name());
                        }
                        break;
                    }
                    tracing::warn!(channel = channel.name(), %error, "cannot deliver a notification; retrying");
                    return (own, Some((channel.name(), error)));
                }
                tracing::info!(channel = channel.name(), event = event.number, "delivered a notification");
                own.mark_delivered(channel.name());
            }
            (own, None)
        };
        let results =
            crate::peers::parallel_map(&self.channels().collect::<Vec<_>>(), |channel| Some(deliver_to(channel)));
        let mut refused = BTreeMap::new();
        for (own, refusal) in results.into_iter().flatten() {
            ledger.merge(own);
            refused.extend(refusal);
        }
        refused
    }

    /// Sends the latest event, which lists all firing alerts, to the recipients that did not get it.
    fn retry_skipped(&self, email: &Email, password: Option<&Secret>, ledger: &mut Ledger) {
        let Some(event) = ledger
            .last()
            .filter(|e| !ledger.mail.skipped.is_empty() && e.mail_settings_hash == self.mail_settings_hash())
        else {
            return;
        };
        let message = Message::new(&self.cluster.name, event, self.translate);
        match send_mail(email, password, &message, Some(&ledger.mail.skipped)) {
            Ok(skipped) => ledger.mail.record_success(skipped, crate::now_s()),
            Err(_) => ledger.mail.record_failure(String::new(), crate::now_s()),
        }
    }

    /// For `status`: the recipients that the mail server rejected.
    pub fn skipped_recipients(&self, ledger: &Ledger) -> Option<wire::Note> {
        let email = self.channels().find_map(|c| if let Channel::Email(email) = c { Some(email) } else { None })?;
        // The stored indexes are valid only if the recipient list is unchanged since the last event.
        ledger.last().filter(|event| {
            event.mail_settings_hash == self.mail_settings_hash() && ledger.oldest_pending("email").is_none()
        })?;
        let skipped = ledger.mail.skipped.iter();
        let recipients: Vec<_> =
            skipped.filter_map(|(index, code)| Some(format!("{} ({code})", email.to.get(*index)?))).collect();
        (!recipients.is_empty())
            .then(|| wire::Note::new("notify-recipients-rejected").with("recipients", recipients.join(", ")))
    }

    fn send(&self, channel: &Channel, message: &Message<'_>, state: &mut MailState) -> Result<(), DeliveryError> {
        let secret = self.secrets.get(&channel.secret_name());
        match channel {
            Channel::Hook { kind, .. } => {
                let proxy = self.cluster.notify.as_ref().and_then(|notify| notify.proxy.as_deref());
                post(
                    *kind,
                    proxy,
                    self.secrets.get(&channel.url_secret_name()).ok_or("the channel's URL is missing")?,
                    secret,
                    message,
                )
            }
            Channel::Email(email) => {
                let now_s = crate::now_s();
                send_mail(email, secret, message, None).map(|skipped| state.record_success(skipped, now_s)).map_err(
                    |error| {
                        if let Some(code) = smtp::permanent_code(&*error) {
                            state.record_failure(code, now_s);
                        }
                        DeliveryError {
                            why: smtp::with_remedy(error.to_string()),
                            is_content_rejected: error.is::<ContentRejected>(),
                        }
                    },
                )
            }
        }
    }
}

fn post(
    kind: WebhookKind,
    proxy: Option<&str>,
    url: &Secret,
    secret: Option<&Secret>,
    message: &Message<'_>,
) -> Result<(), DeliveryError> {
    let (query, body) = message.request(kind, secret, crate::now_ms());
    let url = url.expose().trim();
    let separator = if query.is_empty() {
        ""
    } else if url.contains('?') {
        "&"
    } else {
        "?"
    };
    let client = web::client(SEND_TIMEOUT, SEND_TIMEOUT, proxy)?;
    let request = client.post(format!("{url}{separator}{query}")).content_type("application/json; charset=utf-8");
    let mut response =
        request.send(body.to_string()).map_err(|error| web::redact_error_with_proxy(error, client.config().proxy()))?;
    let text = response.body_mut().with_config().limit(MAX_RESPONSE_BYTES).read_to_string().unwrap_or_default();
    let status = response.status().as_u16();
    rejection_error(kind, status, &text)
        .map_or(Ok(()), |why| Err(DeliveryError { why, is_content_rejected: !is_retryable(status, &text) }))
}

fn send_mail(
    email: &Email,
    password: Option<&Secret>,
    message: &Message<'_>,
    only: Option<&SkippedRecipients>,
) -> Result<SkippedRecipients, Box<dyn std::error::Error>> {
    let mut mime_message = lettre::Message::builder().from(email.from.parse()?).subject(&message.subject);
    for to in &email.to {
        mime_message = mime_message.to(to.parse()?);
    }
    // Mailboxes discard a second email with the same message ID.
    let mime_message = mime_message.message_id(Some(format!("<{}@quorate>", message.id())));
    let mime_message = mime_message.header(ContentType::TEXT_PLAIN).body(message.text.clone())?;
    let mut server = crate::smtp_tls::connect(email, &web::TrustStore::new(&[]), SEND_TIMEOUT)?;
    if let Some(((user, _), password)) = email.login.as_ref().zip(password) {
        server.auth(DEFAULT_MECHANISMS, &Credentials::new(user.clone(), password.expose().to_owned()))?;
    }
    let skipped = smtp::transmit(&mut server, &mime_message, only)?;
    // The server has accepted the email, even if QUIT fails.
    let _ = server.quit();
    Ok(skipped)
}

#[cfg(test)]
mod tests {
    use std::io::{Read, Write};
    use std::net::TcpListener;

    use super::*;
    use crate::ledger::State;

    /// The oldest of three events that stays pending if a webhook responds to the first with `status` and accepts the
    /// others.
    fn pending_after(status: u16) -> Option<u64> {
        let server = TcpListener::bind("127.0.0.1:0").unwrap();
        let url = Secret::new(format!("http://{}/", server.local_addr().unwrap()));
        std::thread::spawn(move || {
            for mut client in server.incoming().flatten() {
                let (mut request, mut buffer) = (String::new(), [0; 4096]);
                while !request.ends_with('}') {
                    let read = client.read(&mut buffer).unwrap();
                    request += &String::from_utf8_lossy(&buffer[..read]);
                }
                let status = if request.contains("first") { status } else { 200 };
                write!(client, "HTTP/1.1 {status} -\r\nContent-Length: 0\r\nConnection: close\r\n\r\n").unwrap();
            }
        });
        let file =
            format!("{}  notify: {{ webhook: {{ urlFrom: {{ env: URL }} }} }}\n", model::preset(model::Preset::Single));
        let cluster = model::parse(&file).unwrap();
        let secrets = cluster.notify_secrets().into_iter().map(|(name, _)| (name, url.clone())).collect();
        let mut ledger = Ledger::default();
        for host in ["first", "second", "third"] {
            ledger.add(Event::now(host, State::Lost, [].into(), vec![], ["webhook".to_owned()].into()));
        }
        Sender { cluster: &cluster, secrets: &secrets, translate: &wire::Note::to_string }.deliver(&mut ledger);
        ledger.oldest_pending("webhook").map(|event| event.number)
    }

    #[test]
    fn a_rejected_message_is_skipped_and_a_throttled_one_stays_pending() {
        assert_eq!([400, 429, 503].map(pending_after), [None, Some(1), Some(1)]);
        assert!(is_retryable(200, r#"{"errcode":410100}"#) && !is_retryable(200, r#"{"errcode":430101}"#));
    }
}
