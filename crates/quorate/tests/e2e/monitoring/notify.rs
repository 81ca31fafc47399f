//! Notifications: a surviving host sends one per event, and retries if the receiver refuses it (RA16-11).

use std::io::{BufRead, BufReader, Read, Write};
use std::net::{TcpListener, TcpStream};
use std::process::{Command, Stdio};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use serde_json::Value;

use crate::messages::{Says, msg};
use crate::support::cases::is_full_suite;
use crate::support::{Demo, HOSTS, eventually};

const MINUTE: Duration = Duration::from_secs(60);
pub const TOKEN: &str = "t0ken-of-the-hook";

/// A server on this machine that stores the messages that it accepts.
#[derive(Clone, Default)]
pub struct Inbox {
    received: Arc<Mutex<Vec<String>>>,
    refuses: Arc<AtomicBool>,
}

impl Inbox {
    /// Starts the server and returns its port.
    pub fn serve(&self, demo: &Demo, protocol: fn(&mut BufReader<TcpStream>, bool) -> Option<String>) -> u16 {
        let listener = TcpListener::bind((demo.lab.operator(), 0)).unwrap();
        let (port, inbox) = (listener.local_addr().unwrap().port(), self.clone());
        std::thread::spawn(move || {
            for stream in listener.incoming().flatten() {
                stream.set_read_timeout(Some(Duration::from_secs(5))).unwrap();
                let message = protocol(&mut BufReader::new(stream), inbox.refuses.load(Ordering::SeqCst));
                inbox.received.lock().unwrap().extend(message);
            }
        });
        port
    }

    pub fn received(&self) -> Vec<String> {
        self.received.lock().unwrap().clone()
    }
}

fn read_until(stream: &mut BufReader<TcpStream>, end: &str) -> Option<String> {
    let mut text = String::new();
    while !text.ends_with(end) {
        stream.read_line(&mut text).ok().filter(|read| *read > 0)?;
    }
    Some(text)
}

pub fn http(stream: &mut BufReader<TcpStream>, refuses: bool) -> Option<String> {
    let head = read_until(stream, "\r\n\r\n")?.to_lowercase();
    let mut body = vec![0; head.split_once("content-length: ")?.1.lines().next()?.parse().ok()?];
    stream.read_exact(&mut body).ok()?;
    let refuses = refuses || !head.contains(TOKEN);
    write!(stream.get_mut(), "HTTP/1.0 {} x\r\ncontent-length: 0\r\n\r\n", if refuses { 503 } else { 200 }).ok()?;
    String::from_utf8(body).ok().filter(|_| !refuses)
}

fn smtp(stream: &mut BufReader<TcpStream>, _refuses: bool) -> Option<String> {
    stream.get_mut().write_all(b"220 here\r\n").ok()?;
    while !read_until(stream, "\r\n")?.starts_with("DATA") {
        stream.get_mut().write_all(b"250 ok\r\n").ok()?;
    }
    stream.get_mut().write_all(b"354 go on\r\n").ok()?;
    let email = read_until(stream, "\r\n.\r\n")?;
    stream.get_mut().write_all(b"250 taken\r\n").ok()?;
    Some(email)
}

#[test]
fn each_event_is_sent_once_by_a_surviving_host() {
    let mut demo = Demo::fresh("e2e-notify");
    let (hook, mail, local_address) = (Inbox::default(), Inbox::default(), demo.lab.operator());
    let url = demo.directory().join("url");
    std::fs::write(&url, format!("http://{local_address}:{}/hook?key={TOKEN}\n", hook.serve(&demo, http))).unwrap();
    let email = format!(
        "{{ server: {local_address}, port: {}, tls: none, from: q@example.com, to: [ops@example.com] }}",
        mail.serve(&demo, smtp)
    );
    let notify = format!("  notify:\n    webhook: {{ urlFrom: {{ file: {} }} }}\n    email: {email}\n", url.display());
    demo.edit("  endpoints:\n", &(notify + "  endpoints:\n"));
    let events = || hook.received().iter().map(|body| serde_json::from_str(body).unwrap()).collect::<Vec<Value>>();

    // A failing webhook is reported, does not block other channels, and gets its message later.
    hook.refuses.store(true, Ordering::SeqCst);
    demo.apply();
    eventually("the first letter has come", MINUTE, || mail.received().len() == 1);
    eventually("status names the hook", MINUTE, || {
        demo.run(&["status"]).stdout.says(msg!("note-notify-not-taken", channel = "webhook"))
    });
    hook.refuses.store(false, Ordering::SeqCst);
    eventually("the hook has its first message", MINUTE, || events().len() == 1);
    demo.wait_for_recovery("all is healthy");
    for host in HOSTS {
        let found = demo.try_sh(host, &format!("journalctl -b -o cat | grep {TOKEN}; grep -rl {TOKEN} /etc/quorate")).1;
        assert_eq!(found, "/etc/quorate/notify/webhook-url\n");
        assert_ne!(demo.try_sh(host, "runuser -u quorate -- cat /etc/quorate/notify/webhook-url").0, 0);
    }
    // A new URL triggers a test message.
    std::fs::write(&url, std::fs::read_to_string(&url).unwrap().replace("/hook?", "/other?")).unwrap();
    demo.apply().expect(0);
    eventually("both have a second message", MINUTE, || events().len() == 2 && mail.received().len() == 2);
    // If a sender dies before its peers learn of the delivery, the message is sent twice with the same ID.
    let has_pending =
        |host: &&str| demo.sh(host, "cat /var/lib/quorate/notify/ledger.json").matches("\"owed\":[]").count() != 2;
    eventually("all know that it was sent", MINUTE, || !HOSTS.iter().any(has_pending));
    let mut watcher = Command::new(env!("CARGO_BIN_EXE_quorate"))
        .arg("watch")
        .arg(demo.file())
        .env("LANG", "C")
        .stdout(Stdio::null())
        .spawn()
        .unwrap();

    eventually("the watcher has tried its ways", MINUTE, || events().len() == 3 && mail.received().len() == 3);
    let (password, started) = (demo.password("platform"), Instant::now());
    demo.lab.kill_all(&HOSTS[..2]).unwrap();
    let await_messages = |count: usize| {
        let since = Instant::now();
        while (events().len() < count || mail.received().len() < count) && since.elapsed() < MINUTE {
            std::thread::sleep(Duration::from_millis(200));
        }
    };
    await_messages(4);
    println!("two of three: {:?}", started.elapsed());
    demo.lab.kill("node3").unwrap();
    await_messages(5);
    let (first_events, emails) = (events(), mail.received());
    if is_full_suite() {
        // All hosts of a healthy site fail at once.
        demo.lab.start_all(&HOSTS).unwrap();
        demo.wait_for_recovery("all is back");
        eventually("that is told", MINUTE * 2, || events().last().unwrap()["state"] == "healthy");
        std::thread::sleep(MINUTE / 2);
        let before = [events().len(), mail.received().len()];
        demo.lab.kill_all(&HOSTS).unwrap();
        eventually("the watcher tells of it", MINUTE, || {
            events().len() > before[0] && mail.received().len() > before[1]
        });
        std::thread::sleep(MINUTE / 2);
        assert_eq!([events().len(), mail.received().len()], before.map(|count| count + 1), "{:#?}", events());
        assert_eq!(events()[before[0]]["alerts"][0], "QuorateSiteLost");
    }
    let all = [hook.received(), mail.received()].concat().concat();
    assert!(!all.contains(TOKEN) && !all.contains(&password), "{all}");
    watcher.kill().unwrap();
    watcher.wait().unwrap();

    let events = first_events;
    let states: Vec<_> = events.iter().map(|event| event["state"].as_str().unwrap()).collect();
    assert_eq!((states, emails.len()), (vec!["healthy", "healthy", "healthy", "lost", "lost"], 5), "{events:#?}");
    let text = events[3]["text"].as_str().unwrap();
    assert!(
        text.contains("MariaDB Galera") && text.contains("node1, node2") && events[3]["seenFrom"] == "node3",
        "{text}"
    );
    assert_eq!(events[4]["alerts"][0], "QuorateSiteLost");
    assert!(emails[3].says(msg!("note-event-down", cluster = "demo").on("Subject")), "{}", emails[3]);
}
