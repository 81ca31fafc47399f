# What can be wrong with a cluster file. Each message says what was found, `.reason` why it is refused,
# `.hint` what to write instead. The codes and their arguments are listed in crates/model/src/codes.rs.

## The text of the file

problem-file-too-large = The file is { $size } bytes; the limit is { $limit }.
    .reason = Cluster files are small: a hundred hosts need about 20 KiB.
    .hint = Check that this is the cluster file.

problem-yaml-empty = The file contains no configuration.
    .reason = It is empty, holds only comments, or ends in the middle of a value.
    .hint = Start from an example: quorate init --preset three-node

problem-yaml-documents = The file contains more than one YAML document.
    .reason = A cluster file describes exactly one cluster.
    .hint = Move the second document, starting at `---`, to a separate file.

problem-yaml-syntax = { $detail ->
        [bracket-open] A bracket or brace is opened but not closed.
        [bracket-close] Unmatched closing bracket or brace.
        [comma] A comma or closing bracket is missing.
        [quote-open] A quotation mark is opened but not closed.
        [quote-behind] Unexpected text after the closing quotation mark.
        [escape] Invalid escape sequence in a double-quoted string.
        [colon] A key must be followed by a colon and a space.
        [colon-inside] A value contains a colon with a space after it, or this line is indented too far.
        [indent] The indentation of this line does not match the lines that it belongs to.
        [tab] There is a tab where YAML allows only spaces.
        [hyphen] A hyphen begins a list entry where none is allowed.
        [sign] A value begins with a character that YAML reserves.
        [tag] A word that begins with ! is a tag in YAML, but this tag does not exist.
       *[other] This is not valid YAML.
    }
    .reason = The file cannot be read beyond this point.
    .hint = { $detail ->
        [bracket-open] Close it, or put the text in quotes if the bracket belongs to it.
        [bracket-close] Delete it, or correct the opening bracket.
        [comma] Put a comma between the entries, and close each bracket; check the line above too.
        [quote-open] Close it on the same line; in single quotes write a quotation mark twice ('').
        [quote-behind] Put the whole value in quotes, or delete what follows.
        [escape] Use single quotes, where a backslash is literal.
        [colon] Use `key: value`; check the line above too.
        [colon-inside] Put the value in single quotes, or align the line with the keys of the same level.
        [indent] Align it with the keys, or the hyphens, of the same level.
        [tab] Replace it with spaces.
        [hyphen] In brackets write entries without hyphens, such as [one, two].
        [sign] Put the value in single quotes.
        [tag] Put the value in single quotes.
       *[other] Look for a missing bracket, quote, colon or space, or a tab, here or on the line above.
    }

problem-yaml-limit = The file exceeds the limit on aliases or nesting.
    .reason = Recursive alias (*name) expansion or very deep nesting could exhaust memory.
    .hint = Replace the aliases with literal values.

problem-yaml-alias = This alias refers to an undefined anchor.
    .reason = An alias *name repeats a value that was marked &name earlier in the file.
    .hint = Mark the value with &name above this line, or quote the text if it really begins with an asterisk.

problem-unknown-key = Unknown key `{ $key }`.
    .reason = Unknown keys are rejected so that a typo cannot silently disable a setting.
    .hint = { $nearest ->
        [empty] This takes no keys: leave its braces empty.
        [none] Expected one of: { $expected }.
       *[other] Did you mean `{ $nearest }`? Expected one of: { $expected }.
    }

problem-duplicate-key = Duplicate key `{ $key }`.
    .reason = Only one of the two values could apply.
    .hint = Remove one, or merge them.

problem-missing-key = Missing required key `{ $key }`.
    .reason = This key has no default.
    .hint = Add `{ $key }:` here; `quorate schema` describes every key, and `quorate init` writes an example.

problem-engines-empty = The list of engine images is empty.
    .reason = It needs one image for each architecture of the hosts.
    .hint = List the files that `quorate engines build` created, or omit `engines`.

problem-wrong-type = { $expected ->
        [mapping] Expected a mapping of keys to values.
        [list] Expected a list.
        [text] Expected a string.
        [number] Expected a whole number.
        [boolean] Expected true or false.
       *[other] This value has the wrong type.
    }
    .reason = The value is missing or has a different type.
    .hint = { $expected ->
        [mapping] { $meant ->
            [mirrors] Map each registry to its mirror: {"{ docker.io: 'https://mirror.example.com' }"}.
            [flags] Map each flag, without its dashes, to its value: {"{ audit-log-maxage: 30 }"}.
            [labels] Map each label to its value: {"{ disk: ssd }"}.
            [audit] To turn the audit log off, write {"audit: { enabled: false }"}.
            [install] To install the platform with its defaults, write {"install: {}"}. Otherwise remove the key.
           *[other] Use {"{ key: value }"}, or the keys indented on the lines below.
        }
        [list] { $meant ->
            [none] Use [one, two], or one entry per line, each after a hyphen.
           *[other] Use { $meant }: a list is written in brackets, even if it has a single entry.
        }
        [text] { $meant ->
            [assignment] Write `- NAME=value` in a list, or `NAME: value` without the hyphen. Quote an entry that contains a colon followed by a space.
            [taints] Write each taint as a string, such as 'dedicated=build:NoSchedule'.
           *[other] Use one value; quote it if it contains a comma, : or #, or begins with a special character: 'a,b'.
        }
        [number] { $meant ->
            [none] Use digits only, without unit or quotes.
           *[other] Use { $meant }: leading zeros are not allowed.
        }
       *[other] Compare with the examples that `quorate init` writes.
    }

## Header, names and plain values

problem-api-version = Unsupported apiVersion `{ $found }`.
    .reason = This release reads { $expected }; keys may have different meanings in other versions.
    .hint = Use apiVersion: { $expected }, or use the release of Quorate that the file was written for.

problem-kind = The file describes a `{ $found }`, not a cluster.
    .reason = Quorate reads files of kind { $expected }.
    .hint = Use kind: { $expected }, or check that this is the right file.

problem-bad-name = `{ $name }` is not a valid name for { $what ->
        [cluster] a cluster
        [network] a network
        [host] a host
        [service] a service
       *[endpoint] an endpoint
    }.
    .reason = Names become host names, certificate names and file names, so they must be DNS labels.
    .hint = Use 1 to 63 lower-case letters, digits and hyphens, with no hyphen at either end.

problem-bad-dns-name = `{ $name }` is not a DNS name.
    .reason = Hosts and clients must be able to resolve it.
    .hint = Use lower-case labels separated by dots, such as platform.example.com, not an IP address.

problem-bad-server = `{ $value }` is neither a DNS name nor an IP address.
    .reason = Quorate or its hosts connect to it.
    .hint = Use a name such as server.example.com or an address such as 192.0.2.10: in lower case, without scheme, port, brackets or a final dot.

problem-bad-database-name = Invalid database name `{ $name }`.
    .reason = MariaDB does not accept it, or it contains invisible characters.
    .hint = Use up to 64 characters (51, if they are Chinese), without control characters, emoji, or a space at the end.

problem-database-ca-file = { $why ->
        [missing] `tls: { $mode }` needs `caFile`.
       *[unused] `caFile` cannot be used with `tls: { $mode }`.
    }
    .reason = The modes `verifyCa` and `verifyIdentity` trust only the CA in `caFile`. The other modes do not verify the server's certificate.
    .hint = { $why ->
        [missing] Set `caFile` to a PEM file with the certificate of the server's CA, such as a copy of MySQL's ca.pem.
       *[unused] Set `tls: verifyCa` or `tls: verifyIdentity`, or remove `caFile`.
    }

problem-bad-database-user = Invalid database user name `{ $name }`.
    .reason = MariaDB does not accept it, or it contains invisible characters.
    .hint = Use up to 80 characters (51, if they are Chinese), without control characters, emoji, or a space at the end.

problem-reserved-database-name = `{ $name }` is reserved by the database server.
    .reason = An application that owned it could change other applications' accounts.
    .hint = Choose another name for the schema or its user.

problem-bad-failure-domain = Invalid failure domain `{ $name }`.
    .reason = Failure domain types and names are compared and displayed as written.
    .hint = Use 1 to 63 characters without surrounding spaces, such as rack: a.

problem-duplicate-name = The name `{ $name }` is already used by { $what ->
        [network] another network
        [host] another host
        [endpoint] another endpoint
        [schema] another schema
        [service] another service
        [secret] another secret
        [databaseUser] another account or the owner of another schema
       *[dnsName] another endpoint
    }, on line { $line }.
    .reason = References to this name would be ambiguous.
    .hint = Rename one of them, or remove the one that was copied by mistake.

problem-out-of-range = { $key } is { $value }; it must be between { $min } and { $max }.
    .reason = The value is out of range.
    .hint = Choose a value from { $min } to { $max }, or omit { $key } to use the default.

## Networks

problem-no-networks = No networks are defined.
    .reason = Hosts and virtual IPs need a network that contains their addresses.
    .hint = Add one, such as {"{ name: lan, cidr: 10.88.0.0/24 }"}.

problem-bad-cidr = `{ $cidr }` is not a valid CIDR range.
    .reason = The range determines which hosts can hold a virtual IP.
    .hint = Use the network's address and the prefix length, such as 10.88.0.0/24.

problem-cidr-host-bits = `{ $cidr }` is the address of a host, not of a network.
    .reason = Host bits are set, so either the address or the prefix length is wrong.
    .hint = Use { $network }, or correct the prefix length.

problem-network-overlap = The network { $second } overlaps { $first }.
    .reason = An address in both would belong to two networks.
    .hint = Correct one of the ranges, or use one network that covers both.

## Hosts

problem-no-hosts = No hosts are defined.
    .reason = A cluster needs at least one.
    .hint = Add one, such as {"{ name: node1, address: 10.88.0.11, roles: [control, gateway, database] }"}.

problem-bad-address = `{ $address }` is not a valid host IP address.
    .reason = Hostnames are not allowed, because quorum must not depend on DNS. Loopback, multicast and unspecified addresses do not identify a host.
    .hint = Use an address such as 10.88.0.11, without prefix length or port.

problem-address-outside-networks = The address { $address } of { $host } is outside the defined networks ({ $networks }).
    .reason = A host's network determines which virtual IPs it can hold.
    .hint = Fix the address, or add its network under spec.networks. For an address used only by the operator, set externalAddress.

problem-address-reserved = { $address } is the network or broadcast address of { $network }.
    .reason = It cannot be assigned to a host.
    .hint = Choose an address between the first and the last of the network.

problem-service-address-twice = { $host } has two service addresses in the network { $network }.
    .reason = One address identifies the interface that carries the virtual IPs of a network.
    .hint = Keep one of them. Define virtual IPs under spec.endpoints.

problem-service-address-in-cluster-network = The service address { $address } of { $host } is in { $network }, which carries cluster traffic.
    .reason = A network contains either the hosts' `address` or their service addresses, because the firewall rules differ.
    .hint = If the marked `address` is wrong, correct it. Otherwise remove the service address: a host needs no service address to hold a virtual IP in the network of its `address`.

problem-platform-vip-on-service-network = The platform cannot manage the virtual IP of `{ $endpoint }` on the service network { $network }.
    .reason = Its installer puts the address on the interface that has the host's `address`.
    .hint = Choose an address in the hosts' own network, or replace `by: platform` with `portsBy: platform`.

problem-gateway-outside-network = The gateway { $host } has no address in { $network }, the network of the LVS endpoint `{ $endpoint }`.
    .reason = Directors forward packets to the gateways within one segment, and the gateways reply to clients directly.
    .hint = Add the host's address in { $network } to its serviceAddresses.

problem-duplicate-address = { $host } and { $other } have the same address { $address }.
    .reason = The addresses would conflict, and one machine would count twice towards quorum.
    .hint = Correct the address of one of the two hosts.

problem-duplicate-external-address = { $host } and { $other } have the same external address and SSH port ({ $address }).
    .reason = Both names would refer to the same machine, which would be deployed twice.
    .hint = Correct one of the addresses; behind one router, give each host its own ssh.port.

problem-no-roles = { $host } has no role.
    .reason = Nothing would be deployed on it.
    .hint = Give it at least one role, such as [compute], or remove the host.

problem-unknown-role = Unknown role `{ $role }`.
    .reason = Roles decide what a host runs.
    .hint = { $nearest ->
        [none] Roles: { $expected }.
       *[other] Did you mean `{ $nearest }`? Roles: { $expected }.
    }

problem-duplicate-role = { $host } has the role { $role } twice.
    .reason = One entry may be a typo for another role.
    .hint = Remove it, or correct it.

## Logging in, and secrets

problem-bad-user = Invalid login user name.
    .reason = It is empty, starts with a hyphen, or contains a space or a character such as :, /, @ or #. Variables are not expanded.
    .hint = Use only the user name, such as root or admin; the address is set separately.

problem-auth-twice = Both keyFile and passwordFrom are given.
    .reason = Only one authentication method can be used.
    .hint = Keep one of them. The password for sudo goes under sudo: {"{ passwordFrom: … }"}.

problem-passphrase-without-key = Both passphraseFrom and passwordFrom are given.
    .reason = A passphrase decrypts a key, but this login uses a password.
    .hint = Set keyFile and remove passwordFrom, or remove passphraseFrom.

problem-key-inline = Expected the path of a key file, but found the key itself.
    .reason = The cluster file is stored on the hosts and in version control, so it must not contain private keys. A public key cannot be used to log in.
    .hint = Use the path of the private key, such as keyFile: ~/.ssh/id_ed25519. Replace a private key that was already committed or sent.

problem-key-empty = keyFile is empty.
    .reason = There is no key to log in with.
    .hint = Use the path of the private key, or omit keyFile for ~/.ssh/id_ed25519.

problem-plain-password = Plain-text passwords are not allowed in the cluster file (`{ $key }`).
    .reason = The file is kept on the hosts, shown in plans and put under version control, which would expose the password.
    .hint = Use { $key ->
            [passphrase] passphraseFrom
            [passphraseFrom] passphraseFrom
           *[other] passwordFrom
        }: {"{ env: NAME }"}, {"{ file: PATH }"} or {"{ prompt: TEXT }"}. The password of a schema is generated if omitted. Change a password that was already committed or sent.

problem-secret-source = A secret needs exactly one source, but { $found ->
        [none] none is given
       *[other] several are given ({ $found })
    }.
    .reason = The source must be unambiguous.
    .hint = Use one of {"{ env: NAME }"}, {"{ file: PATH }"} and {"{ prompt: TEXT }"}.

problem-secret-env = This is not the name of an environment variable.
    .reason = A name has only letters, digits and underscores; perhaps the password itself was written here.
    .hint = Use the variable's name, such as {"{ env: SSH_PASSWORD }"}, and set the variable in your shell.

problem-secret-empty = The value of `{ $key }` is empty.
    .reason = The secret has no source.
    .hint = Set a variable name, a file path or a prompt text.

## Quorums and counts

problem-etcd-none = No host is a member of etcd.
    .reason = The cluster needs etcd for coordination. It runs on the hosts with the etcd role, or on the control hosts if there are none.
    .hint = Give one, three or five hosts the control role.

problem-etcd-even = { $members } etcd members tolerate no more failures than { $fewer }.
    .reason = Quorum is { $need } of { $members }, so the failure tolerance is { $survives }, the same as with { $fewer }.
    .hint = Remove the control or etcd role from one host to leave { $fewer }, or add one: { $more } members have a failure tolerance of { $more-survives }.

problem-etcd-too-many = etcd would have { $members } members; at most 9 are useful.
    .reason = Every write waits for a majority of the members, so more members make it slower, not safer.
    .hint = Give the etcd role to three or five hosts; the other control hosts then use those.

problem-etcd-version = etcd `{ $version }` is not supported here.
    .reason = Debian 12 ships etcd 3.4; other versions must be supplied separately.
    .hint = Use "3.4", or omit the version.

problem-ipv6-member = { $engine } cannot use the IPv6 address { $address } of { $host }.
    .reason = Quorate configures etcd and Galera peers with IPv4 addresses only.
    .hint = Give these hosts IPv4 addresses. Virtual IPs, and hosts without etcd or Galera, can use IPv6.

problem-compute-too-few = There is { $count } compute host; a highly available cluster needs at least 2.
    .reason = With three or more etcd members, workloads are expected to survive a host failure, which requires a second compute host.
    .hint = Assign the compute role to a second host, or use a single control host, which tolerates no failures.

problem-compute-too-many = There are { $count } compute hosts; Rainbond 5.1 supports at most 100.
    .reason = Its installation guide sets this limit for a highly available cluster.
    .hint = Split the hosts over two clusters, or use a later version of Rainbond.

## The database

problem-database-mode-missing = The database mode is missing.
    .reason = The mode determines the components to deploy and their failure tolerance.
    .hint = { $empty ->
        [none] Use one of galera: {"{}"}, replication: {"{}"}, single: {"{}"} and external: {"{ host: …, user: … }"}.
       *[other] `{ $empty }` has no value and counts as missing. Use { $empty }: {"{}"}
    }

problem-database-mode-several = Multiple database modes are set: { $modes }.
    .reason = The platform uses one database.
    .hint = Keep one of them.

problem-replication-count = Replication needs two or three hosts with the database role; there are { $count }.
    .reason = The primary needs one synchronous replica, and a third host is the standby for that replica. Additional hosts would only be asynchronous replicas.
    .hint = Give two or three hosts the database role, or use single: {"{}"} for one.

problem-replication-server-ids = { $host } and { $other } would have the same server ID: the last 32 bits of their addresses are the same.
    .reason = Servers with the same ID skip each other's writes during replication.
    .hint = Give one of them another address.

problem-replication-candidates = The candidates of endpoint { $endpoint } omit { $missing }.
    .reason = The virtual IP follows the primary, and any database host can become the primary.
    .hint = Omit candidates, or list every database host.

problem-read-needs-replication = `{ $endpoint }` requires read replicas, but the database has none.
    .reason = Quorate only tracks replica lag with database: {"{ replication: {} }"}.
    .hint = Remove the endpoint, or give it an external address or a DNS name that is managed externally.

problem-port-of-server = `{ $endpoint }` cannot use port { $port } on { $host }: the database server uses it.
    .reason = A replicated database server listens on all addresses, so HAProxy on the same host needs another port.
    .hint = Set another port, such as ports: [3308], or put the endpoint on balancer hosts without the database role.

problem-unknown-choice = { $key } cannot be { $value }.
    .reason = Expected one of: { $expected }.
    .hint = { $nearest ->
        [none] Use one of them.
       *[other] Did you mean { $nearest }?
    }

problem-single-count = A single database needs exactly one host with the database role; there are { $count }.
    .reason = This mode runs exactly one database server.
    .hint = Give exactly one host the database role, or use galera: {"{}"} for three or more.

problem-galera-too-few = Galera needs at least 2 hosts with the database role and an arbitrator, or 3; there are { $count }.
    .reason = Writes require quorum, and with fewer than three votes any failure loses quorum.
    .hint = Give three hosts the database role, or two with galera: {"{ arbitrator: HOST }"}, or use single: {"{}"} for one.

problem-unknown-charset = Unknown character set `{ $charset }`.
    .reason = Servers would refuse to create the schema, or create it with another one.
    .hint = { $nearest ->
        [none] Character sets: { $expected }.
       *[other] Did you mean `{ $nearest }`? Character sets: { $expected }.
    }

problem-bad-collation = `{ $collation }` is not a collation of { $charset }.
    .reason = A collation's name starts with the name of its character set.
    .hint = Use one that starts with { $charset }_, or omit it to use the server default.

problem-bad-account-host = Invalid account host pattern `{ $host }`.
    .reason = The server matches it against the client's address or hostname.
    .hint = Use "%" for anywhere, an address, a name, a pattern such as "10.88.0.%", or a network of IPv4 such as 10.88.0.0/24.

problem-bad-grant-object = Invalid grant target `{ $on }`.
    .reason = Privileges are granted on all tables of a schema, on one table, or on the server.
    .hint = Use schema.*, schema.table or "*.*".

problem-unknown-schema = Schema `{ $name }` is not defined in this file.
    .reason = The privileges would have no effect, and a typing error would go unnoticed.
    .hint = { $nearest ->
        [none] Add it under schemas. Schemas: { $expected }.
       *[other] Did you mean `{ $nearest }`? Schemas: { $expected }.
    }

problem-privileges-missing = No privileges are given on { $on }.
    .reason = A grant without privileges grants nothing.
    .hint = List them, such as [SELECT], or remove the grant.

problem-unknown-privilege = Unknown privilege `{ $privilege }`.
    .reason = The server would reject the grant.
    .hint = { $nearest ->
        [none] Privileges: { $expected }.
       *[other] Did you mean `{ $nearest }`? Privileges: { $expected }.
    }

problem-privilege-administers = Application accounts cannot have the global { $privilege } privilege.
    .reason = This administrative privilege would let an application write to a read-only replica and make it diverge, modify other accounts, or read the server's keys.
    .hint = Grant what is needed on the application's own schemas, such as privileges: [ALL], on: schema.*.

problem-privilege-on-system = { $privilege } on { $on } would allow changes to system tables.
    .reason = Write access to those tables allows privilege escalation.
    .hint = Grant at most SELECT, which is enough for monitoring.

problem-privilege-level = { $privilege } cannot be granted on { $on }.
    .reason = Global privileges are granted on *.*, but write privileges are not, because that includes the system tables. Other privileges are granted on schemas or, where applicable, on tables.
    .hint = Grant it on another object: "*.*" for the server, schema.* for a schema, schema.table for a table.

problem-accounts-external = Quorate does not create accounts in an externally managed database.
    .reason = Its administrator decides who may log in, and from where.
    .hint = Remove accounts, and have its administrator create them.

problem-settings-external = Settings are given for an externally managed database.
    .reason = Quorate cannot change its server's configuration.
    .hint = Remove `settings`, and ask the database administrator to apply them.

problem-bad-setting = Invalid database setting `{ $name }`.
    .reason = Names may contain letters, digits and underscores. Values must be one line without #, quotes or backslashes.
    .hint = Use the name and value from the MariaDB documentation, such as slow_query_log: ON

problem-setting-reserved = The setting `{ $name }` is managed by Quorate.
    .reason = { $why ->
        [durable] With another value, acknowledged writes could be lost, or all writes rejected.
        [copies] The other database hosts and the backups depend on its value.
       *[reached] Agents, units, backups or clients could no longer reach the server or log in.
    }
    .hint = Remove it: Quorate sets the required value.

problem-setting-has-key = The setting `{ $name }` has a dedicated key.
    .reason = Setting it in two places could conflict.
    .hint = Set `{ $key }` under galera or replication instead.

problem-galera-even = { $count } database hosts tolerate no more failures with Galera than { $fewer }.
    .reason = Quorum is { $need } of { $count }, so the tolerance for simultaneous failures is { $survives }. If a network partition splits the members evenly, both halves stop.
    .hint = Add a database host ({ $more } in total), or add a tie-breaking vote on another host: galera: {"{ arbitrator: HOST }"}.

problem-arbitrator-odd = { $count } database hosts and an arbitrator are { $votes } votes, an even number.
    .reason = Quorum is { $need } of { $votes }, so the failure tolerance is { $survives }. The { $count } database hosts already tolerate { $without } without the arbitrator.
    .hint = Remove the arbitrator, or give one more host the database role.

problem-arbitrator-has-data = { $name } cannot be the arbitrator: it has the database role.
    .reason = If that host failed, two votes would be gone, and the other database hosts could lose the majority.
    .hint = Choose a host without the database role, preferably in a separate failure domain.

problem-arbitrator-host = Unknown arbitrator host `{ $name }`.
    .reason = The arbitrator must be a host in this file, so that Quorate can deploy and monitor it.
    .hint = { $nearest ->
        [none] Hosts without the database role: { $expected }.
       *[other] Did you mean `{ $nearest }`? Hosts without the database role: { $expected }.
    }

## Backups of the database

problem-backup-target = Backups need exactly one target; { $count ->
        [0] none is given.
       *[other] two are given.
    }
    .reason = A restore must know where to find the backups.
    .hint = Add to: {"{ directory: { path: /mnt/backup } }"} or to: {"{ s3: { endpoint: …, bucket: …, accessKeyFrom: …, secretKeyFrom: … } }"}.

problem-backup-schedule = Invalid schedule `{ $schedule }`.
    .reason = Only fixed intervals are supported, because the maximum backup age is derived from the schedule.
    .hint = Use hourly, every 6h (a divisor of 24), daily 02:30 or weekly sun 02:30; times are UTC.

problem-backup-path = Cannot store backups in `{ $path }`.
    .reason = The path must be absolute and outside the MariaDB, Quorate and system directories and the files being backed up. Backups stored with the data are lost with it.
    .hint = Mount remote storage, for example at /mnt/backup, and use that path.

problem-backup-host = `{ $name }` is not a database host.
    .reason = Backups run on the host that has the directory, and mariabackup needs local access to the database files.
    .hint = { $nearest ->
        [none] Database hosts: { $expected }.
       *[other] Did you mean `{ $nearest }`? Database hosts: { $expected }.
    }

problem-backup-endpoint = Invalid object store URL `{ $endpoint }`.
    .reason = The store is reached over HTTP, with signed requests.
    .hint = Use https:// (or http://), a hostname or address and an optional port, without a path or user.

problem-backup-bucket = Invalid bucket name `{ $bucket }`.
    .reason = Bucket names have 3 to 63 lower-case letters, digits, hyphens and dots.
    .hint = Use only the bucket name; set a path inside it with `prefix`.

problem-backup-prefix = Invalid prefix `{ $prefix }`.
    .reason = Only letters, digits and - _ . / are portable between object stores.
    .hint = Use a value such as backups/production, or omit it.

problem-bad-http-proxy = `{ $value }` is not a valid proxy URL.
    .reason = The URL needs http://, a host and a port. It cannot contain a password, because it is stored on the hosts in plain text.
    .hint = Write it like http://proxy.example.com:3128.

problem-backup-external = Quorate does not back up an externally managed database.
    .reason = mariabackup needs access to the server's files, which Quorate does not have.
    .hint = Remove `backup`, and ask the database's administrator for its backups.

## Shared storage

problem-storage-kind-missing = The storage type is missing.
    .reason = The type determines the components to deploy and their failure tolerance.
    .hint = { $empty ->
        [none] Use one of glusterfs: {"{}"}, nfs: {"{}"} and external: {"{ address: … }"}.
       *[other] `{ $empty }` has no value and counts as missing. Use { $empty }: {"{}"}
    }

problem-storage-kind-several = Multiple storage types are set: { $kinds }.
    .reason = A cluster has one shared storage.
    .hint = Keep one of them.

problem-glusterfs-too-few = GlusterFS needs at least 2 hosts with the storage role; there are { $count }.
    .reason = Each file is kept on two hosts or more, so that the failure of one is tolerated.
    .hint = Give two or three hosts the storage role, or use nfs: {"{}"} for one.

problem-glusterfs-replicas = { $count } storage hosts cannot be divided into groups of { $replicas }.
    .reason = Each file is kept on all hosts of one group, so the number of hosts must be a multiple of the replicas.
    .hint = Change the number of hosts with the storage role, or `replicas` (default: 3 if the number of hosts allows it, otherwise 2).

problem-arbiters-count = The number of arbiters ({ $count }) does not match the number of storage host pairs ({ $pairs }).
    .reason = Each pair needs its own arbiter.
    .hint = List one host per pair, or omit `arbiters` to select them automatically.

problem-arbiter-host = `{ $name }` cannot be an arbiter.
    .reason = An arbiter must be a host in this file without the storage role: it breaks the tie between two replicas.
    .hint = { $nearest ->
        [none] Choose such a host, or omit `arbiters` to select one automatically.
       *[other] Did you mean `{ $nearest }`?
    }

problem-mount-nowhere = This mount matches no host.
    .reason = A mount applies to the hosts that have one of its roles.
    .hint = Use a value such as mounts: [{"{ path: /grdata, roles: [control, compute] }"}], with roles that hosts of this file have.

problem-mount-twice = { $host } already mounts the shared storage at { $other }.
    .reason = All mounts show the same files, so only one is allowed per host.
    .hint = Use subdirectories of one mount, or choose roles that do not overlap on any host.

problem-mount-in-server = The mount point { $path } overlaps the NFS server's directory { $directory }.
    .reason = The server would export its own mount, or the mount would hide its files.
    .hint = Choose separate paths, such as /shared and /srv/nfs.

problem-mount-in-brick = The mount point { $path } overlaps the brick directory { $directory }.
    .reason = Bricks are internal to GlusterFS; applications must use the mount.
    .hint = Choose a separate path, such as /shared.

problem-backup-without-mount = The shared storage is not mounted on { $hosts }.
    .reason = The host that backs up the shared files needs both the mount and access to the backup target.
    .hint = Add a role of that host under `storage.mounts`.

problem-service-without-mount = { $service } needs the shared storage, and { $host } does not mount it.
    .reason = The service would write to the local disk, which other hosts cannot read.
    .hint = Use `storage.glusterfs`, with a role of { $host } under `storage.mounts`.

problem-nfs-count = An NFS server runs on exactly one host with the storage role; there are { $count }.
    .reason = The files are stored on a single host.
    .hint = Give exactly one host the storage role, or use glusterfs: {"{}"} for two or more.

## The platform and its services

problem-unknown-platform = Unknown platform `{ $kind }`.
    .reason = The platform determines the requirements of the control plane.
    .hint = { $nearest ->
        [none] Platforms: { $expected }.
       *[other] Did you mean `{ $nearest }`? Platforms: { $expected }.
    }

problem-platform-without-control = No host runs the control plane of { $kind }.
    .reason = Console and API run on the hosts with the control role.
    .hint = Give one host or more the control role, or remove spec.platform.

problem-kubernetes-key = `{ $key }` only applies to kubernetes, but the platform is { $kind }.
    .reason = This platform installs its own Kubernetes.
    .hint = { $takes ->
        [yes] Remove `{ $key }`, or have Quorate deploy Kubernetes by a key such as `kubernetes: 1.27.16`.
       *[no] Remove `{ $key }`.
    }

problem-install-platform = { $why ->
        [version] `install` needs the platform's full version.
       *[kind] `install` is not available for this platform.
    }
    .reason = `apply` installs exactly one version of the vendor's Helm chart.
    .hint = { $why ->
        [version] Write all three numbers in `platform.version`, such as 4.0.3.
       *[kind] Use it with Cloudpods 3.11 or later, Rainbond 5.17 or 6, or Rancher 2. For your own workloads, use `manifests`.
    }

problem-install-value = Invalid value `{ $value }` for `install.{ $key }`.
    .reason = Quorate must be able to find and verify Helm, the chart and its values.
    .hint = { $key ->
        [helm] Use a full version of Helm 4, from 4.2.0 on.
        [helmFrom] Use a URL that starts with https:// and has no password, or a directory on the hosts that begins with /.
        [sha256] Use the 64 hexadecimal digits that sha256sum prints for the chart's archive.
        [chart] Use a path on this machine, or a URL that starts with https:// and has no password. For any other source, download the chart with `helm pull`.
       *[valuesFiles] Use the path of a file on this machine.
    }

problem-kubernetes-upstream = Invalid value `{ $value }` for `upstream.{ $key }`.
    .reason = Nodes download exactly this release, and must be able to verify and run it.
    .hint = { $key ->
        [etcd] Use a full version of etcd 3.5 or 3.6, such as 3.5.33.
        [containerd] Use a full version from 1.7.0 on, such as 2.1.9.
        [runc] Use a full version from 1.1.0 on, such as 1.4.3.
        [cniPlugins] Use a full version from 1.0.0 on, such as 1.9.1.
       *[from] Use a URL that starts with https:// and has no password, or a directory on the hosts that begins with /.
    }

problem-kubernetes-upstream-partial = `upstream` lacks a version for { $missing }.
    .reason = containerd, runc and the CNI plugins replace the distribution's packages together.
    .hint = Set all of `containerd`, `runc` and `cniPlugins`, or none of them.

problem-kubernetes-upstream-shared = `upstream.etcd` cannot be used with `etcd: shared`.
    .reason = It sets the version of the dedicated Kubernetes etcd. The cluster's etcd comes from packages or the engine image.
    .hint = Remove `etcd: shared`, or remove `etcd` from `upstream`.

problem-kubernetes-registry = Invalid entry for the registry `{ $registry }`.
    .reason = Every node uses these settings to pull images.
    .hint = { $why ->
        [address] Use a host with an optional port, without https:// or a path, such as harbor.example.com:5000.
        [twice] List each registry once.
        [transport] Set either `caFile` or `plainHttp`: plain HTTP uses no certificate.
       *[user] Use a user name that is not empty and has no colon. The password belongs in `passwordFrom`.
    }

problem-kubernetes-beneath = `kubernetes` only applies to rainbond 5.17 and 6, cloudpods 3.11 or later, and rancher 2.
    .reason = { $kind ->
        [kubernetes] This platform is Kubernetes itself.
       *[other] Quorate generates Helm values only for these versions.
    }
    .hint = { $kind ->
        [kubernetes] Set its version as `version`, and remove this key.
        [rainbond] Set a supported `version`, or remove this key: its installer then deploys Kubernetes.
        [cloudpods] Set a supported `version`, or remove this key: ocboot then deploys Kubernetes.
        [rancher] For Rancher 2, set `version`, such as 2.15.0. For Rancher 1.6, remove this key.
       *[other] Remove this key.
    }

problem-kubernetes-value = { $key ->
        [ca] `oidc.ca` is not a PEM certificate.
        [policy] `audit.policy` is not a valid audit policy.
       *[other] Invalid value `{ $value }` for `{ $key }`.
    }
    .reason = The value is passed to every node unchanged.
    .hint = { $key ->
        [programs] Use a URL that starts with https:// and has no password, or a directory on the hosts that begins with /.
        [imageRepository] Use a registry, with an optional port and path, in lower case and without https://, such as registry.example.com/kubernetes.
        [networkPlugin] Use bridge, none, or the location of your plugin's manifest: a URL that starts with https://, or a path on the control plane nodes.
        [proxy] Use http://, a host and a port, such as http://proxy.example.com:3128. A password is not allowed, because every user on a node could read it.
        [noProxy] Use a list, each entry a domain, an IPv4 address or a network, such as [example.com, 10.0.0.0/8].
        [etcd] Use own for a dedicated Kubernetes etcd, or shared for the cluster's etcd.
        [registryMirrors] Check both the key and the value. Use the registry as it appears in image references, without https:// or wildcards; and its mirror with https:// or http://, in lower case and without a password: docker.io: https://mirror.example.com.
        [etcdProxy] Use true for a TCP proxy, grpc for the etcd grpc-proxy, or false.
        [args] Retype the value with ASCII punctuation.
        [files] Use a file name without a directory, made of letters, digits, dots, hyphens and underscores, such as admission.yaml.
        [mounts] Use one absolute path without a colon; the pod sees it read-only at the same path. It must neither contain nor be inside /etc/kubernetes, /etc/quorate or /var/log/kubernetes.
        [policy] Write the policy itself, not a path, as a block of text (`policy: |`) with `apiVersion: audit.k8s.io/v1`, `kind: Policy` and at least one rule. Each rule needs a `level`: None, Metadata, Request or RequestResponse.
        [issuer] Use a URL that starts with https:// and has no password, query or fragment. Omit /.well-known/openid-configuration.
        [clientId] Use the client ID that is registered with the provider, without spaces.
        [usernameClaim] Use the name of a claim, such as email.
        [groupsClaim] Use the name of a claim, such as groups.
        [usernamePrefix] Use a prefix without spaces that does not start with system:, such as "oidc:", or "" for none.
        [groupsPrefix] Use a prefix without spaces that does not start with system:, such as "oidc:", or "" for none.
        [ca] Write the complete CA certificate, not a path, as a block of PEM text (`ca: |`) without a private key.
        [manifests] Use the path of a file or directory, relative to the cluster file.
        [storageClass] Use a name of lower-case letters, digits and hyphens, such as shared; for no class, omit the key.
        [podNetwork] Use an IPv4 network from /8 to /22 in CIDR notation, such as 10.244.0.0/16.
       *[serviceNetwork] Use an IPv4 network from /12 to /24 in CIDR notation, such as 10.96.0.0/16.
    }

problem-kubernetes-flag = Cannot set `{ $flag }` in `{ $key }.args`.
    .reason = { $why ->
        [name] Flag names consist of lower-case letters, digits and hyphens, without the leading dashes.
        [line] The value contains a line break or another control character.
        [address] The load balancers and health checks depend on this address and port.
        [bind] The load balancers and health checks could not reach the component.
        [anonymous] The load balancers and the kubelet check the API server's health without credentials.
        [authorization] Kubelets need the Node authorizer, and all other components need RBAC.
        [etcd] Each API server must use its local etcd member, which Quorate monitors and backs up.
        [encryption] Quorate manages the encryption keys. Another configuration would make existing Secrets unreadable.
        [network] The routes, certificates and kube-proxy depend on these networks.
        [oidc] Newer releases reject the OIDC flags in combination with Quorate's authentication configuration.
        [authentication] This file would replace the one that is generated from `oidc`.
        [leader] Without leader election, the instances on several nodes would act at the same time.
        [audit] Quorate writes the policy file and mounts it in the pod.
        [bridge] The bridge plugin gives each node a /24, regardless of this flag.
        [ports] A NodePort service could take over the port of SSH or the Kubernetes API.
        [eviction] The rate must be a decimal number other than 1. At exactly 1, a Kubernetes bug keeps pod eviction from resuming after most or all nodes have been NotReady.
        [file] The pod would not have this file.
       *[certificates] Quorate issues, renews and rotates these credentials.
    }
    .hint = { $why ->
        [name] Write it like max-requests-inflight: 800.
        [line] Put the text in `files`, and set the flag to the file's path.
        [address] Remove the flag. The API port is set by the `control` endpoint.
        [bind] Use 0.0.0.0, or remove the flag.
        [anonymous] Remove the flag. From Kubernetes 1.32, anonymous access is already limited to the health endpoints.
        [authorization] List both Node and RBAC, in quotes, as in 'Node,RBAC,Webhook'.
        [network] Use `podNetwork` and `serviceNetwork` instead.
        [oidc] Use the `oidc` key instead.
        [authentication] Remove the flag, or remove `oidc` and configure the provider in your file.
        [audit] Put the policy in `audit.policy` instead.
        [bridge] Remove the flag: the bridge plugin gives each node a /24.
        [ports] Use a range that excludes the ports of SSH and the Kubernetes API, such as 20000-32767.
        [eviction] Use another rate, such as 2 or 0.5.
        [file] Add the file to `{ $key }.files`. Its path is /etc/kubernetes/files/COMPONENT/NAME, where COMPONENT is kube-apiserver, kube-controller-manager or kube-scheduler.
       *[other] Remove the flag.
    }

problem-kubelet-unknown = Unknown kubelet setting `{ $name }`.
    .reason = The kubelet would ignore it, or fail to start.
    .hint = { $nearest ->
        [none] Use a field of KubeletConfiguration (kubelet.config.k8s.io/v1beta1).
       *[other] Did you mean `{ $nearest }`?
    }
problem-kubelet-reserved = The kubelet setting `{ $name }` is managed by Quorate.
    .reason = The security, health checks or registration of the nodes depend on it.
    .hint = { $name ->
        [registerWithTaints] Remove it. To taint a node, set `taints` on its host.
       *[other] Remove it.
    }
problem-kubelet-value = Invalid value `{ $value }` for the kubelet setting `{ $name }`.
    .reason = The kubelet would fail to start, or misread it.
    .hint = { $format ->
        [duration] Use a duration with the unit s, m or h, such as 30s or 168h.
        [quantity] Use a Kubernetes quantity, such as 500m for CPU, or 100Mi or 1Gi for a size.
        [threshold] Use a quantity or a percentage without an operator, such as 500Mi or 10%.
        [unsigned] Use a number that is not negative.
       *[ascii] Retype the value with ASCII punctuation.
    }
problem-kubelet-too-new = The kubelet setting `{ $name }` requires Kubernetes { $since } or later.
    .reason = Older kubelets ignore it.
    .hint = Remove it, or upgrade Kubernetes first.
problem-node-label = Invalid node label `{ $label }`.
    .reason = Kubernetes would reject it.
    .hint = Names and values have up to 63 letters, digits, `-`, `_` and `.`, and begin and end with a letter or digit. A name may have a prefix such as `example.com/`.
problem-node-taint = Invalid node taint `{ $taint }`.
    .reason = Kubernetes would reject it.
    .hint = Write KEY=VALUE:EFFECT or KEY:EFFECT, with a key and value as in a label. The effect is NoSchedule, PreferNoSchedule or NoExecute.
problem-node-key-reserved = The label or taint `{ $key }` cannot be set in the cluster file.
    .reason = Kubernetes manages it, or it follows from the host's roles.
    .hint = Use another key, or change `roles`.
problem-not-a-node = Host { $host } has labels or taints, but is not a node of a Kubernetes cluster that Quorate deploys.
    .reason = They would have no effect.
    .hint = Remove `labels` and `taints`, or configure Kubernetes under `platform` and give the host the control or compute role.
problem-snapshots-host = `{ $name }` is not a control host.
    .reason = Backups run on the host that has the directory, and only control hosts have the key and access to the Kubernetes etcd.
    .hint = { $nearest ->
        [none] Control hosts: { $expected }.
       *[other] Did you mean `{ $nearest }`? Control hosts: { $expected }.
    }

problem-files-backup-place = { $other ->
        [none] No backup target is configured.
       *[other] A backup target is set both for the shared storage and under `{ $other }`.
    }
    .reason = A cluster has one target for all its backups.
    .hint = { $other ->
        [none] Add: backup: {"{ to: { directory: { path: /mnt/backup } } }"}
       *[other] Set `backup: true` here to use the same target.
    }

problem-snapshots-twice = `backup` is set under `platform` and under `database`.
    .reason = A cluster has one backup target; Kubernetes snapshots are stored with the database backups.
    .hint = Remove this one. A control plane node needs access to the other target: use an object store, or a directory on a host with both roles.

problem-kubernetes-lacks = Kubernetes cannot be deployed as configured.
    .reason = This setting is incompatible with the rest of the file.
    .hint = In the file, { kubernetes-needs }.

kubernetes-needs = { $why ->
    [version] set a full version from 1.20 to 1.37, such as 1.36.4
    [endpoint] add a dedicated API endpoint, with one port that is not etcd's or the kubelet's, and without `tls`, such as `{"{"} name: control, vip: 10.88.0.100 {"}"}`
    [even] give the control role to an odd number of hosts: each runs a Kubernetes etcd member, and two tolerate no more failures than one
    [members] give every control host the etcd role too, because each API server uses its local member; or remove `etcd: shared`
    [rights] remove `etcd: shared`: Rainbond gets full access to the Kubernetes etcd and must not have access to the cluster's etcd
    [mount] for `storageClass`, mount the shared storage on all nodes at the same path outside /home and /root: configure `storage` with `glusterfs` or an `external` export, and check the roles under its `mounts`
    [secret] remove `etcdProxy`: only Rainbond 5.17 gets a certificate for the Kubernetes etcd
    [ipv6] give every control and compute host an IPv4 address
    [overlap] choose `podNetwork` (default 10.244.0.0/16) and `serviceNetwork` (10.96.0.0/16) so that they overlap neither each other nor the hosts' networks
    [apart] put all control and compute hosts into one network, as the bridge plugin requires, or set a `networkPlugin`
   *[crowded] choose a larger `podNetwork`: each node needs a /24, which the bridge plugin selects by the last part of the node's address
}

problem-platform-offline = `offline` only applies to dce, but the platform is { $kind }.
    .reason = Other installers do not take package locations.
    .hint = Remove `offline`.

problem-platform-path = `{ $key }` is not an absolute Linux path.
    .reason = The installer reads it on each bootstrap host, not on this machine.
    .hint = Copy it to those hosts, and use its absolute path there, such as /home/offline.

problem-bootstrap-ports = The `bootstrap` endpoint needs three ports, and the port after the third must be free.
    .reason = They serve images, charts and files, in that order; the file server's console uses the next port.
    .hint = Omit `ports` to use 443, 8081 and 9000, or list three, such as [5443, 8081, 9000].

problem-bootstrap-hosts = `bootstrap` needs one or two hosts with the bootstrap role; there are { $count }.
    .reason = The first of them is the primary, and the second its standby.
    .hint = Give the bootstrap role to two hosts. The standby may have other roles too.

problem-bootstrap-endpoint = { $why ->
        [missing] `bootstrap` needs an endpoint of the same name.
        [ports] The endpoint `bootstrap` must have exactly one port.
        [dns] `bootstrap.dns` requires an endpoint with a DNS name.
       *[shared] The endpoint `bootstrap` is reserved for the bootstrap pair.
    }
    .reason = Hosts get images, charts, files and packages at one name and one port, over HTTPS with the cluster's own certificate.
    .hint = Use {"{ name: bootstrap, vip: 10.88.0.102, names: [bootstrap.example.com] }"} under endpoints; if a virtual IP is not possible, use {"{ name: bootstrap, dns: { name: bootstrap.example.com } }"}.

problem-bootstrap-beside-dce = DCE installs its own registry on the bootstrap hosts.
    .reason = It would conflict with the name and port of Quorate's registry.
    .hint = Remove `bootstrap`; `quorate handover` writes the files for both of DCE's bootstrap hosts.

problem-bootstrap-signer = Invalid bundle signer.
    .reason = A signer is 128 Base64 characters.
    .hint = Copy the line that `quorate bundle create` has printed; `quorate bundle inspect` prints it again. Before the first bundle, write `pending`.

problem-bootstrap-mirror = Invalid registry name `{ $value }`.
    .reason = The registry is the part of an image reference before the first slash, without https://.
    .hint = For example: `mirrors: [registry.example.com, "hub.example.com:5000"]`.

problem-bootstrap-dns-server = Invalid `{ $key }` for the DNS server.
    .reason = `address` is an IP address, and `key` the name of a TSIG key, not its secret.
    .hint = For example: {"server: { address: 192.0.2.53, key: bootstrap, secretFrom: { env: DNS_KEY } }"}.

problem-time-server = Invalid time server `{ $server }`.
    .reason = Each entry is one hostname or address, without a port or chrony keywords such as pool or iburst.
    .hint = For example: `servers: [ntp.example.com, 192.0.2.1]`.

problem-time-server-inside = `{ $server }` is part of this cluster, not an upstream time server.
    .reason = All hosts already synchronize with the control hosts.
    .hint = Remove it from `servers`; `time: {"{}"}` needs no server.

problem-platform-version = Unsupported or malformed { $kind } version `{ $version }`.
    .reason = The platform's requirements depend on its version.
    .hint = { $kind ->
        [rancher] Use Rancher 1.6, or 2.9 or later, such as 2.15.0.
        [dce] Only DCE 5 is supported. Write a version such as 5.0.
        [kubernetes] Use an upstream release without a suffix, such as 1.36.4.
       *[other] Use a supported release series, in digits and dots, such as { $expected }.
    }

problem-platform-database-alone = The database of { $kind } { $version } would be a single point of failure.
    .reason = The platform's HA guide requires an external or highly available database. By default, the only copy is on the first management node, and the control plane fails with that host.
    .hint = Use galera: {"{}"} or replication: {"{}"} under spec.database, or external: {"{ host: …, user: … }"} for one that exists.

problem-platform-without-kubernetes = No Kubernetes version is configured for this platform.
    .reason = Rancher 2, and Rainbond 6 with Kubernetes settings, run on a Kubernetes cluster that Quorate deploys.
    .hint = Add `kubernetes` under `platform`, such as `kubernetes: 1.36.4`.

problem-platform-without-database = No database is configured for { $kind }.
    .reason = Its control plane depends on a database, which is needed to calculate the failure tolerance.
    .hint = Add spec.database (for an existing database: {"{ external: { host: …, user: … } }"}). Declare the platform's built-in database as a service: {"{ name: mysql, hosts: [node1], capability: database }"}.

problem-service-place-missing = Service `{ $service }` has no hosts.
    .reason = Its failure tolerance depends on where it runs.
    .hint = Add hosts: [node1, node2]. If it runs outside the cluster, set external: {"{ address: … }"}.

problem-service-place-several = Service `{ $service }` is configured both on cluster hosts and as external.
    .reason = Its failure tolerance would be ambiguous.
    .hint = Keep either `hosts` or `external`, or define two services.

problem-needs-without-hosts = `needs` does not apply to the external service `{ $service }`.
    .reason = It sets the minimum number of healthy cluster hosts for a service.
    .hint = Remove `needs`, or list the hosts.

problem-unknown-capability = Unknown capability `{ $capability }`.
    .reason = The capability is the function that users lose when the service is down.
    .hint = { $nearest ->
        [none] Capabilities: { $expected }.
       *[other] Did you mean `{ $nearest }`? Capabilities: { $expected }.
    }

problem-unknown-host = Unknown host `{ $name }`.
    .reason = The host must be defined in this file.
    .hint = { $nearest ->
        [none] Hosts: { $expected }.
       *[other] Did you mean `{ $nearest }`?
    }

problem-duplicate-service-host = `{ $name }` is listed twice for service `{ $service }`.
    .reason = A duplicate entry adds no redundancy.
    .hint = Remove or correct the duplicate.

## Availability

problem-bad-hours = { $key } is { $value }; it must be a number of hours above zero.
    .reason = Availability cannot be calculated with it.
    .hint = Use hours, such as 4380 for half a year or 0.5 for thirty minutes.

problem-repair-too-long = Repair takes { $mttr } hours, but the next failure comes after { $mtbf }.
    .reason = The repair must be shorter than the time between failures; perhaps the two are swapped.
    .hint = Use the longer time as mtbfHours and the shorter as mttrHours.

## Endpoints

problem-endpoint-kind-missing = Endpoint `{ $endpoint }` has no address.
    .reason = Clients need an address or a name.
    .hint = Add one of vip: 10.88.0.100, external: {"{ address: … }"}, dns: {"{ name: … }"} and host: node1.

problem-endpoint-kind-several = Endpoint `{ $endpoint }` has multiple address types: { $kinds }.
    .reason = An endpoint has exactly one address.
    .hint = Keep one of them, or define two endpoints.

problem-only-with-vip = `{ $key }` requires a virtual IP, but `{ $endpoint }` has none.
    .reason = Quorate does not control the target of an external address or DNS name.
    .hint = Remove `{ $key }`, or give the endpoint a vip.

problem-vip-outside-networks = The virtual IP { $vip } is outside the defined networks ({ $networks }).
    .reason = A virtual IP is only reachable on its own subnet.
    .hint = Choose an unused address inside one of the networks, or add its network under spec.networks.

problem-vip-outside-its-network = The virtual IP { $vip } is not in the network { $network } ({ $cidr }).
    .reason = A virtual IP is only reachable on its own subnet.
    .hint = Choose an unused address in { $cidr }, or fix `network`, which defaults to the network that contains the address.

problem-unknown-network = Unknown network `{ $name }`.
    .reason = The virtual IP would belong to no network.
    .hint = { $nearest ->
        [none] Networks: { $expected }. The default is the network that contains the address.
       *[other] Did you mean `{ $nearest }`? Networks: { $expected }. The default is the network that contains the address.
    }

problem-vip-is-host = The virtual IP { $vip } is the address of { $host }.
    .reason = The host would become unreachable when the virtual IP moves to another host.
    .hint = Choose an unused address.

problem-duplicate-vip = `{ $endpoint }` and `{ $other }` have the same virtual IP { $vip }.
    .reason = Two keepalived instances would compete for the address.
    .hint = Choose another address, or give one endpoint the names and ports of both.

problem-vrid-range = { $vrid } is not a VRID.
    .reason = VRRP (RFC 5798) numbers its virtual routers from 1 to 255.
    .hint = Choose a number from 1 to 255, or omit vrid: it is then derived from the address.

problem-duplicate-vrid = `{ $endpoint }` and `{ $other }` have the same VRID { $vrid }.
    .reason = VRRP would treat them as one virtual router and leave one address unassigned.
    .hint = Choose another number, or omit vrid: it is then derived from the address.

problem-vrids-exhausted = No VRID is left for `{ $endpoint }`.
    .reason = VRRP has 255 numbers, and the other endpoints use all of them.
    .hint = Use fewer virtual IPs; one can have many names and ports.

problem-unknown-candidate = Unknown host `{ $name }`.
    .reason = A candidate is a host that may hold the virtual IP.
    .hint = { $nearest ->
        [none] Hosts: { $expected }.
       *[other] Did you mean `{ $nearest }`?
    }

problem-duplicate-candidate = `{ $name }` is listed twice as a candidate for `{ $endpoint }`.
    .reason = The order of candidates sets their priority, so each host can appear only once.
    .hint = Remove or correct the duplicate.

problem-candidate-lacks-role = { $host } cannot hold the virtual IP of `{ $endpoint }`: it has none of the roles { $roles }.
    .reason = The service behind this endpoint does not run on that host, so connections would fail whenever it holds the address.
    .hint = Give { $host } one of the roles { $roles }, or remove it from the candidates.

problem-candidate-outside-network = { $host } cannot hold the virtual IP of `{ $endpoint }`: it is not in the network { $network }.
    .reason = A virtual IP can only move between hosts of one segment.
    .hint = Add the host's address in { $network } to its serviceAddresses, choose other candidates, or choose an address in the network of { $host }.

problem-candidates-missing = `{ $endpoint }` has no candidates.
    .reason = Only the endpoints platform, database, database-read and control, and those through lvs, derive their candidates from roles.
    .hint = { $endpoint ->
        [bootstrap] For a bootstrap pair, add {"bootstrap: { signer: … }"} under spec. Otherwise, remove this endpoint.
       *[other] List the hosts that may hold the address, most preferred first: candidates: [node1, node2]
    }

problem-no-candidates = No host can hold the virtual IP of `{ $endpoint }`.
    .reason = It needs a host with one of the roles { $roles }.
    .hint = Give at least two hosts one of these roles, so that the address tolerates a host failure.

problem-ports-missing = `{ $endpoint }` has no ports.
    .reason = Only the endpoints platform (80), database and database-read (3306) have default ports.
    .hint = List the ports that clients use: ports: [443]

problem-duplicate-port = `{ $endpoint }` has the port { $port } twice.
    .reason = One entry may be a typo for another port.
    .hint = Remove it, or correct it.

problem-names-need-address = The names of `{ $endpoint }` require a fixed IP address.
    .reason = Hosts resolve these names locally, but the endpoint is a DNS name whose address can change.
    .hint = Remove `names` and let DNS answer for them, or use external: {"{ address: … }"} with an IP address.

problem-name-is-host = `{ $name }` is the name of a host.
    .reason = The hosts would resolve it to the endpoint, and could not reach that host by its name.
    .hint = Choose another name for the endpoint.

problem-name-is-local = `{ $name }` is reserved for the local host.
    .reason = Every host already maps this name to itself in `/etc/hosts`.
    .hint = Choose another name.

problem-endpoint-host-lacks-role = { $host } cannot serve `{ $endpoint }`: it has none of the roles { $roles }.
    .reason = The service behind this endpoint does not run on that host.
    .hint = Give { $host } one of the roles { $roles }, or choose another host.

problem-endpoint-host-is-one-of-several = `{ $endpoint }` points only to { $host }, one of several database hosts.
    .reason = If that host failed, clients would lose the database although the others still work.
    .hint = Give the endpoint a vip. A single host is only allowed with database: {"{ single: {} }"}, or with through: maxscale in front of Galera.

problem-unknown-through = Unknown proxy type `{ $through }`.
    .reason = This key selects the proxy between the endpoint's address and the servers.
    .hint = { $nearest ->
        [none] Expected one of: { $expected }.
       *[other] Did you mean `{ $nearest }`? Expected one of: { $expected }.
    }

problem-through-not-here = `{ $endpoint }` cannot go through { $through }.
    .reason = lvs spreads the connections of a virtual IP over the gateways; maxscale runs on a vip or a host in front of database: {"{ galera: {} }"}; haproxy on the vip of database or database-read.
    .hint = Remove `through`, or move it to a suitable endpoint.

problem-endpoint-without-database = There is an endpoint for the database, but no database.
    .reason = The endpoint would have no backend.
    .hint = Add spec.database, such as database: {"{ galera: {} }"}, or remove the endpoint.

problem-endpoint-external-database = The database is managed externally, at { $host }, and needs no endpoint here.
    .reason = Quorate does not control its failover, so an address here would only add a point of failure.
    .hint = Remove the endpoint, or declare it as external: {"{ address: … }"}.

problem-owner-not-here = `{ $endpoint }` cannot be managed by the platform in this configuration.
    .reason = { $why ->
        [installer] The file has no platform with its own installer.
        [api] It serves the Kubernetes API that Quorate deploys.
        [balanced] It serves Quorate's database or load balancer.
       *[ports] A platform that manages the address also manages its ports.
    }
    .hint = { $why ->
        [installer] Use `platform` with the kind cloudpods, rainbond, rancher or dce, or remove this key.
        [api] Remove this key.
        [balanced] Remove this key.
       *[ports] Remove `portsBy`.
    }

problem-etcd-needed = etcd cannot be managed by the platform.
    .reason = { $why ->
        [installer] The file has no platform that installs etcd.
        [database] The database that Quorate deploys needs Quorate's etcd.
        [once] A single-instance service or the NFS export keeps its lease in Quorate's etcd.
       *[own] The role etcd, `clientPort` and `peerPort` are for Quorate's etcd.
    }
    .hint = Remove `by`. With Rainbond 5.1, also assign the etcd role to hosts that do not run the platform.

problem-etcd-port-twice = etcd cannot listen for both clients and peers on port { $port }.
    .reason = Client and peer traffic need separate ports.
    .hint = Give `clientPort` and `peerPort` different numbers.

problem-console-endpoint-unknown = Unknown endpoint `{ $name }`.
    .reason = The console shares the virtual IP of one of the file's endpoints.
    .hint = { $nearest ->
        [none] Name an endpoint that has a `vip`, or remove `endpoint` to select one automatically.
       *[other] Did you mean `{ $nearest }`?
    }

problem-console-needs-vip = Endpoint `{ $endpoint }` has no virtual IP.
    .reason = The console can only share a virtual IP.
    .hint = Name an endpoint that has a `vip`, or remove `endpoint` to select one automatically.

problem-console-candidates = The virtual IP of `{ $endpoint }` can move to hosts without the console: { $hosts }.
    .reason = Only control hosts serve the console.
    .hint = List only control hosts under that endpoint's `candidates`, or name another endpoint.

problem-console-port = The console and endpoint `{ $endpoint }` both use port { $port }.
    .reason = They share a virtual IP, so they need different ports.
    .hint = Set `console.port` to a free port.

problem-notify-nobody = No notification channel is configured.
    .reason = Notifications need at least one destination.
    .hint = Use webhook, dingtalk, feishu, wecom or email with an address, or remove `notify`.

problem-bad-mailbox = `{ $address }` is not an e-mail address.
    .reason = The mail server would refuse it.
    .hint = Use one address without a name, such as ops@example.com; write several as a list.

problem-mail-password-in-clear = This password would be sent unencrypted.
    .reason = `tls` is none.
    .hint = Use `tls: starttls` or `tls: implicit`, or remove `passwordFrom`.

problem-key-needs = `{ $key }` requires `{ $needed }`.
    .reason = It would have no effect here.
    .hint = { $key ->
        [uid] Remove `uid`. For a container, set `user` instead.
       *[other] Remove `{ $key }`, or add `{ $needed }`.
    }

problem-one-of = `{ $key }` takes one of these keys: { $keys }.
    .reason = They are mutually exclusive.
    .hint = Set exactly one of them.

problem-bad-value = { $what ->
        [image] Invalid image reference `{ $value }`.
        [line] The value of `{ $value }` has a line break or another control character.
        [ca] `ca` does not contain certificates in PEM.
        [source] `source` is empty.
        [nested] `{ $value }` is inside another entry of `files`.
       *[other] Invalid value `{ $value }`.
    }
    .reason = { $what ->
        [name] The name of a service that Quorate runs has at most 28 characters: its account is named after it.
        [image] An image must be pinned by digest, so that all hosts run the same one.
        [id] An image that is loaded from an archive must be specified by its ID.
        [program] The executable must be an absolute path, and its arguments are not parsed by a shell.
        [file] A path must be absolute, contain only letters, digits and ._-+@, and be outside Quorate's own directories, /run, /proc, /sys and /dev.
        [directory] A directory must be absolute, contain only letters, digits and ._-+@, and be outside the system, Quorate and database directories.
        [export] An export is the absolute path of a directory on the server, without spaces.
        [option] The option is unknown, repeated, or has a value that the kernel refuses. Mounts always use hard mode, TCP and server-side locks.
        [vers] The NFS version has a dedicated key.
        [volume] A volume is two absolute paths with a colon between them.
        [path] A path begins with a slash, and has no spaces, quotes or wildcards. A route matches by path prefix.
        [host] It is not a valid DNS name.
        [line] A variable must be a single line.
        [variable] The name of a variable has letters, digits and underscores, and cannot start with a digit. With `image`, it can also contain dots and hyphens.
        [unit] It is not a valid service unit name, or is reserved by Quorate.
        [ca] It takes the text of the CA certificates, at most 64 KiB and without keys. It is not a path.
        [source] It is the path of a file or directory on this machine.
        [nested] A container cannot mount a file inside a read-only mount.
        [grpc] It is the name of a gRPC service.
       *[other] It contains invalid characters.
    }
    .hint = { $what ->
        [name] Choose a shorter one.
        [image] Use name:tag@sha256:…, with the digest that `podman image inspect NAME` shows under RepoDigests.
        [id] Use sha256:…, as `podman images --no-trunc` or `docker images --no-trunc` shows it.
        [program] Use a list, such as [/usr/bin/python3, -m, http.server].
        [file] Use a value such as /etc/app/app.conf.
        [directory] Use a value such as /srv/files.
        [export] Use a value such as /data; the server goes under `address`.
        [option] Correct it, or omit it. Supported options: noac, noresvport, resvport, lookupcache, and with a whole number actimeo, mountport, nconnect (up to 16), port, retrans, rsize, timeo, wsize.
        [vers] Use a value such as `version: 4.1`, next to `export`.
        [volume] Use a value such as /srv/app:/var/lib/app, or /etc/ssl:/etc/ssl:ro.
        [path] Use a value such as /api.
        [host] Use a value such as app.example.com or "*.example.com", without a scheme or a port.
        [line] Put longer texts under `files`.
        [variable] Use a value such as JAVA_OPTS.
        [unit] Use a value such as keystone.service.
        [zone] Use a value such as Asia/Shanghai.
        [package] Use only the package name, such as python3-flask.
        [ca] Paste the certificates as a block after `ca: |`, or omit `ca` to use the hosts' trust store.
        [source] Use a path relative to the cluster file, such as dist.
        [nested] Put the file into the source, or choose a path outside it.
        [grpc] Use a value such as shop.Orders, or "" for the whole server.
       *[other] Use letters, digits, hyphens and underscores.
    }

problem-unknown-variable = Unknown template variable `{ $name }`.
    .reason = Available variables: cluster, host.name, host.address, peers, port (of a service with one port), endpoint.NAME, secret.NAME (listed under `secrets`), heapMib (with `memoryMib`); and with an endpoint `database` or an external one: database.host, database.port, database.SCHEMA.user, .password and .url.
    .hint = { $nearest ->
        [none] Use one of these, and close the braces. For two literal braces, write four: {"{{{{"}.
       *[other] Did you mean `{ $nearest }`?
    }

problem-secret-in-arguments = A secret is passed as a command-line argument.
    .reason = Every user on the host can read process arguments.
    .hint = Pass it through `env` or `files`.

problem-not-once = `{ $service }` cannot run as a single-instance service with failover.
    .reason = { $why ->
        [split] Without an arbiter, an isolated host keeps writing its own copy of the files.
        [etcd] The active host is elected in etcd, but no host runs etcd.
        [ipv6] Storage fencing requires IPv4 addresses.
        [docker] A Docker container can outlive its unit.
        [instance] Quorate cannot verify that the processes of a template unit (with @ in its name) have exited.
        [needs] `needs` requires several servers at a time.
        [name] This name is reserved for `storage.export`.
       *[other] Only GlusterFS that Quorate deploys can fence the previous host from the service's files.
    }
    .hint = { $why ->
        [split] Remove `arbiters: []`, and add a host if there is no third one.
        [etcd] Give three hosts the control role or etcd.
        [ipv6] Give the hosts IPv4 addresses.
        [docker] Omit `runtime`: podman is installed automatically.
        [instance] Run its executable with `command`.
        [needs] Omit `needs`.
        [name] Give this service another name.
       *[other] Add `storage: {"{ glusterfs: {} }"}` and hosts with the storage role, or omit `once`.
    }

problem-service-vip-taken = { $vip } is already the virtual IP of `{ $other }`.
    .reason = Two hosts could claim it at the same time.
    .hint = Choose another unused address.

problem-service-vip-elsewhere = { $host } cannot hold { $vip }.
    .reason = The host is on a different network, where that address is unreachable.
    .hint = Choose hosts and an address in the same network, or add the host's address in that network to its serviceAddresses.

problem-export-client = Invalid NFS client `{ $value }`.
    .reason = A client is a role, an IPv4 address or a network such as 10.0.1.0/24. Root on a client can access every file, so the export cannot be open to all addresses.
    .hint = { $nearest ->
        [none] For one host, write its address.
       *[other] Did you mean `{ $nearest }`?
    }

problem-export-no-clients = The export has no clients.
    .reason = No host has any of its client roles.
    .hint = Use roles, addresses or networks under `clients`.

problem-not-beside = A new version of `{ $service }` cannot run alongside the old one.
    .reason = { $why ->
        [once] It is a single-instance service (`once`).
        [unit] A packaged unit has only one instance per host.
        [ports] `sparePort` requires a service with exactly one port, which is published.
        [same] The spare port is the same as the service port.
        [health] A command health check cannot distinguish the two instances.
        [file] Both would read the same file, which has {"{{ port }}"}.
       *[other] The port is not passed to the server.
    }
    .hint = { $why ->
        [same] Choose another one that is free on its hosts.
        [health] Use an `http` or `port` check.
        [file] Pass {"{{ port }}"} in `command` or `env`.
        [unused] Use "{"{{ port }}"}" instead of its port, in `command`, `args` or `env`.
       *[other] Omit `sparePort`: its servers are then replaced one host at a time.
    }

problem-unknown-endpoint = Unknown endpoint `{ $name }`.
    .reason = A service is published at one of the file's endpoints: { $expected }.
    .hint = { $nearest ->
        [none] Add it under `endpoints`, or select another one with `endpoint`.
       *[other] Did you mean `{ $nearest }`?
    }

problem-no-gateway = `{ $endpoint }` is not served by a Quorate gateway.
    .reason = { $why ->
        [database] It is a database endpoint.
        [platform] Its ports are managed by the platform.
       *[gateway] No host has the gateway role.
    }
    .hint = { $why ->
        [gateway] Give that role to two hosts or more.
       *[other] Use another endpoint.
    }

problem-route-port = `{ $endpoint }` has no suitable port for this route.
    .reason = A route must use one of the endpoint's `ports`. Each port serves either HTTP or a single tcp route, and tcp routes cannot use `tls`.
    .hint = { $free ->
        [none] Add a port to the endpoint.
       *[other] Add the port to the endpoint, or name one of these with `at`: { $free }.
    }

problem-duplicate-route = `{ $other }` and `{ $service }` publish the same route.
    .reason = A gateway forwards each request to exactly one service.
    .hint = Distinguish the routes with `hosts`, `path` or `at`.

problem-tls-port = The endpoint has no port { $port } for TLS.
    .reason = TLS ports (443, unless `tls.ports` is set) must be listed in the endpoint's `ports`.
    .hint = Add { $port } to the endpoint's `ports`.
