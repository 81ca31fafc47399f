//! Selection of the proxy for a URL, by the conventions of curl and Go.

use std::io;
use std::net::IpAddr;

use ipnet::IpNet;
use url::Url;

/// The default uses no proxy.
#[derive(Clone, Default)]
pub struct ProxyRules {
    http: Option<Setting>,
    https: Option<Setting>,
    exemptions: Vec<String>,
}

#[derive(Clone)]
struct Setting {
    /// The environment variable or configuration key. Errors show it instead of the URL, which may contain a password.
    name: String,
    url: String,
}

impl ProxyRules {
    pub fn fixed(url: &str, exemptions: &[String]) -> Self {
        let setting = Some(Setting { name: "proxy".to_owned(), url: url.to_owned() });
        Self { http: setting.clone(), https: setting, exemptions: exemptions.to_vec() }
    }

    pub fn from_environment() -> Self {
        Self::from_variables(|name| std::env::var(name).ok())
    }

    fn from_variables(variable: impl Fn(&str) -> Option<String>) -> Self {
        let first = |names: [&str; 2]| {
            names.into_iter().chain(["all_proxy", "ALL_PROXY"]).find_map(|name| {
                let url = variable(name)?.trim().to_owned();
                (!url.is_empty()).then(|| Setting { name: name.to_owned(), url })
            })
        };
        // Docker and Helm never send `localhost` to a proxy, where it would mean the proxy's own host.
        let exemptions =
            ["no_proxy", "NO_PROXY"].map(|name| variable(name).unwrap_or_default()).join(",") + ",localhost";
        Self {
            http: first(["http_proxy", "HTTP_PROXY"]),
            https: first(["https_proxy", "HTTPS_PROXY"]),
            exemptions: exemptions.replace([',', ';'], " ").split_whitespace().map(str::to_ascii_lowercase).collect(),
        }
    }

    /// The proxy for `url`, if any. An invalid setting is an error, because the request must not bypass the proxy.
    pub(super) fn select(&self, url: &Url) -> io::Result<Option<ureq::Proxy>> {
        let setting = if url.scheme() == "https" { &self.https } else { &self.http };
        let setting = setting.as_ref().filter(|_| !self.exemptions.iter().any(|entry| exempts(entry, url)));
        let Some(Setting { name, url }) = setting else { return Ok(None) };
        let url = if url.contains("://") { url.clone() } else { format!("http://{url}") };
        // ureq alone would read `http://user:pass/word@host` as the host `user`.
        Url::parse(&url).ok().and_then(|_| ureq::Proxy::new(&url).ok()).map(Some).ok_or_else(|| {
            let text = format!("{name} is not a proxy URL: write http://HOST:PORT or socks5h://HOST:PORT, and percent-encode any password");
            io::Error::new(io::ErrorKind::InvalidInput, text)
        })
    }
}

fn exempts(entry: &str, url: &Url) -> bool {
    let host = url.host_str().unwrap_or_default().trim_matches(['[', ']', '.']);
    // The colons of a bare IPv6 address do not introduce a port.
    let pattern = match entry.rsplit_once(':').filter(|(name, _)| !name.contains(':') || name.ends_with(']')) {
        Some((_, port)) if port.parse().ok() != url.port_or_known_default() => return false,
        Some((name, _)) => name,
        None => entry,
    };
    let pattern = pattern.trim_matches(['[', ']']);
    if let Ok(network) = pattern.parse::<IpNet>().or_else(|_| pattern.parse::<IpAddr>().map(IpNet::from)) {
        return host.parse::<IpAddr>().is_ok_and(|address| network.contains(&address));
    }
    // `*`, `10.*` and `10.` match by prefix.
    let prefix = pattern.strip_suffix('*').or(pattern.ends_with('.').then_some(pattern));
    let domain = pattern.trim_start_matches('*').trim_matches('.');
    prefix.is_some_and(|prefix| host.starts_with(prefix)) || host == domain || host.ends_with(&format!(".{domain}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn selected(variables: &[(&str, &str)], url: &str) -> io::Result<Option<u16>> {
        let rules = ProxyRules::from_variables(|name| variables.iter().find(|v| v.0 == name).map(|v| v.1.to_owned()));
        Ok(rules.select(&url.parse().unwrap())?.map(|proxy| proxy.port()))
    }

    #[test]
    fn the_variable_of_the_scheme_takes_precedence_over_all_proxy() {
        let variables = [("HTTPS_PROXY", "p.test:1"), ("https_proxy", ""), ("all_proxy", "socks5://p.test:2")];
        assert_eq!(selected(&variables, "https://a.test").unwrap(), Some(1));
        assert_eq!(selected(&variables, "http://a.test").unwrap(), Some(2));
        assert_eq!(selected(&variables[..1], "http://a.test").unwrap(), None);
    }

    #[test]
    fn localhost_is_never_proxied() {
        assert_eq!(selected(&[("http_proxy", "p.test:1")], "http://localhost:5000/v2/").unwrap(), None);
    }

    #[test]
    fn no_proxy_matches_subdomains_networks_and_ports() {
        let list = "Example.com, .b.test,*.c.test 10.0.0.0/8,192.0.2.1,172.16.*,fd00::/8,::1,d.test:5000,";
        let direct = |list, host: &str| {
            selected(&[("https_proxy", "p.test:1"), ("NO_PROXY", list)], &format!("https://{host}/")).unwrap().is_none()
        };
        for host in "example.com A.Example.com:8443 b.test x.c.test 10.1.2.3 192.0.2.1 172.16.0.1 [fd00::2] [::1]:80 d.test:5000".split(' ') {
            assert!(direct(list, host), "{host}");
        }
        for host in ["anexample.com", "example.org", "192.0.2.10", "d.test", "[::2]"] {
            assert!(!direct(list, host) && direct("*", host), "{host}");
        }
    }

    #[test]
    fn an_invalid_proxy_url_is_an_error_with_the_password_redacted() {
        for url in ["ftp://me:hunter2@p.test", "http://me:hunter2/x@p.test"] {
            let error = selected(&[("https_proxy", url)], "https://a.test").unwrap_err().to_string();
            assert!(error.contains("https_proxy") && !error.contains("hunter2"), "{error}");
        }
    }
}
