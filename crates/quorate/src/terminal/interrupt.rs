//! Handles Ctrl-C during a workflow. It cancels the workflow at a prompt, or once a phase that needs a graceful stop
//! has begun. Otherwise, or on a second Ctrl-C, the process exits and the next run resumes. While the pager is open, it
//! handles Ctrl-C itself.

use std::sync::{Arc, Mutex, Once, PoisonError, mpsc};
use std::time::{Duration, Instant};

use tokio::signal::unix::{Signal, SignalKind, signal};
use tokio_util::sync::CancellationToken;

use super::display::Display;
use super::prompt;
use crate::exit;
use crate::render::{failure, pager};

/// One Ctrl-C may arrive twice, from the terminal and from a parent process. Signals within this time count as one.
pub const SIGNAL_DEBOUNCE: Duration = Duration::from_millis(500);

/// Receives the answer to a question, or `None` for Ctrl-C.
type AnswerSender = mpsc::Sender<Option<String>>;

pub struct Interrupt {
    pub cancellation: CancellationToken,
    answer_sender: Mutex<Option<AnswerSender>>,
    listening: Once,
}

impl Default for Interrupt {
    fn default() -> Self {
        Self { cancellation: CancellationToken::new(), answer_sender: Mutex::default(), listening: Once::new() }
    }
}

impl Interrupt {
    fn swap_answer_sender(&self, sender: Option<AnswerSender>) -> Option<AnswerSender> {
        std::mem::replace(&mut *self.answer_sender.lock().unwrap_or_else(PoisonError::into_inner), sender)
    }

    /// Asks for a line; `None` for Ctrl-C.
    pub fn ask(&self, question: String) -> Option<String> {
        let (sender, answer) = mpsc::channel();
        self.swap_answer_sender(Some(sender.clone()));
        // A read from a terminal cannot be interrupted, so after Ctrl-C this thread stays blocked until the process
        // ends.
        std::thread::spawn(move || sender.send(Some(prompt::ask(&question))));
        let answer = answer.recv().ok().flatten();
        self.swap_answer_sender(None);
        answer
    }

    /// Handles Ctrl-C from now on.
    pub fn listen(self: &Arc<Self>, display: &Arc<Display>) {
        self.listening.call_once(|| {
            if let Ok(signals) = signal(SignalKind::interrupt()) {
                tokio::spawn(Arc::clone(self).handle(signals, Arc::clone(display)));
            }
        });
    }

    async fn handle(self: Arc<Self>, mut signals: Signal, display: Arc<Display>) {
        let mut last = None;
        while signals.recv().await.is_some() {
            if pager::is_open() || last.replace(Instant::now()).is_some_and(|last| last.elapsed() < SIGNAL_DEBOUNCE) {
                continue;
            }
            display.after_ctrl_c();
            let answer_sender = self.swap_answer_sender(None);
            if self.cancellation.is_cancelled() || (answer_sender.is_none() && !display.needs_graceful_stop()) {
                display.clear();
                failure::interrupted_json(&display.texts);
                std::process::exit(i32::from(exit::INTERRUPTED));
            }
            match answer_sender {
                Some(_) => eprintln!(),
                None => display.announce_stop(),
            }
            // Cancel before answering, so that the workflow sees a cancellation rather than a declined prompt.
            self.cancellation.cancel();
            let _ = answer_sender.map(|answer_sender| answer_sender.send(None));
        }
    }
}
