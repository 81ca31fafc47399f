# `quorate db import` 读取和加载转储文件。

note-import-dump-checking = 正在检查转储文件：{ $amount }
note-import-dump-loading = 正在加载转储文件：{ $amount }

note-import-dump-invalid = 无法导入 { $file }：{ $problem }
note-import-dump-invalid-line = 无法导入 { $file }（第 { $line } 行）：{ $problem }

## 文件

note-import-dump-unreadable = 无法读取文件：{ $error }
note-import-dump-directory = 这是目录，不是 SQL 文件。mydumper、MySQL Shell 或 XtraBackup 的输出需先恢复到一台服务器，再用 `--from` 导入该服务器
note-import-dump-pipe = 这是管道或设备，而转储文件需要读取两遍：先检查，再加载。请将其保存为文件，可以压缩
note-import-dump-archive = 这是 { $format } 文件。请从中解压出 SQL 文件。该文件可以用 gzip、zstd、xz 或 bzip2 压缩一次
note-import-dump-binary = 这是二进制文件或加密文件，不是 SQL 转储。请用 `mysqldump --single-transaction --routines --events --databases NAME` 创建转储
note-import-dump-xml = 这是 XML 文件（`mysqldump --xml` 的输出格式），但只能导入 SQL。请去掉 `--xml` 重新创建转储：`mysqldump --single-transaction --routines --events --databases NAME`
note-import-dump-utf16-damaged = 文件是 UTF-16 编码，但已损坏或在字符中间结束。请重新复制或创建转储
note-import-dump-utf16-binary = 文件是 UTF-16 编码，PowerShell 执行 `mysqldump > FILE` 时会这样写入。这种转换已损坏此行中的二进制值，且无法还原。请用 `mysqldump --result-file=FILE` 重新创建转储
note-import-dump-damaged = 压缩数据已损坏或被截断：{ $error }。请重新复制或创建转储
note-import-dump-changed = 文件在导入期间发生了变化。请等文件写完后再运行此命令
note-import-dump-empty = 其中没有任何应用库的表、视图或存储例程

## 截断

note-import-dump-cut-stream = 转储文件被截断：压缩数据提前结束。请重新复制或创建
note-import-dump-cut-statement = 转储文件被截断：从此处开始的语句或行没有结束。请重新复制或创建。如果只是脚本缺少最后的分号，请补上
note-import-dump-no-trailer = 转储文件被截断：缺少结尾的注释“Dump completed”。请重新复制或创建
note-import-dump-no-end = 转储文件被截断：缺少结尾用于提交事务或恢复设置的语句。请重新复制或创建
note-import-dump-tool-failed = 转储工具运行失败，转储不完整。请排除原因后重新创建：{ $message }

## 语句

note-import-dump-unsupported = 无法导入 `{ $statement }`。导入只读取 CREATE 语句、使用字面值的 INSERT 和 REPLACE，以及添加键或约束、或使用 MODIFY 的 ALTER TABLE，不执行 UPDATE、ALTER TABLE … ADD COLUMN 等其他语句。请删除该语句，在导入后再执行。如需原样执行脚本，请在集群文件中声明它的库和一个账号，再用 `mysql` 客户端执行该脚本
note-import-dump-lookalike = 字符 { $character }（{ $code }）不是 SQL 标点。请将此处及字符串之外其他位置的该字符替换为半角字符 { $ascii }。如果它是名称的一部分，请用反引号括起该名称
note-import-dump-lookalike-space = 此行含有全角空格、不换行空格或不可见空格（{ $code }），它在 SQL 中不能分隔单词。请替换为半角空格。如果它是名称的一部分，请用反引号括起该名称
note-import-dump-no-delimiter = 从此处开始的触发器、存储例程或事件含有分号，但文件缺少 DELIMITER 命令，因此它在第一个分号处就结束了。请在它之前加一行 `DELIMITER //`，用 `//` 结束它，并在它之后加一行 `DELIMITER ;`
note-import-dump-not-literal = 行中只能包含字面值及其简单函数（如 NOW() 或 UNHEX()），不能包含查询、变量、其他表达式或附加子句。请将它们替换为具体的值。如需原样执行安装脚本，请在集群文件中声明它的库和一个账号，再用 `mysql` 客户端执行该脚本
note-import-dump-table-query = 表定义不能包含查询、读取文件或附带其他语句。请用 mysqldump 创建转储，或用 `--from` 导入服务器
note-import-dump-encoding = 文本不符合转储文件的字符集，或该字符集不受支持。请使用 `--default-character-set=utf8mb4` 创建转储
note-import-dump-undeclared-charset = 文本不是 UTF-8，且文件没有声明字符集。请在文件开头加一行声明：简体中文用 `SET NAMES gbk;`，繁体中文用 `SET NAMES big5;`，西欧文字用 `SET NAMES latin1;`。其他字符集的文件请先转换为 UTF-8
note-import-dump-not-utf8 = 文件声明了 UTF-8，但文本使用的是其他字符集，例如可能被编辑器另存为 GBK。请用 `iconv -f GBK -t UTF-8` 转换，或将文件中的声明改为正确的字符集，例如 `SET NAMES gbk;`
note-import-dump-too-large = 语句或行超过 { $limit } MiB，或缺少结束的引号或分隔符。请检查文件的这一行
note-import-dump-no-table = 表 { $table } 在使用前没有定义。转储文件必须包含表定义，创建时请勿使用 `--no-create-info`
note-import-dump-no-column = 表 { $table } 没有列 { $column }。请重新创建转储，且不要使用 `--dump-history`
note-import-dump-value-count = { $table } 的一行与其列不匹配（值：{ $values } 个，列：{ $columns } 个）。请重新创建转储
note-import-dump-redefined = 转储文件定义 { $name } 之后又将其删除、清空或重新创建。如果文件由同一个库的多份转储拼接而成，请只导入其中一份

## 库

note-import-dump-no-schema = 转储文件没有指明库名。请用 `--as SCHEMA` 指定
note-import-dump-names-schema = `--as` 仅用于没有指明库名的转储文件，而此文件指明了 { $schema }。请去掉 `--as`
note-import-dump-schema-missing = 其中没有库 { $schema }。文件中的库有：{ $schemas }

## 警告

note-import-dump-completeness-unknown = 转储文件没有结束标记，因此无法发现恰好位于两条语句之间的截断。请将文件大小与原文件比较。
note-import-dump-accounts = 转储文件中的账号和授权不会被导入。请在集群文件中声明它们，或用 `--from` 导入运行中的服务器。
note-import-dump-omits-objects = 创建转储时没有使用 { $options }，因此其中不含源库的这类对象。如果应用使用了它们，请加上这些选项重新创建转储。
note-import-dump-float = 转储工具会将 FLOAT 值舍入到六位有效数字，因此这些表可能与源库不同：{ $tables }。使用 `--from` 导入可复制精确值。
note-import-dump-lossy-charset = 转储文件使用 { $charset } 写成，因此转储工具已将这些表中该字符集不包含的字符（如表情符号）替换为“?”：{ $tables }。如果表中有这类文本，请使用 `--default-character-set=utf8mb4` 重新创建转储。
note-import-dump-history = 转储文件只包含这些系统版本表的当前行，不含其历史：{ $tables }。
note-import-dump-assumed-utc = 转储文件没有指明时区。它看起来是 `mysqldump --compact` 的输出，因此这些表的 TIMESTAMP 值按 UTC 读取：{ $tables }。如果创建时使用了 `--skip-tz-utc`，请去掉该选项重新创建。
note-import-dump-no-zone = 转储文件没有指明时区，因此这些表的 TIMESTAMP 值按集群数据库的时区读取：{ $tables }。如果源库使用其他时区，请在转储文件开头加一行，例如 `SET time_zone = '+08:00';`。
note-import-dump-utf16-text = 文件是 UTF-16 编码，PowerShell 执行 `mysqldump > FILE` 时会这样写入。如果控制台的字符集与转储不同，PowerShell 会把非 ASCII 文本变成乱码。文件中第一处此类文本是“{ $sample }”。如果它是乱码，请用 `mysqldump --result-file=FILE` 重新创建转储。
note-import-dump-trigger-before-rows = 文件在这些表的数据之前创建了 INSERT 触发器：{ $tables }。导入按原样加载数据，不会触发任何触发器，因此缺少触发器产生的结果，例如其他表中的行。如果该文件是依赖这些触发器的脚本，请改用 `mysql` 客户端执行。

## 检查结果（适用于转储文件和服务器）

note-import-check-schema-collation = 转储文件没有指明这些库的默认排序规则，因此根据其中的表或服务器版本推断为 { $collation }（{ $count }）：{ $names }。新建的表和存储例程的参数会使用它。如需其他排序规则，请在转储文件中加入带 COLLATE 子句的 CREATE DATABASE 语句
note-import-check-view-collation = 这些视图计算出的文本使用排序规则 { $collation }，它不是客户端的默认排序规则（{ $count }）：{ $names }。将这类列与字符串比较时可能报错 1267“Illegal mix of collations”。请在导入后用应用的客户端重新创建这些视图，或让客户端执行 `SET NAMES utf8mb4 COLLATE { $collation }`
note-import-check-regexp-replacement = 这些对象中 REGEXP_REPLACE 的替换文本无法转换（{ $count }）：{ $names }。MySQL 用 $1 引用分组，MariaDB 则用 \1，并会把 $1 原样写入结果。如果替换文本可能包含美元符号或反斜杠，请在导入后改写

## 加载

note-import-dump-object-syntax = 转储文件中 { $name } 的定义不是一条有效的 MariaDB 语句。请修正或删除它。服务器报告：{ $error }
note-import-dump-rows-rejected = 无法加载 { $table } 从转储文件第 { $line } 行开始的数据：{ $error }。请修正该行数据或表定义，然后重新导入
note-import-dump-duplicate-key = { $table } 从转储文件第 { $line } 行开始的数据中有重复的唯一键：{ $error }。请删除其中一行。如果两个键并不相同（例如大小写、重音或末尾空格不同），则是该列在集群中的排序规则将它们视为相等：请修改其中一个键，或为该列指定二进制排序规则。然后重新导入
note-import-dump-duplicate-unproven = { $table } 从转储文件第 { $line } 行开始的数据中，INSERT IGNORE 或 REPLACE 遇到了重复的唯一键，其结果可能与源库不同。可能的原因有：键相等但不完全相同；结果会影响 AUTO_INCREMENT 值；REPLACE 匹配多行，或该表被外键引用。请删除重复的行，或先在源库上执行脚本，再导入其结果的转储。第一个重复的键：{ $error }
note-import-dump-rows-altered = 服务器会改变 { $table } 从转储文件第 { $line } 行开始的数据中的某个值：{ $error }。请修正该行数据或表定义，然后重新导入
note-import-dump-row-count = 加载后 { $table } 有 { $found } 行，而转储文件中有 { $expected } 行。请确认其存储引擎会保存数据，且没有客户端写入暂存库，然后重新导入
