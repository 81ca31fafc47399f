//! The selection of accounts, and their privileges.

use secret::Secret;
use wire::database::import::Account;

use super::*;
use crate::check::{login_warnings, without_credentials};

const HASH: &str = "*D821809F681A40A6E379B50D0463EFAE20BDD122";
const GRANT_ALL_ON_SHOP: &str = "GRANT ALL PRIVILEGES ON `shop`.* TO `app`@`%` WITH GRANT OPTION";

fn account(user: &str, host: &str, grants: &[&str]) -> Account {
    Account {
        user: user.into(),
        host: host.into(),
        authentication: Some(Secret::new(HASH.into())),
        grants: grants.iter().map(|&line| line.into()).collect(),
        ..Account::default()
    }
}

fn import(accounts: Vec<Account>, existing: &[(&str, &str)], options: &Options) -> Plan {
    let definitions =
        "CREATE TABLE `parent` (`code` int PRIMARY KEY);\n\nCREATE DEFINER=`dev`@`%` PROCEDURE `p`() DO 1";
    let mut target = target("11.8");
    target.accounts = existing.iter().map(|&(user, host)| (user.into(), host.into())).collect();
    plan(&Catalog { accounts, ..catalog("8.4.2", definitions) }, &target, options)
}

fn statements<'p>(plan: &'p Plan, user: &str) -> Vec<&'p str> {
    plan.accounts.iter().filter(|it| it.user == user).flat_map(|it| &it.statements).map(Secret::expose).collect()
}

#[test]
fn privileges_are_limited_to_the_imported_schemas() {
    let cases: [(&[&str], &[&str]); 7] = [
        (&[GRANT_ALL_ON_SHOP], &["ALL PRIVILEGES ON `shop`.*"]),
        (
            &["GRANT ALL PRIVILEGES ON *.* TO 'root'@'%' WITH GRANT OPTION"],
            &["PROCESS, REPLICATION CLIENT, SHOW DATABASES ON *.*", "ALL PRIVILEGES ON `shop`.*"],
        ),
        (
            &["GRANT INSERT, SUPER, FILE ON *.* TO a", "GRANT BACKUP_ADMIN,SYSTEM_USER ON *.* TO a"],
            &["INSERT ON `shop`.*"],
        ),
        (&["GRANT SELECT, INSERT ON *.* TO a", "REVOKE INSERT ON `shop`.* FROM a"], &["SELECT ON `shop`.*"]),
        (&["GRANT DROP ON `%`.* TO a", "GRANT SELECT ON `sh%`.* TO a"], &["SELECT ON `shop`.*"]),
        (
            &["GRANT SELECT (code, gone), INSERT ON `shop`.`parent` TO a", "GRANT SELECT ON `shop`.`gone` TO a"],
            &["INSERT, SELECT (`code`) ON `shop`.`parent`"],
        ),
        (
            &[
                "GRANT EXECUTE ON PROCEDURE `shop`.`p` TO a",
                "GRANT UPDATE ON `mysql`.* TO a",
                "GRANT PROXY ON ``@`` TO a",
            ],
            &["EXECUTE ON PROCEDURE `shop`.`p`"],
        ),
    ];
    for (grants, expected) in cases {
        let plan = import(vec![account("root", "%", grants)], &[], &Options::default());
        let expected: Vec<String> = expected.iter().map(|grant| format!("GRANT {grant} TO `root`@`%`")).collect();
        assert_eq!(statements(&plan, "root")[1..], expected, "{grants:?}");
    }
}

#[test]
fn system_unrelated_and_declared_accounts_are_skipped() {
    let all = ["GRANT ALL PRIVILEGES ON *.* TO a"];
    let names =
        [("root", "localhost"), ("mysql.sys", "localhost"), ("quorate_agent", "%"), ("", "%"), ("shop", "10.%")];
    let mut accounts: Vec<Account> = names.iter().map(|(user, host)| account(user, host, &all)).collect();
    accounts.push(account("blog", "%", &["GRANT USAGE ON *.* TO a", "GRANT SELECT ON `blog`.* TO a"]));
    let plan = import(accounts, &[], &Options { declared_accounts: vec!["shop".into()], ..Options::default() });
    assert_eq!(plan.accounts.iter().map(|it| it.user.as_str()).collect::<Vec<_>>(), ["quorate_definer"]);
    assert_eq!((plan.check.accounts, argument(&plan, "account-declared", "names")), (0, "shop@10.%"));
}

#[test]
fn an_existing_account_only_gains_privileges_on_imported_schemas() {
    let app = account("app", "%", &["GRANT SELECT, PROCESS ON *.* TO a"]);
    let plan = import(vec![app], &[("app", "%")], &Options::default());
    assert_eq!(statements(&plan, "app"), ["GRANT SELECT ON `shop`.* TO `app`@`%`"]);
}

#[test]
fn only_native_password_hashes_are_imported_and_hashes_are_redacted() {
    let native = Account {
        clauses: "REQUIRE SSL".into(),
        is_locked: true,
        ..account("app", "10.0.0.0/8", &[GRANT_ALL_ON_SHOP])
    };
    let sha2 = Account {
        plugin: "caching_sha2_password".into(),
        authentication: None,
        ..account("new", "%", &[GRANT_ALL_ON_SHOP])
    };
    let plan = import(vec![native, sha2], &[], &Options::default());
    let create = format!("CREATE USER IF NOT EXISTS `app`@`10.0.0.0/255.0.0.0` IDENTIFIED BY PASSWORD '{HASH}'");
    assert_eq!(statements(&plan, "app")[0], format!("{create} REQUIRE SSL ACCOUNT LOCK"));
    assert!(statements(&plan, "new")[0].contains("NOTAVALIDPASSWORD"));
    assert_eq!(argument(&plan, "password", "names"), "new@%");
    assert!(!format!("{plan:?}").contains(HASH));
    let shown = format!("GRANT USAGE ON *.* TO `a`@`%` IDENTIFIED BY PASSWORD '{HASH}' REQUIRE SSL WITH GRANT OPTION");
    assert_eq!(without_credentials(&shown), "GRANT USAGE ON *.* TO `a`@`%` WITH GRANT OPTION");
}

#[test]
fn imported_accounts_keep_the_privileges_of_their_default_roles() {
    let role = |name: &str, privilege: &str| {
        let grant = format!("GRANT {privilege} ON `shop`.* TO a");
        Account { is_role: true, ..account(name, "%", &[grant.as_str()]) }
    };
    let user = |name: &str, defaults: &[&str]| Account {
        default_roles: defaults.iter().map(|&role| (role.into(), "%".into())).collect(),
        ..account(name, "%", &["GRANT `reader`@`%`,`writer`@`%` TO a"])
    };
    let users = [user("app", &["reader"]), user("both", &["reader", "writer"]), user("dev", &["reader"])];
    let accounts = [users.to_vec(), vec![role("reader", "SELECT"), role("writer", "INSERT")]].concat();
    let plan = import(accounts.clone(), &[], &Options::default());
    assert_eq!(
        plan.accounts.iter().map(|it| it.user.as_str()).collect::<Vec<_>>(),
        ["reader", "writer", "app", "both", "dev"]
    );
    assert_eq!(statements(&plan, "app")[3], "SET DEFAULT ROLE `reader` FOR `app`@`%`");
    assert_eq!(statements(&plan, "both")[1], "GRANT INSERT, SELECT ON `shop`.* TO `both`@`%`");
    assert_eq!(statements(&plan, "dev")[1], "GRANT SELECT ON `shop`.* TO `dev`@`%`");
    assert!(plan.schemas[0].objects[0].create.contains("DEFINER=`dev`@`%`"));

    // The target's role of the same name may have any privileges.
    let plan = import(accounts, &[("reader", "")], &Options::default());
    assert_eq!(statements(&plan, "app")[1..], ["GRANT SELECT ON `shop`.* TO `app`@`%`", "GRANT `writer` TO `app`@`%`"]);
}

#[test]
fn account_hosts_that_do_not_match_every_proxy_cause_a_warning() {
    let web = |host: &str| account("web", host, &[GRANT_ALL_ON_SHOP]);
    let reader = account("web", "%", &["GRANT SELECT ON `shop`.* TO a"]);
    let proxied = Options {
        proxy_addresses: vec!["10.1.0.11".parse().unwrap(), "10.1.0.12".parse().unwrap()],
        ..Options::default()
    };
    for (accounts, expected) in [
        (vec![web("%"), web("10.1.0.1_"), web("10.1.0.0/24"), web("10.0.0.0/255.0.0.0")], ""),
        (vec![web("10.2.0.5")], "web@10.2.0.5"),
        (vec![web("10.1.0.11")], "web@10.1.0.11"),
        (vec![web("10.1.0.0/29")], "web@10.1.0.0/29"),
        (vec![web("app.example.com")], "web@app.example.com"),
        (vec![web("10.2.0.5"), web("10.1.0.11"), web("10.1.0.12")], ""),
        (vec![web("10.2.0.5"), reader], "web@10.2.0.5"),
        (vec![web("10.2.0.5"), Account { is_locked: true, ..web("%") }], "web@10.2.0.5"),
        (
            ["1", "2", "3", "4", "5", "6"].map(|net| web(&format!("{net}.%"))).to_vec(),
            "web@1.%, web@2.%, web@3.%, web@4.%, web@5.%, web@6.%",
        ),
    ] {
        let warnings = login_warnings(&import(accounts, &[], &proxied).check);
        assert!(warnings.iter().all(|note| note.code == "import-check-account-proxy"), "{warnings:?}");
        assert_eq!(warnings.first().map_or("", |note| note.args["names"].as_str()), expected);
    }

    let rotating = Account { has_secondary_password: true, ..web("10.2.0.5") };
    let direct = import(vec![rotating, web("localhost")], &[], &Options::default());
    assert_eq!(login_warnings(&direct.check).len(), 2);
    assert_eq!(argument(&direct, "secondary-password", "names"), "web@10.2.0.5");
    assert_eq!(argument(&direct, "account-host", "names"), "web@localhost");
}
