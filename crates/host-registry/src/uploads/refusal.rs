//! Errors in the registry protocol's format, which clients show to the user.

use host_system::Error;
use serde_json::{Value, json};
use ureq::http::{Response, StatusCode};
use wire::{Note, code};

#[derive(Debug)]
pub(super) struct Refusal {
    status: u16,
    /// An error code of the protocol.
    code: &'static str,
    message: String,
}

impl Refusal {
    pub(super) fn new(status: u16, code: &'static str, message: impl ToString) -> Self {
        Self { status, code, message: message.to_string() }
    }

    pub(super) fn unsupported(message: &str) -> Self {
        Self::new(405, "UNSUPPORTED", message)
    }

    /// A failure that only an operator can fix. With a 5xx status, clients hide the message and retry for minutes.
    pub(super) fn denied(message: impl ToString) -> Self {
        Self::new(403, "DENIED", message)
    }

    pub(super) fn peer_unavailable(peer: &str) -> Self {
        Self::denied(format!(
            "{peer} is unavailable, and uploads need both bootstrap hosts. Pulls still work. See `quorate \
             bootstrap status`"
        ))
    }

    pub(super) fn from_peer(peer: &str, status: u16, body: &str) -> Self {
        let response = serde_json::from_str::<Value>(body).unwrap_or_default();
        match response["errors"][0]["message"].as_str() {
            Some(message) => {
                Self::denied(format!("the other bootstrap host, {peer}, rejected the upload ({status}): {message}"))
            }
            None => Self::peer_unavailable(peer),
        }
    }
}

impl From<Error> for Refusal {
    fn from(error: Error) -> Self {
        let argument = |note: &Note, name: &str| note.args.get(name).cloned().unwrap_or_default();
        match &error {
            Error::Noted(note) if note.code == code::BOOTSTRAP_BLOB_DIFFERS => Self::new(
                400,
                "DIGEST_INVALID",
                format!("the uploaded content does not match digest {}", argument(note, "digest")),
            ),
            Error::Noted(note) if note.code == code::BOOTSTRAP_NO_SPACE => {
                let [directory, free, needed] = ["directory", "free", "needed"].map(|name| argument(note, name));
                Self::denied(format!(
                    "{directory} has {free} MiB free, and needs {needed}: delete images or free disk space"
                ))
            }
            _ => Self::denied(format!("{error}. See `quorate bootstrap status`")),
        }
    }
}

impl From<Refusal> for Response<Vec<u8>> {
    fn from(Refusal { status, code, message }: Refusal) -> Self {
        let mut response = json_response(&json!({ "errors": [{ "code": code, "message": message }] }));
        *response.status_mut() = StatusCode::from_u16(status).unwrap_or(StatusCode::INTERNAL_SERVER_ERROR);
        response
    }
}

pub(super) fn json_response(value: &Value) -> Response<Vec<u8>> {
    Response::builder().header("content-type", "application/json").body(value.to_string().into()).unwrap_or_default()
}
