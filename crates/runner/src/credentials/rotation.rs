//! Rotates secrets while the cluster runs: passwords in one run, CAs in three phases.
//!
//! Members authenticate each other with the root CA that they trust, and cannot all switch at the same moment. Every
//! host therefore first trusts the new root alongside the old one. Then all certificates are reissued under the new
//! root. Finally the old root is removed, which invalidates every certificate under it. Each phase is a separate
//! `apply`.

use std::collections::BTreeSet;

use components::authorities;
pub use components::authorities::RotationPhase;
use model::{Cluster, DatabaseMode};
use secret::Secret;
use time::OffsetDateTime;
use wire::state::{Authority, ClusterSecrets, ExternalCa};
use wire::{ClusterState, Note, code};

use crate::Error;
use crate::credentials::external_ca;

/// The secrets that a run rotates.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum Rotation {
    #[default]
    Nothing,
    /// The passwords of these accounts.
    Passwords(Vec<String>),
    /// The key that backups are encrypted to.
    BackupKey,
    /// The key that a component encrypts its data at rest with.
    EncryptionKey,
    /// Drops the other keys, after all data has been rewritten with the key `in_use`.
    RetireEncryptionKeys { in_use: String },
    /// The next phase of a CA rotation. The options apply in the first phase: `outside` also replaces the root for
    /// external clients, and `of_engines` replaces all of the engines' CAs instead of only those that a removed host
    /// knew.
    Authorities { outside: bool, of_engines: bool },
    /// Repeats the current phase on the hosts that have not completed it.
    RepeatPhase,
}

impl Rotation {
    /// Whether the run is one of the three phases of a CA rotation.
    pub fn is_ca_rotation(&self) -> bool {
        matches!(self, Self::Authorities { .. } | Self::RepeatPhase)
    }
}

/// The reminder of a CA rotation that is pending or in progress.
pub fn pending_rotation_note(state: &ClusterState) -> Option<Note> {
    let outside = match external_ca::pending_rotation_keeps_root(state)? {
        true => "stays",
        false if model::parse(&state.file).is_ok_and(|cluster| cluster.has_external_ca_clients()) => "goes",
        false => "other",
    };
    let note = match RotationPhase::from_secrets(&state.secrets) {
        RotationPhase::Idle => Note::new(code::CA_ROTATION_PENDING).with("hosts", state.lost.join(", ")),
        RotationPhase::NewCaTrusted | RotationPhase::NewCaIssuing => Note::new("authority-under-way"),
    };
    Some(note.with("outside", outside))
}

/// The advice to finish a rotation of an encryption key, which `apply` does not do.
pub fn incomplete_key_rotation(cluster: &Cluster, secrets: &ClusterSecrets) -> Option<Note> {
    authorities::all().find_map(|engine| (engine.incomplete_key_rotation)(cluster, secrets))
}

/// The names of the passwords that Quorate generates: those that the cluster needs and the operator does not provide.
pub fn generated_password_names(cluster: &Cluster, provided: &BTreeSet<String>) -> Vec<String> {
    let managed = cluster.database.iter().filter(|d| !matches!(d.mode, DatabaseMode::External { .. }));
    let accounts = managed.flat_map(|d| d.logins()).map(|(user, _)| user).chain(components::secrets(cluster));
    let names = accounts.map(str::to_owned).chain(cluster.service_secrets().map(|(name, _)| name));
    let names = names.filter(|name| !components::release::is_administrator_secret(cluster, name));
    names.filter(|name| !provided.contains(name)).collect::<BTreeSet<_>>().into_iter().collect()
}

/// Rotates the selected secrets. `root` looks up the key for a root certificate. Returns any new root, whose key must
/// be saved before a host trusts it.
pub fn rotate(
    cluster: &Cluster,
    secrets: &mut ClusterSecrets,
    rotation: &Rotation,
    root: impl Fn(&str) -> Option<pki::Root>,
    now: OffsetDateTime,
) -> Result<Option<pki::Root>, Error> {
    match rotation {
        Rotation::Nothing | Rotation::RepeatPhase => Ok(None),
        Rotation::Passwords(accounts) => {
            if let Some(unknown) = accounts.iter().find(|account| !secrets.passwords.contains_key(*account)) {
                let known = secrets.passwords.keys().cloned().collect::<Vec<_>>().join(", ");
                return Err(Note::new(code::SECRET_UNKNOWN).with("name", unknown).with("known", known).into());
            }
            if let Some(refusal) =
                accounts.iter().find_map(|name| authorities::all().find_map(|engine| (engine.rotation_refusal)(name)))
            {
                return Err(refusal.into());
            }
            secrets.passwords.retain(|account, _| !accounts.contains(account));
            Ok(None)
        }
        Rotation::BackupKey => {
            let backup = secrets.backup.as_mut().ok_or_else(|| Note::new("backup-not-asked-for"))?;
            // New backups are encrypted to the first key. The older keys stay to decrypt existing backups.
            let keys =
                format!("{}\n{}\n", backup::encryption::new_identity().expose(), backup.identity.expose().trim_end());
            backup.identity = Secret::new(keys);
            Ok(None)
        }
        Rotation::EncryptionKey => {
            for engine in authorities::all() {
                (engine.add_encryption_key)(secrets);
            }
            Ok(None)
        }
        Rotation::RetireEncryptionKeys { in_use } => {
            authorities::all().try_for_each(|engine| (engine.retire_encryption_keys)(secrets, in_use))?;
            Ok(None)
        }
        Rotation::Authorities { outside, of_engines } => {
            let phase = RotationPhase::from_secrets(secrets);
            if phase == RotationPhase::Idle {
                external_ca::plan_retirement(secrets, !outside && cluster.has_external_ca_clients());
                authorities::mark_exposed(secrets, |engine| if *of_engines { engine.names } else { &[] });
            }
            if let Some(outside) = &mut secrets.outside {
                external_ca::advance(&cluster.name, outside, phase, root, now)?;
            }
            authorities::all().try_for_each(|engine| (engine.advance)(&cluster.name, secrets, phase, now))?;
            advance(&cluster.name, secrets, now)
        }
    }
}

fn advance(cluster: &str, secrets: &mut ClusterSecrets, now: OffsetDateTime) -> Result<Option<pki::Root>, Error> {
    let with_newline = |text: &str| format!("{}\n", text.trim_end());
    let first = with_newline(pki::first_certificate(&secrets.root_certificate));
    secrets.forgetting = RotationPhase::from_secrets(secrets) == RotationPhase::NewCaIssuing;
    match RotationPhase::from_secrets(secrets) {
        RotationPhase::Idle => {
            let root = pki::new_root(cluster, now)?;
            let next = pki::new_intermediate(cluster, &root, now)?;
            secrets.root_certificate = first + &with_newline(&root.certificate);
            secrets.next_authority = Some(Authority { certificate: next.certificate, key: next.key });
            return Ok(Some(root));
        }
        RotationPhase::NewCaTrusted => {
            let new = secrets.root_certificate.get(first.len()..).unwrap_or_default();
            secrets.root_certificate = with_newline(new) + &first;
            if let Some(next) = secrets.next_authority.take() {
                secrets.intermediate_certificate = next.certificate;
                secrets.intermediate_key = next.key;
            }
        }
        RotationPhase::NewCaIssuing => {
            secrets.root_certificate = first;
            external_ca::finish_rotation(&mut secrets.outside);
        }
    }
    Ok(None)
}

/// Renews expiring intermediate CAs if `root` finds the key of their root. The hosts' trust needs no change. Returns a
/// warning for an intermediate that cannot be renewed.
pub fn renew_intermediates(
    cluster: &str,
    secrets: &mut ClusterSecrets,
    root: impl Fn(&str) -> Option<pki::Root>,
    now: OffsetDateTime,
) -> Option<Note> {
    if RotationPhase::from_secrets(secrets) != RotationPhase::Idle {
        return None;
    }
    let ensure_valid = |root_certificate: &str, certificate: &mut String, key: &mut Secret, keeps_key: bool| {
        let current = pki::Intermediate { certificate: certificate.clone(), key: key.clone() };
        if pki::intermediate_needs_renewal(&current, root_certificate, now) != Some(pki::Reason::Expiring) {
            return true;
        }
        let next = root(root_certificate).and_then(|root| match keeps_key {
            true => pki::renew_intermediate(cluster, key, &root, now).ok(),
            false => pki::new_intermediate(cluster, &root, now).ok(),
        });
        // Renewal does not help if the root expires just as soon.
        let next = next.filter(|next| pki::intermediate_needs_renewal(next, root_certificate, now).is_none());
        next.map(|next| (*certificate, *key) = (next.certificate, next.key)).is_some()
    };
    if !ensure_valid(
        &secrets.root_certificate,
        &mut secrets.intermediate_certificate,
        &mut secrets.intermediate_key,
        false,
    ) {
        return Some(Note::new("authority-expiring"));
    }
    let ExternalCa { root: root_certificate, intermediate, .. } = secrets.outside.as_mut()?;
    // Hosts trust this intermediate by its key, so the key is kept.
    (!ensure_valid(root_certificate, &mut intermediate.certificate, &mut intermediate.key, true))
        .then(|| Note::new("authority-outside-expiring"))
}

#[cfg(test)]
mod tests {
    use time::Duration;

    use super::*;
    use crate::credentials::secrets::generate;

    #[test]
    fn provided_passwords_are_not_generated() {
        assert_eq!(generated_password_names(&cluster(), &BTreeSet::new()), ["platform"]);
        let provided = BTreeSet::from(["platform".to_owned()]);
        assert_eq!(generated_password_names(&cluster(), &provided), [""; 0]);
    }

    fn cluster() -> Cluster {
        model::parse(model::preset(model::Preset::ThreeNode)).unwrap()
    }

    /// Whether a host with the secrets `verifier` accepts a certificate that was issued with the secrets `issuer`.
    fn accepts(verifier: &ClusterSecrets, issuer: &ClusterSecrets, now: OffsetDateTime) -> bool {
        let intermediate = pki::Intermediate {
            certificate: issuer.intermediate_certificate.clone(),
            key: issuer.intermediate_key.clone(),
        };
        let subjects = ["node1".to_owned()];
        let issued = pki::issue(&intermediate, "node1.demo", &subjects, now).unwrap();
        pki::split_certificates(&verifier.root_certificate)
            .any(|root| pki::needs_renewal(&issued.chain, true, root, "node1.demo", &subjects, now).is_none())
    }

    /// Hosts switch one at a time, so each must accept hosts in the previous and in the next phase.
    #[test]
    fn ca_rotation_keeps_trust_between_phases_and_finally_distrusts_the_old_root() {
        let (cluster, now) = (cluster(), OffsetDateTime::now_utc());
        let (first, old_root) = generate(&cluster, now).unwrap();
        let mut steps = vec![first];
        let mut new_roots = Vec::new();
        for expected in [RotationPhase::NewCaTrusted, RotationPhase::NewCaIssuing, RotationPhase::Idle] {
            let mut next = steps.last().unwrap().clone();
            new_roots.extend(
                rotate(&cluster, &mut next, &Rotation::Authorities { outside: true, of_engines: false }, |_| None, now)
                    .unwrap(),
            );
            assert_eq!(RotationPhase::from_secrets(&next), expected);
            steps.push(next);
        }
        for pair in steps.windows(2) {
            assert!(accepts(&pair[0], &pair[1], now) && accepts(&pair[1], &pair[0], now));
        }
        let (first, last) = (&steps[0], &steps[3]);
        assert!(accepts(last, last, now) && !accepts(last, first, now) && !accepts(first, last, now));
        assert_eq!(new_roots.len(), 1, "one new root, created in the first phase");
        assert_eq!(last.root_certificate.trim_end(), new_roots[0].certificate.trim_end());
        assert_ne!(last.root_certificate, old_root.certificate);
    }

    #[test]
    fn an_expiring_intermediate_is_renewed_if_the_root_key_is_available() {
        let (cluster, created) = (cluster(), OffsetDateTime::now_utc());
        let (secrets, root) = generate(&cluster, created).unwrap();
        let after = |years: i64, root: Option<pki::Root>| {
            let mut later = secrets.clone();
            let warning =
                renew_intermediates("demo", &mut later, |_| root.clone(), created + Duration::days(365 * years));
            (warning.map(|note| note.code), later.intermediate_certificate != secrets.intermediate_certificate)
        };
        assert_eq!(after(3, Some(root.clone())), (None, false));
        assert_eq!(after(4, Some(root.clone())), (None, true));
        assert_eq!(after(4, None), (Some("authority-expiring".to_owned()), false));
        assert_eq!(after(11, Some(root)), (Some("authority-expiring".to_owned()), false));
    }

    #[test]
    fn an_expiring_external_intermediate_is_renewed_with_the_same_key() {
        let (cluster, created) = (cluster(), OffsetDateTime::now_utc());
        let (mut former, root) = generate(&cluster, created).unwrap();
        external_ca::plan_retirement(&mut former, true);
        let later = created + Duration::days(365 * 4);
        let mut secrets = ClusterSecrets { outside: former.outside.clone(), ..generate(&cluster, later).unwrap().0 };
        assert_eq!(
            renew_intermediates("demo", &mut secrets, |_| None, later).unwrap().code,
            "authority-outside-expiring"
        );
        let find_root = |certificate: &str| (certificate == root.certificate).then(|| root.clone());
        assert_eq!(renew_intermediates("demo", &mut secrets, find_root, later), None);
        let [before, after] = [former, secrets].map(|secrets| secrets.outside.unwrap().intermediate);
        assert!(before.certificate != after.certificate && pki::key_matches(&after.certificate, &before.key));
    }

    #[test]
    fn a_backup_key_rotation_keeps_the_old_keys() {
        let file = model::preset(model::Preset::Single);
        let backup = "single: {}\n    backup: { to: { directory: { path: /mnt/backup } } }\n#";
        let with_backups = model::parse(&file.replace("single: {}", backup)).unwrap();
        let now = OffsetDateTime::now_utc();
        let (mut secrets, _) = generate(&with_backups, now).unwrap();
        assert!(
            rotate(&with_backups, &mut secrets, &Rotation::BackupKey, |_| None, now).is_err(),
            "there are none yet"
        );
        crate::credentials::secrets::add_missing(&with_backups, &mut secrets, &Default::default());
        let mut recipients = vec![];
        for _ in 0..3 {
            let keys = secrets.backup.as_ref().unwrap().identity.clone();
            recipients.insert(0, backup::encryption::recipient(&keys).unwrap());
            let each =
                keys.expose().lines().map(|key| backup::encryption::recipient(&Secret::new(key.to_owned())).unwrap());
            assert_eq!(each.collect::<Vec<_>>(), recipients);
            rotate(&with_backups, &mut secrets, &Rotation::BackupKey, |_| None, now).unwrap();
        }
    }

    #[test]
    fn only_passwords_of_existing_accounts_are_rotated() {
        let (cluster, now) = (cluster(), OffsetDateTime::now_utc());
        let (mut secrets, _) = generate(&cluster, now).unwrap();
        crate::credentials::secrets::add_missing(&cluster, &mut secrets, &Default::default());
        let before = secrets.passwords["platform"].clone();
        let rotation = |name: &str| Rotation::Passwords(vec![name.to_owned()]);
        assert!(rotate(&cluster, &mut secrets, &rotation("nobody"), |_| None, now).is_err());
        rotate(&cluster, &mut secrets, &rotation("platform"), |_| None, now).unwrap();
        crate::credentials::secrets::add_missing(&cluster, &mut secrets, &Default::default());
        assert_ne!(secrets.passwords["platform"].expose(), before.expose());
    }
}
