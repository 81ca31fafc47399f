//! Renders an event as text, and as the request for each kind of webhook. No I/O.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use model::WebhookKind;
use ring::hmac;
use secret::Secret;
use serde_json::{Value, json};
use wire::Note;

use crate::ledger::Event;

/// WeCom's limit for a message.
const MAX_TEXT_BYTES: usize = 2048;

/// Translates a note into the language of the notifications.
pub type Translator<'a> = &'a (dyn Fn(&Note) -> String + Sync);

pub struct Message<'a> {
    pub cluster: &'a str,
    pub event: &'a Event,
    pub subject: String,
    /// The body, whose first line is the subject.
    pub text: String,
}

impl<'a> Message<'a> {
    pub fn new(cluster: &'a str, event: &'a Event, translate: Translator<'_>) -> Self {
        let at = time::OffsetDateTime::from_unix_timestamp(event.at_s).unwrap_or(time::OffsetDateTime::UNIX_EPOCH);
        let time = format!("{} {:02}:{:02}:{:02}", at.date(), at.hour(), at.minute(), at.second());
        let footer = Note::new("event-seen").with("host", &event.seen_from).with("time", time);
        let lines: Vec<String> = event.notes.iter().chain([&footer]).map(translate).collect();
        Self { cluster, event, subject: lines.first().cloned().unwrap_or_default(), text: lines.join("\n") }
    }

    /// An ID that is the same on every notifier and in every retry.
    pub fn id(&self) -> String {
        // It is used in the `Message-ID` header of emails.
        let from =
            self.event.seen_from.split(|c: char| !c.is_ascii_alphanumeric() && c != '-').filter(|w| !w.is_empty());
        format!("{}.{}.{}.{}", self.event.number, self.event.at_s, from.collect::<Vec<_>>().join("."), self.cluster)
    }

    /// Returns the query parameters to append to the hook's URL, and the body.
    pub fn request(&self, kind: WebhookKind, secret: Option<&Secret>, now_ms: i64) -> (String, Value) {
        let truncated = &self.text[..self.text.floor_char_boundary(MAX_TEXT_BYTES)];
        let sign = |key: &str, text: &str| {
            STANDARD.encode(hmac::sign(&hmac::Key::new(hmac::HMAC_SHA256, key.as_bytes()), text.as_bytes()))
        };
        let bot_payload = json!({ "msgtype": "text", "text": { "content": truncated } });
        match (kind, secret.map(Secret::expose)) {
            (WebhookKind::Webhook, _) => {
                let Event { at_s, seen_from, state, alerts, .. } = self.event;
                let body = json!({
                    "id": self.id(), "cluster": self.cluster, "atS": at_s, "seenFrom": seen_from, "state": state,
                    "alerts": alerts, "text": self.text,
                });
                (String::new(), body)
            }
            (WebhookKind::Dingtalk, Some(secret)) => {
                let signature = sign(secret, &format!("{now_ms}\n{secret}"));
                let signature = signature.replace('+', "%2B").replace('/', "%2F").replace('=', "%3D");
                (format!("timestamp={now_ms}&sign={signature}"), bot_payload)
            }
            (WebhookKind::Dingtalk | WebhookKind::Wecom, _) => (String::new(), bot_payload),
            (WebhookKind::Feishu, secret) => {
                let mut body = json!({ "msg_type": "text", "content": { "text": truncated } });
                if let Some(secret) = secret {
                    let now_s = now_ms / 1000;
                    body["timestamp"] = now_s.to_string().into();
                    body["sign"] = sign(&format!("{now_s}\n{secret}"), "").into();
                }
                (String::new(), body)
            }
        }
    }
}

/// Whether a rejection is temporary, so that a retry may succeed.
pub fn is_retryable(status: u16, body: &str) -> bool {
    // "System busy", and the rate limits of DingTalk (three), WeCom and Feishu.
    const CODES: [i64; 6] = [-1, 130_101, 410_100, 660_026, 45_009, 11_232];
    let response: Value = serde_json::from_str(body).unwrap_or_default();
    let code = response["errcode"].as_i64().or(response["code"].as_i64()).filter(|_| status == 200);
    matches!(status, 408 | 429 | 500..) || code.is_some_and(|code| CODES.contains(&code))
}

/// The error, if the hook rejected the message. Chat bots always return status 200 and report errors in the body.
pub fn rejection_error(kind: WebhookKind, status: u16, body: &str) -> Option<String> {
    if !(200..300).contains(&status) {
        return Some(format!("HTTP {status}"));
    }
    let (code, text) = match kind {
        WebhookKind::Webhook => return None,
        WebhookKind::Dingtalk | WebhookKind::Wecom => ("errcode", "errmsg"),
        WebhookKind::Feishu => ("code", "msg"),
    };
    let response: Value = serde_json::from_str(body).unwrap_or_default();
    let reason: String =
        response[text].as_str().unwrap_or_default().chars().filter(|c| !c.is_control()).take(200).collect();
    match response[code].as_i64() {
        Some(0) => None,
        Some(code) => Some(format!("{code} {reason}")),
        None => Some(format!("HTTP {status}, and no `{code}` in the answer")),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ledger::State;

    #[test]
    fn each_chat_bot_gets_its_own_payload_and_signature() {
        let notes = vec![Note::new("subject"), Note::new("long")];
        let (alerts, channels, pending_channels) = Default::default();
        let event = Event {
            number: 1,
            seen_from: "a".into(),
            at_s: 0,
            state: State::Lost,
            alerts,
            notes,
            channels,
            pending_channels,
            mail_settings_hash: 0,
        };
        let message = Message::new("demo", &event, &|note| {
            if note.code == "long" { "库".repeat(1000) } else { note.code.clone() }
        });
        let secret = Secret::new("SECabc".to_owned());
        let request = |kind| message.request(kind, Some(&secret), 1_700_000_000_123);
        // Calculated with `openssl dgst -sha256 -hmac`, according to the vendors' documentation.
        assert_eq!(
            request(WebhookKind::Dingtalk).0,
            "timestamp=1700000000123&sign=IqXBU%2FaLfwMA3S%2FtDcfRmHx5vWHw9Y1aOgFLBr1Ti9w%3D"
        );
        assert_eq!(request(WebhookKind::Feishu).1["sign"], "XprR1de+0SSBnwWyU/4k6x2TL+Q2SJlM5NNEdAv7MWg=");
        let content = request(WebhookKind::Wecom).1["text"]["content"].as_str().unwrap().to_owned();
        assert!(content.starts_with("subject\n库") && content.len() <= MAX_TEXT_BYTES);
        assert_eq!(request(WebhookKind::Webhook).1["id"], "1.0.a.demo");
    }

    #[test]
    fn throttling_by_dingtalk_is_temporary() {
        assert!(is_retryable(200, r#"{"errcode":660026,"errmsg":"sending too many messages per minute"}"#));
    }

    #[test]
    fn chat_bot_errors_are_read_from_the_response_body() {
        assert_eq!(rejection_error(WebhookKind::Dingtalk, 200, r#"{"errcode":0,"errmsg":"ok"}"#), None);
        assert_eq!(
            rejection_error(WebhookKind::Feishu, 200, r#"{"code":19021,"msg":"sign match fail"}"#).unwrap(),
            "19021 sign match fail"
        );
        assert!(rejection_error(WebhookKind::Wecom, 200, "<html>a portal</html>").is_some());
        assert_eq!(
            (rejection_error(WebhookKind::Webhook, 204, ""), rejection_error(WebhookKind::Webhook, 302, "")),
            (None, Some("HTTP 302".to_owned()))
        );
    }
}
