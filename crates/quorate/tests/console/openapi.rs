//! The front end's types are generated from a copy of the OpenAPI document.

use serde_json::Value;

use crate::support::Console;

#[test]
fn the_front_ends_openapi_json_is_up_to_date() {
    let copy = std::fs::read_to_string(concat!(env!("CARGO_MANIFEST_DIR"), "/../../web/openapi.json")).unwrap();
    let served = Console::start().get("/api/openapi.json").expect(200);
    assert!(served == serde_json::from_str::<Value>(&copy).unwrap(), "run: scripts/web build BINARY");
}
