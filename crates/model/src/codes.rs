//! The codes of all cluster file problems, with the arguments that their messages may use.
//!
//! A test compares this list with the messages in both languages, so a check cannot be added without its message.

use crate::problem::Code;

macro_rules! codes {
    ($($name:ident = $id:literal [$($arg:literal),*];)*) => {
        $(pub(crate) const $name: Code = Code { id: $id, args: &[$($arg),*] };)*

        pub const CODES: &[Code] = &[$($name),*];
    };
}

codes! {
    // YAML syntax and structure.
    FILE_TOO_LARGE = "file-too-large" ["size", "limit"];
    YAML_EMPTY = "yaml-empty" [];
    YAML_DOCUMENTS = "yaml-documents" [];
    YAML_SYNTAX = "yaml-syntax" ["detail"];
    YAML_TAB = "yaml-tab" [];
    YAML_HYPHEN = "yaml-hyphen" [];
    YAML_BACKSLASH = "yaml-backslash" [];
    YAML_SIGN = "yaml-sign" ["sign"];
    ODD_CHARACTER = "odd-character" ["character", "code", "meant"];
    OTHER_TOOL = "other-tool" ["tool"];
    YAML_LIMIT = "yaml-limit" [];
    YAML_ALIAS = "yaml-alias" [];
    UNKNOWN_KEY = "unknown-key" ["key", "nearest", "expected"];
    KEY_OF_ANOTHER = "key-of-another" ["key"];
    MISPLACED_KEY = "misplaced-key" ["key", "under"];
    MERGE_CONFLICT = "merge-conflict" [];
    UNQUOTED_VARIABLE = "unquoted-variable" [];
    PLACEHOLDER = "placeholder" [];
    DUPLICATE_KEY = "duplicate-key" ["key"];
    MISSING_KEY = "missing-key" ["key"];
    WRONG_TYPE = "wrong-type" ["expected", "meant"];
    ENGINES_EMPTY = "engines-empty" [];

    // The header, names and plain values.
    API_VERSION = "api-version" ["found", "expected"];
    KIND = "kind" ["found", "expected"];
    BAD_NAME = "bad-name" ["what", "name"];
    BAD_DNS_NAME = "bad-dns-name" ["name"];
    BAD_SERVER = "bad-server" ["value"];
    BAD_DATABASE_NAME = "bad-database-name" ["name"];
    BAD_DATABASE_USER = "bad-database-user" ["name"];
    DATABASE_CA_FILE = "database-ca-file" ["mode", "why"];
    RESERVED_DATABASE_NAME = "reserved-database-name" ["name"];
    LOST_CHARACTERS = "lost-characters" ["name"];
    BAD_DOMAIN = "bad-failure-domain" ["name"];
    NOT_DECIMAL = "not-decimal" ["written", "meant"];
    DUPLICATE_NAME = "duplicate-name" ["what", "name", "line"];
    OUT_OF_RANGE = "out-of-range" ["key", "value", "min", "max"];

    // Networks.
    NO_NETWORKS = "no-networks" [];
    BAD_CIDR = "bad-cidr" ["cidr"];
    CIDR_HOST_BITS = "cidr-host-bits" ["cidr", "network"];
    NETWORK_OVERLAP = "network-overlap" ["first", "second"];

    // Hosts.
    NO_HOSTS = "no-hosts" [];
    BAD_ADDRESS = "bad-address" ["address"];
    ADDRESS_OUTSIDE = "address-outside-networks" ["host", "address", "networks"];
    ADDRESS_RESERVED = "address-reserved" ["address", "network"];
    DUPLICATE_ADDRESS = "duplicate-address" ["address", "host", "other"];
    DUPLICATE_EXTERNAL_ADDRESS = "duplicate-external-address" ["address", "host", "other"];
    SERVICE_ADDRESS_TWICE = "service-address-twice" ["host", "network"];
    SERVICE_ADDRESS_IN_CLUSTER_NETWORK = "service-address-in-cluster-network" ["address", "host", "network"];
    PLATFORM_VIP_ON_SERVICE_NETWORK = "platform-vip-on-service-network" ["endpoint", "network"];
    GATEWAY_OUTSIDE_NETWORK = "gateway-outside-network" ["host", "endpoint", "network"];
    NO_ROLES = "no-roles" ["host"];
    UNKNOWN_ROLE = "unknown-role" ["role", "nearest", "expected"];
    DUPLICATE_ROLE = "duplicate-role" ["role", "host"];

    // SSH and secrets.
    BAD_USER = "bad-user" [];
    AUTH_TWICE = "auth-twice" [];
    PASSPHRASE_WITHOUT_KEY = "passphrase-without-key" [];
    KEY_INLINE = "key-inline" [];
    PATH_WINDOWS = "path-windows" [];
    PATH_URL = "path-url" [];
    PATH_HOME = "path-home" [];
    STRAY_END = "stray-end" ["sign"];
    PATH_VARIABLE = "path-variable" [];
    KEY_EMPTY = "key-empty" [];
    PLAIN_PASSWORD = "plain-password" ["key"];
    SECRET_SOURCE = "secret-source" ["found"];
    SECRET_ENV = "secret-env" [];
    SECRET_EMPTY = "secret-empty" ["key"];

    // Quorums and counts.
    ETCD_NONE = "etcd-none" [];
    ETCD_EVEN = "etcd-even" ["members", "need", "survives", "fewer", "more", "more-survives"];
    ETCD_TOO_MANY = "etcd-too-many" ["members"];
    ETCD_VERSION = "etcd-version" ["version"];
    IPV6_MEMBER = "ipv6-member" ["host", "address", "engine"];
    COMPUTE_FEW = "compute-too-few" ["count"];
    COMPUTE_MANY = "compute-too-many" ["count"];

    // The database.
    DATABASE_MODE_NONE = "database-mode-missing" ["empty"];
    DATABASE_MODE_SEVERAL = "database-mode-several" ["modes"];
    SINGLE_COUNT = "single-count" ["count"];
    GALERA_FEW = "galera-too-few" ["count"];
    REPLICATION_COUNT = "replication-count" ["count"];
    REPLICATION_SERVER_IDS = "replication-server-ids" ["host", "other"];
    READ_NEEDS_REPLICATION = "read-needs-replication" ["endpoint"];
    PORT_OF_SERVER = "port-of-server" ["port", "endpoint", "host"];
    REPLICATION_CANDIDATES = "replication-candidates" ["endpoint", "missing"];
    UNKNOWN_CHOICE = "unknown-choice" ["key", "value", "nearest", "expected"];
    UNKNOWN_CHARSET = "unknown-charset" ["charset", "nearest", "expected"];
    BAD_COLLATION = "bad-collation" ["collation", "charset"];
    BAD_ACCOUNT_HOST = "bad-account-host" ["host"];
    BAD_GRANT_OBJECT = "bad-grant-object" ["on"];
    UNKNOWN_SCHEMA = "unknown-schema" ["name", "nearest", "expected"];
    PRIVILEGES_MISSING = "privileges-missing" ["on"];
    UNKNOWN_PRIVILEGE = "unknown-privilege" ["privilege", "nearest", "expected"];
    PRIVILEGE_ADMINISTERS = "privilege-administers" ["privilege"];
    PRIVILEGE_ON_SYSTEM = "privilege-on-system" ["privilege", "on"];
    PRIVILEGE_LEVEL = "privilege-level" ["privilege", "on"];
    ACCOUNTS_EXTERNAL = "accounts-external" [];
    SETTINGS_EXTERNAL = "settings-external" [];
    BAD_SETTING = "bad-setting" ["name"];
    SETTING_RESERVED = "setting-reserved" ["name", "why"];
    SETTING_HAS_KEY = "setting-has-key" ["name", "key"];
    GALERA_EVEN = "galera-even" ["count", "need", "survives", "fewer", "more"];
    ARBITRATOR_HOST = "arbitrator-host" ["name", "nearest", "expected"];
    ARBITRATOR_DATA = "arbitrator-has-data" ["name"];
    ARBITRATOR_ODD = "arbitrator-odd" ["count", "votes", "need", "survives", "without"];

    // Backups.
    BACKUP_TARGET = "backup-target" ["count"];
    BACKUP_SCHEDULE = "backup-schedule" ["schedule"];
    BACKUP_PATH = "backup-path" ["path"];
    BACKUP_HOST = "backup-host" ["name", "nearest", "expected"];
    BACKUP_ENDPOINT = "backup-endpoint" ["endpoint"];
    BACKUP_BUCKET = "backup-bucket" ["bucket"];
    BACKUP_PREFIX = "backup-prefix" ["prefix"];
    BAD_HTTP_PROXY = "bad-http-proxy" ["value"];
    BACKUP_EXTERNAL = "backup-external" [];

    // Shared storage.
    STORAGE_KIND_NONE = "storage-kind-missing" ["empty"];
    STORAGE_KIND_SEVERAL = "storage-kind-several" ["kinds"];
    GLUSTERFS_FEW = "glusterfs-too-few" ["count"];
    GLUSTERFS_REPLICAS = "glusterfs-replicas" ["count", "replicas"];
    ARBITERS_COUNT = "arbiters-count" ["count", "pairs"];
    ARBITER_HOST = "arbiter-host" ["name", "nearest"];
    MOUNT_NOWHERE = "mount-nowhere" [];
    MOUNT_TWICE = "mount-twice" ["host", "other"];
    MOUNT_IN_BRICK = "mount-in-brick" ["path", "directory"];
    MOUNT_IN_SERVER = "mount-in-server" ["path", "directory"];
    FILES_BACKUP_PLACE = "files-backup-place" ["other"];
    BACKUP_UNMOUNTED = "backup-without-mount" ["hosts"];
    SERVICE_UNMOUNTED = "service-without-mount" ["service", "host"];
    NFS_COUNT = "nfs-count" ["count"];

    // The platform and its services.
    UNKNOWN_PLATFORM = "unknown-platform" ["kind", "nearest", "expected"];
    PLATFORM_NO_CONTROL = "platform-without-control" ["kind"];
    PLATFORM_OFFLINE = "platform-offline" ["kind"];
    BOOTSTRAP_PORTS = "bootstrap-ports" [];
    KUBERNETES_KEY = "kubernetes-key" ["key", "kind", "takes"];
    INSTALL_PLATFORM = "install-platform" ["why"];
    INSTALL_VALUE = "install-value" ["key", "value"];
    KUBERNETES_UPSTREAM = "kubernetes-upstream" ["key", "value"];
    KUBERNETES_UPSTREAM_PARTIAL = "kubernetes-upstream-partial" ["missing"];
    KUBERNETES_UPSTREAM_SHARED = "kubernetes-upstream-shared" [];
    KUBERNETES_REGISTRY = "kubernetes-registry" ["registry", "why"];
    KUBERNETES_BENEATH = "kubernetes-beneath" ["kind"];
    KUBERNETES_VALUE = "kubernetes-value" ["key", "value"];
    KUBERNETES_FLAG = "kubernetes-flag" ["key", "flag", "why"];
    KUBELET_UNKNOWN = "kubelet-unknown" ["name", "nearest"];
    KUBELET_RESERVED = "kubelet-reserved" ["name"];
    KUBELET_VALUE = "kubelet-value" ["name", "value", "format"];
    KUBELET_TOO_NEW = "kubelet-too-new" ["name", "since"];
    NODE_LABEL = "node-label" ["label"];
    NODE_TAINT = "node-taint" ["taint"];
    NODE_KEY_RESERVED = "node-key-reserved" ["key"];
    NOT_A_NODE = "not-a-node" ["host"];
    SNAPSHOTS_HOST = "snapshots-host" ["name", "nearest", "expected"];
    SNAPSHOTS_TWICE = "snapshots-twice" [];
    KUBERNETES_LACKS = "kubernetes-lacks" ["why"];
    PLATFORM_PATH = "platform-path" ["key"];
    PLATFORM_VERSION = "platform-version" ["kind", "version", "expected"];
    PLATFORM_DATABASE_ALONE = "platform-database-alone" ["kind", "version"];
    PLATFORM_NO_DATABASE = "platform-without-database" ["kind"];
    PLATFORM_NO_KUBERNETES = "platform-without-kubernetes" [];
    SERVICE_PLACE_NONE = "service-place-missing" ["service"];
    SERVICE_PLACE_SEVERAL = "service-place-several" ["service"];
    NEEDS_WITHOUT_HOSTS = "needs-without-hosts" ["service"];
    UNKNOWN_CAPABILITY = "unknown-capability" ["capability", "nearest", "expected"];
    UNKNOWN_HOST = "unknown-host" ["name", "nearest", "expected"];
    DUPLICATE_SERVICE_HOST = "duplicate-service-host" ["name", "service"];

    // Availability.
    BAD_HOURS = "bad-hours" ["key", "value"];
    REPAIR_TOO_LONG = "repair-too-long" ["mtbf", "mttr"];

    // Endpoints.
    ENDPOINT_KIND_NONE = "endpoint-kind-missing" ["endpoint"];
    ENDPOINT_KIND_SEVERAL = "endpoint-kind-several" ["endpoint", "kinds"];
    ONLY_WITH_VIP = "only-with-vip" ["key", "endpoint"];
    VIP_OUTSIDE = "vip-outside-networks" ["vip", "networks"];
    VIP_NOT_IN_NETWORK = "vip-outside-its-network" ["vip", "network", "cidr"];
    UNKNOWN_NETWORK = "unknown-network" ["name", "nearest", "expected"];
    VIP_IS_HOST = "vip-is-host" ["vip", "host"];
    DUPLICATE_VIP = "duplicate-vip" ["vip", "endpoint", "other"];
    VRID_RANGE = "vrid-range" ["vrid"];
    DUPLICATE_VRID = "duplicate-vrid" ["vrid", "endpoint", "other"];
    VRIDS_EXHAUSTED = "vrids-exhausted" ["endpoint"];
    UNKNOWN_CANDIDATE = "unknown-candidate" ["name", "nearest", "expected"];
    DUPLICATE_CANDIDATE = "duplicate-candidate" ["name", "endpoint"];
    CANDIDATE_ROLE = "candidate-lacks-role" ["host", "endpoint", "roles"];
    CANDIDATE_NETWORK = "candidate-outside-network" ["host", "endpoint", "network"];
    CANDIDATES_MISSING = "candidates-missing" ["endpoint"];
    NO_CANDIDATES = "no-candidates" ["endpoint", "roles"];
    PORTS_MISSING = "ports-missing" ["endpoint"];
    DUPLICATE_PORT = "duplicate-port" ["port", "endpoint"];
    NAMES_NEED_ADDRESS = "names-need-address" ["endpoint"];
    NAME_IS_HOST = "name-is-host" ["name"];
    NAME_IS_LOCAL = "name-is-local" ["name"];
    ENDPOINT_HOST_ROLE = "endpoint-host-lacks-role" ["host", "endpoint", "roles"];
    ENDPOINT_HOST_DATABASE = "endpoint-host-is-one-of-several" ["host", "endpoint"];
    UNKNOWN_THROUGH = "unknown-through" ["through", "nearest", "expected"];
    THROUGH_NOT_HERE = "through-not-here" ["through", "endpoint"];
    OWNER_NOT_HERE = "owner-not-here" ["endpoint", "why"];
    KEY_NEEDS = "key-needs" ["key", "needed"];
    ONE_OF = "one-of" ["key", "keys"];
    BAD_VALUE = "bad-value" ["what", "value"];
    UNKNOWN_VARIABLE = "unknown-variable" ["name", "nearest"];
    COMPOSE_KEY = "compose-key" ["key", "advice"];
    COMPOSE_VALUE = "compose-value" ["what"];
    PORT_MAPPING = "port-mapping" ["outer", "inner"];
    UNKNOWN_TIME_ZONE = "unknown-time-zone" ["zone", "nearest"];
    SECRET_IN_ARGUMENTS = "secret-in-arguments" [];
    NOT_ONCE = "not-once" ["service", "why"];
    SERVICE_VIP_TAKEN = "service-vip-taken" ["vip", "other"];
    SERVICE_VIP_ELSEWHERE = "service-vip-elsewhere" ["vip", "host"];
    EXPORT_CLIENT = "export-client" ["value", "nearest"];
    EXPORT_NO_CLIENTS = "export-no-clients" [];
    NOT_BESIDE = "not-beside" ["service", "why"];
    UNKNOWN_ENDPOINT = "unknown-endpoint" ["name", "nearest", "expected"];
    NO_GATEWAY = "no-gateway" ["endpoint", "why"];
    ROUTE_PORT = "route-port" ["endpoint", "free"];
    DUPLICATE_ROUTE = "duplicate-route" ["service", "other"];
    TLS_PORT = "tls-port" ["port"];
    TIME_SERVER = "time-server" ["server"];
    TIME_SERVER_INSIDE = "time-server-inside" ["server"];
    BOOTSTRAP_HOSTS = "bootstrap-hosts" ["count"];
    BOOTSTRAP_ENDPOINT = "bootstrap-endpoint" ["why"];
    BOOTSTRAP_BESIDE_DCE = "bootstrap-beside-dce" [];
    BOOTSTRAP_SIGNER = "bootstrap-signer" [];
    BOOTSTRAP_MIRROR = "bootstrap-mirror" ["value"];
    BOOTSTRAP_DNS_SERVER = "bootstrap-dns-server" ["key"];
    CONSOLE_ENDPOINT_UNKNOWN = "console-endpoint-unknown" ["name", "nearest"];
    CONSOLE_NEEDS_VIP = "console-needs-vip" ["endpoint"];
    CONSOLE_CANDIDATES = "console-candidates" ["endpoint", "hosts"];
    CONSOLE_PORT = "console-port" ["port", "endpoint"];
    NOTIFY_NOBODY = "notify-nobody" [];
    BAD_MAILBOX = "bad-mailbox" ["address"];
    MAIL_PASSWORD_IN_CLEAR = "mail-password-in-clear" [];
    ETCD_PORT_TWICE = "etcd-port-twice" ["port"];
    ETCD_NEEDED = "etcd-needed" ["why"];
    ENDPOINT_NO_DATABASE = "endpoint-without-database" [];
    ENDPOINT_EXTERNAL_DATABASE = "endpoint-external-database" ["host"];
}
