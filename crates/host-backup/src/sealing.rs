//! Writes encrypted objects to the target, and reports why one cannot be encrypted or decrypted.

use std::io::{self, Write};

use backup::seal::{SealError, Sealer};
use host_system::Error;

use super::context::Context;

pub(super) fn seal_error(context: &Context, object: &str, error: SealError) -> Error {
    let note = |code: &str| {
        Error::Noted(wire::Note::new(code).with("object", object).with("target", context.target.to_string()))
    };
    match error {
        SealError::Io(error) => context.target.failed(&error),
        SealError::Tampered => note("backup-tampered"),
        SealError::Identity => note("backup-identity"),
        SealError::Recipient => note("backup-recipient"),
    }
}

/// Encrypts `source` into one object at the target.
pub(super) fn seal_into(context: &Context, object_name: &str, source: &mut impl io::Read) -> Result<(), Error> {
    let credentials = &context.credentials;
    let object = context.target.write(object_name)?;
    let mut sealer = Sealer::new(object, object_name, &credentials.recipient, &credentials.seal)
        .map_err(|e| seal_error(context, object_name, e))?;
    io::copy(source, &mut sealer).and_then(|_| sealer.flush()).map_err(|e| context.target.failed(&e))?;
    let (object, _, _) = sealer.finish().map_err(|e| seal_error(context, object_name, e))?;
    object.finish().map_err(|e| context.target.failed(&e))
}
