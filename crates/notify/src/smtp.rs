//! The SMTP transaction, in which one rejected recipient does not affect the others, and the backoff after rejections.

use std::collections::BTreeMap;

use lettre::transport::smtp::Error;
use lettre::transport::smtp::client::SmtpConnection;
use lettre::transport::smtp::commands::{Data, Mail, Rcpt};
use lettre::transport::smtp::extension::MailParameter;
use serde::{Deserialize, Serialize};

const FIRST_BACKOFF_S: i64 = 300;
const LONGEST_BACKOFF_S: i64 = 3600;

/// SMTP reply codes by the recipient's index in the cluster file. Addresses are not stored, because any host can read
/// the ledger (the notifiers' shared event log).
pub type SkippedRecipients = BTreeMap<usize, String>;

/// The email backoff state. All notifiers share it, because their failed logins count towards one account lockout.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct MailState {
    /// Must be the first field, so that the derived ordering ranks the newer state higher.
    revision: u64,
    backoff_s: i64,
    /// Seconds since 1970.
    retry_at_s: i64,
    /// The reply code of the last permanent failure.
    code: String,
    /// The recipients that did not get the last mail.
    pub skipped: SkippedRecipients,
}

impl MailState {
    /// The reason for waiting, while the backoff lasts. A clock that was set back does not prolong it.
    pub fn backoff_reason(&self, now_s: i64) -> Option<String> {
        (1..=2 * self.backoff_s).contains(&self.retry_at_s.saturating_sub(now_s)).then(|| {
            format!(
                "SMTP {}, retrying within {} min; see `journalctl -u quorate-notify`",
                self.code,
                self.backoff_s / 60
            )
        })
    }

    pub fn retry_now(&mut self) {
        (self.revision, self.retry_at_s) = (self.revision.saturating_add(1), 0);
    }

    pub fn record_failure(&mut self, code: String, now_s: i64) {
        self.backoff_s = self.backoff_s.saturating_mul(2).clamp(FIRST_BACKOFF_S, LONGEST_BACKOFF_S);
        (self.revision, self.retry_at_s, self.code) = (self.revision.saturating_add(1), now_s + self.backoff_s, code);
    }

    pub fn record_success(&mut self, skipped: SkippedRecipients, now_s: i64) {
        *self = Self { revision: self.revision.saturating_add(1), skipped, ..Self::default() };
        if !self.skipped.is_empty() {
            self.record_failure(String::new(), now_s);
        }
    }

    /// Whether the backoff applies to the whole channel rather than to skipped recipients.
    pub fn blocks_channel(&self) -> bool {
        !self.code.is_empty()
    }
}

/// The server permanently rejected the text of this message, and may accept another one.
#[derive(Debug, thiserror::Error)]
#[error(transparent)]
pub struct ContentRejected(pub Error);

/// Sends to all recipients, or to those in `only`. Fails if the server accepts none of them.
pub fn transmit(
    server: &mut SmtpConnection,
    message: &lettre::Message,
    only: Option<&SkippedRecipients>,
) -> Result<SkippedRecipients, Box<dyn std::error::Error>> {
    let (from, to) = (message.envelope().from(), message.envelope().to());
    let international = to.iter().chain(from).any(|address| !address.to_string().is_ascii());
    server.command(Mail::new(
        from.cloned(),
        international.then_some(MailParameter::SmtpUtfEight).into_iter().collect(),
    ))?;
    let (mut skipped, mut accepted, mut rejection) = (SkippedRecipients::new(), false, None);
    for (index, address) in to.iter().enumerate().filter(|(index, _)| only.is_none_or(|only| only.contains_key(index)))
    {
        match server.command(Rcpt::new(address.clone(), vec![])) {
            Ok(_) => accepted = true,
            Err(error) => {
                let Some(code) = error.status() else { return Err(error.into()) };
                tracing::warn!(%address, %error, "the mail server rejected a recipient");
                skipped.insert(index, code.to_string());
                rejection = Some(error);
            }
        }
    }
    if let Some(error) = rejection.filter(|_| !accepted) {
        return Err(error.into());
    }
    server.command(Data)?;
    match server.message(&message.formatted()) {
        Ok(_) => Ok(skipped),
        Err(error) if error.is_permanent() => Err(ContentRejected(error).into()),
        Err(error) => Err(error.into()),
    }
}

/// The reply code, if repeating the same request would fail again.
pub fn permanent_code(error: &(dyn std::error::Error + 'static)) -> Option<String> {
    let error = error.downcast_ref::<Error>().or_else(|| error.downcast_ref::<ContentRejected>().map(|e| &e.0))?;
    error.status().filter(|_| error.is_permanent()).map(|code| code.to_string())
}

/// Appends a hint to errors that a different password would not fix.
pub fn with_remedy(error: String) -> String {
    // Exchange Online answers with one of the two codes where basic authentication is disabled.
    if ["5.7.139", "5.7.30 ", "No compatible authentication"].iter().any(|marker| error.contains(marker)) {
        format!("{error}; if the server does not allow password logins, send through an SMTP relay")
    } else if error.contains("STARTTLS is not supported") {
        format!("{error}; no mail was sent in plain text. Check `port` and `tls` in `notify.email`")
    } else {
        error
    }
}

#[cfg(test)]
mod tests {
    use std::io::{BufRead, BufReader, Write};
    use std::net::TcpListener;
    use std::sync::{Arc, Mutex};

    use crate::ledger::{Event, Ledger, State};
    use crate::send::Sender;

    /// A loopback server without STARTTLS that rejects the commands containing a given text.
    struct Fixture {
        cluster: model::Cluster,
        ledger: Ledger,
        rejects: Arc<Mutex<&'static str>>,
        commands: Arc<Mutex<Vec<String>>>,
    }

    impl Fixture {
        fn new(tls: &str, rejects: &'static str) -> Self {
            let listener = TcpListener::bind("127.0.0.1:0").unwrap();
            let port = listener.local_addr().unwrap().port();
            let (rejects, commands) = (Arc::new(Mutex::new(rejects)), Arc::new(Mutex::new(Vec::new())));
            let (pattern, log) = (Arc::clone(&rejects), Arc::clone(&commands));
            std::thread::spawn(move || {
                for stream in listener.incoming().flatten() {
                    let reply = |code: u16| drop((&stream).write_all(format!("{code} x\r\n").as_bytes()));
                    reply(220);
                    let mut lines = BufReader::new(&stream).lines().map_while(Result::ok);
                    while let Some(line) = lines.next() {
                        log.lock().unwrap().push(line.clone());
                        if line == "DATA" {
                            reply(354);
                            assert!(lines.any(|line| line == "."));
                        }
                        reply(if line.contains(*pattern.lock().unwrap()) { 550 } else { 250 });
                    }
                }
            });
            let email =
                format!("server: 127.0.0.1, port: {port}, tls: {tls}, from: q@a.test, to: [gone@a.test, ops@a.test]");
            let file = format!("{}  notify: {{ email: {{ {email} }} }}\n", model::preset(model::Preset::Single));
            let mut fixture =
                Self { cluster: model::parse(&file).unwrap(), ledger: Ledger::default(), rejects, commands };
            fixture.add_event();
            fixture
        }

        fn add_event(&mut self) {
            let mail_settings_hash =
                Sender { cluster: &self.cluster, secrets: &[].into(), translate: &wire::Note::to_string }
                    .mail_settings_hash();
            self.ledger.add(Event {
                mail_settings_hash,
                ..Event::now("a", State::Lost, [].into(), vec![], ["email".to_owned()].into())
            });
        }

        /// Takes one turn. Returns how often the server has received each command so far.
        fn deliver<const N: usize>(&mut self, commands: [&str; N]) -> [usize; N] {
            Sender { cluster: &self.cluster, secrets: &[].into(), translate: &wire::Note::to_string }
                .deliver(&mut self.ledger);
            commands.map(|command| self.commands.lock().unwrap().iter().filter(|line| line.contains(command)).count())
        }
    }

    #[test]
    fn a_rejected_recipient_is_skipped_and_retried_alone() {
        let mut mail = Fixture::new("none", "gone@");
        for _ in 0..2 {
            assert_eq!(mail.deliver(["gone@", "ops@", "DATA"]), [1, 1, 1]);
        }
        assert_eq!((mail.ledger.oldest_pending("email"), mail.ledger.mail.skipped[&0].as_str()), (None, "550"));
        *mail.rejects.lock().unwrap() = "nothing";
        mail.ledger.mail.retry_now();
        assert_eq!(mail.deliver(["gone@", "ops@", "DATA"]), [2, 1, 2]);
        assert!(mail.ledger.mail.skipped.is_empty());
    }

    #[test]
    fn a_permanent_failure_backs_off_until_the_next_event() {
        let mut mail = Fixture::new("none", "MAIL");
        assert_eq!([mail.deliver(["EHLO"]), mail.deliver(["EHLO"])], [[1], [1]]);
        mail.add_event();
        assert_eq!([mail.deliver(["EHLO"]), mail.deliver(["EHLO"])], [[2], [2]]);
        assert_eq!((mail.ledger.oldest_pending("email").unwrap().number, mail.ledger.mail.backoff_s), (1, 600));
    }

    #[test]
    fn a_server_without_starttls_gets_no_mail() {
        let mut mail = Fixture::new("starttls", "nothing");
        assert_eq!(mail.deliver(["EHLO", "MAIL"]), [1, 0]);
        assert!(mail.ledger.oldest_pending("email").is_some());
    }
}
