# What can be wrong with a cluster file. Each message says what was found, `.reason` why it is refused,
# `.hint` what to write instead. The codes and their arguments are listed in crates/model/src/codes.rs.

## The text of the file

problem-file-too-large = The file has { $size } bytes; at most { $limit } are read.
    .reason = A cluster file is written by hand; a hundred hosts need about 20 KiB.
    .hint = Check that this is the cluster file and not something else.

problem-yaml-empty = The file describes nothing.
    .reason = It is empty, holds only comments, or ends in the middle of a value.
    .hint = Start from an example: quorate init --preset three-node

problem-yaml-documents = The file holds more than one YAML document.
    .reason = One file describes one cluster, so it is not clear which document is meant.
    .hint = Put the second document, from the line `---` on, into a file of its own.

problem-yaml-syntax = { $detail ->
        [bracket-open] A bracket or brace is opened but not closed.
        [bracket-close] A closing bracket or brace has no opening one, or one of another kind.
        [comma] A comma between entries in brackets or braces is missing, or the closing bracket.
        [quote-open] A quotation mark is opened but not closed.
        [quote-behind] Something follows the closing quotation mark.
        [escape] A backslash in double quotes begins an escape sequence, but this one does not exist.
        [colon] A key has no colon, or the colon no space after it.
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
        [bracket-close] Delete it, or correct the one that opens.
        [comma] Put a comma between the entries, and close each bracket; check the line above too.
        [quote-open] Close it on the same line; in single quotes write a quotation mark twice ('').
        [quote-behind] Put the whole value in quotes, or delete what follows.
        [escape] Use single quotes, in which a backslash is a backslash.
        [colon] Write `key: value`; check the line above too.
        [colon-inside] Put the value in single quotes, or align the line with the keys of the same level.
        [indent] Align it with the keys, or the hyphens, of the same level.
        [tab] Replace it by spaces.
        [hyphen] In brackets write entries without hyphens, such as [one, two].
        [sign] Put the value in single quotes.
        [tag] Put the value in single quotes.
       *[other] Look for a missing bracket, quote, colon or space, or a tab, here or on the line above.
    }

problem-yaml-limit = The file repeats or nests more than is allowed.
    .reason = Aliases (*name) that multiply, or very deep nesting, would exhaust the memory.
    .hint = Write the values out instead of repeating them by aliases.

problem-yaml-alias = This alias refers to no anchor.
    .reason = An alias *name repeats a value that was marked &name earlier in the file.
    .hint = Mark the value with &name above this line, or quote the text if it really begins with an asterisk.

problem-unknown-key = There is no key `{ $key }` here.
    .reason = A misspelt key would be ignored silently, and the setting would not take effect.
    .hint = { $nearest ->
        [empty] This takes no keys: leave its braces empty.
        [none] Known here: { $expected }.
       *[other] Did you mean `{ $nearest }`? Known here: { $expected }.
    }

problem-duplicate-key = The key `{ $key }` appears a second time.
    .reason = Only one of the two values could apply.
    .hint = Remove one, or join the two.

problem-missing-key = The key `{ $key }` is missing here.
    .reason = Nothing sensible can be assumed in its place.
    .hint = Add `{ $key }:` here; `quorate schema` describes every key, and `quorate init` writes an example.

problem-wrong-type = { $expected ->
        [mapping] Expected a mapping of keys to values.
        [list] Expected a list.
        [text] Expected a string.
        [number] Expected a whole number.
        [boolean] Expected true or false.
       *[other] A value of this kind does not belong here.
    }
    .reason = The value is missing or has another type, so its meaning would be a guess.
    .hint = { $expected ->
        [mapping] Write {"{ key: value }"}, or the keys indented on the lines below.
        [list] { $meant ->
            [none] Write [one, two], or one entry a line, each after a hyphen.
           *[other] Write { $meant }: a list is written in brackets, even if it has a single entry.
        }
        [text] Write one value; quote it if it contains : or # or begins with a special character.
        [number] { $meant ->
            [none] Write digits only, without unit or quotes.
           *[other] Write { $meant }: a number does not begin with a zero.
        }
       *[other] Compare with the examples that `quorate init` writes.
    }

## Header, names and plain values

problem-api-version = The format `{ $found }` is not known.
    .reason = This program reads { $expected }; keys of another format may mean something else.
    .hint = Write apiVersion: { $expected }, or use the release of Quorate that the file was written for.

problem-kind = The file describes a `{ $found }`, not a cluster.
    .reason = Quorate reads files of kind { $expected }.
    .hint = Write kind: { $expected }, or check that this is the right file.

problem-bad-name = `{ $name }` cannot be the name of { $what ->
        [cluster] a cluster
        [network] a network
        [host] a host
        [service] a service
       *[endpoint] an endpoint
    }.
    .reason = Names become host names, certificate names and file names, so they must be DNS labels.
    .hint = Use 1 to 63 lower-case letters, digits and hyphens, with no hyphen at either end.

problem-bad-dns-name = `{ $name }` is not a DNS name.
    .reason = Every host is to resolve it, and clients are to connect by it.
    .hint = Write lower-case labels with dots between them, such as platform.example.com; not an address.

problem-bad-server = `{ $value }` is neither a DNS name nor an IP address.
    .reason = Quorate or its hosts connect to it.
    .hint = Write a name such as server.example.com or an address such as 192.0.2.10: in lower case, without scheme, port, brackets or a final dot.

problem-bad-database-name = `{ $name }` cannot be the name of a database.
    .reason = MariaDB does not accept it, or it has characters that cannot be seen.
    .hint = Use up to 64 characters (51, if they are Chinese), without control characters, emoji, or a space at the end.

problem-bad-database-user = `{ $name }` cannot be the name of a database account.
    .reason = MariaDB does not accept it, or it has characters that cannot be seen.
    .hint = Use up to 80 characters (51, if they are Chinese), without control characters, emoji, or a space at the end.

problem-reserved-database-name = `{ $name }` belongs to the database server itself.
    .reason = An application that owned it could change other applications' accounts.
    .hint = Choose another name for the schema or its user.

problem-bad-failure-domain = `{ $name }` cannot name a failure domain.
    .reason = Kinds and names of failure domains are compared and shown as they are written.
    .hint = Use 1 to 63 characters without surrounding spaces, such as rack: a.

problem-duplicate-name = The name `{ $name }` is taken by { $what ->
        [network] another network
        [host] another host
        [endpoint] another endpoint
        [schema] another schema
        [service] another service
        [secret] another secret
        [databaseUser] another account or the owner of another schema
       *[dnsName] another endpoint
    }, on line { $line }.
    .reason = Whatever refers to the name could mean either of the two.
    .hint = Rename one of them, or remove the one that was copied by mistake.

problem-out-of-range = { $key } is { $value }; it must be between { $min } and { $max }.
    .reason = The value cannot take effect.
    .hint = Choose a value from { $min } to { $max }, or leave { $key } out for its default.

## Networks

problem-no-networks = There is no network.
    .reason = Hosts and virtual IPs need a network that contains their addresses.
    .hint = Add one, such as {"{ name: lan, cidr: 10.88.0.0/24 }"}.

problem-bad-cidr = `{ $cidr }` is not an address range.
    .reason = Which addresses belong to the network decides where virtual IPs can move.
    .hint = Write the network's address and the prefix length, such as 10.88.0.0/24.

problem-cidr-host-bits = `{ $cidr }` is the address of a host, not of a network.
    .reason = Bits behind the prefix are set; it is not clear whether the address or the prefix is wrong.
    .hint = Write { $network }, or correct the prefix length.

problem-network-overlap = The network { $second } overlaps { $first }.
    .reason = An address in both would belong to two networks.
    .hint = Correct one of the ranges, or write one network that covers both.

## Hosts

problem-no-hosts = There is no host.
    .reason = A cluster needs at least one.
    .hint = Add one, such as {"{ name: node1, address: 10.88.0.11, roles: [control, gateway, database] }"}.

problem-bad-address = `{ $address }` is not an IP address that a host can have.
    .reason = Quorums must not depend on name resolution, so addresses are written as numbers; loopback, multicast and empty addresses reach no host.
    .hint = Write an address such as 10.88.0.11, without prefix length or port.

problem-address-outside-networks = The address { $address } of { $host } is in none of the networks ({ $networks }).
    .reason = Which hosts share a segment decides which virtual IPs they can hold.
    .hint = Correct the address, or add its network under spec.networks. An address that only you use is an externalAddress.

problem-address-reserved = { $address } is the network or broadcast address of { $network }.
    .reason = No machine can have it.
    .hint = Choose an address between the first and the last of the network.

problem-duplicate-address = { $host } has the address { $address } of { $other }.
    .reason = Two machines with one address disturb each other, and a quorum would count one of them twice.
    .hint = Correct the address of one of the two hosts.

problem-duplicate-external-address = { $host } has the external address and SSH port of { $other } ({ $address }).
    .reason = Both names would lead to the same machine, which would be deployed twice.
    .hint = Correct one of the addresses; behind one router, give each host its own ssh.port.

problem-no-roles = { $host } has no role.
    .reason = Nothing would be deployed on it.
    .hint = Give it at least one role, such as [compute], or remove the host.

problem-unknown-role = There is no role `{ $role }`.
    .reason = Roles decide what a host runs.
    .hint = { $nearest ->
        [none] Roles: { $expected }.
       *[other] Did you mean `{ $nearest }`? Roles: { $expected }.
    }

problem-duplicate-role = { $host } has the role { $role } twice.
    .reason = One of the two may have been meant to be another role.
    .hint = Remove it, or correct it.

## Logging in, and secrets

problem-bad-user = This cannot be the name of a login account.
    .reason = It is empty, begins with a hyphen, or contains a space or a sign such as a colon, a slash, an at sign or a number sign. Variables are not replaced.
    .hint = Write only the account's name, such as root or admin; the address has a key of its own.

problem-auth-twice = Both keyFile and passwordFrom are given.
    .reason = It is not clear which of the two to log in with.
    .hint = Keep one of them. The password for sudo goes under sudo: {"{ passwordFrom: … }"}.

problem-passphrase-without-key = Both passphraseFrom and passwordFrom are given.
    .reason = A passphrase opens a key, and this login has a password instead of one.
    .hint = Name the key with keyFile and remove passwordFrom, or remove passphraseFrom.

problem-key-inline = This is a key itself, instead of the name of its file.
    .reason = The cluster file is kept on the hosts and in version control, where no private key belongs; and a public key cannot log in.
    .hint = Write the path of the private key, such as keyFile: ~/.ssh/id_ed25519. Replace a private key that was already committed or sent.

problem-key-empty = keyFile is empty.
    .reason = There is no key to log in with.
    .hint = Write the path of the private key, or leave keyFile out for ~/.ssh/id_ed25519.

problem-plain-password = A password in plain text belongs nowhere in this file (`{ $key }`).
    .reason = The file is kept on the hosts, shown in plans and put under version control; whoever reads it would have the password.
    .hint = Say where it comes from: { $key ->
            [passphrase] passphraseFrom
            [passphraseFrom] passphraseFrom
           *[other] passwordFrom
        }: {"{ env: NAME }"}, {"{ file: PATH }"} or {"{ prompt: TEXT }"}. The password of a schema may be left out: it is then generated. Change a password that was already committed or sent.

problem-secret-source = Exactly one source of the secret belongs here, and { $found ->
        [none] none is given
       *[other] several are given ({ $found })
    }.
    .reason = It must be clear where the password comes from.
    .hint = Write one of {"{ env: NAME }"}, {"{ file: PATH }"} and {"{ prompt: TEXT }"}.

problem-secret-env = This is not the name of an environment variable.
    .reason = A name has only letters, digits and underscores; perhaps the password itself was written here.
    .hint = Write the variable's name, such as {"{ env: SSH_PASSWORD }"}, and set the variable in your shell.

problem-secret-empty = The value of `{ $key }` is empty.
    .reason = There is nowhere to take the password from.
    .hint = Write the name of the variable, the path of the file, or the text of the question.

## Quorums and counts

problem-etcd-none = No host is a member of etcd.
    .reason = etcd runs on the hosts with the role etcd, or on the control hosts where none has it; without it the cluster cannot coordinate.
    .hint = Give one, three or five hosts the role control.

problem-etcd-even = { $members } members of etcd tolerate no more failures than { $fewer }.
    .reason = A majority must confirm every write: { $need } of { $members }. So { $survives } may fail, as many as with { $fewer }.
    .hint = Remove one (take the role control or etcd from a host), which leaves { $fewer }; or add one: of { $more } members { $more-survives } may fail.

problem-etcd-too-many = etcd would have { $members } members; at most 9 are useful.
    .reason = Every write waits for a majority of the members, so more members make it slower, not safer.
    .hint = Give the role etcd to three or five hosts; the other control hosts then use those.

problem-etcd-version = etcd `{ $version }` cannot be deployed yet.
    .reason = Debian 12 has etcd 3.4; another version would have to be brought along.
    .hint = Write "3.4", or leave the version out.

problem-ipv6-member = { $host } has the IPv6 address { $address }, and { $engine } cannot be deployed on that.
    .reason = Members of etcd and Galera are told of each other by IPv4 addresses only, so they would not find each other.
    .hint = Give the hosts IPv4 addresses. Beside them, virtual IPs may be IPv6 addresses, and so may hosts without etcd and Galera.

problem-compute-too-few = There is { $count } compute host; a highly available cluster needs 2 to 100.
    .reason = With three or more members of etcd, workloads are expected to tolerate a host failure, but from a single compute host they cannot move anywhere.
    .hint = Add a compute host, give a second host the role compute, or reduce the control hosts to one, with which no failure is tolerated.

problem-compute-too-many = There are { $count } compute hosts; a cluster may have at most 100.
    .reason = Larger clusters are neither tested nor supported by the platforms that run on them.
    .hint = Split the hosts over two clusters.

## The database

problem-database-mode-missing = The kind of database is missing.
    .reason = What is deployed, and which failures it tolerates, depends on it.
    .hint = { $empty ->
        [none] Write one of galera: {"{}"}, replication: {"{}"}, single: {"{}"} and external: {"{ host: …, user: … }"}.
       *[other] `{ $empty }` has no value and counts as missing. Write { $empty }: {"{}"}
    }

problem-database-mode-several = More than one kind of database is given: { $modes }.
    .reason = The platform uses one database.
    .hint = Keep one of them.

problem-replication-count = Replication needs two or three hosts with the role database; there are { $count }.
    .reason = Every write waits for one synchronous replica; a third host stands by for it. One host has no replica, and more would only follow.
    .hint = Give two or three hosts the role database, or write single: {"{}"} for one.

problem-replication-server-ids = { $host } and { $other } would have the same server ID: the last 32 bits of their addresses are the same.
    .reason = In the replicated log each server is known by that number; two with the same one would skip each other's writes.
    .hint = Give one of them another address.

problem-replication-candidates = The endpoint { $endpoint } leaves out { $missing }.
    .reason = The primary of a replicated database holds the address itself, and each database host may become the primary: where the address could not follow, clients would not find the database.
    .hint = Leave candidates out, or name every database host.

problem-read-needs-replication = `{ $endpoint }` is for replicas, and the database has none.
    .reason = Only with database: {"{ replication: {} }"} are there replicas whose lag Quorate knows.
    .hint = Remove the endpoint, or give it an external address or a DNS name that is managed externally.

problem-port-of-server = `{ $endpoint }` cannot use port { $port } on { $host }: the database server has it there.
    .reason = The server of a replicated database listens at all addresses of its host, so HAProxy beside it needs another port.
    .hint = Name one, such as ports: [3308], or let hosts with the role balancer and without the role database hold the address.

problem-unknown-choice = { $key } cannot be { $value }.
    .reason = Expected one of: { $expected }.
    .hint = { $nearest ->
        [none] Write one of them.
       *[other] Did you mean { $nearest }?
    }

problem-single-count = A single database needs exactly one host with the role database; there are { $count }.
    .reason = It runs on one host, and it must be clear on which.
    .hint = Give exactly one host the role database, or write galera: {"{}"} for three or more.

problem-galera-too-few = Galera needs at least 2 hosts with the role database and an arbitrator, or 3; there are { $count }.
    .reason = Only a majority accepts writes, and of fewer than three votes no majority is left after a failure.
    .hint = Give three hosts the role database, or two with galera: {"{ arbitrator: HOST }"}, or write single: {"{}"} for one.

problem-unknown-charset = There is no character set `{ $charset }`.
    .reason = Servers would refuse to create the schema, or create it with another one.
    .hint = { $nearest ->
        [none] Character sets: { $expected }.
       *[other] Did you mean `{ $nearest }`? Character sets: { $expected }.
    }

problem-bad-collation = `{ $collation }` is no collation of { $charset }.
    .reason = A collation sorts one character set, whose name it begins with.
    .hint = Write one that begins with { $charset }_, or leave it out for the server's own choice.

problem-bad-account-host = `{ $host }` does not say from where an account may log in.
    .reason = The server compares it with the address or the name of whoever connects.
    .hint = Write "%" for anywhere, an address, a name, a pattern such as "10.88.0.%", or a network of IPv4 such as 10.88.0.0/24.

problem-bad-grant-object = `{ $on }` is not something that privileges can be granted on.
    .reason = Privileges are granted on all tables of a schema, on one table, or on the server.
    .hint = Write schema.*, schema.table or "*.*".

problem-unknown-schema = There is no schema `{ $name }` in this file.
    .reason = The privileges would have no effect, and a typing error would go unnoticed.
    .hint = { $nearest ->
        [none] Name it under schemas as well. Schemas: { $expected }.
       *[other] Did you mean `{ $nearest }`? Schemas: { $expected }.
    }

problem-privileges-missing = No privileges are given on { $on }.
    .reason = A grant without privileges grants nothing.
    .hint = List them, such as [SELECT], or remove the grant.

problem-unknown-privilege = There is no privilege `{ $privilege }`.
    .reason = The server would refuse it, and the account would be left without.
    .hint = { $nearest ->
        [none] Privileges: { $expected }.
       *[other] Did you mean `{ $nearest }`? Privileges: { $expected }.
    }

problem-privilege-administers = No account of an application may have { $privilege } on the server.
    .reason = It administers the server: with it, an application could write to a read-only replica, change other accounts, or read the server's keys, and copies would no longer be equal.
    .hint = Grant what is needed on the application's own schemas, such as privileges: [ALL], on: schema.*.

problem-privilege-on-system = { $privilege } on { $on } would change what belongs to the server itself.
    .reason = Whoever changes those tables can take any privilege.
    .hint = Grant SELECT at most, as a monitor needs it.

problem-privilege-level = { $privilege } cannot be granted on { $on }.
    .reason = Privileges of the server as a whole are granted on *.*, and none of those that change data, since they would reach the server's own tables; the others are granted on schemas, and on tables as far as they concern one.
    .hint = Grant it on another object: "*.*" for the server, schema.* for a schema, schema.table for a table.

problem-accounts-external = Quorate does not create accounts in an externally managed database.
    .reason = Its administrator decides who may log in, and from where.
    .hint = Remove accounts, and have its administrator create them.

problem-settings-external = Settings are given for an externally managed database.
    .reason = Quorate cannot change its server's configuration.
    .hint = Leave `settings` out, and ask the database's administrator for them.

problem-bad-setting = The setting `{ $name }` cannot be written into a server's configuration.
    .reason = Names have letters, digits and underscores; values have one line, without #, quotes and backslashes.
    .hint = Write name and value as in MariaDB's documents, such as slow_query_log: ON

problem-setting-reserved = The setting `{ $name }` is managed by Quorate.
    .reason = { $why ->
        [durable] With another value, acknowledged writes could be lost, or no writes be accepted.
        [copies] The other database hosts and the backups depend on its value.
       *[reached] Agents, units, backups or clients could no longer reach the server or log in.
    }
    .hint = Leave it out: Quorate sets it as the cluster needs it.

problem-setting-has-key = The setting `{ $name }` has a key of its own.
    .reason = Two places for one value would contradict each other.
    .hint = Write `{ $key }` beside the other settings of galera or replication.

problem-galera-even = { $count } database hosts tolerate no more failures with Galera than { $fewer }.
    .reason = A majority must be left after a failure: { $need } of { $count }, so { $survives } may be isolated at once. When a network partition splits the members into equal halves, both stop, and only one more vote could decide.
    .hint = Give one more host the role database ({ $more }), or let a host without it have a vote: galera: {"{ arbitrator: HOST }"}.

problem-arbitrator-odd = { $count } database hosts and an arbitrator are { $votes } votes, an even number.
    .reason = Of { $votes } votes { $need } are the majority, so { $survives } may fail at once. The { $count } database hosts alone tolerate { $without } as well, with one host less that can fail.
    .hint = Remove the arbitrator, or give one more host the role database.

problem-arbitrator-has-data = { $name } cannot be the arbitrator: it has the role database.
    .reason = If that host failed, two votes would be gone, and the other database hosts could lose the majority.
    .hint = Name a host without the role database, best in a failure domain of its own.

problem-arbitrator-host = There is no host `{ $name }` that could be the arbitrator.
    .reason = The arbitrator is a host of this file, so that Quorate deploys and watches it.
    .hint = { $nearest ->
        [none] Hosts without the role database: { $expected }.
       *[other] Did you mean `{ $nearest }`? Hosts without the role database: { $expected }.
    }

## Backups of the database

problem-backup-target = Backups go to exactly one place; { $count ->
        [0] none is given.
       *[other] two are given.
    }
    .reason = On the day when a backup is needed, it must be clear where it is.
    .hint = Write to: {"{ directory: { path: /mnt/backup } }"} or to: {"{ s3: { endpoint: …, bucket: …, accessKeyFrom: …, secretKeyFrom: … } }"}.

problem-backup-schedule = `{ $schedule }` is not a schedule.
    .reason = How old the latest backup may be is calculated from it, so only these forms are known.
    .hint = Write hourly, every 6h (a divisor of 24), daily 02:30 or weekly sun 02:30; times are UTC.

problem-backup-path = Backups cannot be kept in `{ $path }`.
    .reason = The path must be absolute, and must not lie in a directory of MariaDB, Quorate or the system, or in the files that are backed up: a backup beside the data is lost with them.
    .hint = Mount another machine's disk, for instance under /mnt/backup, and write that path.

problem-backup-host = `{ $name }` is no host with the role database.
    .reason = The host that has the directory makes the backups, and mariabackup works on a server's own files.
    .hint = { $nearest ->
        [none] Database hosts: { $expected }.
       *[other] Did you mean `{ $nearest }`? Database hosts: { $expected }.
    }

problem-backup-endpoint = `{ $endpoint }` is not the address of an object store.
    .reason = The store is reached over HTTP, with signed requests.
    .hint = Write https:// (or http://), a name or address, and the port where it is not the usual one; no path, no user.

problem-backup-bucket = `{ $bucket }` cannot be the name of a bucket.
    .reason = Names of buckets have 3 to 63 lower-case letters, digits, hyphens and dots.
    .hint = Write the bucket's name alone; what comes before the names in it is `prefix`.

problem-backup-prefix = `{ $prefix }` cannot be a prefix.
    .reason = Only letters, digits and the characters - _ . / mean the same to every store.
    .hint = Write something like backups/production, or leave it out.

problem-backup-external = Quorate does not back up an externally managed database.
    .reason = mariabackup works on the files of a server, and Quorate has none on that host.
    .hint = Remove `backup`, and ask the database's administrator for its backups.

## Shared storage

problem-storage-kind-missing = It is not said what kind of storage this is.
    .reason = What is deployed, and which failures it tolerates, depends on it.
    .hint = { $empty ->
        [none] Write one of glusterfs: {"{}"}, nfs: {"{}"} and external: {"{ address: … }"}.
       *[other] `{ $empty }` has no value and counts as missing. Write { $empty }: {"{}"}
    }

problem-storage-kind-several = More than one kind of storage is given: { $kinds }.
    .reason = Shared files are kept in one place.
    .hint = Keep one of them.

problem-glusterfs-too-few = GlusterFS needs at least 2 hosts with the role storage; there are { $count }.
    .reason = Each file is kept on two hosts or more, so that the failure of one is tolerated.
    .hint = Give two or three hosts the role storage, or write nfs: {"{}"} for one.

problem-glusterfs-replicas = { $count } storage hosts cannot be divided into groups of { $replicas }.
    .reason = Each file is kept on all hosts of one group, so the number of hosts must be a multiple of the replicas.
    .hint = Change the number of hosts with the role storage, or `replicas`; left out, it is 3 where that fits and otherwise 2.

problem-arbiters-count = The number of arbiters is { $count }, and the number of pairs of storage hosts is { $pairs }.
    .reason = Each pair has an arbiter of its own.
    .hint = Name one host for each pair, or leave `arbiters` out: Quorate then chooses them.

problem-arbiter-host = `{ $name }` cannot be an arbiter.
    .reason = An arbiter is a host of this file without the role storage: it decides between two copies when one is lost.
    .hint = { $nearest ->
        [none] Name such a host, or leave `arbiters` out: Quorate then chooses.
       *[other] Did you mean `{ $nearest }`?
    }

problem-mount-nowhere = No host would mount the shared storage here.
    .reason = A mount is made on the hosts that have one of its roles.
    .hint = Write it like mounts: [{"{ path: /grdata, roles: [control, compute] }"}], with roles that hosts of this file have.

problem-mount-twice = { $host } mounts the shared storage at { $other } already.
    .reason = Every mount shows the same files, so a host has one.
    .hint = Use directories below one mount, or give the mounts roles that no host has together.

problem-mount-in-brick = The mount { $path } and the bricks' directory { $directory } lie inside each other.
    .reason = A brick is GlusterFS's own store. Programs use the files through the mount alone.
    .hint = Choose a path beside it, such as /shared.

problem-backup-without-mount = The shared storage is not mounted on { $hosts }.
    .reason = The shared files are backed up by a host that reaches the cluster's place for backups.
    .hint = Add a role of that host under `storage.mounts`.

problem-service-without-mount = { $service } needs the shared storage, and { $host } does not mount it.
    .reason = It would write to that host's own disk, where no other host sees it.
    .hint = Write `storage.glusterfs`, with a role of { $host } under `storage.mounts`.

problem-nfs-count = An NFS server runs on exactly one host with the role storage; there are { $count }.
    .reason = It must be clear which host keeps the files.
    .hint = Give exactly one host the role storage, or write glusterfs: {"{}"} for two or more.

## The platform and its services

problem-unknown-platform = There is no platform `{ $kind }`.
    .reason = The platform decides what its control plane needs.
    .hint = { $nearest ->
        [none] Platforms: { $expected }.
       *[other] Did you mean `{ $nearest }`? Platforms: { $expected }.
    }

problem-platform-without-control = No host runs the control plane of { $kind }.
    .reason = Console and API run on the hosts with the role control.
    .hint = Give one host or more the role control, or remove spec.platform.

problem-kubernetes-key = `{ $key }` has a meaning only for kubernetes, and this platform is { $kind }.
    .reason = Its own installer brings its Kubernetes.
    .hint = { $takes ->
        [yes] Remove `{ $key }`, or have Quorate deploy Kubernetes by a key such as `kubernetes: 1.27.16`.
       *[no] Remove `{ $key }`.
    }

problem-kubernetes-beneath = `kubernetes` has a meaning only for rainbond with `version: 5.17`, and for cloudpods with a `version` from 3.11 on.
    .reason = { $kind ->
        [kubernetes] This platform is Kubernetes itself.
       *[other] No other installer takes a Kubernetes that it has not brought.
    }
    .hint = { $kind ->
        [kubernetes] Write its version as `version`, and remove this key.
        [rainbond] Write such a `version`, or remove this key: its installer then brings a Kubernetes.
        [cloudpods] Write such a `version`, or remove this key: ocboot then brings a Kubernetes.
       *[other] Remove this key.
    }

problem-kubernetes-value = `{ $value }` will not do for `{ $key }`.
    .reason = Every node is given it as it is written here.
    .hint = { $key ->
        [programs] Write an address that begins with https:// and has no password, or a directory on the hosts that begins with /.
        [imageRepository] Write a registry, perhaps with a port and a path, in lower case and without https://, such as registry.example.com/kubernetes.
        [networkPlugin] Write bridge, none, or where your plugin's manifest is: an address that begins with https://, or a path on the masters.
        [proxy] Write http://, a host and a port, such as http://proxy.example.com:3128. It can have no password, for every account on a node could read it.
        [noProxy] Write a list, each entry a domain, an IPv4 address or a network, such as [example.com, 10.0.0.0/8].
        [etcd] Write own, for an etcd that Kubernetes has alone, or shared, for the cluster's.
        [registryMirrors] Look at both sides of the colon. Write the registry as images name it, without https://; and its mirror with https:// or http://, in lower case and without a password: docker.io: https://mirror.example.com.
        [etcdProxy] Write true, for a proxy that passes connections on as they are; grpc, for etcd's grpc-proxy; or false.
        [storageClass] Write a name of lower-case letters, digits and hyphens, such as shared; for no class, leave the key out.
        [podNetwork] Write an IPv4 network from /8 to /22 by its first address, such as 10.244.0.0/16.
       *[serviceNetwork] Write an IPv4 network from /12 to /24 by its first address, such as 10.96.0.0/16.
    }

problem-snapshots-host = `{ $name }` is no host with the role control.
    .reason = The host that has the directory makes what goes there, and only control hosts have the key and reach Kubernetes' etcd.
    .hint = { $nearest ->
        [none] Control hosts: { $expected }.
       *[other] Did you mean `{ $nearest }`? Control hosts: { $expected }.
    }

problem-files-backup-place = { $other ->
        [none] The file does not say where backups go.
       *[other] The shared files have a place for backups of their own, beside that under `{ $other }`.
    }
    .reason = A cluster has one place for all its backups.
    .hint = { $other ->
        [none] Write it here: backup: {"{ to: { directory: { path: /mnt/backup } } }"}
       *[other] Write `backup: true` here, and they go there too.
    }

problem-snapshots-twice = `backup` is set under `platform` and under `database`.
    .reason = A cluster has one place for backups, and Kubernetes' snapshots go with those of the database.
    .hint = Remove this one. A master must reach the other: send those backups to a store, or have a host with both roles keep their directory.

problem-kubernetes-lacks = Kubernetes cannot be deployed as the file has it.
    .reason = What is written here does not go with the rest of the file.
    .hint = In the file, { kubernetes-needs }.

kubernetes-needs = { $why ->
    [version] write a version from 1.20 to 1.37 with all three numbers, such as 1.27.16
    [endpoint] add an endpoint for its API alone, with one port that is not etcd's or the kubelet's, and without `tls`, such as `{"{"} name: control, vip: 10.88.0.100 {"}"}`
    [even] give the role control to an odd number of hosts: each has a member of Kubernetes' etcd, and two tolerate no more failures than one
    [members] give every control host the role etcd too, for an API server speaks to the member on its host; or remove `etcd: shared`
    [rights] remove `etcd: shared`: Rainbond gets all rights in Kubernetes' etcd, and must not have them in the cluster's
    [mount] for `storageClass`, have all masters and workers mount the shared storage at one path outside /home and /root: write `storage` with `glusterfs` or an `external` export, and see the roles under its `mounts`
    [secret] remove `etcdProxy`: only Rainbond gets a certificate for Kubernetes' etcd
    [ipv6] give every control and compute host an IPv4 address
    [overlap] choose `podNetwork` (10.244.0.0/16 unless written) and `serviceNetwork` (10.96.0.0/16) so that they overlap neither each other nor the hosts' networks
    [apart] put all control and compute hosts into one network, between whose hosts the bridge routes, or name a `networkPlugin`
   *[crowded] choose a larger `podNetwork`, for each node needs a /24 of it; with the bridge, the end of its address says which
}

problem-platform-offline = `offline` has a meaning only for dce, and this platform is { $kind }.
    .reason = Other installers are not told where their packages lie.
    .hint = Remove `offline`.

problem-platform-path = `{ $key }` is not a full path on a Linux host.
    .reason = The installer reads it on each bootstrap host, not on this machine.
    .hint = Copy it to those hosts, and write its path there from the root, such as /home/offline.

problem-bootstrap-ports = The endpoint `bootstrap` needs three ports, and the one after the third free.
    .reason = They are those of images, charts and files, in this order; the files' console takes the next one.
    .hint = Leave `ports` out for 443, 8081 and 9000, or write three such as [5443, 8081, 9000].

problem-bootstrap-hosts = `bootstrap` needs one or two hosts with the role bootstrap; there are { $count }.
    .reason = The first of them is the primary, and the second its standby.
    .hint = Give the role bootstrap to two hosts. The standby may have other roles too.

problem-bootstrap-endpoint = { $why ->
        [missing] `bootstrap` needs an endpoint of the same name.
        [ports] The endpoint `bootstrap` has one port.
        [dns] `bootstrap.dns` is for an endpoint with a DNS name.
       *[shared] The endpoint `bootstrap` belongs to the bootstrap pair alone.
    }
    .reason = Hosts get images, charts, files and packages at one name and one port, over HTTPS with the cluster's own certificate.
    .hint = Write {"{ name: bootstrap, vip: 10.88.0.102, names: [bootstrap.example.com] }"} under endpoints; where no address can move, {"{ name: bootstrap, dns: { name: bootstrap.example.com } }"}.

problem-bootstrap-beside-dce = DCE installs its own registry on the bootstrap hosts.
    .reason = Its installer and Quorate's would want the same name and port.
    .hint = Remove `bootstrap`; `quorate handover` writes the files for both of DCE's bootstrap hosts.

problem-bootstrap-signer = This is not a signer of bundles.
    .reason = A signer is 128 letters, digits, + and /.
    .hint = Copy the line that `quorate bundle create` has printed; `quorate bundle inspect` prints it again.

problem-bootstrap-mirror = `{ $value }` is not a registry's name.
    .reason = It is the part before the first slash in the names of its images, without https://.
    .hint = Write for instance `mirrors: [registry.example.com, "hub.example.com:5000"]`.

problem-bootstrap-dns-server = This is no `{ $key }` of a DNS server.
    .reason = `address` is an IP address, and `key` the name of a TSIG key, not its secret.
    .hint = Write for instance {"server: { address: 192.0.2.53, key: bootstrap, secretFrom: { env: DNS_KEY } }"}.

problem-time-server = `{ $server }` is not a time server's name or address.
    .reason = Each entry is one server, without a port and without chrony's words such as pool or iburst.
    .hint = Write for instance `servers: [ntp.example.com, 192.0.2.1]`.

problem-time-server-inside = `{ $server }` is this cluster itself, not a time server outside it.
    .reason = All hosts take their time from the control hosts anyway.
    .hint = Remove it from `servers`; `time: {"{}"}` needs no server.

problem-platform-version = `{ $version }` is not a version of { $kind } that is known here.
    .reason = What the platform asks of its database depends on its version.
    .hint = Write the version in numbers alone, such as { $expected }.

problem-platform-database-alone = { $kind } { $version } on several hosts would depend on a database that fails with one of them.
    .reason = Its guide for high availability demands an external or a highly available database: by default, the first manage host has the only copy, and the management fails with that host.
    .hint = Write galera: {"{}"} or replication: {"{}"} under spec.database, or external: {"{ host: …, user: … }"} for one that exists.

problem-platform-without-database = It is not said where { $kind } keeps its data.
    .reason = Its control plane works only while its database does, so without it the failure tolerance cannot be calculated.
    .hint = Add spec.database (for a database that exists: {"{ external: { host: …, user: … } }"}). A database that the platform brings itself is one of its services: {"{ name: mysql, hosts: [node1], capability: database }"}.

problem-service-place-missing = It is not said where the service `{ $service }` runs.
    .reason = Which failures are tolerated depends on the hosts that it runs on.
    .hint = Name them: hosts: [node1, node2]. If none of these hosts runs it, write external: {"{ address: … }"}.

problem-service-place-several = The service `{ $service }` runs on hosts of this cluster and outside it.
    .reason = It must be clear which failures it tolerates.
    .hint = Keep either `hosts` or `external`, or write two services.

problem-needs-without-hosts = `needs` has a meaning only for a service on hosts of this cluster, and `{ $service }` is outside it.
    .reason = It says how many of the hosts are enough.
    .hint = Remove `needs`, or name the hosts.

problem-unknown-capability = There is no capability `{ $capability }`.
    .reason = It says what users miss when the service is down.
    .hint = { $nearest ->
        [none] Capabilities: { $expected }.
       *[other] Did you mean `{ $nearest }`? Capabilities: { $expected }.
    }

problem-unknown-host = There is no host `{ $name }`.
    .reason = Only hosts of this file can be named here.
    .hint = { $nearest ->
        [none] Hosts: { $expected }.
       *[other] Did you mean `{ $nearest }`?
    }

problem-duplicate-service-host = `{ $name }` is named twice for the service `{ $service }`.
    .reason = If that host fails, both entries fail with it, so the second one adds nothing.
    .hint = Remove it, or write the host that was meant.

## Availability

problem-bad-hours = { $key } is { $value }; it must be a number of hours above zero.
    .reason = Availability cannot be calculated with it.
    .hint = Write hours, such as 4380 for half a year or 0.5 for thirty minutes.

problem-repair-too-long = Repair takes { $mttr } hours, but the next failure comes after { $mtbf }.
    .reason = The repair must be shorter than the time between failures; perhaps the two are swapped.
    .hint = Write the longer time as mtbfHours and the shorter as mttrHours.

## Endpoints

problem-endpoint-kind-missing = It is not said where the endpoint `{ $endpoint }` is.
    .reason = Clients need an address or a name.
    .hint = Add one of vip: 10.88.0.100, external: {"{ address: … }"}, dns: {"{ name: … }"} and host: node1.

problem-endpoint-kind-several = The endpoint `{ $endpoint }` is in more than one place: { $kinds }.
    .reason = An endpoint is one place that clients connect to.
    .hint = Keep one of them, or write two endpoints.

problem-only-with-vip = `{ $key }` has a meaning only for a virtual IP, and `{ $endpoint }` is none.
    .reason = Quorate does not decide where an external address or a DNS name leads.
    .hint = Remove `{ $key }`, or give the endpoint a vip.

problem-vip-outside-networks = The virtual IP { $vip } is in none of the networks ({ $networks }).
    .reason = Other hosts do not find an address outside its segment.
    .hint = Choose an unused address inside one of the networks, or add its network under spec.networks.

problem-vip-outside-its-network = The virtual IP { $vip } is not in the network { $network } ({ $cidr }).
    .reason = Other hosts do not find an address outside its segment.
    .hint = Choose an unused address of { $cidr }, or correct `network`; left out, it is the network that contains the address.

problem-unknown-network = There is no network `{ $name }`.
    .reason = The virtual IP would belong to no network.
    .hint = { $nearest ->
        [none] Networks: { $expected }. Left out, it is the network that contains the address.
       *[other] Did you mean `{ $nearest }`? Networks: { $expected }. Left out, it is the network that contains the address.
    }

problem-vip-is-host = The virtual IP { $vip } is the address of { $host }.
    .reason = A virtual IP moves between hosts; if it is a host's own address, that host cannot be reached as soon as another one holds it.
    .hint = Choose an address that no machine has.

problem-duplicate-vip = `{ $endpoint }` has the virtual IP { $vip } of `{ $other }`.
    .reason = Two instances of keepalived would fight for the address.
    .hint = Choose another address, or give one endpoint the names and ports of both.

problem-vrid-range = { $vrid } is not a VRID.
    .reason = VRRP (RFC 5798) numbers its virtual routers from 1 to 255.
    .hint = Choose a number from 1 to 255, or leave vrid out: it is then derived from the address.

problem-duplicate-vrid = `{ $endpoint }` has the VRID { $vrid } of `{ $other }`.
    .reason = Hosts of both would take each other for the same virtual router, and one address would have no holder.
    .hint = Choose another number, or leave vrid out: it is then derived from the address.

problem-vrids-exhausted = No VRID is left for `{ $endpoint }`.
    .reason = VRRP has 255 numbers, and the other endpoints use all of them.
    .hint = Use fewer virtual IPs; one can have many names and ports.

problem-unknown-candidate = There is no host `{ $name }`.
    .reason = A candidate is a host that may hold the virtual IP.
    .hint = { $nearest ->
        [none] Hosts: { $expected }.
       *[other] Did you mean `{ $nearest }`?
    }

problem-duplicate-candidate = `{ $name }` is a candidate of `{ $endpoint }` twice.
    .reason = The order of the candidates is their preference, and a host has one place in it.
    .hint = Remove it, or write the host that was meant.

problem-candidate-lacks-role = { $host } cannot hold the virtual IP of `{ $endpoint }`: it has none of the roles { $roles }.
    .reason = What answers at this address does not run on that host, so connections would fail whenever it holds the address.
    .hint = Give { $host } one of the roles { $roles }, or remove it from the candidates.

problem-candidate-outside-network = { $host } cannot hold the virtual IP of `{ $endpoint }`: it is not in the network { $network }.
    .reason = A virtual IP can only move between hosts of one segment.
    .hint = Name candidates that are in { $network }, or choose an address in the network of { $host }.

problem-candidates-missing = `{ $endpoint }` has no candidates.
    .reason = Only the endpoints platform, database, database-read and control, and those through lvs, have candidates that follow from roles.
    .hint = { $endpoint ->
        [bootstrap] For a bootstrap pair, add {"bootstrap: { signer: … }"} under spec. If there is to be none, remove this endpoint.
       *[other] Name the hosts that may hold the address, most preferred first: candidates: [node1, node2]
    }

problem-no-candidates = No host can hold the virtual IP of `{ $endpoint }`.
    .reason = It needs a host with one of the roles { $roles }.
    .hint = Give at least two hosts one of these roles, so that the address tolerates a host failure.

problem-ports-missing = `{ $endpoint }` has no ports.
    .reason = Only the endpoints platform (80), database and database-read (3306) have ports without being told.
    .hint = Name the ports that clients use: ports: [443]

problem-duplicate-port = `{ $endpoint }` has the port { $port } twice.
    .reason = One of the two may have been meant to be another port.
    .hint = Remove it, or correct it.

problem-names-need-address = The names of `{ $endpoint }` have no address that they could stand for.
    .reason = Every host is to resolve these names itself, but the endpoint is given by a name whose address may be changed externally.
    .hint = Remove `names` and let DNS answer for them, or write external: {"{ address: … }"} with an IP address.

problem-name-is-host = `{ $name }` is the name of a host.
    .reason = The hosts would resolve it to the endpoint, and could not reach that host by its name.
    .hint = Choose another name for the endpoint.

problem-name-is-local = `{ $name }` is what every host calls itself.
    .reason = Every host has this name in `/etc/hosts` already, for itself.
    .hint = Choose another name.

problem-endpoint-host-lacks-role = { $host } cannot stand for `{ $endpoint }`: it has none of the roles { $roles }.
    .reason = What answers for this endpoint does not run on that host.
    .hint = Give { $host } one of the roles { $roles }, or name another host.

problem-endpoint-host-is-one-of-several = { $host } is one of several hosts that keep the database, and `{ $endpoint }` would lead to it alone.
    .reason = If that host failed, clients would lose the database although the others still work.
    .hint = Give the endpoint a vip. One host can stand for it with database: {"{ single: {} }"}, or with through: maxscale in front of Galera.

problem-unknown-through = Connections cannot go through `{ $through }`.
    .reason = It says what stands between the endpoint's address and the servers.
    .hint = { $nearest ->
        [none] Known here: { $expected }.
       *[other] Did you mean `{ $nearest }`? Known here: { $expected }.
    }

problem-through-not-here = `{ $endpoint }` cannot go through { $through }.
    .reason = lvs spreads the connections of a virtual IP over the gateways; maxscale stands on a vip or a host in front of database: {"{ galera: {} }"}; haproxy on the vip of database or database-read.
    .hint = Remove `through`, or write it at the endpoint that it belongs to.

problem-endpoint-without-database = There is an endpoint for the database, but no database.
    .reason = Nothing would answer at this address.
    .hint = Add spec.database, such as database: {"{ galera: {} }"}, or remove the endpoint.

problem-endpoint-external-database = The database is managed externally, at { $host }, and needs no endpoint here.
    .reason = Quorate does not control its failover, so an address here would only be one more thing that can fail.
    .hint = Remove the endpoint, or write it as external: {"{ address: … }"}.

problem-owner-not-here = `{ $endpoint }` cannot be left to the platform like this.
    .reason = { $why ->
        [installer] The file names no platform with an installer of its own.
        [api] The Kubernetes that Quorate deploys answers there.
        [balanced] Quorate's own database or balancer answers there.
       *[ports] The platform moves its address to hosts where it listens itself.
    }
    .hint = { $why ->
        [installer] Write `platform` with the kind cloudpods, rainbond, rancher or dce, or remove this key.
        [api] Remove this key.
        [balanced] Remove this key.
       *[ports] Remove `portsBy`.
    }

problem-etcd-needed = etcd cannot be left to the platform.
    .reason = { $why ->
        [installer] The file names no platform whose installer brings an etcd.
        [database] The database that Quorate deploys needs Quorate's etcd.
        [once] A service that runs once, or the NFS export, keeps its lease in Quorate's etcd.
       *[own] The role etcd, `clientPort` and `peerPort` are for Quorate's etcd.
    }
    .hint = Remove `by`. Beside Rainbond 5.1, give the role etcd to hosts without the platform then.

problem-etcd-port-twice = etcd cannot listen for both clients and peers on port { $port }.
    .reason = Each of them needs a port of its own.
    .hint = Give `clientPort` and `peerPort` different numbers.

problem-notify-nobody = Nobody is named here who could be told.
    .reason = A message needs somewhere to go.
    .hint = Write webhook, dingtalk, feishu, wecom or email with an address, or remove `notify`.

problem-bad-mailbox = `{ $address }` is not an e-mail address.
    .reason = The mail server would refuse it.
    .hint = Write one address without a name, such as ops@example.com; write several as a list.

problem-mail-password-in-clear = This password would travel unencrypted.
    .reason = `tls` is none.
    .hint = Write `tls: starttls` or `tls: implicit`, or remove `passwordFrom`.

problem-key-needs = `{ $key }` has a meaning only together with `{ $needed }`.
    .reason = It would have no effect here.
    .hint = Remove `{ $key }`, or write `{ $needed }`.

problem-one-of = `{ $key }` takes one of these keys: { $keys }.
    .reason = They exclude each other.
    .hint = Write exactly one of them.

problem-bad-value = { $what ->
        [line] The value of `{ $value }` has a line break or another control character.
       *[other] `{ $value }` cannot be used here.
    }
    .reason = { $what ->
        [name] The name of a service that Quorate runs has at most 28 characters: its account is named after it.
        [image] An image is pinned by its digest, so that all hosts run the same one.
        [id] An image that is loaded from an archive is known by its id.
        [program] A program is named by its absolute path, and no shell reads its arguments.
        [file] A path is absolute, has letters, digits and ._-+@ alone, and lies outside Quorate's own directories, /run, /proc, /sys and /dev.
        [directory] A directory is absolute, has letters, digits and ._-+@ alone, and is apart from those of the system, of Quorate and of the database.
        [export] An export is the absolute path of a directory on the server, without spaces.
        [option] It is unknown, named twice, or has a value that the kernel refuses. A mount is always hard, by TCP, and takes its locks at the server.
        [vers] The version of NFS has a key of its own.
        [volume] A volume is two absolute paths with a colon between them.
        [path] A path begins with a slash, and has no spaces, quotes or wildcards. A route takes all that lies below its path.
        [host] It is no DNS name.
        [line] A variable has one line.
        [variable] The name of a variable has letters, digits and underscores, and no digit first.
        [unit] It is no name of a service unit, or one of Quorate's own.
       *[other] It has characters that such a name cannot have.
    }
    .hint = { $what ->
        [name] Choose a shorter one.
        [image] Write name:tag@sha256:…, with the digest that `podman image inspect NAME` shows under RepoDigests.
        [id] Write sha256:…, as `podman images --no-trunc` or `docker images --no-trunc` shows it.
        [program] Write a list, such as [/usr/bin/python3, -m, http.server].
        [file] Write it like /etc/app/app.conf.
        [directory] Write it like /srv/files.
        [export] Write it like /data; the server goes under `address`.
        [option] Correct it, or leave it out. Known are noac, noresvport, resvport, lookupcache, and with a whole number actimeo, mountport, nconnect (up to 16), port, retrans, rsize, timeo, wsize.
        [vers] Write it like `version: 4.1`, beside `export`.
        [volume] Write it like /srv/app:/var/lib/app, or /etc/ssl:/etc/ssl:ro.
        [path] Write it like /api.
        [host] Write it like app.example.com or "*.example.com", without a scheme or a port.
        [line] Put longer texts under `files`.
        [variable] Write it like JAVA_OPTS.
        [unit] Write it like keystone.service.
        [zone] Write it like Asia/Shanghai.
        [package] Write the package's name alone, such as python3-flask.
       *[other] Use letters, digits, hyphens and underscores.
    }

problem-unknown-variable = `{ $name }` is nothing that the cluster could fill in.
    .reason = Double braces may hold: cluster, host.name, host.address, peers, port (of a service with one port), endpoint.NAME, secret.NAME (listed under `secrets`), heapMib (with `memoryMib`); and with an endpoint `database` or an external one: database.host, database.port, database.SCHEMA.user, .password and .url.
    .hint = { $nearest ->
        [none] Write one of these, and close the braces. For two braces that are to stay, write four: {"{{{{"}.
       *[other] Did you mean `{ $nearest }`?
    }

problem-secret-in-arguments = A secret is among a program's arguments.
    .reason = Everybody on a host can read them.
    .hint = Hand it over under `env` or in one of the `files`.

problem-not-once = `{ $service }` cannot run once and move.
    .reason = { $why ->
        [split] Without an arbiter, an isolated host goes on writing its own copy of the files.
        [etcd] Which host runs it is decided in etcd, and no host has that.
        [ipv6] A former host is kept from the storage by its IPv4 addresses.
        [docker] A container of Docker's does not end with its unit.
        [instance] The processes of a unit with @ in its name cannot be seen to have ended.
        [needs] `needs` asks for several servers at a time.
        [name] That is the name under which `storage.export` runs.
       *[other] Only GlusterFS that Quorate deploys can keep a former host away from the service's files.
    }
    .hint = { $why ->
        [split] Remove `arbiters: []`, and add a host if there is no third one.
        [etcd] Give three hosts the role control or etcd.
        [ipv6] Give the hosts IPv4 addresses.
        [docker] Leave `runtime` out: podman is installed by itself.
        [instance] Run its program by `command`.
        [needs] Leave `needs` out.
        [name] Give this service another name.
       *[other] Add `storage: {"{ glusterfs: {} }"}` and hosts with the role storage, or leave `once` out.
    }

problem-service-vip-taken = { $vip } is the virtual IP of `{ $other }` already.
    .reason = It would be wanted on two hosts at a time.
    .hint = Choose another unused address.

problem-service-vip-elsewhere = { $host } cannot hold { $vip }.
    .reason = The host is in another network, where nobody would look for that address.
    .hint = Choose hosts and an address of one network.

problem-export-client = `{ $value }` is no client of the export.
    .reason = A client is a role, an IPv4 address, or a network such as 10.0.1.0/24. Root there can use every file, so it cannot be everybody.
    .hint = { $nearest ->
        [none] For one host, write its address.
       *[other] Did you mean `{ $nearest }`?
    }

problem-export-no-clients = Nobody could mount the export.
    .reason = No host has one of the roles that it is for.
    .hint = Write roles, addresses or networks under `clients`.

problem-not-beside = A new version of `{ $service }` could not run beside the old one.
    .reason = { $why ->
        [once] It is to run `once`.
        [unit] A package's unit runs once on a host.
        [ports] `sparePort` is for a service that has one port, and publishes it.
        [same] The spare port is the service's own.
        [health] A health check by a command cannot tell the two apart.
        [file] Both would read the same file, which has {"{{ port }}"}.
       *[other] Nothing tells the server at which port to listen.
    }
    .hint = { $why ->
        [same] Choose another one that is free on its hosts.
        [health] Check it by `http` or `port`.
        [file] Hand {"{{ port }}"} over in `command` or `env`.
        [unused] Write "{"{{ port }}"}" in the place of its port, in `command`, `args` or `env`.
       *[other] Leave `sparePort` out: its servers are then replaced one host at a time.
    }

problem-unknown-endpoint = There is no endpoint `{ $name }`.
    .reason = A service is published at one of the file's endpoints: { $expected }.
    .hint = { $nearest ->
        [none] Add it under `endpoints`, or name another one with `endpoint`.
       *[other] Did you mean `{ $nearest }`?
    }

problem-no-gateway = No gateway of Quorate's answers at `{ $endpoint }`.
    .reason = { $why ->
        [database] The database answers there.
        [platform] Its ports are left to the platform.
       *[gateway] No host has the role gateway.
    }
    .hint = { $why ->
        [gateway] Give that role to two hosts or more.
       *[other] Use another endpoint.
    }

problem-route-port = `{ $endpoint }` has no such port for this route.
    .reason = A route is taken at one of the endpoint's `ports`. A port serves either HTTP or one tcp route, and tcp is never behind `tls`.
    .hint = { $free ->
        [none] Add a port to the endpoint.
       *[other] Add the port to the endpoint, or name one of these with `at`: { $free }.
    }

problem-duplicate-route = The same connections are published for `{ $other }` and for `{ $service }`.
    .reason = A gateway passes each of them on to one service.
    .hint = Tell the routes apart by `hosts`, `path` or `at`.

problem-tls-port = The endpoint has no port { $port } for TLS.
    .reason = TLS is spoken at some of the endpoint's `ports`: 443, unless `tls.ports` names others.
    .hint = Add { $port } to the endpoint's `ports`.
