//! Examples shown below the help of the main commands. Translations are in the catalogue as `help-COMMAND-after`.

pub const INIT: &str = "Examples:
  # Create a file for three hosts
  quorate init --preset three-node -o cluster.yaml";

pub const CHECK: &str = "Examples:
  # Validate the file and run preflight checks
  quorate check --hosts";

pub const SURVIVE: &str = "Examples:
  # Show the failure tolerance while node1 is down
  quorate survive --without node1";

pub const PLAN: &str = "Examples:
  # Review every change and save the plan
  quorate plan --details -o plan.json";

pub const APPLY: &str = "Examples:
  # Show the plan, confirm it and deploy
  quorate apply
  # Apply a saved plan without prompting
  quorate apply --plan plan.json --yes
  # Install in an air-gapped site
  quorate apply --from bundle.tar";

pub const NODE: &str = "Examples:
  # Add a compute host
  quorate node add node4=10.88.0.14 --roles compute
  # Replace a dead host
  quorate node replace --lost node2 node4=10.88.0.14";

pub const UPGRADE: &str = "Examples:
  # Upgrade the engines and reboot where needed
  quorate upgrade --reboot";

pub const MAINTENANCE: &str = "Examples:
  # Prepare node1 for shutdown
  quorate maintenance enter node1
  # Return it to service
  quorate maintenance exit node1";

pub const SERVICE: &str = "Examples:
  # Show every instance
  quorate service list
  # Restart a service, one instance at a time
  quorate service restart web";

pub const STATUS: &str = "Examples:
  # Follow a failover
  quorate status --watch";

pub const HISTORY: &str = "Examples:
  # What happened last night
  quorate history --since yesterday
  # Downtime of the last 90 days, compared with the prediction
  quorate history --availability --since 90d";

pub const DRILL: &str = "Examples:
  # Test one fault and write a report
  quorate drill --fault 'stop etcd node1' --html drill.html";

pub const EXEC: &str = "Examples:
  # Open a database shell
  quorate exec node1 mariadb
  # List the etcd members
  quorate exec node1 etcdctl member list";

pub const DB: &str = "Examples:
  # Make node2 the primary
  quorate db switchover --to node2
  # Find out when a table was dropped
  quorate db search --table shop.orders";

pub const SECRET: &str = "Examples:
  # Rotate the certificate authorities
  quorate secret rotate --authorities";
