//! Derives the connection strings and URLs from a cluster file. They use an endpoint's address, because its names
//! resolve only on the cluster's hosts until the operator adds them to DNS.

use std::path::Path;

use model::{Cluster, Database, DatabaseMode, Protocol, Route, Schema, Service};
use report::shell::{file_argument, quote};
use wire::service::Escape;

use crate::api::{ConnectionDetails, DatabaseAccess, PasswordReference, SchemaConnection, ServiceUrls};

const PLACEHOLDER: &str = "PASSWORD";

pub fn of(cluster: &Cluster, file: &Path) -> ConnectionDetails {
    let schemas = cluster.database.iter().flat_map(|database| {
        database.schemas.iter().map(move |schema| schema_connection(cluster, database, schema, file))
    });
    let urls = |service: &Service| ServiceUrls {
        name: service.name.clone(),
        urls: service.routes.iter().flat_map(|route| route_urls(cluster, route)).collect(),
    };
    ConnectionDetails {
        schemas: schemas.collect(),
        services: cluster.services.iter().filter(|service| !service.routes.is_empty()).map(urls).collect(),
        console_urls: components::console::urls(cluster),
        console_password: cluster.console.as_ref().map(|_| password(model::Console::PASSWORD_SECRET, file)),
    }
}

impl ConnectionDetails {
    pub(super) fn password_names(self) -> Vec<String> {
        let all = self.schemas.into_iter().filter_map(|schema| schema.password).chain(self.console_password);
        all.map(|password| password.name).collect()
    }
}

fn password(name: &str, file: &Path) -> PasswordReference {
    let file = file_argument(file).map(|file| format!(" --file {}", quote(&file))).unwrap_or_default();
    PasswordReference { name: name.to_owned(), command: format!("quorate secret show {}{file}", quote(name)) }
}

fn bracketed(host: &str) -> String {
    if host.contains(':') { format!("[{host}]") } else { host.to_owned() }
}

fn schema_connection(cluster: &Cluster, database: &Database, schema: &Schema, file: &Path) -> SchemaConnection {
    let endpoint = |name: &str| {
        let endpoint = cluster.endpoint(name)?;
        Some((components::endpoint_address(cluster, endpoint), *endpoint.ports.first()?))
    };
    let (user, has_password, server) = match &database.mode {
        DatabaseMode::External { host, port, user, password_from, .. } => {
            (user, password_from.is_some(), Some((host.clone(), *port)))
        }
        DatabaseMode::Single => {
            let host = cluster.database_members().first().map(|host| (host.address.to_string(), model::DATABASE_PORT));
            (&schema.user, true, endpoint(model::DATABASE).or(host))
        }
        DatabaseMode::Galera(_) | DatabaseMode::Replication(_) => (&schema.user, true, endpoint(model::DATABASE)),
    };
    // MySQL's driver decodes a URL's parts, and MariaDB's does not.
    let is_external = matches!(database.mode, DatabaseMode::External { .. });
    let (driver, jdbc) = if is_external { ("mysql", Escape::Url) } else { ("mariadb", Escape::None) };
    let access = |(host, port): (String, u16)| {
        let (server, name) = (format!("{}:{port}", bracketed(&host)), &schema.name);
        DatabaseAccess {
            command: format!("mysql -h {} -P {port} -u {} -D {} -p", quote(&host), quote(user), quote(name)),
            url: format!("mysql://{}:{PLACEHOLDER}@{server}/{}", Escape::Url.apply(user), Escape::Url.apply(name)),
            jdbc: format!(
                "jdbc:{driver}://{server}/{}?user={}&password={PLACEHOLDER}",
                jdbc.apply(name),
                jdbc.apply(user)
            ),
            host,
            port,
        }
    };
    SchemaConnection {
        name: schema.name.clone(),
        user: user.clone(),
        password: has_password.then(|| password(user, file)),
        write: server.map(access),
        read: endpoint(model::DATABASE_READ).map(access),
    }
}

fn route_urls(cluster: &Cluster, route: &Route) -> Vec<String> {
    let Some(endpoint) = cluster.endpoint(&route.endpoint) else { return vec![] };
    let address = [bracketed(&components::endpoint_address(cluster, endpoint))];
    // A route with host names does not answer at the address.
    let hosts = if route.hosts.is_empty() { address.as_slice() } else { route.hosts.as_slice() };
    let url = |host: &str, port: u16| {
        let is_tls = endpoint.tls.as_ref().is_some_and(|tls| tls.ports.contains(&port));
        let (scheme, default_port) = if is_tls { ("https", 443) } else { ("http", 80) };
        match route.protocol {
            Protocol::Tcp | Protocol::Grpc => format!("{host}:{port}"),
            Protocol::Http | Protocol::Websocket if port == default_port => format!("{scheme}://{host}{}/", route.path),
            Protocol::Http | Protocol::Websocket => format!("{scheme}://{host}:{port}{}/", route.path),
        }
    };
    hosts.iter().flat_map(|host| route.at.iter().map(move |port| url(host, *port))).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    const REPLICATION: &str = include_str!("../../../../examples/replication.yaml");
    const ENDPOINT: &str = "    - { name: database, vip: 10.88.0.101 }\n";

    fn details(text: &str) -> ConnectionDetails {
        of(&model::parse(text).unwrap(), Path::new("my site.yaml"))
    }

    #[test]
    fn connection_strings_quote_names_and_use_the_endpoints() {
        let read = format!("{ENDPOINT}    - {{ name: database-read, vip: 10.88.0.102, ports: [3308] }}\n");
        let text = REPLICATION.replace(ENDPOINT, &read).replace("{ name: platform }", "{ name: 'a b', user: 'c@d' }");
        let found = details(&format!("{text}  console: {{}}\n"));
        let SchemaConnection { write: Some(write), read: Some(read), password: Some(password), .. } = &found.schemas[0]
        else {
            panic!("{found:?}")
        };
        assert_eq!(write.command, "mysql -h 10.88.0.101 -P 3306 -u c@d -D 'a b' -p");
        assert_eq!(write.url, "mysql://c%40d:PASSWORD@10.88.0.101:3306/a%20b");
        assert_eq!(read.jdbc, "jdbc:mariadb://10.88.0.102:3308/a b?user=c@d&password=PASSWORD");
        assert_eq!(password.command, "quorate secret show c@d --file 'my site.yaml'");
        assert_eq!(found.password_names(), ["c@d", "console/password"]);
    }

    #[test]
    fn no_member_is_offered_in_place_of_a_missing_endpoint() {
        let text = model::preset(model::Preset::ThreeNode).replace(ENDPOINT, "");
        assert_eq!(details(&text).schemas[0].write, None);
    }

    #[test]
    fn an_external_database_has_one_account_for_all_schemas() {
        let external = "external: { host: 'fd00::1', port: 3307, user: app }";
        let text = model::preset(model::Preset::ThreeNode).replace(ENDPOINT, "").replace(", database]", "]");
        let schema = details(&text.replace("galera: {}", external)).schemas.remove(0);
        assert_eq!(schema.write.unwrap().jdbc, "jdbc:mysql://[fd00::1]:3307/platform?user=app&password=PASSWORD");
        assert_eq!(schema.password, None);
    }

    #[test]
    fn a_route_has_a_url_for_each_name_and_port() {
        for (endpoint, route, expected) in [
            ("", "", "http://10.88.0.100/"),
            ("ports: [8080],", "path: /api", "http://10.88.0.100:8080/api/"),
            ("tls: {},", "hosts: [a.example.com], at: 443", "https://a.example.com/"),
            ("ports: [80, 2222],", "protocol: tcp, at: 2222", "10.88.0.100:2222"),
        ] {
            let text = REPLICATION.replace("vip: 10.88.0.100,", &format!("vip: 10.88.0.100, {endpoint}"));
            let service = format!("name: web, role: control, publish: [{{ port: 3000, {route} }}]");
            assert_eq!(details(&format!("{text}  services: [{{ {service} }}]\n")).services[0].urls, [expected]);
        }
    }
}
