//! The rustls crypto provider of every TLS connection.

use std::sync::Arc;

use rustls::crypto::CryptoProvider;

#[expect(
    deprecated,
    reason = "ring lacks post-quantum algorithms, but it is what the SSH, SQL and certificate code uses"
)]
pub fn provider() -> Arc<CryptoProvider> {
    Arc::new(rustls::crypto::ring::default_provider())
}

/// Makes the provider the default of this process, for libraries that build their own TLS configuration.
pub fn install_provider() {
    // It fails only if a provider is installed already.
    let _ = Arc::unwrap_or_clone(provider()).install_default();
}
