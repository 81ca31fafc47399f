//! The exit code and output of a finished command.

use std::process::Output;

#[derive(Debug)]
pub struct CommandOutput {
    pub code: i32,
    pub stdout: String,
    pub stderr: String,
}

impl From<Output> for CommandOutput {
    #[track_caller]
    fn from(output: Output) -> Self {
        let text = |bytes: &[u8]| String::from_utf8_lossy(bytes).into_owned();
        let ended = Self {
            code: output.status.code().unwrap_or(-1),
            stdout: text(&output.stdout),
            stderr: text(&output.stderr),
        };
        assert!(!ended.stderr.contains("panicked") && !ended.stdout.contains("panicked"), "{ended:?}");
        ended
    }
}

impl CommandOutput {
    /// Asserts the exit code, and shows all output on a mismatch.
    #[track_caller]
    pub fn expect(self, code: i32) -> Self {
        assert_eq!(self.code, code, "stdout:\n{}\nstderr:\n{}", self.stdout, self.stderr);
        self
    }

    #[track_caller]
    pub fn assert_no_panic(&self, args: &[&str]) {
        for text in ["panicked", "RUST_BACKTRACE", "unwrap", "src/"] {
            assert!(!self.stderr.contains(text), "{args:?}: {}", self.stderr);
        }
        assert!([0, 1, 2, 3, 4].contains(&self.code), "{args:?} ended with {}", self.code);
    }

    pub fn json(&self) -> serde_json::Value {
        serde_json::from_str(&self.stdout).unwrap_or_else(|e| panic!("{e}: {}{}", self.stdout, self.stderr))
    }
}
