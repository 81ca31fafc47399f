//! An upgrade between the two newest releases that the tests have.

use super::{CURRENT, PREVIOUS};
use crate::kubernetes::site::{Requests, web_responds};
use crate::kubernetes::{MAX_GAP, NODES};
use crate::support::Demo;

pub(super) fn a_minor_upgrade_serves_requests(demo: &mut Demo) {
    demo.edit(PREVIOUS, CURRENT);
    // Five hosts that unpack images at once would starve the control plane on a small machine.
    assert!([0, 3].contains(&demo.run(&["apply", "--yes", "--only", "containerd"]).code));
    demo.kubectl("node1", "create pdb web --selector=app=web --min-available=1");
    demo.kubectl("node1", "delete --raw /api/v1/namespaces/default/events");
    let address = demo.web_address("node1");
    let (writes, pages) = (Requests::start(demo.api_write()), Requests::start(move || web_responds(address)));
    demo.run_until_healthy(&["apply", "--yes"]);
    let gaps = [writes, pages].map(Requests::longest_gap);
    println!("upgrade: longest gaps between writes and between pages: {gaps:.2?}");
    assert!(gaps.iter().all(|gap| *gap <= MAX_GAP));
    assert_eq!(demo.nodes("node2"), NODES.map(|node| format!("{node} Ready v{CURRENT}")));
    // The short grace period of fast failover must outlast every restart.
    let events = demo.kubectl("node1", "get events --field-selector reason=NodeNotReady,source=node-controller");
    assert!(!events.contains("NodeNotReady"), "{events}");
    demo.kubectl("node1", "delete pdb web");
    demo.assert_plan_is_empty();
}
