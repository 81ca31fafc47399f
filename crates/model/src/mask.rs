//! Masks secrets in the cluster file excerpts that error messages show.
//!
//! A plain-text password is refused, but showing the offending line would print it. Masking operates on the text,
//! because it must also work if the file cannot be parsed.

use crate::problem::Problem;
use crate::typos::source::Source;

/// The keys of a secret source.
const SECRET_SOURCE_KEYS: [&str; 3] = ["env", "file", "prompt"];

/// Lower-case prefixes of keys whose values are secrets.
const SECRET_KEY_PREFIXES: [&str; 12] = [
    "pass",
    "pwd",
    "api_key",
    "apikey",
    "access_key",
    "accesskey",
    "secret",
    "url",
    "token",
    "key-data",
    "密码",
    "口令",
];

/// Additional prefixes under `notify`, because chat bots and mail providers have their own terms for secrets.
const NOTIFY_SECRET_KEY_PREFIXES: [&str; 6] = ["key", "sign", "code", "pasw", "加签", "授权码"];

/// Replaces every likely secret with `*`, byte for byte, so that offsets stay valid.
#[must_use]
pub fn mask_secrets(text: &str) -> String {
    // Match against the normalised text, so that `password：…` is also recognised.
    let source = Source::new(text);
    let masked_normalized = mask_options(&mask(&source.text));
    let mut masked = String::with_capacity(text.len());
    let mut done = 0;
    for (at, c) in source.text.char_indices().filter(|(at, c)| !masked_normalized[*at..].starts_with(*c)) {
        let (start, end) = (source.original_offset(at).max(done), source.original_offset(at + c.len_utf8()));
        masked.push_str(&text[done..start]);
        hide(&text[start..end], &mut masked);
        done = end;
    }
    masked.push_str(&text[done..]);
    masked
}

/// Masks problem arguments that would reveal a secret that is hidden in the source excerpt.
pub(crate) fn mask_arguments(problems: &mut [Problem], text: &str) {
    /// Number of bytes after a problem's position that are searched for its arguments.
    const SEARCH_BYTES: usize = 300;
    let masked = mask_secrets(text);
    // A misspelt variable name is not a secret.
    let is_variable_typo =
        |p: &Problem| p.code == crate::codes::UNKNOWN_VARIABLE.id && p.args.get("nearest").is_some_and(|n| n != "none");
    for problem in
        problems.iter_mut().filter(|problem| !is_variable_typo(problem) && !is_about_container_option(problem))
    {
        let excerpt = |text: &'_ str| {
            let from = text.floor_char_boundary(problem.span.offset);
            text[from..text.floor_char_boundary(from + SEARCH_BYTES)].to_owned()
        };
        let (written, shown) = (excerpt(text), excerpt(&masked));
        let is_secret = |value: &str| {
            let is_key =
                written.split(value).skip(1).any(|rest| rest.trim_start_matches(char::is_alphabetic).starts_with(": "));
            value.len() > 3 && !is_key && written.contains(value) && !shown.contains(value)
        };
        for value in problem.args.values_mut().filter(|value| is_secret(value.trim_end_matches('…'))) {
            "***".clone_into(value);
        }
    }
}

/// Whether a problem is about a container's option, port, volume or image. These are not secret, although a `docker
/// run` line is masked from its first password.
fn is_about_container_option(problem: &Problem) -> bool {
    use crate::codes::{BAD_VALUE, COMPOSE_KEY, COMPOSE_VALUE, PORT_MAPPING};
    if problem.code != BAD_VALUE.id {
        return [COMPOSE_KEY.id, COMPOSE_VALUE.id, PORT_MAPPING.id].contains(&problem.code);
    }
    // A bare word in place of the image may be the rest of an unquoted password.
    problem.args.get("what").is_some_and(|what| what == "image" || what == "volume")
        && problem.args.get("value").is_some_and(|value| value.contains([':', '/']) && !value.contains(['@', '=', ' ']))
}

fn mask(text: &str) -> String {
    let mut masked = String::with_capacity(text.len());
    // Lines that are indented deeper than this belong to a secret that began above.
    let mut block: Option<usize> = None;
    // Indentation of a password key without a value on its line. The next line decides whether a secret follows.
    let mut pending_key_indent: Option<usize> = None;
    let mut pem = false;
    // Lines that are indented deeper than this are under `notify`.
    let mut notify: Option<usize> = None;
    for line in text.split_inclusive('\n') {
        let indent = line.len() - line.trim_start_matches([' ', '-']).len();
        let blank = line.trim().is_empty();
        if !blank && let Some(key) = pending_key_indent.take() {
            let source = is_source(line.trim_start()) || line.trim_start().starts_with('{');
            if indent > key && !source {
                block = Some(key);
            }
        }
        pem |= line.contains("-----BEGIN");
        if block.is_some_and(|b| indent <= b && !blank) {
            block = None;
        }
        if pem || block.is_some() {
            hide(line, &mut masked);
            pem &= !line.contains("-----END");
            continue;
        }
        let lower = line.to_ascii_lowercase();
        let is_content_line = !blank && !lower.trim_start().starts_with('#');
        notify = notify
            .filter(|at| indent > *at || !is_content_line)
            .or(lower.trim_start().starts_with("notify:").then_some(indent));
        let key_prefixes =
            [&SECRET_KEY_PREFIXES[..], if notify.is_some() { &NOTIFY_SECRET_KEY_PREFIXES } else { &[] }].concat();
        let secret_start = |from| secret_start(&lower, from, &key_prefixes);
        let mut done = 0;
        // A webhook URL is a credential.
        let hook = line.find("://").map(|at| at + 3).or_else(|| hook_value_start(&lower));
        let hook = hook.filter(|_| notify.is_some()).map(|at| (at, line.len()));
        let address = hook.filter(|(at, _)| secret_start(0).is_none_or(|start| start >= *at));
        let login = url_password_range(line).filter(|(_, end)| secret_start(0).is_none_or(|start| start > *end));
        if let Some((start, end)) = address.or(login) {
            masked.push_str(&line[..start]);
            hide(&line[start..end], &mut masked);
            done = end;
        }
        while let Some(start) = secret_start(done) {
            masked.push_str(&line[done..start]);
            let end = start + secret_end(&line[start..]);
            hide(&line[start..end], &mut masked);
            if end == start {
                pending_key_indent = Some(indent);
                done = end;
                break;
            }
            done = end;
            // Any scalar can continue on the following lines.
            block = Some(indent);
        }
        masked.push_str(&line[done..]);
    }
    masked
}

/// Hides a command line from its first password argument to the end of the line.
fn mask_options(text: &str) -> String {
    const SUFFIXES: [&str; 7] = ["pass", "password", "passwd", "secret", "token", "api-key", "masterauth"];
    let mut masked = String::with_capacity(text.len());
    // In a block list, the value is on the line after its option.
    let mut expects_value = false;
    for line in text.split_inclusive('\n') {
        let mut shown = 0;
        let (mut mysql, mut redis) = (false, false);
        for piece in line.split_inclusive([' ', ',', '[']) {
            let word = piece.trim_matches(|c: char| c.is_whitespace() || ",[\"'\\".contains(c));
            if !["", "-"].contains(&word) {
                let is_value = expects_value && !word.starts_with("--") && !word.starts_with("{{");
                if is_value || (mysql && word.len() > 2 && word.starts_with("-p")) {
                    expects_value = false;
                    break;
                }
                let is_secret_option = word.starts_with('-') && SUFFIXES.iter().any(|suffix| word.ends_with(suffix));
                expects_value = is_secret_option || (redis && word == "-a");
                mysql |= word.contains("mysql") || word.contains("mariadb");
                redis |= word.ends_with("redis-cli");
            }
            shown += piece.len();
        }
        masked.push_str(&line[..shown]);
        hide(&line[shown..], &mut masked);
    }
    masked
}

/// The start of the next secret key's value, unless that value is a valid secret source.
fn secret_start(lower: &str, mut from: usize, key_prefixes: &[&str]) -> Option<usize> {
    // `sk` abbreviates an S3 secret key. Match it only as a whole word, because keys such as `disk` end in it.
    let find_sk = |rest: &str| rest.find(" sk:").or(rest.find("{sk:")).map(|at| at + 1);
    while let Some(found) =
        key_prefixes.iter().filter_map(|word| lower[from..].find(word)).chain(find_sk(&lower[from..])).min()
    {
        let key = from + found;
        let rest = lower[key..].trim_start_matches(|c: char| c.is_alphanumeric() || "_-".contains(c));
        from = lower.len() - rest.len();
        let Some(value) = rest.trim_start_matches(['"', '\'', ' ']).strip_prefix([':', '=']) else { continue };
        let value = value.trim_start_matches([' ', '\t']);
        let inside = value.strip_prefix('{').map(|v| v.trim_start_matches([' ', '"', '\'']).trim_end());
        let source = inside.is_some_and(|v| v.is_empty() || v.starts_with('}') || is_source(v));
        // Under any other key, the asterisk may be the first character of a password.
        let alias = value.starts_with('*') && lower[key..from].ends_with("from");
        if !source && !value.starts_with("# ") && !alias {
            return Some(lower.len() - value.len());
        }
    }
    None
}

/// Whether the entry is a secret source. `env:` with an invalid variable name is not, because the name may be the
/// secret itself.
fn is_source(entry: &str) -> bool {
    let name = entry.strip_prefix("env:").and_then(|rest| rest.split(['}', ',']).next()?.split(" #").next());
    let is_invalid_name =
        |name: &str| !name.trim().trim_matches(['"', '\'']).chars().all(|c| c.is_ascii_alphanumeric() || c == '_');
    SECRET_SOURCE_KEYS.iter().any(|source| entry.starts_with(source)) && !name.is_some_and(is_invalid_name)
}

/// The range of the password in `scheme://user:password@host`. The scheme is optional.
fn url_password_range(line: &str) -> Option<(usize, usize)> {
    let mut begin = 0;
    line.split_inclusive(char::is_whitespace).find_map(|word| {
        begin += word.len();
        let (before, host) = word.rsplit_once('@')?;
        let user = before.split_once("//").map_or(before, |(_, user)| user);
        let (_, password) = user.split_once([':', '：'])?;
        let port = password.split_once('/').is_some_and(|(port, _)| port.parse::<u16>().is_ok());
        let end = begin - host.len() - 1;
        (!port && !host.starts_with("sha256:")).then(|| (end - password.len(), end))
    })
}

/// The start of a channel's value if it is a scalar instead of a mapping. Such a value is the webhook's URL or key.
fn hook_value_start(lower: &str) -> Option<usize> {
    let (key, value) = lower.split_once(": ")?;
    let hook = ["webhook", "dingtalk", "feishu", "wecom"].contains(&key.trim_start());
    (hook && !value.trim_start().starts_with(['{', '#', '&', '*'])).then_some(key.len() + 2)
}

/// The end offset of a value: its closing quote, or the end of the line.
fn secret_end(value: &str) -> usize {
    let bytes = value.as_bytes();
    let line_end = value.trim_end_matches(['\r', '\n']).len();
    match bytes.first() {
        Some(quote @ (b'"' | b'\'')) => {
            let close = value[1..].bytes().position(|b| b == *quote);
            close.map_or(line_end, |at| at + 2)
        }
        // Hiding too much is harmless, and a password may contain commas and braces.
        _ => line_end,
    }
}

fn hide(text: &str, output: &mut String) {
    for c in text.chars() {
        if c == '\n' || c == '\r' || c == ' ' {
            output.push(c);
        } else {
            output.extend(std::iter::repeat_n('*', c.len_utf8()));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::mask_secrets;

    #[test]
    fn problems_do_not_quote_masked_secrets() {
        for notify in [
            "wecom: { urlFrom: { https://a.cn/send?key=SEKR3T } }",
            "email: { server: a.cn, from: a@a.cn, to: [b@a.cn], password=SEKR3T }",
            "email: { server: a.cn, from: a@a.cn, to: [b@a.cn], password: ab,SEKR3T }",
            "email: { server: \"smtp://a:SEKR3T@a.cn\", from: a@a.cn, to: [b@a.cn] }",
            "feishu: https://a.cn/hook/SEKR3T",
        ] {
            let text = format!("{}  notify:\n    {notify}\n", crate::preset(crate::Preset::ThreeNode));
            let output = format!("{}\n{}", crate::parse(&text).unwrap_err(), mask_secrets(&text));
            assert!(!output.contains("SEKR3T"), "{output}");
        }
    }

    #[test]
    fn secrets_are_hidden_and_the_rest_is_kept() {
        for (text, shown) in [
            ("password: hunter2\nname: a\n", "password: *******\nname: a\n"),
            ("  passwordFrom: hunter2\n", "  passwordFrom: *******\n"),
            ("{ password: \"h, u\", name: a }\n", "{ password: *** **, name: a }\n"),
            ("{ user: a, \"password\" : h, name: a }\n", "{ user: a, \"password\" : ** ***** * *\n"),
            ("passwordFrom: { env: DB }\n", "passwordFrom: { env: DB }\n"),
            ("passwordFrom:\n  env: DB\n", "passwordFrom:\n  env: DB\n"),
            ("- password: |\n    one\n    two\n  name: a\n", "- password: *\n    ***\n    ***\n  name: a\n"),
            ("password: \"one\n  two\"\nname: a\n", "password: ****\n  ****\nname: a\n"),
            ("s3: { secretKeyFrom: hunter2 }\n", "s3: { secretKeyFrom: ******* *\n"),
            ("accessKeyFrom: { env: A }\nsecretKey: b\n", "accessKeyFrom: { env: A }\nsecretKey: *\n"),
            ("passwordFrom: { env: a! }\n", "passwordFrom: * **** ** *\n"),
            ("passwordFrom:\n  env: a!\n", "passwordFrom:\n  **** **\n"),
            ("DB_PASSWORD: *a1\npasswordFrom: *db\n", "DB_PASSWORD: ***\npasswordFrom: *db\n"),
            ("API_KEY: a1\nS3_ACCESS_KEY=b2\n", "API_KEY: **\nS3_ACCESS_KEY=**\n"),
            ("-e A=b://u:a1@h -e TOKEN=b2\n", "-e A=b://u:**@h -e TOKEN=**\n"),
            ("command: a --requirepass a1\nb: 1\n", "command: a --requirepass **\nb: 1\n"),
            ("- --password\n- a1\n- b\n", "- --password\n- **\n- b\n"),
            ("[mysqladmin, ping, -pa1]\n", "[mysqladmin, ping, *****\n"),
            ("redis-cli -a a1\nls -a b -p80\n", "redis-cli -a **\nls -a b -p80\n"),
            ("password: #a\n", "password: **\n"),
            ("Passwd: é\n", "Passwd: **\n"),
            (
                "keyFile: |\n  -----BEGIN X\n  abc\n  -----END X\nb: 1\n",
                "keyFile: |\n  ********** *\n  ***\n  ******** *\nb: 1\n",
            ),
            ("password:\n  hunter2\nb: 1\n", "password:\n  *******\nb: 1\n"),
            ("pwd: a1\npass: b2\n", "pwd: **\npass: **\n"),
            ("{ pwd: 'a b', pass: \"c\" }\n", "{ pwd: ** **, pass: *** }\n"),
            ("password：hunter2\nname: a\n", "password：*******\nname: a\n"),
            ("pass\u{200b}word: “hunter2”\n", "pass\u{200b}word: *************\n"),
            ("MYSQL_ROOT_PASSWORD=hunter2\n", "MYSQL_ROOT_PASSWORD=*******\n"),
            ("    token: hunter2\n    client-key-data: aGk=\n", "    token: *******\n    client-key-data: ****\n"),
            ("密码: hunter2\n", "密码: *******\n"),
            ("密码说明\n", "密码说明\n"),
            ("dsn: mysql://root:hunter2@db/x\n", "dsn: mysql://root:*******@db/x\n"),
            ("proxy: admin:hunter2@10.0.0.1:3128\n", "proxy: admin:*******@10.0.0.1:3128\n"),
            ("proxy: http://u:hun/ter2@p:3128\n", "proxy: http://u:********@p:3128\n"),
            ("at: \"//u:hunter2@nas/a\"\n", "at: \"//u:*******@nas/a\"\n"),
            ("image: a:1@sha256:0f\nto: [a@b]\n", "image: a:1@sha256:0f\nto: [a@b]\n"),
            ("notify:\n  wecom: 693a\n  feishu: # no\n", "notify:\n  wecom: ****\n  feishu: # no\n"),
            ("  sk: a1\n  disk: b\n", "  sk: **\n  disk: b\n"),
            ("at: https://example.com:80/a@b\n", "at: https://example.com:80/a@b\n"),
            ("notify:\n  lark: https://a/b\nat: http://c\n", "notify:\n  lark: https://***\nat: http://c\n"),
            ("notify: { wecom: { key: a1 } }\nkey: b\n", "notify: { wecom: { key: ** * *\nkey: b\n"),
            ("notify:\n  加签: a1\n  authCode: b2\n", "notify:\n  加签: **\n  authCode: **\n"),
            ("# passwords come from files\n", "# passwords come from files\n"),
        ] {
            assert_eq!(mask_secrets(text), shown);
            assert_eq!(mask_secrets(text).len(), text.len());
        }
    }
}
