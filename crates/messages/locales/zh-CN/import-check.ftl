## 数据库导入之前的检查。`$names` 列出 `$count` 个受影响对象中的前几个。

note-import-check-source-privileges = 账号 { $account } 看不到导入需要复制的全部内容。请在源库上执行：{ $sql }
note-import-check-unreadable = 无法读取 { $name } 的定义：源库隐藏了它，或其中含有非文本字节。请授予导入账号对所有库的 SELECT 权限，并用十六进制书写二进制字面量
note-import-check-object-kind = 无法导入 { $name }：不支持 { $kind } 类型的对象。请在源库上删除它并在导入后重建，或用 `--schema` 选择其他库

## 源库

note-import-check-same-cluster = 源库就是本集群自己的数据库。请在 `--from` 中指定要导入的服务器的地址
note-import-check-version = 无法从版本为 { $version } 的运行中服务器导入：仅支持 MySQL 5.7、8 和 9，以及 MariaDB 10.1 及更高版本。请用 mysqldump 生成转储文件，再用 `--dump` 导入
note-import-check-unencrypted = 到源库的连接未加密，数据行和密码哈希将以明文经过网络。除非网络可信，否则请在源库上启用 TLS 并指定 `--tls required`
note-import-check-settings = 源库的部分设置与集群不同。如果应用依赖这些设置，请在导入前把它们添加到集群文件的 `database` 下并运行 `quorate apply`：`settings: { $settings }`
note-import-check-connections = 源库允许 { $source } 个连接，集群允许 { $target } 个。如果应用需要更多连接，请调高 `galera` 或 `replication` 下的 `maxConnections`；单机则调高 `database.settings` 下的 `max_connections`
note-import-check-time-zone = 源库的时区是 { $source }，集群的时区是 { $target }，因此 NOW() 和 TIMESTAMP 列会显示不同的时间。请在导入前于集群文件的 `database` 下添加 `timeZone: { $zone }`，并运行 `quorate apply`
note-import-check-time-zone-tables = 源库能识别时区名称而集群不能，因此使用时区名称的 CONVERT_TZ 会返回 NULL。请在写入节点上运行：`mariadb-tzinfo-to-sql /usr/share/zoneinfo | mariadb mysql`
note-import-check-case-sensitive = 源库不区分表名大小写而集群区分，因此大小写不一致的查询会失败。除非应用使用的名称完全一致，否则请在部署集群时于 `database` 下设置 `settings: {"{"} lower_case_table_names: 1 {"}"}`；已有数据时无法更改此设置
note-import-check-upper-case = 集群以小写保存名称（lower_case_table_names），但以下名称含有大写字母（{ $count } 个）：{ $names }。请在源库上重命名，或部署不带该设置的集群

## 库

note-import-check-no-schemas = 源库中没有应用库。请确认服务器或文件是否正确
note-import-check-unknown-schema = 源库中没有以下库（{ $count } 个）：{ $names }。请检查 `--schema` 的拼写和大小写
note-import-check-reserved-schema = 以下库名为服务器或 Quorate 保留（{ $count } 个）：{ $names }。请用 `--schema` 只选择应用库
note-import-check-schema-exists = 以下库在集群中已有内容（{ $count } 个）：{ $names }。请指定 `--replace` 以替换它们，或用 `--schema` 选择其他库
note-import-check-schema-replaced = 以下库在集群中的内容将被替换（{ $count } 个）：{ $names }。如需继续使用它们，请用 `--schema` 选择其他库
note-import-check-dependent-table = 集群中以下表的外键指向将被替换的库（{ $count } 个）：{ $names }。请一并导入它们所在的库，或删除这些外键
note-import-check-missing-parent = 以下表的外键指向未导入的表（{ $count } 个）：{ $names }。如果集群中没有被引用的行，插入会失败。请一并选择被引用的库
note-import-check-disk-full = 导入在每台数据库主机上约需 { $needed } MiB（含 { $logs } MiB 二进制日志），但写入节点只有 { $free } MiB 可用。请扩容磁盘，或用 `--schema` 少选一些库
note-import-check-disk-low = 导入在每台数据库主机上约需 { $needed } MiB（含 { $logs } MiB 二进制日志），而写入节点仅有 { $free } MiB 可用。该大小为估算值：请扩容磁盘，或在导入期间关注 `quorate status`

## 表

note-import-check-charset = MariaDB 没有字符集 { $charset }，以下对象使用了它（{ $count } 个）：{ $names }。请在源库上转换：`ALTER TABLE … CONVERT TO CHARACTER SET utf8mb4`；库则使用 `ALTER DATABASE`
note-import-check-collation = 集群没有排序规则 { $from }，以下对象改用最接近的 { $to }（{ $count } 个）：{ $names }。部分字符的排序或比较结果可能不同。如果查询在比较列与用户变量、CAST 或 CONVERT 时报告排序规则冲突（illegal mix of collations），请在该操作数后加上 `COLLATE { $to }`
note-import-check-default-collation = 集群的默认排序规则不同，因此以下对象显式指定源库的默认排序规则 { $collation }（{ $count } 个）：{ $names }
note-import-check-engine = 以下 { $engine } 表转换为 InnoDB 表，后者崩溃安全，且在各种模式下都能复制（{ $count } 个）：{ $names }
note-import-check-foreign-engine = 以下表使用集群无法存储或复制的引擎 { $engine }（{ $count } 个）：{ $names }。请在源库上用 `ALTER TABLE … ENGINE=InnoDB` 转换，或删除它们
note-import-check-grouped-auto-increment = 以下表的 AUTO_INCREMENT 列按分组计数（{ $count } 个）：{ $names }。InnoDB 每张表只有一个计数器，并会为此增加一个索引。请确认应用不依赖组内连续的编号
note-import-check-no-primary-key = 以下表没有主键（{ $count } 个）：{ $names }。它们的复制和比较都很慢，且 Galera 不支持删除其中的行。请在源库上添加主键
note-import-check-generated-primary-key = MariaDB 不允许主键包含生成列，因此以下表的主键改为唯一键（{ $count } 个）：{ $names }。请在普通列上添加主键
note-import-check-generated-not-null = MariaDB 不允许生成列带 NOT NULL，因此从以下列中移除（{ $count } 个）：{ $names }。如需保留该约束，请在导入后添加 `CHECK (column IS NOT NULL)`
note-import-check-json = 以下 JSON 列以文本保存，内容不变（{ $count } 个）：{ $names }。MariaDB 按文本比较和排序它们，没有 -> 和 ->> 运算符，且嵌套超过 31 层时 JSON 函数返回 NULL。请测试应用的 JSON 查询
note-import-check-invisible-column = 按 MariaDB 的要求，以下没有默认值的不可见 NOT NULL 列变为可见（{ $count } 个）：{ $names }。如需让 `SELECT *` 不返回它们，请在源库上为其设置默认值
note-import-check-srid = 以下空间列将失去 SRID 限制（{ $count } 个）：{ $names }。MariaDB 按平面计算，且对 SRID 4326 以经度在前的顺序解读，请检查涉及坐标、距离和面积的查询
note-import-check-axis-order = 以下空间列可能保存地理坐标（{ $count } 个）：{ $names }。对于 4326 等 SRID，MySQL 在 ST_X、ST_AsText 和 ST_GeomFromText 中以纬度在前，MariaDB 则以经度在前，且按平面计算。如果 `SELECT DISTINCT ST_SRID(column)` 显示 0 以外的 SRID，请调整应用的查询
note-import-check-fractional-seconds = 对于以下时间列，MySQL 会舍入多余的小数秒，而集群会将其截断（{ $count } 个）：{ $names }。现有的值不变，但新写入的 23:59:59.7 不再进位到零点。如需保持舍入，请在集群文件的 `database.settings` 下设置 `sql_mode: "{ $modes }"`，然后运行 `quorate apply`
note-import-check-generated-json = 以下生成列未去除引号就转换 JSON 值（{ $count } 个）：{ $names }。MySQL 把 true 转换为 1、把 "7" 转换为 7，MariaDB 则都转换为 0。如果现有行含有这类值，导入将无法通过校验；之后写入的行则会得到错误的值。除非这些值总是 JSON 数字，请在源库上把表达式改为 `column->>'$.path'`，布尔值则改为 `column->>'$.path' = 'true'`
note-import-check-vector = 无法导入 MySQL 的 VECTOR 列（{ $count } 个）：{ $names }。请在源库上将其改为 BLOB，或用 `--schema` 选择其他库
note-import-check-lost-characters = 以下列或表的默认值、表达式或 ENUM、SET 成员含有 `?`，而服务器也会把表情符号和二进制字节显示为该字符（{ $count } 个）：{ $names }。如果它不是真正的问号，请在转储文件中更正；从服务器导入时，请在导入后用 ALTER TABLE 更正
note-import-check-functional-index = MariaDB 没有函数索引和多值索引，因此省略以下索引（{ $count } 个）：{ $names }。如果查询需要它们，请改为对生成列建立索引
note-import-check-unique-functional-index = MariaDB 没有函数索引，而省略以下唯一索引会允许重复值（{ $count } 个）：{ $names }。请在源库上把它们替换为生成列上的唯一索引
note-import-check-fulltext-parser = MariaDB 没有全文解析器 { $parser }，因此以下表使用默认解析器（{ $count } 个）：{ $names }。它不会对中文或日文分词：请用 LIKE 或搜索引擎检索此类文本
note-import-check-not-enforced = 以下表省略 NOT ENFORCED 的 CHECK 约束（{ $count } 个）：{ $names }
note-import-check-encryption = 以下加密表将以不加密的方式保存（{ $count } 个）：{ $names }。如需静态加密，请加密数据库主机的磁盘
note-import-check-storage-options = 以下表省略 TABLESPACE、DATA DIRECTORY、COMPRESSION 等针对源库存储的选项（{ $count } 个）：{ $names }

## 视图和存储程序

note-import-check-expression = 以下对象中 MySQL 特有的函数和运算符被替换为 MariaDB 的等价写法（{ $count } 个）：{ $names }
note-import-check-view-strings = 以下视图中的字符串改用排序规则 { $collation }，以便与任何 utf8mb4 客户端的文本比较（{ $count } 个）：{ $names }。来自表的列不变。使用 utf8mb3（utf8）及其他排序规则的客户端必须改用 utf8mb4
note-import-check-view-client = 以下视图中的字符串改用 { $collation }，即集群在 `SET NAMES utf8mb4` 时使用的排序规则（{ $count } 个）：{ $names }。使用其他 utf8mb4 排序规则的客户端可能报错 1267“Illegal mix of collations”。此时请让该客户端执行 `SET NAMES utf8mb4`
note-import-check-view-conversion = 以下视图用 CAST 或 CONVERT 转换为 utf8mb4，其结果在集群中的排序规则与导入的列不同（{ $count } 个）：{ $names }。将结果与这类列比较或合并时可能报错 1267“Illegal mix of collations”。此时请在源库或转储文件中的该调用后加上 `COLLATE { $original }`，或在导入后加上 `COLLATE { $collation }`
note-import-check-program-collation = 以下存储程序在无法转换的位置（如动态 SQL、CHAR(… USING) 或 _utf8mb4 字面量）指定了 utf8mb4 而没有指定排序规则（{ $count } 个）：{ $names }。比较这些文本时可能报错 1267“Illegal mix of collations”。请在导入后为该表达式或表定义加上 `COLLATE { $collation }`
note-import-check-function = MariaDB 不支持以下对象所用形式的 { $function }（{ $count } 个）：{ $names }。请在源库上改写或删除这些定义
note-import-check-function-in-program = MariaDB 没有 { $function }，以下存储程序调用它时会失败（{ $count } 个）：{ $names }。请改写它们，或创建同名的存储函数
note-import-check-javascript = MariaDB 无法运行 JavaScript 例程（{ $count } 个）：{ $names }。请在源库上用 SQL 重写或删除它们
note-import-check-sql-mode = SQL 模式 { $mode } 在 MariaDB 中不存在或含义不同，因此从以下对象中移除（{ $count } 个）：{ $names }
note-import-check-definer = 以下对象的定义者未被导入（{ $count } 个）：{ $names }。它们将以 { $account } 的身份运行；该账号不能登录，且拥有导入库的全部权限。如果它们还使用其他库，请为该账号授予这些库的权限
note-import-check-event-scheduler = 集群的事件调度器已关闭，以下已启用的事件不会运行（{ $count } 个）：{ $names }。请在集群文件的 `database` 下添加 `settings: {"{"} event_scheduler: ON {"}"}`，并运行 `quorate apply`
note-import-check-replicated-event = 以下事件是源库通过复制得到的，它们在另一台服务器上的状态未知，因此导入后处于禁用状态（{ $count } 个）：{ $names }。请在导入后用 `ALTER EVENT … ENABLE` 启用
note-import-check-event-time-zone = 集群无法识别以下事件的时区 { $zone }（{ $count } 个）：{ $names }。请在写入节点上运行：`mariadb-tzinfo-to-sql /usr/share/zoneinfo | mariadb mysql`

## 账号

note-import-check-account-declared = 以下账号已在集群文件中声明，不会导入（{ $count } 个）：{ $names }。它们的密码和权限来自该文件：如需沿用应用的密码，请在其中设置 `passwordFrom`
note-import-check-account-exists = 以下账号已存在，它们保留现有密码，只获得导入库上的权限（{ $count } 个）：{ $names }。请确认应用使用的是集群中的密码
note-import-check-password = MariaDB 无法使用 { $plugin } 的凭据，以下账号在设置密码之前无法登录（{ $count } 个）：{ $names }。导入后请在写入节点上执行 `ALTER USER 'NAME'@'HOST' IDENTIFIED BY 'PASSWORD'`。为避免这段等待，可先在 `database.accounts` 下用 `passwordFrom` 声明它们并运行 `quorate apply`
note-import-check-empty-password = 以下账号没有密码或使用过时的哈希，在设置密码之前无法登录（{ $count } 个）：{ $names }。请在源库上设置密码，或在导入后于写入节点上执行 `ALTER USER 'NAME'@'HOST' IDENTIFIED BY 'PASSWORD'`
note-import-check-privileges-narrowed = 以下账号的权限被限定在导入的库内（{ $count } 个）：{ $names }。如果它们还要使用或创建其他库，请在导入后授权
note-import-check-privileges-dropped = 管理权限和不受支持的权限不会导入，因为其中一些能绕过副本的写保护（{ $count } 个）：{ $names }。请在写入节点上以 root 管理数据库，并在 `database.accounts` 下声明监控账号
note-import-check-account-host = 以下账号仅限 localhost 或某个主机名（{ $count } 个）：{ $names }。客户端通过网络连接集群，而集群不解析客户端的主机名，因此这些账号无法登录。请在导入后用 `RENAME USER` 把其主机改为地址
note-import-check-account-proxy = 以下账号无法通过集群的代理登录（{ $count } 个）：{ $names }。数据库看到的是代理的地址，而不是客户端的地址：{ $addresses }。请在割接前，在源库上用相同的密码和权限为这些地址另建同名用户，或在 `database.accounts` 下声明该账号并运行 `quorate apply`。此后任何能连接代理的客户端都可以使用该账号，因此请用防火墙限制客户端
note-import-check-secondary-password = 以下账号的备用密码（RETAIN CURRENT PASSWORD）将失效（{ $count } 个）：{ $names }。请在割接前让其所有客户端改用主密码
note-import-check-client-certificate = 以下账号要求特定的加密套件或客户端证书（{ $count } 个）：{ $names }。集群只信任自己的 CA：请在导入后用 `ALTER USER … REQUIRE SSL` 更改该要求

## 跟随与割接

note-import-check-log-settings = 无法跟随源库的二进制日志，因此割接时要比较所有表，停写约 { $seconds } 秒。如需缩短，请为源库配置 { $settings } 并重启
note-import-check-log-filter = 源库的二进制日志不包含某个所选的库，因此割接时要比较所有表，停写约 { $seconds } 秒。如需缩短，请从源库的配置中删除 binlog-do-db 和 binlog-ignore-db 并重启
note-import-check-log-engine = 源库的二进制日志存储在 InnoDB 中，无法跟随，因此割接时要比较所有表，停写约 { $seconds } 秒。如需缩短，请从源库的配置中删除 binlog_storage_engine 并重启
note-import-check-log-privileges = 导入账号无权跟随二进制日志，因此割接时要比较所有表，停写约 { $seconds } 秒。如需缩短，请在源库上执行：{ $sql }
note-import-check-log-retention = 源库的二进制日志保留时间不足一天。如果日志在复制或比较期间过期，所有表都要重新比较，导入可能永远无法追平。请把源库的 binlog_expire_logs_seconds 提高到至少 86400
note-import-check-log-retention-rds = Amazon RDS 保留源库二进制日志的时间不足一天。如果日志在复制或比较期间过期，所有表都要重新比较，导入可能永远无法追平。请在源库上执行：CALL mysql.rds_set_configuration('binlog retention hours', 72);
note-import-check-deferred = 无法跟随以下表的变更（{ $count } 个）：{ $names }。这涉及 MySQL 的 JSON 列和函数索引、InnoDB 以外的引擎、序列、系统版本表，以及通过外键与它们关联的表。如果它们有变更，割接会在停写期间更新它们，约需 { $seconds } 秒：请选择业务低峰期
note-import-check-outside-snapshot = 以下表不支持事务，快照不涵盖它们（{ $count } 个）：{ $names }。如需一致的副本，请停止应用，或导入时不带 `--once`
note-import-check-cannot-stop-writes = 导入账号无权停止源库的写入，托管数据库通常如此。请用 `quorate db cutover --manual-stop` 自行停止写入，或在源库上执行：{ $sql }
note-import-check-replica = 源库是副本或双主中的一台，正在接收来自 { $names } 的写入。割接前请停止那里的写入，等源库追平，再在源库上执行 `STOP SLAVE`（MySQL 8.4 为 `STOP REPLICA`）
note-import-check-stopped-replica = 源库已停止从 { $names } 复制，因此缺少这些服务器之后的写入。源库有未应用的事务或复制错误时，割接会被拒绝。请在源库上查看 `SHOW SLAVE STATUS`（MySQL 8.4 为 `SHOW REPLICA STATUS`）
note-import-check-clustered = 源库是 Galera 或 Group Replication 集群的成员，割接无法停止其他成员上的写入。请在割接前关闭其他成员

## 在临时服务器上演练

note-import-check-rejected = MariaDB 无法创建 { $kind } { $name }：{ $error }。{ $remedy }
note-import-check-remedy-row-size = MariaDB 按所有列都写满来计算，而 MySQL 只拒绝实际过大的行。如需相同的行为，请在集群文件的 `database.settings` 下设置 `innodb_strict_mode: OFF` 并运行 `quorate apply`。也可以把部分列改为 TEXT
note-import-check-remedy-generated = MariaDB 不存储也不索引依赖会话设置的值。请在源库或转储文件中，对表达式里的 CHAR 列使用 RTRIM()，用 YEAR() 和 LEFT() 等函数代替 DATE_FORMAT()，或把该列改为不带索引的 VIRTUAL 列
note-import-check-remedy-syntax = 请在源库或转储文件中，给 MariaDB 的保留字（如 `offset`）加上反引号，并改写 MySQL 特有的子句，例如 LAG() 的默认值，以及可用 `->>` 代替的 JSON_VALUE()
note-import-check-remedy-other = 请在源库或转储文件中修改或删除它，或用 `--schema` 选择其他库
note-import-check-dangling-view = 视图 { $name } 引用了不存在或未导入的对象：{ $error }。只有集群中有该对象时才会创建此视图。请同时选择该对象所在的库，或修复此视图
note-import-check-not-rehearsed = 未能在临时服务器上试建各项定义，因此导入仍可能在发布之前因某项定义而失败。如需试建，请排除以下原因后重新检查：{ $error }
note-import-check-scratch-failed = 临时服务器未能启动：{ $error }
note-import-check-scratch-space = 写节点上 { $directory } 的可用空间不足 { $needed } MiB
