//! Observes a static pod through containerd and its log files, so that no API server is needed.

use std::fs;
use std::path::{Path, PathBuf};

use serde_json::Value;
use wire::Note;

use super::ctr;

pub(super) const PODS: [&str; 3] = ["kube-apiserver", "kube-controller-manager", "kube-scheduler"];
/// Changing this label replaces the pod, which makes it load new certificates and files.
pub(super) const REVISION_LABEL: &str = "quorate.dev/revision";
const POD_UID_LABEL: &str = "io.kubernetes.pod.uid";
const POD_LOG_DIR: &str = "/var/log/pods";

pub(super) struct StaticPod {
    name: &'static str,
    uid: String,
    /// Contains one log file per container start, named after the restart count.
    logs: PathBuf,
}

impl StaticPod {
    /// Fails until the kubelet has created the sandbox, which it does once the previous pod has ended.
    pub fn find(name: &'static str, revision: &str) -> Result<Self, Note> {
        let find = || {
            let filter = format!("labels.\"{REVISION_LABEL}\"=={revision},labels.component=={name}");
            let listed = ctr::output(&["containers", "list", "--quiet", &filter])?;
            let sandbox = ctr::output(&["containers", "info", listed.split_whitespace().next()?])?;
            let sandbox: Value = serde_json::from_str(&sandbox).ok()?;
            let [uid, pod] = [POD_UID_LABEL, "io.kubernetes.pod.name"].map(|label| sandbox["Labels"][label].as_str());
            Some(Self {
                name,
                uid: uid?.to_owned(),
                logs: format!("{POD_LOG_DIR}/kube-system_{}_{}/{name}", pod?, uid?).into(),
            })
        };
        find().ok_or_else(|| Note::new("kubernetes-pod-awaited").with("pod", name))
    }

    /// The restart count of the latest container with a non-empty log.
    pub fn restarts(&self) -> Option<u32> {
        let files = fs::read_dir(&self.logs).ok()?.flatten();
        let written = files.filter(|file| file.metadata().is_ok_and(|metadata| metadata.len() > 0));
        written.filter_map(|file| file.file_name().to_str()?.strip_suffix(".log")?.parse().ok()).max()
    }

    fn is_running(&self) -> Option<bool> {
        let filter = format!("labels.\"{POD_UID_LABEL}\"=={},labels.\"io.cri-containerd.kind\"==container", self.uid);
        let containers = ctr::output(&["containers", "list", "--quiet", &filter])?;
        Some(ctr::output(&["tasks", "list", "--quiet"])?.split_whitespace().any(|task| containers.contains(task)))
    }

    /// The component's own error, if it has exited again after at least this many restarts.
    pub fn crash(&self, restarts: u32) -> Option<Note> {
        let latest = self.restarts().filter(|latest| *latest >= restarts)?;
        if self.is_running()? {
            return None;
        }
        let log = fs::read(self.logs.join(format!("{latest}.log"))).ok()?;
        let note = Note::new("kubernetes-pod-crashed").with("pod", self.name);
        Some(note.with("said", net::sanitize_line(error_line(&String::from_utf8_lossy(&log)))))
    }
}

/// Checks that the host paths of user-defined mounts exist. The kubelet would stop the previous pod before it notices a
/// missing path.
pub(super) fn check_mounts(paths: &[String]) -> Result<(), Note> {
    let missing = paths.iter().find(|path| !Path::new(path).exists());
    missing.map_or(Ok(()), |path| Err(Note::new("kubernetes-mount-missing").with("path", path)))
}

/// Selects the reason for an exit from a log in CRI format. Usage text or a stack trace can follow it.
fn error_line(log: &str) -> &str {
    let lines = || log.lines().filter_map(|line| line.splitn(4, ' ').nth(3)).filter(|text| !text.trim().is_empty());
    let is_klog_fatal = |text: &str| text.strip_prefix('F').is_some_and(|it| it.starts_with(['0', '1']));
    let is_fatal = |text: &&str| {
        ["Error: ", "error: ", "panic: "].iter().any(|start| text.starts_with(start))
            || text.contains("\"command failed\"")
            || is_klog_fatal(text)
    };
    let line = lines().find(is_fatal).or_else(|| lines().next_back()).unwrap_or_default();
    line.split_once("\"command failed\" err=").map_or(line, |(_, error)| error)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn error_line_skips_usage_text_and_stack_traces_in_a_pod_log() {
        let failed = r#"E0102 04:38:43.483604 1 run.go:72] "command failed" err="no such controller""#;
        for (lines, expected) in [
            (&["Error: unknown flag: --bogus", "Usage:", "  -v, --v Level"][..], "Error: unknown flag: --bogus"),
            (&["Usage:", "Flags:", "Error: unknown flag: --bogus"], "Error: unknown flag: --bogus"),
            (&["I0102 starting", failed, "I0102 stopping"], "\"no such controller\""),
            (&["F0102 server.go:1] no file", "goroutine 1 [running]:"], "F0102 server.go:1] no file"),
            (&["I0102 starting", "invalid configuration", ""], "invalid configuration"),
            (&[], ""),
        ] {
            let log: String = lines.iter().map(|line| format!("2027-01-02T04:38:43Z stderr F {line}\n")).collect();
            assert_eq!(error_line(&log), expected);
        }
    }
}
