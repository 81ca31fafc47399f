//! Tests the client against local mock stores that imitate how other providers differ from Amazon S3.

use std::io::{BufRead, BufReader, Read, Write};
use std::net::{TcpListener, TcpStream};
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use base64::Engine;
use md5::{Digest, Md5};
use wire::backup::Credentials;

use super::Store;

#[derive(Clone, Debug, Default)]
struct Request {
    method: String,
    /// Path and query.
    target: String,
    host: String,
    md5: Option<String>,
    /// First and last byte.
    range: Option<(usize, usize)>,
    body: Vec<u8>,
}

impl Request {
    fn read(stream: &TcpStream) -> Option<Self> {
        let mut reader = BufReader::new(stream);
        let mut line = String::new();
        reader.read_line(&mut line).ok()?;
        let mut words = line.split_whitespace();
        let (method, target) = (words.next()?.to_owned(), words.next()?.to_owned());
        let mut request = Self { method, target, ..Self::default() };
        let mut length = 0;
        loop {
            line.clear();
            reader.read_line(&mut line).ok()?;
            let Some((name, value)) = line.trim().split_once(": ") else { break };
            match name.to_lowercase().as_str() {
                "host" => request.host = value.to_owned(),
                "range" => {
                    let (first, last) = value.trim_start_matches("bytes=").split_once('-')?;
                    request.range = first.parse().ok().zip(last.parse().ok());
                }
                "content-md5" => request.md5 = Some(value.to_owned()),
                "content-length" => length = value.parse().unwrap(),
                _ => {}
            }
        }
        request.body.resize(length, 0);
        reader.read_exact(&mut request.body).ok()?;
        Some(request)
    }

    fn is(&self, method: &str, part: &str) -> bool {
        self.method == method && self.target.contains(part)
    }
}

/// Status, additional headers and body. `None` closes the connection without a response.
type MockResponse = Option<(u16, String, String)>;

fn respond(status: u16, body: &str) -> MockResponse {
    Some((status, String::new(), body.to_owned()))
}

fn error(status: u16, code: &str, message: &str) -> MockResponse {
    respond(status, &format!("<?xml version=\"1.0\"?>\n<Error><Code>{code}</Code><Message>{message}</Message></Error>"))
}

/// A client of a mock store, and the requests that the mock received.
fn mock_store(answer: impl Fn(&Request, usize) -> MockResponse + Send + 'static) -> (Store, Arc<Mutex<Vec<Request>>>) {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let port = listener.local_addr().unwrap().port();
    let requests = Arc::new(Mutex::new(Vec::new()));
    let received = Arc::clone(&requests);
    std::thread::spawn(move || {
        for stream in listener.incoming() {
            let mut stream = stream.unwrap();
            let Some(request) = Request::read(&stream) else { continue };
            let earlier = received.lock().unwrap().iter().filter(|r: &&Request| r.method == request.method).count();
            let answer = answer(&request, earlier);
            received.lock().unwrap().push(request.clone());
            if let Some((status, headers, body)) = answer {
                let length = if headers.contains("content-length") { 0 } else { body.len() };
                let length = if length > 0 || !headers.contains("content-length") {
                    format!("content-length: {length}\r\n")
                } else {
                    String::new()
                };
                let head = format!("HTTP/1.1 {status} x\r\nconnection: close\r\n{length}{headers}\r\n");
                stream.write_all(&[head.as_bytes(), body.as_bytes()].concat()).unwrap();
            }
        }
    });
    let credentials = Credentials {
        recipient: String::new(),
        seal: secret::Secret::new("seal".to_owned()),
        cluster: None,
        inherited: false,
        access_key: Some(secret::Secret::new("access".to_owned())),
        secret_key: Some(secret::Secret::new("secret".to_owned())),
    };
    let endpoint = format!("http://localhost:{port}");
    (Store::new(&endpoint, "db", "lab/".to_owned(), "here", None, &credentials).unwrap(), requests)
}

const AMAZON_NAMESPACE: &str = "http://s3.amazonaws.com/doc/2006-03-01/";

fn listing(namespace: &str, keys: &[&str]) -> String {
    let contents: String = keys.iter().map(|k| format!("<Contents><Key>{k}</Key><Size>1</Size></Contents>")).collect();
    let namespace =
        if namespace.is_empty() { String::new() } else { format!(" xmlns='{namespace}'").replace('\'', "\"") };
    format!(
        "<?xml version='1.0' encoding='UTF-8'?><ListBucketResult{namespace}><Name>db</Name><KeyCount>1</KeyCount>\
         <IsTruncated>false</IsTruncated>{contents}</ListBucketResult>"
    )
}

/// Writes an object that needs two parts.
fn upload(store: &Store) -> std::io::Result<()> {
    let mut object = store.write("base/one.age")?;
    object.write_all(&vec![7; 17 << 20])?;
    object.finish()
}

/// The responses that all stores give before an upload is completed.
fn default_response(request: &Request) -> MockResponse {
    match request.method.as_str() {
        "POST" if request.target.split(['?', '&']).any(|pair| pair == "uploads=") => respond(
            200,
            &format!(
                "<InitiateMultipartUploadResult xmlns=\"{AMAZON_NAMESPACE}\"><Bucket>db</Bucket><Key>k</Key><UploadId>u1</UploadId>\
                 </InitiateMultipartUploadResult>"
            ),
        ),
        "PUT" => Some((200, "etag: \"part\"\r\n".to_owned(), String::new())),
        "GET" => respond(200, &listing(AMAZON_NAMESPACE, &[])),
        _ => respond(204, ""),
    }
}

const COMPLETION_RESPONSE: &str = "<CompleteMultipartUploadResult><ETag>x</ETag></CompleteMultipartUploadResult>";

#[test]
fn virtual_hosted_urls_are_used_if_the_store_requires_them() {
    for code in ["SecondLevelDomainForbidden", "PathStyleDomainForbidden"] {
        let (store, requests) = mock_store(move |request, _| {
            if request.host.starts_with("db.localhost") {
                return if request.method == "GET" {
                    respond(200, &listing(AMAZON_NAMESPACE, &["lab/base/a.json"]))
                } else {
                    respond(200, "")
                };
            }
            error(403, code, "use the other style")
        });
        assert_eq!(store.list("base/").unwrap(), ["base/a.json"]);
        store.write("base/b.json").unwrap().finish().unwrap();
        let requests = requests.lock().unwrap();
        assert_eq!(requests.iter().filter(|r| !r.host.starts_with("db.")).count(), 1, "path style is tried once");
        assert!(requests.last().unwrap().target.starts_with("/lab/base/b.json?"), "{requests:?}");
    }
}

#[test]
fn uploads_have_the_md5_that_object_lock_requires() {
    let (store, requests) = mock_store(|request, _| {
        let sum = base64::engine::general_purpose::STANDARD.encode(Md5::digest(&request.body));
        match request.method.as_str() {
            "PUT" if request.md5.as_ref() != Some(&sum) => error(
                400,
                "InvalidRequest",
                "Content-MD5 HTTP header is required for Put Object requests with Object Lock",
            ),
            "POST" if request.target.contains("uploadId") => respond(200, COMPLETION_RESPONSE),
            _ => default_response(request),
        }
    });
    store.write("base/a.json").unwrap().finish().unwrap();
    upload(&store).unwrap();
    let puts = requests.lock().unwrap().iter().filter(|r| r.is("PUT", "X-Amz-SignedHeaders=content-md5")).count();
    assert_eq!(puts, 3, "an object and two parts");
}

#[test]
fn gcs_listings_are_parsed_and_deleting_a_missing_object_succeeds() {
    for namespace in ["http://doc.s3.amazonaws.com/2006-03-01", "", AMAZON_NAMESPACE] {
        let (store, _) = mock_store(move |request, _| match request.method.as_str() {
            "DELETE" if request.target.contains("bucketless") => error(404, "NoSuchBucket", "no such bucket"),
            "DELETE" => error(404, "NoSuchKey", "The specified key does not exist."),
            _ => respond(200, &listing(namespace, &["lab/base/a.json", "lab/base/b.age"])),
        });
        assert_eq!(store.list("base/").unwrap(), ["base/a.json", "base/b.age"], "{namespace}");
        store.remove("base/a.json").unwrap();
        assert!(store.remove("bucketless").unwrap_err().to_string().contains("NoSuchBucket"));
    }
}

#[test]
fn completion_is_retried_after_an_error_with_status_200() {
    let (store, _) = mock_store(|request, earlier| match request.method.as_str() {
        "POST" if request.target.contains("uploadId") && earlier < 3 => {
            error(200, "InternalError", "We encountered an internal error. Please try again.")
        }
        "POST" if request.target.contains("uploadId") => respond(200, &format!("   \n{COMPLETION_RESPONSE}")),
        _ => default_response(request),
    });
    upload(&store).unwrap();
}

#[test]
fn a_failed_completion_reports_the_error_and_aborts_the_upload() {
    let (mut store, requests) = mock_store(|request, _| match request.method.as_str() {
        "POST" if request.target.contains("uploadId") => error(200, "InternalError", "Try again."),
        _ => default_response(request),
    });
    store.retries.outage_timeout = Duration::from_secs(1);
    assert_eq!(upload(&store).unwrap_err().to_string(), "it answered 200 InternalError: Try again.");
    assert!(requests.lock().unwrap().last().unwrap().is("DELETE", "uploadId=u1"));
}

#[test]
fn an_upload_succeeds_if_only_the_completion_response_was_lost() {
    for is_stored in [true, false] {
        let (store, _) = mock_store(move |request, earlier| match request.method.as_str() {
            "POST" if request.target.contains("uploadId") && earlier == 1 => None,
            "POST" if request.target.contains("uploadId") => {
                error(404, "NoSuchUpload", "The specified upload does not exist.")
            }
            "HEAD" if is_stored => Some((200, "content-length: 17825792\r\n".to_owned(), String::new())),
            "HEAD" => respond(404, ""),
            _ => default_response(request),
        });
        match upload(&store) {
            Ok(()) => assert!(is_stored),
            Err(error) => assert!(!is_stored && error.to_string().contains("NoSuchUpload"), "{error}"),
        }
    }
}

#[test]
fn old_interrupted_uploads_of_this_host_are_aborted() {
    let (store, requests) = mock_store(|request, _| {
        if !request.is("GET", "uploads=") {
            return default_response(request);
        }
        let upload = |key: &str, id: &str, day: u8| {
            format!(
                "<Upload><Key>lab/{key}</Key><UploadId>{id}</UploadId><Initiator><ID>x</ID></Initiator>\
                 <Initiated>2026-11-{day:02}T10:00:00.000Z</Initiated></Upload>"
            )
        };
        let uploads = [upload("mine", "old", 1), upload("mine", "new", 20), upload("theirs", "other", 1)].concat();
        respond(200, &format!("<ListMultipartUploadsResult>{uploads}</ListMultipartUploadsResult>"))
    });
    // 2026-11-20 14:05 UTC.
    store.abort_stale_uploads(&|name| name == "mine", 1_795_183_500).unwrap();
    let requests = requests.lock().unwrap();
    let aborted: Vec<_> = requests.iter().filter(|r| r.method == "DELETE").map(|r| r.target.as_str()).collect();
    assert!(aborted.len() == 1 && aborted[0].contains("uploadId=old"), "{aborted:?}");
}

const RANGE_BYTES: usize = super::download::RANGE_BYTES as usize;

/// Test data. The pattern's length does not divide the range size, so a wrong offset is detected.
fn content(size: usize) -> String {
    "0123456".repeat(size / 7 + 1)[..size].to_owned()
}

fn partial(object: &str, first: usize, last: usize) -> MockResponse {
    Some((206, format!("content-range: bytes {first}-{last}/{}\r\n", object.len()), object[first..=last].to_owned()))
}

fn download(store: &Store) -> std::io::Result<String> {
    std::io::read_to_string(store.read("base/one.age")?)
}

#[test]
fn later_ranges_never_pass_the_end_of_the_object() {
    for size in [0, 5, RANGE_BYTES, RANGE_BYTES + 5] {
        let (store, requests) = mock_store(move |request, _| match request.range {
            Some((first, last)) if last < size => partial(&content(size), first, last),
            // As Alibaba's OSS does.
            Some(_) => respond(200, &content(size)),
            None => default_response(request),
        });
        assert!(download(&store).unwrap() == content(size), "{size}");
        let ranges: Vec<_> = requests.lock().unwrap().iter().filter_map(|request| request.range).collect();
        assert!(ranges[1..].iter().all(|(_, last)| *last < size), "{ranges:?}");
    }
}

#[test]
fn an_interrupted_download_resumes_on_a_store_that_ignores_ranges() {
    let size = RANGE_BYTES + 500;
    let (store, _) = mock_store(move |request, earlier| match earlier {
        0 => default_response(request),
        1 => Some((200, format!("content-length: {size}\r\n"), content(size - 100))),
        _ => respond(200, &content(size)),
    });
    assert!(download(&store).unwrap() == content(size));
}

#[test]
fn a_short_range_is_continued_and_a_wrong_range_is_an_error() {
    for correct in [true, false] {
        let (mut store, _) = mock_store(move |request, _| match request.range {
            Some((first, _)) if correct => partial(&content(30), first, first + 9),
            Some(_) => partial(&content(30), 0, 9),
            None => default_response(request),
        });
        store.retries.outage_timeout = Duration::ZERO;
        assert_eq!(download(&store).ok(), correct.then(|| content(30)));
    }
}

#[test]
fn an_upload_survives_a_restart_of_the_store() {
    let (store, requests) = mock_store(|request, earlier| match (request.method.as_str(), earlier) {
        ("PUT", 1 | 2) => None,
        ("PUT", 3) => error(503, "XMinioServerNotInitialized", ""),
        ("PUT", 4) => error(400, "RequestTimeout", ""),
        ("POST", 1) => respond(200, COMPLETION_RESPONSE),
        _ => default_response(request),
    });
    upload(&store).unwrap();
    assert_eq!(requests.lock().unwrap().iter().filter(|request| request.is("PUT", "partNumber=1")).count(), 1);
}

#[test]
fn throttled_and_truncated_responses_are_retried_but_a_denial_is_not() {
    let (store, requests) = mock_store(|request, earlier| match earlier {
        1 => Some((503, "retry-after: 2\r\n".to_owned(), String::new())),
        2 => Some((200, "content-length: 500\r\n".to_owned(), "<ListBucket".to_owned())),
        4 => error(403, "AccessDenied", ""),
        _ => default_response(request),
    });
    let start = Instant::now();
    assert!(store.list("base/").unwrap().is_empty() && start.elapsed() >= Duration::from_secs(2));
    assert!(store.list("base/").is_err());
    assert_eq!(requests.lock().unwrap().len(), 5);
}
