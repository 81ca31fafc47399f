//! `quorate check`: validates the cluster file and, with `--hosts`, runs the preflight checks.

use std::process::ExitCode;

use messages::Texts;
use model::Cluster;
use ops::engines;
use ops::secrets::{check_kubernetes_files, read_local};
use ops::sources::LocalSources;
use ops::{ClusterFile, Failure, Session};
use planner::preflight::Severity;
use report::{Line, Tone};

use crate::args::CheckArgs;
use crate::terminal::{self, View};
use crate::{exit, render};

pub fn run(args: &CheckArgs, texts: &Texts) -> Result<ExitCode, Failure> {
    let (session, mut file) = terminal::open_for_review(&args.file, View::json(args.json), texts)?;
    if args.hosts {
        return terminal::block_on(check_hosts(args, &session, &file, texts));
    }
    // Also reads the engine image that the cluster file names. The image may exist only on the hosts.
    let source = ops::engines::source(&session, &args.engines, &file.path, &mut file.cluster)?;
    let uploads = LocalSources::read(&session, &file.path, &mut file.cluster)?;
    let (missing_values, release_notes) = ops::platform::inputs::inspect(&session, &file.path, &mut file.cluster)?;
    for note in engines::missing_file_errors(source.as_ref()) {
        render::warning(note, texts);
    }
    let (refused, mut local_warnings) = local_findings(&session, &file.cluster, texts);
    local_warnings.extend(report::end_of_life::warning(&file.cluster, time::OffsetDateTime::now_utc().date(), texts));
    local_warnings.extend(components::database_backup_warning(&file.cluster).map(|note| warning(&note, texts)));
    local_warnings.extend(uploads.missing().map(|note| warning(&note, texts)));
    let missing_notes = missing_values.map(|missing| missing.notes(&wire::Note::new("source-missing-here")));
    local_warnings.extend(missing_notes.iter().flatten().chain(&release_notes).map(|note| warning(note, texts)));
    let files = engines::files(source.as_ref()).iter();
    let missing_packages = files
        .map(|it| components::installed::missing_from_image(&file.cluster, &it.image))
        .find(|names| !names.is_empty());
    local_warnings.extend(
        missing_packages
            .map(|names| Line::new(Tone::Warning, "engines-left-out", &[("packages", names.join(", "))], texts)),
    );
    if args.json {
        let mut document = serde_json::json!({ "cluster": file.cluster.name, "hosts": file.cluster.hosts.len() });
        let warnings = [render::file::warnings(&file.cluster, texts), local_warnings].concat();
        if !warnings.is_empty() {
            document["warnings"] = warnings.iter().map(Line::to_string).collect();
            // Scripts read `warnings` as strings, so the codes need a field of their own.
            let details = |it: &Line| serde_json::json!({ "code": it.code, "message": it.to_string() });
            document["warningDetails"] = warnings.iter().map(details).collect();
        }
        crate::output::document(document);
    } else if refused {
        render::file::show_warnings(&local_warnings, texts);
        println!("{}", texts.get("file-not-deployable", &[("cluster", file.cluster.name.clone())]));
    } else {
        render::file::show_warnings(&local_warnings, texts);
        render::valid_file(&file.cluster, texts);
        render::next_step::step("next-check", &args.file.file, texts);
    }
    Ok(ExitCode::SUCCESS)
}

async fn check_hosts(
    args: &CheckArgs,
    session: &Session,
    file: &ClusterFile,
    texts: &Texts,
) -> Result<ExitCode, Failure> {
    let findings = ops::preflight::check_hosts(session, file, &args.engines).await?;
    let worst = findings.iter().map(|f| f.severity).min();
    if args.json {
        render::json(&render::findings_json(&findings, texts));
    } else {
        render::findings(&file.cluster, &findings, texts);
        if worst != Some(Severity::Error) {
            render::next_step::step("next-check-hosts", &args.file.file, texts);
        }
    }
    Ok(ExitCode::from(if worst == Some(Severity::Error) { exit::FAILED } else { exit::DONE }))
}

fn warning(note: &wire::Note, texts: &Texts) -> Line {
    Line::from_note(Tone::Warning, note, texts)
}

/// Whether `apply` would refuse the file, and its refusals and warnings, as far as they are known without the hosts.
fn local_findings(session: &Session, cluster: &Cluster, texts: &Texts) -> (bool, Vec<Line>) {
    let conflict = components::service_clash(cluster).or_else(|| components::console_clash(cluster));
    let conflict = conflict.map(|(host, note)| format!("{}: {}", host.name, texts.note(&note)));
    let certificates = read_local(session, cluster, model::SiteCertificate::SECRET_PREFIX);
    let provided = certificates.as_ref().cloned().unwrap_or_default();
    let certificate_notes = ops::secrets::certificate_warnings(cluster, &provided);
    let certificate_error = certificates.err().and_then(|failure| Some(texts.note(failure.note()?)));
    let files = check_kubernetes_files(session, cluster);
    let invalid = files.invalid.iter().map(|note| texts.note(note));
    let reasons: Vec<_> = conflict.into_iter().chain(certificate_error).chain(invalid).collect();
    let conflicts = report::versions::conflicts(cluster);
    let refused =
        !reasons.is_empty() || conflicts.iter().any(|(severity, ..)| *severity == components::Severity::Error);
    let refusals =
        reasons.into_iter().map(|why| Line::new(Tone::Warning, "apply-would-refuse", &[("why", why)], texts));
    let warnings = report::warnings::component_warnings(cluster, texts);
    let notes = certificate_notes.iter().chain(&files.unreadable).map(|note| warning(note, texts));
    (refused, refusals.chain(warnings).chain(notes).collect())
}
