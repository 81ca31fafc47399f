//! Requests to a store: each tried again where that can help, and what the store said where it cannot.

use std::fmt;
use std::io;
use std::time::Duration;

use crate::command::tame;
pub(super) use crate::web::plain;

/// How often a request is made before its failure counts, with growing pauses.
pub(super) const ATTEMPTS: u32 = 3;
const ANSWER: Duration = Duration::from_secs(120);
/// Answers that are not objects.
pub(super) const LONGEST_ANSWER: u64 = 16 << 20;
const NAMESPACE: &str = "http://s3.amazonaws.com/doc/2006-03-01/";

pub(super) type Response = ureq::http::Response<ureq::Body>;

/// Makes a request until it gets an answer that another attempt would not change.
pub(super) fn attempt(request: impl Fn() -> Result<Response, ureq::Error>) -> io::Result<Response> {
    let mut made = 0;
    loop {
        made += 1;
        let (error, again) = match request() {
            Ok(response) if response.status().is_success() => return Ok(response),
            Ok(response) => {
                let status = response.status();
                (refusal(response), status.is_server_error() || status.as_u16() == 429)
            }
            Err(error) => (plain(error), true),
        };
        if !again || made >= ATTEMPTS {
            return Err(error);
        }
        std::thread::sleep(Duration::from_millis(500) * made);
    }
}

/// What the store answered instead: the code and the message, without resources and signatures.
#[derive(Clone, Debug)]
pub(super) struct Refused {
    pub status: u16,
    pub code: String,
    pub message: String,
}

impl Refused {
    pub fn read(status: u16, body: &str) -> Self {
        let part = |tag| tame(element(body, tag).unwrap_or_default());
        Self { status, code: part("Code"), message: part("Message") }
    }

    /// The refusal behind an error, if it is one.
    pub fn of(error: &io::Error) -> Option<&Self> {
        error.get_ref()?.downcast_ref()
    }
}

impl std::error::Error for Refused {}

impl fmt::Display for Refused {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "it answered {}", self.status)?;
        let said = [&self.code, &self.message].into_iter().filter(|t| !t.is_empty());
        said.enumerate().try_for_each(|(i, text)| write!(f, "{}{text}", if i == 0 { " " } else { ": " }))
    }
}

impl From<Refused> for io::Error {
    fn from(refused: Refused) -> Self {
        let kind = if refused.status == 404 { io::ErrorKind::NotFound } else { io::ErrorKind::Other };
        Self::new(kind, refused)
    }
}

fn refusal(mut response: Response) -> io::Error {
    let status = response.status().as_u16();
    let body = response.body_mut().with_config().limit(LONGEST_ANSWER).read_to_string().unwrap_or_default();
    Refused::read(status, &body).into()
}

/// The text of the first element of that name which holds nothing else.
pub(super) fn element<'a>(body: &'a str, name: &str) -> Option<&'a str> {
    let (_, rest) = body.split_once(&format!("<{name}>"))?;
    rest.split_once("</").map(|(text, _)| text)
}

/// An answer in the namespace of Amazon's: others have their own, or none.
pub(super) fn in_one_namespace(body: &str) -> String {
    let root = body.match_indices('<').map(|(at, _)| at).find(|at| body[at + 1..].starts_with(char::is_alphabetic));
    let Some((before, rest)) = root.map(|at| body.split_at(at)) else { return body.to_owned() };
    let Some((tag, rest)) = rest.split_once('>') else { return body.to_owned() };
    let (tag, end) = tag.strip_suffix('/').map_or((tag, ""), |tag| (tag, "/"));
    let kept = tag.split_whitespace().filter(|part| !part.starts_with("xmlns=")).collect::<Vec<_>>().join(" ");
    format!("{before}<{} xmlns=\"{NAMESPACE}\"{end}>{rest}", kept.trim_start_matches('<'))
}

pub(super) fn agent() -> ureq::Agent {
    crate::web::client(ANSWER, ANSWER * 4)
}
