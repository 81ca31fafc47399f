note-import-rows-definition-changed = 源库中 { $table } 的列与其暂存副本不同，可能是该表刚被修改。若反复出现，请暂停源库上的表结构变更
note-import-rows-duplicate = 无法复制 { $table }：{ $error }。唯一键的两个值在源库中不同，但在集群的排序规则下相等。请在源库中修改其中一个值，或将该列改为 utf8mb4_bin 等二进制排序规则，然后重新运行导入
note-import-rows-refused = 无法复制 { $table }：集群的数据库返回错误 { $error }。如果原因是某个数据行或约束，请在源库中修正，然后重新运行导入
note-import-rows-mismatch = { $table } 在复制后仍与源库不一致（列：{ $columns }；第一条警告：{ $warning }）。MariaDB 存储或计算这些值的方式不同。如果生成列用到 TIMESTAMP，请将 `database.timeZone` 设为源库的时区。否则请在源库中修正这些值，或将生成列改为普通列，然后重新运行导入
note-import-rows-uncovered = 无法校验 { $table }：各主键范围共包含 { $rows } 行，但源库有 { $source } 行，副本有 { $target } 行。请在源库上运行 CHECK TABLE，并检查主键中是否有无效的文本或日期，然后重新运行导入
note-import-rows-transaction-history = 无法复制 { $table } 的历史数据，因为它引用了源库的事务 ID。请导出所需的历史数据，在源库上运行 ALTER TABLE … DROP SYSTEM VERSIONING，然后重新运行导入
note-import-rows-indexes = { $table } 的暂存副本中，以下索引是在其他时区下建立的，可能是源库的某个客户端设置了自己的时区：{ $indexes }。该表将被重新复制，此后不再跟随，改在割接的停写期间同步。如果此错误再次出现，请将 `database.timeZone` 设为源库的时区
