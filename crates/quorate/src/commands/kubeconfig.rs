//! `quorate kubeconfig`: creates, lists and revokes kubeconfigs.

use std::process::ExitCode;

use clap::Args;
use messages::Texts;
use ops::Failure;
use ops::kubeconfig::{self, Access};
use pki::kubernetes::LEAF_DAYS;
use secret::Secret;
use wire::Note;
use wire::kubernetes::AccessGrant;
use wire::text::printable;

use crate::args::{FileArgs, NoPrompt};
use crate::render;
use crate::terminal::{self, View};

#[derive(Debug, Args)]
pub struct KubeconfigArgs {
    #[command(flatten)]
    file: FileArgs,
    /// Validity in days
    #[arg(long, default_value_t = 30, value_parser = clap::value_parser!(i64).range(1..=LEAF_DAYS))]
    days: i64,
    /// Create a revocable kubeconfig for this user, instead of an administrator kubeconfig
    #[arg(long, value_name = "NAME", requires = "role")]
    user: Option<String>,
    /// The user's ClusterRole, such as view, edit, admin or cluster-admin
    #[arg(long, requires = "user")]
    role: Option<String>,
    /// Grant the role only in this namespace
    #[arg(long, requires = "user")]
    namespace: Option<String>,
    /// List the valid user kubeconfigs
    #[arg(long, conflicts_with_all = ["days", "user", "role", "namespace", "revoke"])]
    list: bool,
    /// Revoke the user kubeconfig with this ID
    #[arg(long, value_name = "ID", conflicts_with_all = ["days", "user", "role", "namespace"])]
    revoke: Option<String>,
    #[command(flatten)]
    no_prompt: NoPrompt,
    /// Print JSON
    #[arg(long)]
    json: bool,
}

impl KubeconfigArgs {
    pub fn changes_cluster(&self) -> bool {
        self.user.is_some() || self.revoke.is_some()
    }
}

fn show(grants: Vec<AccessGrant>, texts: &Texts) {
    let header = [
        "kubeconfig-column-id",
        "kubeconfig-column-user",
        "kubeconfig-column-role",
        "kubeconfig-column-namespace",
        "kubeconfig-column-expires",
    ];
    let row = |AccessGrant { id, user, role, namespace, expires_ms }| {
        let cells = [id, user, role, namespace.unwrap_or_else(|| "*".to_owned()), messages::format_utc(expires_ms)];
        cells.map(|cell| printable(&cell).into_owned()).to_vec()
    };
    let rows: Vec<_> =
        std::iter::once(header.map(|id| texts.plain(id)).to_vec()).chain(grants.into_iter().map(row)).collect();
    render::table(&rows).iter().for_each(|line| println!("{line}"));
}

pub async fn run(args: &KubeconfigArgs, texts: &Texts) -> Result<ExitCode, Failure> {
    let (session, file) = terminal::open(&args.file, View::json(args.json), texts)?;
    let describe =
        |note: Note, grant: &AccessGrant| texts.note(&note.with("id", &grant.id).with("user", printable(&grant.user)));
    let print = |text: &Secret, grant: Option<&AccessGrant>| {
        if args.json {
            render::json(&serde_json::json!({ "kubeconfig": text.expose(), "grant": grant }));
        } else {
            print!("{}", text.expose());
        }
    };
    if args.list {
        let grants = kubeconfig::list(&session, &file).await?;
        if args.json { render::json(&grants) } else { show(grants, texts) }
    } else if let Some(id) = &args.revoke {
        let grant = kubeconfig::revoke(&session, &file, id).await?;
        render::result(&grant);
        println!("{}", describe(Note::new("kubeconfig-revoked"), &grant));
    } else if let Some((user, role)) = args.user.clone().zip(args.role.clone()) {
        let access = Access { user, role, namespace: args.namespace.clone() };
        let (grant, text) = kubeconfig::create(&session, &file, access, args.days).await?;
        print(&text, Some(&grant));
        eprintln!("{}", describe(Note::new("kubeconfig-issued"), &grant));
    } else {
        print(&kubeconfig::admin(&session, &file, args.days).await?, None);
    }
    Ok(ExitCode::SUCCESS)
}
