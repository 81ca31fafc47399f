//! Writes encrypted objects to the target, and reports why an object cannot be encrypted or decrypted.

use std::io::{self, Write};

use backup::encryption::{EncryptionError, ObjectEncryptor};
use host_system::Error;

use super::context::Context;

pub(super) fn encryption_error(context: &Context, object: &str, error: EncryptionError) -> Error {
    let note = |code: &str| {
        Error::Noted(wire::Note::new(code).with("object", object).with("target", context.target.to_string()))
    };
    match error {
        EncryptionError::Io(error) => context.target.wrap_error(&error),
        EncryptionError::Tampered => note("backup-tampered"),
        EncryptionError::InvalidPrivateKey => note("backup-identity"),
        EncryptionError::InvalidPublicKey => note("backup-recipient"),
    }
}

/// Encrypts `source` into one object at the target.
pub(super) fn write_encrypted(context: &Context, object_name: &str, source: &mut impl io::Read) -> Result<(), Error> {
    let credentials = &context.credentials;
    let object = context.target.write(object_name)?;
    let mut sealer = ObjectEncryptor::new(object, object_name, &credentials.recipient, &credentials.seal)
        .map_err(|e| encryption_error(context, object_name, e))?;
    io::copy(source, &mut sealer).and_then(|_| sealer.flush()).map_err(|e| context.target.wrap_error(&e))?;
    let (object, _, _) = sealer.finish().map_err(|e| encryption_error(context, object_name, e))?;
    object.finish().map_err(|e| context.target.wrap_error(&e))
}
