//! Sign-in and sessions.
//!
//! A session is a signed token, so every control host accepts it without shared state. The browser sends it in a header
//! rather than a cookie: cookies also go to the other ports of an address, such as another user's server on loopback or
//! an application behind the same virtual IP.

use std::collections::BTreeMap;
use std::net::IpAddr;
use std::num::NonZeroU32;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{SystemTime, UNIX_EPOCH};

use axum::extract::State;
use axum::http::{HeaderMap, StatusCode, header};
use axum::response::{IntoResponse, Response};
use axum::{Extension, Json};
use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use governor::clock::Clock;
use governor::{DefaultKeyedRateLimiter, Quota, RateLimiter};
use ring::hmac;
use secret::Secret;
use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;
use wire::Note;

use crate::api::{Mode, SessionInfo, SignIn, SignedIn};
use crate::error::ApiError;
use crate::listen::Peer;

const LIFETIME_S: u64 = 24 * 3600;
/// The limit of sign-in attempts for each client address.
const ATTEMPTS_PER_MINUTE: NonZeroU32 = NonZeroU32::MIN.saturating_add(9);

pub struct Sessions {
    info: SessionInfo,
    key: hmac::Key,
    /// The signature of the password or of the unused sign-in link. Comparing signatures takes constant time.
    secret_signature: Mutex<Option<hmac::Tag>>,
    /// The tokens that were signed out here, with their expiry.
    revoked: Mutex<BTreeMap<String, u64>>,
    rate_limiter: DefaultKeyedRateLimiter<IpAddr>,
}

impl Sessions {
    /// Sessions that end with this process. Sign-in needs [`Self::new_link_token`].
    pub fn with_links(info: SessionInfo) -> Self {
        Self::new(info, hmac::Key::new(hmac::HMAC_SHA256, &rand::random::<[u8; 32]>()))
    }

    /// Sessions that every server with this generated password accepts. Rotating the password ends them.
    pub fn with_password(info: SessionInfo, password: &Secret) -> Self {
        let sessions = Self::new(info, hmac::Key::new(hmac::HMAC_SHA256, password.expose().as_bytes()));
        sessions.set_expected_secret(password);
        sessions
    }

    fn new(info: SessionInfo, key: hmac::Key) -> Self {
        let attempts = RateLimiter::keyed(Quota::per_minute(ATTEMPTS_PER_MINUTE));
        Self { info, key, secret_signature: Mutex::default(), revoked: Mutex::default(), rate_limiter: attempts }
    }

    fn set_expected_secret(&self, secret: &Secret) {
        *lock(&self.secret_signature) = Some(hmac::sign(&self.key, format!("secret {}", secret.expose()).as_bytes()));
    }

    /// A secret that is valid for one sign-in. It replaces the previous one.
    pub fn new_link_token(&self) -> Secret {
        let token = Secret::new(URL_SAFE_NO_PAD.encode(rand::random::<[u8; 24]>()));
        self.set_expected_secret(&token);
        token
    }

    fn sign_in(&self, secret: &str, now_s: u64) -> Option<String> {
        let mut expected = lock(&self.secret_signature);
        hmac::verify(&self.key, format!("secret {secret}").as_bytes(), expected.as_ref()?.as_ref()).ok()?;
        if self.info.mode == Mode::Operator {
            *expected = None;
        }
        let claims = format!("{}.{}", now_s + LIFETIME_S, URL_SAFE_NO_PAD.encode(rand::random::<[u8; 12]>()));
        let signature = hmac::sign(&self.key, format!("session {claims}").as_bytes());
        Some(format!("{claims}.{}", URL_SAFE_NO_PAD.encode(signature)))
    }

    /// The expiry of a valid token.
    fn verify(&self, token: &str, now_s: u64) -> Option<u64> {
        let (claims, signature) = token.rsplit_once('.')?;
        hmac::verify(&self.key, format!("session {claims}").as_bytes(), &URL_SAFE_NO_PAD.decode(signature).ok()?)
            .ok()?;
        let expires_s = claims.split_once('.')?.0.parse().ok()?;
        (now_s < expires_s && !lock(&self.revoked).contains_key(token)).then_some(expires_s)
    }

    fn revoke(&self, token: &str, now_s: u64) {
        let Some(expires_s) = self.verify(token, now_s) else { return };
        let mut revoked = lock(&self.revoked);
        revoked.retain(|_, expires_s| now_s < *expires_s);
        revoked.insert(token.to_owned(), expires_s);
    }

    pub(crate) fn accepts(&self, headers: &HeaderMap) -> bool {
        bearer(headers).and_then(|token| self.verify(token, now_s())).is_some()
    }

    pub(crate) fn mode(&self) -> Mode {
        self.info.mode
    }
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

fn now_s() -> u64 {
    SystemTime::now().duration_since(UNIX_EPOCH).map_or(0, |since| since.as_secs())
}

fn bearer(headers: &HeaderMap) -> Option<&str> {
    headers.get(header::AUTHORIZATION)?.to_str().ok()?.strip_prefix("Bearer ")
}

pub(crate) fn routes() -> OpenApiRouter<Arc<Sessions>> {
    OpenApiRouter::new().routes(routes!(sign_in, session, sign_out))
}

/// Exchanges a sign-in link's token or the console password for a session.
#[utoipa::path(post, path = "/api/session", security(()), request_body = SignIn, responses((status = OK, body = SignedIn)))]
async fn sign_in(
    State(sessions): State<Arc<Sessions>>,
    Extension(Peer(peer)): Extension<Peer>,
    Json(request): Json<SignIn>,
) -> Response {
    sessions.rate_limiter.retain_recent();
    if let Err(refusal) = sessions.rate_limiter.check_key(&peer) {
        let seconds = refusal.wait_time_from(sessions.rate_limiter.clock().now()).as_secs() + 1;
        let error =
            ApiError::new(StatusCode::TOO_MANY_REQUESTS, Note::new("console-too-many").with("seconds", seconds));
        return ([(header::RETRY_AFTER, seconds.to_string())], error).into_response();
    }
    // A pasted password often ends with a line break.
    match sessions.sign_in(request.secret.trim(), now_s()) {
        Some(token) => Json(SignedIn { token }).into_response(),
        None => {
            let note = match sessions.mode() {
                Mode::Operator => Note::new("console-link-used"),
                Mode::Cluster => Note::new("console-wrong-password"),
            };
            ApiError::new(StatusCode::UNAUTHORIZED, note).into_response()
        }
    }
}

/// Describes this console.
#[utoipa::path(get, path = "/api/session", responses((status = OK, body = SessionInfo)))]
async fn session(State(sessions): State<Arc<Sessions>>) -> Json<SessionInfo> {
    Json(sessions.info.clone())
}

/// Ends the session on this server.
#[utoipa::path(delete, path = "/api/session", responses((status = NO_CONTENT)))]
async fn sign_out(State(sessions): State<Arc<Sessions>>, headers: HeaderMap) -> StatusCode {
    bearer(&headers).into_iter().for_each(|token| sessions.revoke(token, now_s()));
    StatusCode::NO_CONTENT
}

#[cfg(test)]
mod tests {
    use super::*;

    fn info(mode: Mode) -> SessionInfo {
        SessionInfo { mode, version: String::new(), served_by: String::new(), file: None }
    }

    fn cluster_sessions(password: &str) -> Sessions {
        Sessions::with_password(info(Mode::Cluster), &Secret::new(password.to_owned()))
    }

    #[test]
    fn a_session_is_valid_on_every_host_until_expiry_or_password_rotation() {
        assert_eq!(cluster_sessions("first").sign_in("second", 0), None);
        let token = cluster_sessions("first").sign_in("first", 0).unwrap();
        assert!(cluster_sessions("first").verify(&token, LIFETIME_S - 1).is_some());
        assert_eq!(cluster_sessions("first").verify(&token, LIFETIME_S), None);
        assert_eq!(cluster_sessions("second").verify(&token, 0), None);
        assert_eq!(cluster_sessions("first").verify(&format!("9{token}"), 0), None);
    }

    #[test]
    fn only_the_latest_link_signs_in_and_only_once() {
        let sessions = Sessions::with_links(info(Mode::Operator));
        assert_eq!(sessions.sign_in("", 0), None);
        let [old, new] = [(); 2].map(|()| sessions.new_link_token());
        assert_eq!(sessions.sign_in(old.expose(), 0), None);
        let token = sessions.sign_in(new.expose(), 0).unwrap();
        assert_eq!(sessions.sign_in(new.expose(), 0), None);
        assert!(sessions.verify(&token, 1).is_some());
        sessions.revoke(&token, 1);
        assert_eq!(sessions.verify(&token, 1), None);
    }
}
