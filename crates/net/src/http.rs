//! HTTP to a known address, without proxies, redirects or name lookups.

use std::time::Duration;

use ureq::config::{Config, ConfigBuilder};
use ureq::http::Uri;
use ureq::typestate::AgentScope;
use ureq::unversioned::resolver::{ResolvedSocketAddrs, Resolver};
use ureq::unversioned::transport::{DefaultConnector, NextTimeout};

/// For what goes out and for what comes in, on each connection: all of it is resident. The headers of an answer must fit.
const BUFFER: usize = 16 * 1024;

/// How to go to exactly the address that is given: no proxy of the environment, no redirects.
pub fn straight(limit: Duration) -> ConfigBuilder<AgentScope> {
    ureq::Agent::config_builder()
        .proxy(None)
        .max_redirects(0)
        .http_status_as_error(false)
        .timeout_global(Some(limit))
        .input_buffer_size(BUFFER)
        .output_buffer_size(BUFFER)
        .user_agent("quorate")
}

/// A client that knows addresses only, and looks no name up.
pub fn client(config: Config) -> ureq::Agent {
    ureq::Agent::with_parts(config, DefaultConnector::default(), Literal)
}

/// Reads the address that stands in the place of a name. ureq's own resolver starts a thread for each question, also
/// where there is nothing to look up: fourteen a second on an idle host of a replicated database.
#[derive(Debug)]
struct Literal;

impl Resolver for Literal {
    fn resolve(&self, uri: &Uri, _config: &Config, _limit: NextTimeout) -> Result<ResolvedSocketAddrs, ureq::Error> {
        let address = uri.authority().and_then(|a| a.as_str().parse().ok()).ok_or(ureq::Error::HostNotFound)?;
        let mut found = self.empty();
        found.push(address);
        Ok(found)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_are_not_looked_up() {
        let sought = |uri: &str| Literal.resolve(&uri.parse().unwrap(), &Config::default(), NextTimeout::default());
        for (uri, address) in [("http://10.0.0.1:80/a", "10.0.0.1:80"), ("https://[fd00::1]:2379/v3", "[fd00::1]:2379")]
        {
            assert_eq!(sought(uri).unwrap()[..], [address.parse().unwrap()]);
        }
        assert!(matches!(sought("http://localhost:80/"), Err(ureq::Error::HostNotFound)));
    }
}
