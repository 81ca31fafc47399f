//! The web console without hosts, through its HTTP API.
