//! etcd's JSON replies. They omit zero and empty fields, and encode 64-bit numbers as strings.

use std::fmt::Display;
use std::str::FromStr;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use serde::{Deserialize, Deserializer, de};
use wire::facts::EtcdMember;

#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize)]
pub(super) struct Header {
    #[serde(default)]
    pub cluster_id: String,
    #[serde(default)]
    pub member_id: String,
    #[serde(default, deserialize_with = "number")]
    pub revision: u64,
    #[serde(default)]
    pub raft_term: String,
}

/// A member's status, as it reports it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Status {
    #[serde(default)]
    header: Header,
    #[serde(default)]
    pub version: String,
    /// Empty or 0 if there is no leader.
    #[serde(default)]
    pub leader: String,
    #[serde(default)]
    pub raft_index: String,
    /// Bytes of the database without its free pages.
    #[serde(default, deserialize_with = "number")]
    pub db_size_in_use: u64,
    #[serde(default)]
    errors: Vec<String>,
}

impl Status {
    /// The ID of the member that answered.
    pub fn member_id(&self) -> &str {
        &self.header.member_id
    }

    /// The latest revision that the member has applied.
    pub fn revision(&self) -> u64 {
        self.header.revision
    }

    pub fn raft_term(&self) -> &str {
        &self.header.raft_term
    }

    pub fn has_corrupt_alarm(&self) -> bool {
        self.errors.iter().any(|error| error.contains("alarm:CORRUPT"))
    }

    pub fn leaderless(&self) -> bool {
        matches!(self.leader.as_str(), "" | "0")
    }
}

/// The result of a range read, at one revision.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Range {
    /// The cluster ID, which is assigned at bootstrap or restore.
    pub cluster: String,
    /// etcd's revision as of the read.
    pub revision: u64,
    pub entries: Vec<Entry>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize)]
pub struct Entry {
    #[serde(deserialize_with = "text")]
    pub key: String,
    #[serde(default, deserialize_with = "bytes")]
    pub value: Vec<u8>,
    #[serde(default, deserialize_with = "number")]
    pub create_revision: u64,
    #[serde(default, deserialize_with = "number")]
    pub mod_revision: u64,
}

#[derive(Debug, Deserialize)]
pub(super) struct RangeReply {
    #[serde(default)]
    pub header: Header,
    #[serde(default)]
    pub kvs: Vec<Entry>,
}

#[derive(Debug, Deserialize)]
pub(super) struct TxnReply {
    #[serde(default)]
    pub header: Header,
    #[serde(default)]
    pub succeeded: bool,
}

#[derive(Debug, Deserialize)]
pub(super) struct GrantReply {
    #[serde(rename = "ID", deserialize_with = "number")]
    pub id: u64,
}

/// The first object in the stream that answers a keep-alive.
#[derive(Debug, Deserialize)]
pub(super) struct KeepAliveReply {
    #[serde(default)]
    pub result: LeaseTtl,
}

#[derive(Debug, Default, Deserialize)]
pub(super) struct LeaseTtl {
    #[serde(rename = "TTL", default, deserialize_with = "number")]
    pub ttl: u64,
}

#[derive(Debug, Deserialize)]
pub(super) struct Members {
    #[serde(default)]
    members: Vec<Member>,
}

#[derive(Debug, Deserialize)]
struct Member {
    #[serde(rename = "ID", default)]
    id: String,
    /// Missing for a member that never started.
    #[serde(default)]
    name: String,
    #[serde(rename = "peerURLs", default)]
    peer_urls: Vec<String>,
    #[serde(rename = "clientURLs", default)]
    client_urls: Vec<String>,
    #[serde(rename = "isLearner", default)]
    learner: bool,
}

impl From<Members> for Vec<EtcdMember> {
    fn from(members: Members) -> Self {
        let convert = |m: Member| EtcdMember {
            id: m.id,
            name: m.name,
            peer_urls: m.peer_urls,
            client_urls: m.client_urls,
            learner: m.learner,
        };
        members.members.into_iter().map(convert).collect()
    }
}

/// An error reply, to a unary request or within a stream.
#[derive(Debug, Default, Deserialize)]
pub(super) struct ErrorReply {
    #[serde(default, alias = "grpc_code")]
    pub code: u64,
    #[serde(default)]
    pub message: String,
}

fn number<'de, D: Deserializer<'de>>(deserializer: D) -> Result<u64, D::Error> {
    parse(&String::deserialize(deserializer)?)
}

fn parse<T: FromStr<Err: Display>, E: de::Error>(text: &str) -> Result<T, E> {
    text.parse().map_err(E::custom)
}

fn bytes<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Vec<u8>, D::Error> {
    STANDARD.decode(String::deserialize(deserializer)?).map_err(de::Error::custom)
}

fn text<'de, D: Deserializer<'de>>(deserializer: D) -> Result<String, D::Error> {
    String::from_utf8(bytes(deserializer)?).map_err(de::Error::custom)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn status_and_member_replies_are_parsed() {
        let status: Status = serde_json::from_str(
            r#"{"header":{"cluster_id":"1","member_id":"2","revision":"3","raft_term":"4"},"version":"3.4.23","dbSize":"20480","leader":"2","raftIndex":"9","raftTerm":"4"}"#,
        )
        .unwrap();
        assert_eq!((status.leader.as_str(), status.raft_index.as_str(), status.raft_term()), ("2", "9", "4"));
        assert!(!status.has_corrupt_alarm());
        let alarmed: Status =
            serde_json::from_str(r#"{"errors":["memberID:1 alarm:CORRUPT "],"dbSizeInUse":"16384"}"#).unwrap();
        assert_eq!((alarmed.has_corrupt_alarm(), alarmed.db_size_in_use), (true, 16384));
        let list: Members =
            serde_json::from_str(r#"{"header":{},"members":[{"ID":"7","peerURLs":["https://10.0.0.1:2380"]}]}"#)
                .unwrap();
        assert_eq!(Vec::from(list)[0].name, "");
    }

    #[test]
    fn omitted_fields_default_to_zero() {
        let ranged: RangeReply = serde_json::from_str(
            r#"{"header":{"revision":"12"},"kvs":[{"key":"Zm9v","create_revision":"3","mod_revision":"5","version":"2","value":"YmFy"},{"key":"Zm9w","create_revision":"4","mod_revision":"4"}],"count":"2"}"#,
        )
        .unwrap();
        assert_eq!(ranged.header.revision, 12);
        assert_eq!((ranged.kvs[0].key.as_str(), ranged.kvs[0].mod_revision), ("foo", 5));
        assert_eq!((ranged.kvs[0].value.as_slice(), ranged.kvs[1].value.as_slice()), (&b"bar"[..], &b""[..]));
        let none: RangeReply = serde_json::from_str(r#"{"header":{"revision":"12"}}"#).unwrap();
        assert!(none.kvs.is_empty());
        let swapped: TxnReply = serde_json::from_str(r#"{"header":{"revision":"12"},"responses":[]}"#).unwrap();
        assert!(!swapped.succeeded);
        let gone: KeepAliveReply = serde_json::from_str(r#"{"result":{"header":{},"ID":"7587"}}"#).unwrap();
        assert_eq!(gone.result.ttl, 0);
    }
}
