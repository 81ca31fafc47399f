//! Handing messages to hooks and mail servers. No error names a URL, for tokens stand in them.

use std::collections::BTreeMap;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::time::{Duration, Instant};

use host::web;
use lettre::message::header::ContentType;
use lettre::transport::smtp::authentication::{Credentials, DEFAULT_MECHANISMS};
use lettre::transport::smtp::client::{SmtpConnection, TlsParameters};
use lettre::transport::smtp::extension::ClientId;
use model::{Channel, Cluster, Email, Hook, MailTls};
use secret::Secret;
use wire::Note;

use crate::ledger::Ledger;
use crate::message::{Message, Words, refusal};

/// For one message: it must be over within its sender's turn.
const LIMIT: Duration = Duration::from_secs(6);
/// For as long further messages of a backlog are begun.
const BACKLOG: Duration = Duration::from_millis(500);
const LONGEST_ANSWER: u64 = 64 << 10;

/// Whether a hook can be asked at this address.
pub fn is_url(url: &Secret) -> bool {
    // What came along with it from a web page would become a part of the token.
    let plain = Some(url.expose().trim()).filter(|url| url.is_ascii());
    plain.and_then(|url| url.parse::<ureq::http::Uri>().ok()).is_some_and(|uri| {
        matches!(uri.scheme_str(), Some("http" | "https")) && uri.host().is_some_and(|host| !host.is_empty())
    })
}

/// The channels of a cluster, with their secrets by name.
pub struct Sender<'a> {
    pub cluster: &'a Cluster,
    pub secrets: &'a BTreeMap<String, Secret>,
    pub words: Words<'a>,
}

impl Sender<'_> {
    pub fn channels(&self) -> impl Iterator<Item = &Channel> {
        self.cluster.notify.iter().flat_map(|notify| &notify.channels)
    }

    /// A number that changes with the mail server or the recipients.
    pub fn mailed(&self) -> u64 {
        let mut hasher = DefaultHasher::new();
        for channel in self.channels() {
            if let Channel::Email(email) = channel {
                (&email.server, email.port, email.tls.word(), &email.from, &email.to).hash(&mut hasher);
            }
        }
        hasher.finish()
    }

    /// Sends every channel what it is owed, side by side and the oldest first. Why a channel has not taken it, by its name.
    pub fn deliver(&self, ledger: &mut Ledger) -> BTreeMap<&'static str, Note> {
        let (before, begun) = (&ledger.clone(), Instant::now());
        let to = |channel: &Channel| {
            let mut own = before.clone();
            while let Some(event) = own.owed(channel.word()).filter(|_| begun.elapsed() < BACKLOG) {
                if let Err(error) = self.send(channel, &Message::new(&self.cluster.name, event, self.words)) {
                    tracing::warn!(channel = channel.word(), %error, "a message was not taken, and is sent again");
                    let note = Note::new("notify-not-taken").with("channel", channel.word()).with("error", error);
                    return (own, Some((channel.word(), note)));
                }
                tracing::info!(channel = channel.word(), event = event.number, "a message was taken");
                own.taken(channel.word());
            }
            (own, None)
        };
        let ended = crate::peers::side_by_side(&self.channels().collect::<Vec<_>>(), |channel| Some(to(channel)));
        let mut refused = BTreeMap::new();
        for (own, refusal) in ended.into_iter().flatten() {
            ledger.merge(own);
            refused.extend(refusal);
        }
        refused
    }

    fn send(&self, channel: &Channel, message: &Message<'_>) -> Result<(), String> {
        let secret = self.secrets.get(&channel.secret_name());
        match channel {
            Channel::Hook { kind, .. } => {
                post(*kind, self.secrets.get(&channel.url_name()).ok_or("its URL is not known")?, secret, message)
            }
            Channel::Email(email) => mail(email, secret, message).map_err(|error| explained(error.to_string())),
        }
    }
}

fn post(kind: Hook, url: &Secret, secret: Option<&Secret>, message: &Message<'_>) -> Result<(), String> {
    let (query, body) = message.request(kind, secret, host::now_ms());
    let url = url.expose().trim();
    let joint = if query.is_empty() {
        ""
    } else if url.contains('?') {
        "&"
    } else {
        "?"
    };
    let request =
        web::client(LIMIT, LIMIT).post(format!("{url}{joint}{query}")).content_type("application/json; charset=utf-8");
    let mut answer = request.send(body.to_string()).map_err(|error| web::plain(error).to_string())?;
    let text = answer.body_mut().with_config().limit(LONGEST_ANSWER).read_to_string().unwrap_or_default();
    refusal(kind, answer.status().as_u16(), &text).map_or(Ok(()), Err)
}

/// The mail library hands on only the words of a failed handshake.
fn explained(error: String) -> String {
    if error.contains("invalid peer certificate") { web::stranger(error).to_string() } else { error }
}

fn mail(email: &Email, password: Option<&Secret>, message: &Message<'_>) -> Result<(), Box<dyn std::error::Error>> {
    let mut letter = lettre::Message::builder().from(email.from.parse()?).subject(&message.subject);
    for to in &email.to {
        letter = letter.to(to.parse()?);
    }
    // Mailboxes drop a second letter with the same identifier.
    let letter = letter.message_id(Some(format!("<{}@quorate>", message.id())));
    let letter = letter.header(ContentType::TEXT_PLAIN).body(message.text.clone())?;
    let addresses = web::resolve(&email.server, email.port);
    if addresses.is_empty() {
        return Err("its name is not known to this host's resolver".into());
    }
    let tls = (email.tls != MailTls::None).then(|| TlsParameters::new(email.server.clone())).transpose()?;
    let (hello, at_once) = (ClientId::default(), tls.as_ref().filter(|_| email.tls == MailTls::Implicit));
    let mut server = SmtpConnection::connect(&addresses[..], Some(LIMIT), &hello, at_once, None)?;
    if let Some(tls) = tls.as_ref().filter(|_| email.tls == MailTls::Starttls) {
        server.starttls(tls, &hello)?;
    }
    if let Some(((user, _), password)) = email.login.as_ref().zip(password) {
        server.auth(DEFAULT_MECHANISMS, &Credentials::new(user.clone(), password.expose().to_owned()))?;
    }
    server.send(letter.envelope(), &letter.formatted())?;
    // It has the letter, however it takes leave.
    let _ = server.quit();
    Ok(())
}
