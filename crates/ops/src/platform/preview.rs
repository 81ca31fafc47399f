//! The preview that the operator confirms before a backup set is restored.

use model::Cluster;
use wire::Note;
use wire::backup::{BackupSet, SetDatabase};

use super::backup_scope::UntouchedSchemas;
use crate::preview::{Level, Preview};

pub(super) fn restore_preview(
    cluster: &Cluster,
    set: &BackupSet,
    database: Option<&SetDatabase>,
    untouched: &UntouchedSchemas,
) -> Preview {
    let note = Note::new("platform-restore").with("set", &set.name).with("version", &set.version);
    let mut preview = Preview::of(Level::Info, note);
    let mut list = |note: Note, names: &[String]| {
        if !names.is_empty() {
            preview.add(Level::Info, note.with("names", names.join(", ")));
        }
    };
    if let Some(database) = database {
        list(Note::new("platform-restore-schemas"), &database.schemas);
        list(Note::new("platform-restore-accounts"), &database.accounts);
    }
    list(Note::new("platform-restore-other-schemas"), &untouched.others);
    preview.add(
        Level::Info,
        if set.files.is_some() {
            Note::new("platform-restore-volumes")
        } else {
            Note::new("platform-restore-no-volumes")
        },
    );
    preview.add(Level::Caution, Note::new("platform-restore-outage"));
    preview.add_cautions(cluster.shares_etcd().then(|| Note::new("platform-restore-shared-etcd")));
    preview.add_cautions(set.of_another.then(|| Note::new("platform-restore-of-another")));
    preview.add_cautions((!set.complete).then(|| Note::new("platform-restore-incomplete")));
    preview.add_cautions(added_accounts_warning(untouched));
    preview
}

/// Warns about schemas and accounts that the backup set lacks. Cloudpods' operator does not reset the password of an
/// existing account, so a repeated upgrade could not log in with it.
pub(super) fn added_accounts_warning(untouched: &UntouchedSchemas) -> Option<Note> {
    let accounts =
        if untouched.added_accounts.is_empty() { "-".to_owned() } else { untouched.added_accounts.join(", ") };
    let note =
        Note::new("platform-restore-added").with("schemas", untouched.added.join(", ")).with("accounts", accounts);
    (!untouched.added.is_empty()).then_some(note)
}
