## The check that precedes a database import. `$names` lists the first few of `$count` affected objects.

note-import-check-source-privileges = the account { $account } cannot see everything that the import must copy. Run on the source: { $sql }
note-import-check-unreadable = cannot read the definition of { $name }: the source hides it, or it contains bytes that are not text. Grant the import's account SELECT on all schemas, and write binary literals in hexadecimal
note-import-check-object-kind = cannot import { $name }: objects of the kind { $kind } are not supported. Drop it on the source and recreate it after the import, or select other schemas with `--schema`

## The source server

note-import-check-same-cluster = the source is this cluster's own database. Pass the address of the server to import to `--from`
note-import-check-version = cannot import from a running server of version { $version }: only MySQL 5.7, 8 and 9, and MariaDB 10.1 or later, are supported. Create a dump with mysqldump, and import it with `--dump`
note-import-check-unencrypted = the connection to the source is not encrypted, so rows and password hashes cross the network in plain text. Unless the network is trusted, enable TLS on the source and pass `--tls required`
note-import-check-settings = some of the source's settings differ from the cluster's. If applications rely on them, add them under `database` in the cluster file and run `quorate apply` before you import: `settings: { $settings }`
note-import-check-connections = the source allows { $source } connections, and the cluster { $target }. If applications need more, raise `maxConnections` under `galera` or `replication`, or `max_connections` under `database.settings` for a single server
note-import-check-time-zone = the source's time zone is { $source }, and the cluster's is { $target }, so NOW() and TIMESTAMP columns will show other times. Add `timeZone: { $zone }` under `database` in the cluster file, and run `quorate apply` before you import
note-import-check-time-zone-tables = the source knows time zones by name, and the cluster does not, so CONVERT_TZ with a name returns NULL. Run on the writer: `mariadb-tzinfo-to-sql /usr/share/zoneinfo | mariadb mysql`
note-import-check-case-sensitive = the source ignores the case of table names, and the cluster does not, so queries that spell a name differently will fail. Unless applications use the exact names, deploy the cluster with `settings: {"{"} lower_case_table_names: 1 {"}"}` under `database`; existing data cannot change this setting
note-import-check-upper-case = the cluster stores names in lower case (lower_case_table_names), but these have capitals ({ $count }): { $names }. Rename them on the source, or deploy the cluster without that setting

## Schemas

note-import-check-no-schemas = the source has no application schema. Check that it is the right server or file
note-import-check-unknown-schema = schemas that the source does not have ({ $count }): { $names }. Check the spelling and case of `--schema`
note-import-check-reserved-schema = schemas whose names are reserved for the server or for Quorate ({ $count }): { $names }. Select only application schemas with `--schema`
note-import-check-schema-exists = schemas that already have contents in the cluster ({ $count }): { $names }. Pass `--replace` to replace them, or select others with `--schema`
note-import-check-schema-replaced = schemas whose contents in the cluster will be replaced ({ $count }): { $names }. To keep using them, select others with `--schema`
note-import-check-dependent-table = tables in the cluster with foreign keys into a replaced schema ({ $count }): { $names }. Import their schemas too, or drop those foreign keys
note-import-check-missing-parent = tables with foreign keys to a table that is not imported ({ $count }): { $names }. Inserts fail unless the cluster has the referenced rows. Select the referenced schema too
note-import-check-disk-full = the import needs about { $needed } MiB on each database host, including { $logs } MiB of binary logs, but the writer has { $free } MiB free. Enlarge the disks, or select fewer schemas with `--schema`
note-import-check-disk-low = the import needs about { $needed } MiB on each database host, including { $logs } MiB of binary logs, and the writer has only { $free } MiB free. The size is an estimate: enlarge the disks, or watch `quorate status` during the import

## Tables

note-import-check-charset = MariaDB lacks the character set { $charset }, used by these objects ({ $count }): { $names }. Convert them on the source: `ALTER TABLE … CONVERT TO CHARACTER SET utf8mb4`, and `ALTER DATABASE` for a schema
note-import-check-collation = the cluster lacks the collation { $from }, so the closest one, { $to }, replaces it in these objects ({ $count }): { $names }. Some characters may sort or compare differently. If a query that compares a column with a user variable, CAST or CONVERT reports an illegal mix of collations, add `COLLATE { $to }` after that operand
note-import-check-default-collation = the source's default collation { $collation } is stated explicitly, because the cluster has another default ({ $count }): { $names }
note-import-check-engine = { $engine } tables become InnoDB tables, which are crash-safe and replicate in every mode ({ $count }): { $names }
note-import-check-foreign-engine = tables with the engine { $engine }, which the cluster cannot store or replicate ({ $count }): { $names }. Convert them on the source with `ALTER TABLE … ENGINE=InnoDB`, or drop them
note-import-check-grouped-auto-increment = tables whose AUTO_INCREMENT column counts per group ({ $count }): { $names }. InnoDB uses one counter per table, and gets an additional index for it. Check that applications do not rely on consecutive numbers in a group
note-import-check-no-primary-key = tables without a primary key ({ $count }): { $names }. They are slow to replicate and to compare, and Galera does not support deleting their rows. Add a primary key on the source
note-import-check-generated-primary-key = MariaDB allows no generated column in a primary key, so the key becomes a unique key in these objects ({ $count }): { $names }. Add a primary key on ordinary columns
note-import-check-generated-not-null = MariaDB does not allow NOT NULL on generated columns, so it is removed from these objects ({ $count }): { $names }. To enforce it, add `CHECK (column IS NOT NULL)` after the import
note-import-check-json = JSON columns are stored as text, with unchanged contents ({ $count }): { $names }. MariaDB compares and sorts them as text, has no -> and ->> operators, and its JSON functions return NULL beyond 31 levels of nesting. Test the applications' JSON queries
note-import-check-invisible-column = invisible NOT NULL columns without a default become visible, as MariaDB requires ({ $count }): { $names }. To keep them out of `SELECT *`, give them a default on the source
note-import-check-srid = spatial columns lose their SRID restriction ({ $count }): { $names }. MariaDB calculates on a plane, and reads SRID 4326 with the longitude first, so check queries for coordinates, distances and areas
note-import-check-axis-order = spatial columns that may hold geographic coordinates ({ $count }): { $names }. With an SRID such as 4326, MySQL puts the latitude first in ST_X, ST_AsText and ST_GeomFromText, and MariaDB the longitude. MariaDB also calculates on a plane. If `SELECT DISTINCT ST_SRID(column)` shows an SRID other than 0, adapt the applications' queries
note-import-check-fractional-seconds = time columns in which MySQL rounds excess fractions of a second, and the cluster truncates them ({ $count }): { $names }. Existing values are unchanged, but a new 23:59:59.7 no longer becomes midnight. To keep rounding, set `sql_mode: "{ $modes }"` under `database.settings` in the cluster file, and run `quorate apply`
note-import-check-generated-json = generated columns that convert a JSON value without unquoting it ({ $count }): { $names }. MySQL converts true to 1 and "7" to 7, and MariaDB converts both to 0. If rows hold such values, the import fails its verification, and later rows get wrong values. Unless the values are always JSON numbers, change the expression on the source to `column->>'$.path'`, or to `column->>'$.path' = 'true'` for a boolean
note-import-check-vector = MySQL's VECTOR columns cannot be imported ({ $count }): { $names }. Change them to BLOB on the source, or select other schemas with `--schema`
note-import-check-lost-characters = columns and tables whose defaults, expressions, or ENUM or SET members contain `?`, which servers also print for emoji and binary bytes ({ $count }): { $names }. Unless it is a real question mark, correct it in the dump, or with ALTER TABLE after importing from a server
note-import-check-functional-index = MariaDB has no functional or multi-valued indexes, so these are omitted ({ $count }): { $names }. If queries need them, index a generated column instead
note-import-check-unique-functional-index = MariaDB has no functional indexes, and omitting a unique one would allow duplicates ({ $count }): { $names }. On the source, replace each with a unique index on a generated column
note-import-check-fulltext-parser = MariaDB lacks the full-text parser { $parser }, so these tables use the default one ({ $count }): { $names }. It does not split Chinese or Japanese text into words: search such text with LIKE or a search engine
note-import-check-not-enforced = CHECK constraints that are NOT ENFORCED are omitted from these objects ({ $count }): { $names }
note-import-check-encryption = encrypted tables are stored without encryption ({ $count }): { $names }. If you need encryption at rest, encrypt the database hosts' disks
note-import-check-storage-options = options for the source's storage, such as TABLESPACE, DATA DIRECTORY and COMPRESSION, are omitted from these objects ({ $count }): { $names }

## Views and stored programs

note-import-check-expression = MySQL's own functions and operators are replaced with MariaDB's equivalents in these objects ({ $count }): { $names }
note-import-check-view-strings = the strings in these views get the collation { $collation }, so that they are comparable with the text of any utf8mb4 client ({ $count }): { $names }. Columns from tables are unchanged. A client that uses utf8mb3 (utf8) with another collation must change to utf8mb4
note-import-check-view-client = views whose strings get { $collation }, the cluster's collation for `SET NAMES utf8mb4` ({ $count }): { $names }. A client with another utf8mb4 collation can get error 1267, “Illegal mix of collations”. In that case, make it run `SET NAMES utf8mb4`
note-import-check-view-conversion = views that use CAST or CONVERT to utf8mb4, whose result has another collation in the cluster than the imported columns ({ $count }): { $names }. Comparing or combining the result with such a column can fail with error 1267, “Illegal mix of collations”. In that case, add `COLLATE { $original }` after the call in the source or the dump, or `COLLATE { $collation }` after the import
note-import-check-program-collation = stored programs that name utf8mb4 without a collation in a place that cannot be converted, such as dynamic SQL, CHAR(… USING) or a _utf8mb4 literal ({ $count }): { $names }. Comparing that text can fail with error 1267, “Illegal mix of collations”. After the import, add `COLLATE { $collation }` to the expression or table definition
note-import-check-function = MariaDB lacks { $function } in the form used by these objects ({ $count }): { $names }. Rewrite or drop these definitions on the source
note-import-check-function-in-program = MariaDB lacks { $function }, so these stored programs fail when they call it ({ $count }): { $names }. Rewrite them, or create a stored function of that name
note-import-check-javascript = MariaDB cannot run routines in JavaScript ({ $count }): { $names }. Rewrite them in SQL, or drop them on the source
note-import-check-sql-mode = the SQL mode { $mode } is missing or different in MariaDB, and is removed from these objects ({ $count }): { $names }
note-import-check-definer = objects whose definer is not imported ({ $count }): { $names }. They will run as { $account }, an account that cannot log in and has all privileges on the imported schemas. If they use other schemas, grant that account privileges on those too
note-import-check-event-scheduler = enabled events will not run, because the cluster's event scheduler is off ({ $count }): { $names }. Add `settings: {"{"} event_scheduler: ON {"}"}` under `database` in the cluster file, and run `quorate apply`
note-import-check-replicated-event = events that the source received by replication are imported disabled, because their state on the other server is unknown ({ $count }): { $names }. Enable them after the import with `ALTER EVENT … ENABLE`
note-import-check-event-time-zone = the cluster does not know the time zone { $zone } of these events ({ $count }): { $names }. Run on the writer: `mariadb-tzinfo-to-sql /usr/share/zoneinfo | mariadb mysql`

## Accounts

note-import-check-account-declared = accounts that the cluster file declares are not imported ({ $count }): { $names }. Their passwords and privileges come from that file: set `passwordFrom` there to keep the applications' passwords
note-import-check-account-exists = accounts that already exist keep their passwords, and gain only their privileges on the imported schemas ({ $count }): { $names }. Check that applications use the cluster's passwords
note-import-check-password = accounts that cannot log in until they get a password, because MariaDB cannot use credentials of { $plugin } ({ $count }): { $names }. After the import, run `ALTER USER 'NAME'@'HOST' IDENTIFIED BY 'PASSWORD'` on the writer. To avoid that delay, declare them with `passwordFrom` under `database.accounts` and run `quorate apply` first
note-import-check-empty-password = accounts that cannot log in until they get a password, because they have none or an obsolete hash ({ $count }): { $names }. Set one on the source, or run `ALTER USER 'NAME'@'HOST' IDENTIFIED BY 'PASSWORD'` on the writer after the import
note-import-check-privileges-narrowed = accounts whose privileges are narrowed to the imported schemas ({ $count }): { $names }. If they use or create other schemas, grant those privileges after the import
note-import-check-privileges-dropped = administrative and unsupported privileges are not imported, because some of them bypass a replica's write protection ({ $count }): { $names }. Administer the database as root on the writer, and declare monitoring accounts under `database.accounts`
note-import-check-account-host = accounts that are limited to localhost or to a host name ({ $count }): { $names }. Clients connect to the cluster over the network, and it does not resolve their names, so these accounts cannot log in. Change their hosts to addresses with `RENAME USER` after the import
note-import-check-account-proxy = accounts that cannot log in through the cluster's proxies ({ $count }): { $names }. The database sees a proxy's address instead of the client's: { $addresses }. Before the cutover, create each user on the source for these addresses too, with the same password and grants, or declare it under `database.accounts` and run `quorate apply`. Any client that reaches the proxies can then use that account, so restrict clients with a firewall
note-import-check-secondary-password = accounts whose secondary password (RETAIN CURRENT PASSWORD) stops working ({ $count }): { $names }. Move all their clients to the primary password before the cutover
note-import-check-client-certificate = accounts that require a particular cipher or a client certificate ({ $count }): { $names }. The cluster trusts only its own CA: change the requirement with `ALTER USER … REQUIRE SSL` after the import

## Following and cutover

note-import-check-log-settings = the source's binary log cannot be followed, so the cutover compares all tables and stops writes for about { $seconds } s. To shorten that, configure the source with { $settings } and restart it
note-import-check-log-filter = the source's binary log omits a selected schema, so the cutover compares all tables and stops writes for about { $seconds } s. To shorten that, remove binlog-do-db and binlog-ignore-db from the source's configuration and restart it
note-import-check-log-engine = the source's binary log is stored in InnoDB and cannot be followed, so the cutover compares all tables and stops writes for about { $seconds } s. To shorten that, remove binlog_storage_engine from the source's configuration and restart it
note-import-check-log-privileges = the import's account may not follow the binary log, so the cutover compares all tables and stops writes for about { $seconds } s. To shorten that, run on the source: { $sql }
note-import-check-log-retention = the source keeps its binary logs for less than a day. If they expire during the copy or a comparison, all tables are compared again, and the import may never catch up. Raise binlog_expire_logs_seconds on the source to at least 86400
note-import-check-log-retention-rds = Amazon RDS keeps the source's binary logs for less than a day. If they expire during the copy or a comparison, all tables are compared again, and the import may never catch up. Run on the source: CALL mysql.rds_set_configuration('binlog retention hours', 72);
note-import-check-deferred = tables whose changes cannot be followed ({ $count }): { $names }. This applies to MySQL's JSON columns and functional indexes, engines other than InnoDB, sequences, system versioning, and tables linked to those by foreign keys. If they have changed, the cutover updates them while writes are stopped, for about { $seconds } s: choose a quiet time
note-import-check-outside-snapshot = tables that a snapshot does not cover, because they are not transactional ({ $count }): { $names }. For a consistent copy, stop the applications or import without `--once`
note-import-check-cannot-stop-writes = the import's account may not stop writes on the source, as is usual on a managed server. Stop them yourself with `quorate db cutover --manual-stop`, or run on the source: { $sql }
note-import-check-replica = the source is a replica or half of a dual-master pair, and receives writes from { $names }. Before the cutover, stop writes there, let the source catch up, and run `STOP SLAVE` (MySQL 8.4: `STOP REPLICA`) on the source
note-import-check-stopped-replica = the source has stopped replicating from { $names }, so it lacks any later writes on those servers. The cutover refuses a source with unapplied transactions or a replication error. Check `SHOW SLAVE STATUS` (MySQL 8.4: `SHOW REPLICA STATUS`) on the source
note-import-check-clustered = the source is a member of a Galera or Group Replication cluster, and the cutover cannot stop writes on the other members. Shut them down before the cutover

## The rehearsal on a scratch server

note-import-check-rejected = MariaDB cannot create { $kind } { $name }: { $error }. { $remedy }
note-import-check-remedy-row-size = MariaDB assumes that all columns are full, whereas MySQL rejects only the rows that are too large. For the same behaviour, set `innodb_strict_mode: OFF` under `database.settings` in the cluster file and run `quorate apply`. Alternatively, change some columns to TEXT
note-import-check-remedy-generated = MariaDB does not store or index a value that depends on session settings. In the source or the dump, apply RTRIM() to CHAR columns in the expression, replace DATE_FORMAT() with functions such as YEAR() and LEFT(), or make the column VIRTUAL without an index
note-import-check-remedy-syntax = In the source or the dump, put backticks around names that MariaDB reserves, such as `offset`, and rewrite clauses that only MySQL has, such as the default value of LAG() and JSON_VALUE(), for which `->>` works
note-import-check-remedy-other = Change or drop it in the source or the dump, or select other schemas with `--schema`
note-import-check-dangling-view = the view { $name } refers to something that is missing or not imported: { $error }. It is created only if the cluster has that object. Select its schema too, or fix the view
note-import-check-not-rehearsed = the definitions were not tried on a scratch server, so the import may still fail on one of them, before it publishes anything. To try them, fix this cause and repeat the check: { $error }
note-import-check-scratch-failed = the scratch server did not start: { $error }
note-import-check-scratch-space = { $directory } on the writer has less than { $needed } MiB free
