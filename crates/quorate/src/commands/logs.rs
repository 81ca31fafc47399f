//! `quorate logs`: the journals of all hosts, merged by time.

use std::ops::ControlFlow;
use std::path::Path;
use std::process::ExitCode;

use messages::Texts;
use model::HostName;
use ops::Failure;
use ops::logs::LogFilter;

use crate::args::{FileArgs, LogsArgs};
use crate::render::diagnostics as render;
use crate::terminal::{self, View};
use crate::{exit, output};

pub async fn run(args: LogsArgs, texts: &Texts) -> Result<ExitCode, Failure> {
    let (component, file) = match args.component {
        Some(arg) if is_cluster_file(&arg) && args.file.file == Path::new("cluster.yaml") => {
            (None, FileArgs { file: arg.into(), ..args.file })
        }
        component => (component, args.file),
    };
    let hosts = args.host.into_iter().flat_map(|list| list.0).map(HostName).collect();
    let filter = LogFilter { component, hosts, since_ms: args.since, until_ms: args.until, lines: args.lines };
    let (session, file) = terminal::open(&file, View::json(args.json), texts)?;
    if args.follow {
        let print = |update| {
            render::update(&update, args.json, texts);
            if output::is_closed() { ControlFlow::Break(()) } else { ControlFlow::Continue(()) }
        };
        ops::logs::follow(&session, &file, &filter, print).await?;
        return Ok(ExitCode::SUCCESS);
    }
    let logs = ops::logs::read(&session, &file, &filter).await?;
    render::logs(&logs, args.json, texts);
    Ok(ExitCode::from(if logs.unreachable.is_empty() { exit::DONE } else { exit::DEGRADED }))
}

/// Both positional arguments are optional, so a single one may be either. A file named like a component needs `./`.
fn is_cluster_file(arg: &str) -> bool {
    let is_yaml =
        Path::new(arg).extension().is_some_and(|it| ["yaml", "yml", "json"].iter().any(|extension| it == *extension));
    is_yaml || arg == "-" || arg.starts_with('.') || (arg.contains('/') && !arg.starts_with("service/"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn cluster_file_arguments_are_distinguished_from_component_names() {
        for file in ["shop.yaml", "service/a.yml", "-", "./etcd", "/dev/fd/63", "sites/shop"] {
            assert!(is_cluster_file(file), "{file}");
        }
        for component in ["etcd", "service/shop", "shop", "mariadb.service"] {
            assert!(!is_cluster_file(component), "{component}");
        }
    }
}
