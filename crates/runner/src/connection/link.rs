//! The connection to one host's helper, which multiplexes concurrent requests over one pipe.

use std::collections::HashMap;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, OnceLock, PoisonError, Weak};
use std::time::Duration;

use model::{Cluster, HostName};
use ssh::{HelperPipe, HelperSender, Session};
use tokio::sync::oneshot;
use wire::dictionary::Dictionary;
use wire::{Envelope, Note, Reply, Request, Resource, StepRequest, code, frame};

use crate::Error;
use crate::connection::audit::Audit;
use crate::connection::call::{self, Call};
use crate::connection::changes::ChangeTracker;

/// Time for the reply to arrive after the host's own limit has expired.
const REPLY_GRACE: Duration = Duration::from_secs(5);

/// A connected host.
#[derive(Clone)]
pub struct Link {
    pub host: HostName,
    inner: Arc<Inner>,
}

/// A link that keeps neither the connection nor the run lock alive.
pub(crate) struct WeakLink {
    pub host: HostName,
    inner: Weak<Inner>,
}

impl WeakLink {
    pub fn upgrade(&self) -> Option<Link> {
        Some(Link { host: self.host.clone(), inner: self.inner.upgrade()? })
    }
}

struct Inner {
    audit: OnceLock<Arc<Audit>>,
    changes: OnceLock<ChangeTracker>,
    sender: tokio::sync::Mutex<HelperSender>,
    pending: Arc<Mutex<PendingReplies>>,
    /// The dictionary of the latest cluster file, which is used only if the helper has the same one.
    dictionary: Mutex<Option<Dictionary>>,
    helper_dictionary_id: Arc<OnceLock<u64>>,
    next_id: AtomicU64,
    round_trip_count: AtomicU64,
    /// Bytes of the binary that had to be uploaded first.
    uploaded: Option<u64>,
    // Keeps the connection open.
    _session: Session,
    reader: tokio::task::JoinHandle<()>,
}

impl Drop for Inner {
    /// The reader shares the connection, and would otherwise keep it and the helper alive for the life of the runtime.
    fn drop(&mut self) {
        self.reader.abort();
    }
}

#[derive(Default)]
struct PendingReplies {
    replies: HashMap<u64, oneshot::Sender<Reply>>,
    close_reason: Option<Note>,
}

impl Link {
    /// Takes over a freshly started helper.
    pub fn new(host: HostName, session: Session, pipe: HelperPipe) -> Self {
        let uploaded = pipe.uploaded_bytes();
        let (sender, mut receiver) = pipe.split();
        let waiting: Arc<Mutex<PendingReplies>> = Arc::default();
        let for_reader = Arc::clone(&waiting);
        let helper_dictionary_id: Arc<OnceLock<u64>> = Arc::default();
        let announced = Arc::clone(&helper_dictionary_id);
        let reader = tokio::spawn(async move {
            let why = loop {
                match receiver.recv().await {
                    Ok(Some(bytes)) => match frame::decode::<Envelope<Reply>>(&bytes) {
                        Ok(Envelope { body: Reply::Dictionary(id), .. }) => _ = announced.set(id),
                        Ok(envelope) => {
                            let mut waiting = for_reader.lock().unwrap_or_else(PoisonError::into_inner);
                            if let Some(sender) = waiting.replies.remove(&envelope.id) {
                                let _ = sender.send(envelope.body);
                            }
                        }
                        Err(error) => break frame_error(error),
                    },
                    Ok(None) => break Note::new("ssh-helper-done"),
                    Err(error) => break error.note(),
                }
            };
            let mut waiting = for_reader.lock().unwrap_or_else(PoisonError::into_inner);
            waiting.close_reason = Some(why);
            waiting.replies.clear();
        });
        let inner = Inner {
            audit: OnceLock::new(),
            changes: OnceLock::new(),
            sender: tokio::sync::Mutex::new(sender),
            pending: waiting,
            dictionary: Mutex::default(),
            helper_dictionary_id,
            next_id: AtomicU64::new(1),
            round_trip_count: AtomicU64::new(0),
            uploaded,
            reader,
            _session: session,
        };
        Self { host, inner: Arc::new(inner) }
    }

    /// Requests sent so far.
    pub fn round_trips(&self) -> u64 {
        self.inner.round_trip_count.load(Ordering::Relaxed)
    }

    /// Bytes of the binary that had to be uploaded before the first request. `None` if the host already had it.
    pub fn uploaded_bytes(&self) -> Option<u64> {
        self.inner.uploaded
    }

    /// Sends a call and waits for its result. A refusal, a lost host, a timeout or an unexpected reply is the error.
    pub async fn call<R>(&self, call: Call<R>, limit: Duration) -> Result<R, Note> {
        call.reader.read(&self.host, self.request(call.request, limit).await?)
    }

    /// Like [`Self::call`], but accepts a reply of any type.
    pub async fn request(&self, request: Request, limit: Duration) -> Result<Reply, Note> {
        if !request.is_read_only() {
            if let Some(changes) = self.inner.changes.get() {
                changes.record();
            }
            if let Some(audit) = self.inner.audit.get() {
                Box::pin(audit.before_change(&self.host, &request)).await;
            }
        }
        self.send(request, limit).await
    }

    /// Changes over this link are recorded in `changes` from now on.
    pub fn track_changes(&self, changes: &ChangeTracker) {
        let _ = self.inner.changes.set(changes.clone());
    }

    /// Changes over this link are recorded in the history from now on.
    pub(crate) fn set_audit(&self, audit: &Arc<Audit>) {
        let _ = self.inner.audit.set(Arc::clone(audit));
    }

    /// Later requests are compressed with this dictionary if the helper has it too.
    pub(crate) fn offer_dictionary(&self, dictionary: &Dictionary) {
        *self.inner.dictionary.lock().unwrap_or_else(PoisonError::into_inner) = Some(dictionary.clone());
    }

    fn shared_dictionary(&self) -> Option<Dictionary> {
        let offered = self.inner.dictionary.lock().unwrap_or_else(PoisonError::into_inner).clone();
        offered.filter(|offered| self.inner.helper_dictionary_id.get() == Some(&offered.id()))
    }

    pub(crate) fn downgrade(&self) -> WeakLink {
        WeakLink { host: self.host.clone(), inner: Arc::downgrade(&self.inner) }
    }

    pub(crate) async fn send(&self, request: Request, limit: Duration) -> Result<Reply, Note> {
        let id = self.inner.next_id.fetch_add(1, Ordering::Relaxed);
        let lost = |why: &Note| Note::new(code::HOST_LOST).with("host", &self.host).with_note("error", why);
        let (head, tail) = frame::encode_request(Envelope { id, body: request }, self.shared_dictionary().as_ref())
            .map_err(|e| lost(&frame_error(e)))?;
        let (sender, receiver) = oneshot::channel();
        {
            let mut waiting = self.inner.pending.lock().unwrap_or_else(PoisonError::into_inner);
            if let Some(why) = &waiting.close_reason {
                return Err(lost(why));
            }
            waiting.replies.insert(id, sender);
        }
        self.inner.round_trip_count.fetch_add(1, Ordering::Relaxed);
        let exchange = async {
            self.inner.sender.lock().await.send_parts(head, tail).await.map_err(|e| lost(&e.note()))?;
            receiver.await.map_err(|_| {
                let waiting = self.inner.pending.lock().unwrap_or_else(PoisonError::into_inner);
                lost(waiting.close_reason.as_ref().unwrap_or(&Note::new("ssh-helper-done")))
            })
        };
        match tokio::time::timeout(limit, exchange).await {
            Ok(Ok(Reply::Refused(note))) => Err(note),
            Ok(outcome) => outcome,
            Err(_) => {
                self.inner.pending.lock().unwrap_or_else(PoisonError::into_inner).replies.remove(&id);
                Err(Note::new(code::HOST_UNRESPONSIVE).with("host", &self.host).with("seconds", limit.as_secs_f32()))
            }
        }
    }

    /// Executes one step that belongs to no plan.
    pub async fn execute_step(
        &self,
        cluster: &Cluster,
        (token, run): (u64, &str),
        step: String,
        resources: Vec<Resource>,
        limit: Duration,
    ) -> Result<(), Error> {
        let act = StepRequest {
            cluster: cluster.name.clone(),
            run: run.to_owned(),
            step,
            token,
            resources,
            awaits: vec![],
            rolls_back: false,
            timeout_ms: u64::try_from(limit.as_millis()).unwrap_or(u64::MAX),
            hold: None,
        };
        let result = self.call(call::act(act), limit + REPLY_GRACE).await?;
        result.failure.map_or(Ok(()), |note| Err(Error::AtHost { host: self.host.clone(), note }))
    }

    /// Adds this host's name to an error that has none.
    pub(crate) fn error_with_host(&self, note: Note) -> Error {
        if note.args.contains_key("host") { note.into() } else { Error::AtHost { host: self.host.clone(), note } }
    }
}

/// Wraps an error from encoding or decoding a frame.
fn frame_error(error: impl ToString) -> Note {
    Note::new("ssh-said").with("text", error)
}
