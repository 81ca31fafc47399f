# Reading and loading a dump file for `quorate db import`.

note-import-dump-checking = checking the dump: { $amount }
note-import-dump-loading = loading the dump: { $amount }

note-import-dump-invalid = cannot import { $file }: { $problem }
note-import-dump-invalid-line = cannot import { $file }, line { $line }: { $problem }

## The file

note-import-dump-unreadable = the file cannot be read: { $error }
note-import-dump-directory = it is a directory, not an SQL file. The output of mydumper, MySQL Shell or XtraBackup must be restored to a server; then import that server with `--from`
note-import-dump-pipe = it is a pipe or a device, but a dump is read twice: it is checked before it is loaded. Save it to a file, which may be compressed
note-import-dump-archive = it is a { $format } file. Extract the SQL file from it. That file may be compressed once, with gzip, zstd, xz or bzip2
note-import-dump-binary = it is a binary or encrypted file, not an SQL dump. Create a dump with `mysqldump --single-transaction --routines --events --databases NAME`
note-import-dump-xml = it is an XML file, as `mysqldump --xml` writes it, but only SQL can be imported. Create the dump again without `--xml`: `mysqldump --single-transaction --routines --events --databases NAME`
note-import-dump-utf16-damaged = the file is in UTF-16, but is damaged or ends in the middle of a character. Copy or create the dump again
note-import-dump-utf16-binary = the file is in UTF-16, as PowerShell writes the output of `mysqldump > FILE`. That conversion has damaged a binary value in this row, and cannot be reversed. Create the dump again with `mysqldump --result-file=FILE`
note-import-dump-damaged = the compressed data is damaged or truncated: { $error }. Copy or create the dump again
note-import-dump-changed = the file has changed while it was being imported. Wait until it is complete, and run the command again
note-import-dump-empty = it contains no tables, views or routines of an application schema

## Truncation

note-import-dump-cut-stream = the dump is truncated: its compressed data ends early. Copy or create it again
note-import-dump-cut-statement = the dump is truncated: it ends inside the statement or row that starts here. Copy or create it again. If only the final semicolon of a script is missing, add it
note-import-dump-no-trailer = the dump is truncated: it lacks the final comment “Dump completed”. Copy or create it again
note-import-dump-no-end = the dump is truncated: it lacks the final statements that commit its transaction or restore its settings. Copy or create it again
note-import-dump-tool-failed = the dump tool has failed, so the dump is incomplete. Fix the cause and create it again: { $message }

## Statements

note-import-dump-unsupported = `{ $statement }` cannot be imported. The import reads CREATE statements, INSERT and REPLACE with literal values, and an ALTER TABLE that adds keys or constraints or uses MODIFY. It does not run other statements, such as UPDATE or ALTER TABLE … ADD COLUMN. Remove the statement, and run it after the import. To run a script unchanged, declare its schema and an account in the cluster file, and pass the script to the `mysql` client
note-import-dump-lookalike = the character { $character } ({ $code }) is not SQL punctuation. Replace it with the ASCII character { $ascii } here and elsewhere outside strings. If it is part of a name, put the name in backticks
note-import-dump-lookalike-space = the line contains a full-width, no-break or invisible space ({ $code }), which does not separate words in SQL. Replace it with an ASCII space. If it is part of a name, put the name in backticks
note-import-dump-no-delimiter = the trigger, routine or event that starts here contains semicolons, but the file has no DELIMITER command, so the first semicolon ends it. Add a line `DELIMITER //` before it, end it with `//`, and add a line `DELIMITER ;` after it
note-import-dump-not-literal = a row may contain only literals and simple functions of them, such as NOW() or UNHEX(), and no queries, variables, other expressions or additional clauses. Replace them with their values. To run an installation script unchanged, declare its schema and an account in the cluster file, and pass the script to the `mysql` client
note-import-dump-table-query = a table definition may not contain a query, read a file or be followed by another statement. Create the dump with mysqldump, or import the server with `--from`
note-import-dump-encoding = the text is not valid in the dump's character set, or that character set is not supported. Create the dump with `--default-character-set=utf8mb4`
note-import-dump-undeclared-charset = the text is not UTF-8, and the file does not declare its character set. Add a first line that names it: `SET NAMES gbk;` for Simplified Chinese, `SET NAMES big5;` for Traditional Chinese, or `SET NAMES latin1;` for Western European text. Convert a file in any other character set to UTF-8
note-import-dump-not-utf8 = the file declares UTF-8, but the text is in another character set. An editor may have saved it as GBK, for example. Convert it with `iconv -f GBK -t UTF-8`, or replace its declarations with the right one, such as `SET NAMES gbk;`
note-import-dump-too-large = a statement or row is larger than { $limit } MiB, or lacks its closing quote or delimiter. Check the file at this line
note-import-dump-no-table = table { $table } is not defined before it is used. The dump must contain table definitions, so create it without `--no-create-info`
note-import-dump-no-column = table { $table } has no column { $column }. Create the dump again, without `--dump-history`
note-import-dump-value-count = a row of { $table } does not fit its columns (values: { $values }, columns: { $columns }). Create the dump again
note-import-dump-redefined = { $name } is dropped, emptied or created again after the dump has defined it. If the file joins several dumps of the same schema, import only one of them

## Schemas

note-import-dump-no-schema = the dump does not name its schema. Name one with `--as SCHEMA`
note-import-dump-names-schema = `--as` is only for a dump that names no schema, but this one names { $schema }. Omit `--as`
note-import-dump-schema-missing = it contains no schema { $schema }. Its schemas are: { $schemas }

## Warnings

note-import-dump-completeness-unknown = The dump has no end marker, so a truncation between two statements cannot be detected. Compare the file's size with the original.
note-import-dump-accounts = The accounts and grants in the dump are not imported. Declare them in the cluster file, or import the running server with `--from`.
note-import-dump-omits-objects = The dump was created without { $options }, so it lacks any such objects of the source. If the application uses them, create the dump again with these options.
note-import-dump-float = Dump tools round FLOAT values to six digits, so these tables may differ from the source: { $tables }. An import with `--from` copies the exact values.
note-import-dump-lossy-charset = The dump was written in { $charset }, so the dump tool has replaced every character that this character set lacks, such as an emoji, with “?” in these tables: { $tables }. If they contain such text, create the dump again with `--default-character-set=utf8mb4`.
note-import-dump-history = The dump contains only the current rows of these system-versioned tables, without their history: { $tables }.
note-import-dump-assumed-utc = The dump does not state its time zone. It looks like the output of `mysqldump --compact`, so the TIMESTAMP values in these tables are read as UTC: { $tables }. If it was created with `--skip-tz-utc`, create it again without that option.
note-import-dump-no-zone = The dump does not state its time zone, so the TIMESTAMP values in these tables are read in the zone of the cluster's database: { $tables }. If the source uses another zone, add a first line such as `SET time_zone = '+08:00';` to the dump.
note-import-dump-utf16-text = The file is in UTF-16, as PowerShell writes the output of `mysqldump > FILE`. PowerShell garbles text outside ASCII unless the console uses the dump's character set. The first such text is “{ $sample }”. If it is garbled, create the dump again with `mysqldump --result-file=FILE`.
note-import-dump-trigger-before-rows = The file creates INSERT triggers before the rows of these tables: { $tables }. The import loads the rows as written and fires no triggers, so their effects are missing, such as rows in other tables. If the file is a script that relies on them, pass it to the `mysql` client instead.

## Findings of the check, for dumps and servers

note-import-check-schema-collation = the dump does not state the default collation of these schemas, so { $collation } is derived from its tables or its server version ({ $count }): { $names }. New tables and the parameters of routines use it. To choose another, add a CREATE DATABASE statement with a COLLATE clause to the dump
note-import-check-view-collation = views that compute text in the collation { $collation }, which is not the default of clients ({ $count }): { $names }. Comparing such a column with a string can fail with error 1267, “Illegal mix of collations”. Create these views again from the application's client after the import, or make the clients run `SET NAMES utf8mb4 COLLATE { $collation }`
note-import-check-regexp-replacement = objects with a REGEXP_REPLACE whose replacement cannot be converted ({ $count }): { $names }. MySQL refers to a group as $1, but MariaDB as \1, and it copies $1 into the result. If the replacement can contain a dollar sign or a backslash, rewrite it after the import

## Loading

note-import-dump-object-syntax = the definition of { $name } in the dump is not a single valid MariaDB statement. Correct or remove it. The server reports: { $error }
note-import-dump-rows-rejected = cannot load the rows of { $table } that start at line { $line } of the dump: { $error }. Correct the row or the table's definition, and import the dump again
note-import-dump-duplicate-key = the rows of { $table } that start at line { $line } of the dump repeat a unique key: { $error }. Remove one of the rows. If their keys differ, for example in case, accents or trailing spaces, the column's collation in the cluster treats them as equal: change one key, or give the column a binary collation. Then import the dump again
note-import-dump-duplicate-unproven = an INSERT IGNORE or REPLACE repeats a unique key in the rows of { $table } that start at line { $line } of the dump, and the result could differ from the source's. This happens if the keys are equal but not identical, if the result affects AUTO_INCREMENT values, or if REPLACE matches several rows or a table that a foreign key refers to. Remove the repeated rows, or run the script on the source and import a dump of the result. The first repeated key is: { $error }
note-import-dump-rows-altered = the server would change a value in the rows of { $table } that start at line { $line } of the dump: { $error }. Correct the row or the table's definition, and import the dump again
note-import-dump-row-count = the number of rows in { $table } is { $found } after the load, but { $expected } in the dump. Check that its storage engine keeps rows and that no client writes to the staging schemas, and import the dump again
