-- The source of every import test, valid on MySQL 5.7 to 8.4 and on MariaDB. A statement ends with a semicolon at the end
-- of a line.
SET sql_mode = 'NO_AUTO_VALUE_ON_ZERO', group_concat_max_len = 1000000;
CREATE DATABASE shop CHARACTER SET utf8mb4;
CREATE DATABASE `商店` CHARACTER SET utf8mb4;
CREATE DATABASE archive CHARACTER SET latin1;
USE shop;

CREATE TABLE numbers (n INT PRIMARY KEY);
INSERT INTO numbers VALUES (0), (1), (2), (3), (4), (5), (6), (7);
INSERT INTO numbers SELECT a.n * 64 + b.n * 8 + c.n FROM numbers a, numbers b, numbers c WHERE a.n + b.n > 0;
SET @bytes = (SELECT UNHEX(GROUP_CONCAT(LPAD(HEX(n), 2, '0') ORDER BY n SEPARATOR '')) FROM numbers WHERE n < 256);

CREATE TABLE types (
  id INT AUTO_INCREMENT PRIMARY KEY,
  words VARCHAR(100), padded CHAR(10), western VARCHAR(100) CHARACTER SET latin1, chinese VARCHAR(20) CHARACTER SET gbk,
  story TEXT, bytes BLOB, fixed BINARY(4),
  small FLOAT, wide DOUBLE, amount DECIMAL(30, 10), big BIGINT UNSIGNED, flags BIT(10),
  size ENUM('', '小', 'large'), colours SET('red', '绿', 'blue'),
  day DATE, moment DATETIME(6), stamp TIMESTAMP(3) NULL, span TIME(2), era YEAR, place POINT
) COMMENT '所有类型';
INSERT INTO types VALUES
  (0, '高可用 😀 é', 'a ', 'Größe ÿ €', '数据库', 'tab\t newline\n backslash\\ quote\' nul\0 \\N', @bytes, x'00FF',
   16777215, 0.1e0 + 0.2e0, 12345678901234567890.0123456789, 18446744073709551615, b'1000000001',
   '小', 'red,绿', '0000-00-00', '0000-00-00 00:00:00', '0000-00-00 00:00:00', '-838:59:59', 0, POINT(1.5, -2)),
  (1, '', '', CAST(@bytes AS CHAR(100) CHARACTER SET latin1), '', 'NULL', '', '',
   1.2345678, 1.7976931348623157e308, -0.0000000001, 0, 0,
   '', '', '2024-02-00', '9999-12-31 23:59:59.999999', '2038-01-19 03:14:07.999', '00:00:00.01', 2155, NULL),
  (2, '\\N', NULL, CAST(RIGHT(@bytes, 100) AS CHAR CHARACTER SET latin1), NULL, '-- ;\n/* DELIMITER ;; */', x'5C', x'0A090D5C',
   -1.17549435e-38, 5e-324, NULL, NULL, b'0000001010',
   'not listed', NULL, '1000-01-01', '2021-03-28 02:30:00', '1970-01-01 00:00:01', NULL, NULL, NULL);
INSERT INTO types (id) VALUES (3), (900);
CREATE TABLE copies LIKE types;
-- The counter stays ahead of the rows.
DELETE FROM types WHERE id = 900;

CREATE TABLE files (id INT PRIMARY KEY, content LONGBLOB);
INSERT INTO files VALUES (1, REPEAT(@bytes, 80000)), (2, @bytes), (3, NULL);

CREATE TABLE documents (id BIGINT PRIMARY KEY, body JSON);
INSERT INTO documents VALUES
  (-1, '{"名字": "😀", "list": [1, 2.5, null, true], "text": "a\\"b\\\\c\\n"}'), (-2, 'null'), (-3, NULL), (-4, '[]');

CREATE TABLE measures (
  id BIGINT PRIMARY KEY, side INT NOT NULL,
  area BIGINT AS (side * side) STORED, label VARCHAR(20) AS (CONCAT('边', side)) VIRTUAL, KEY (area)
);
INSERT INTO measures (id, side) SELECT -n, n FROM numbers;

-- Several chunks of keys whose order depends on the collation.
CREATE TABLE tags (name VARCHAR(40) PRIMARY KEY, uses INT NOT NULL);
INSERT INTO tags SELECT CONCAT(ELT(1 + b.n, 'a', 'B', 'é', '标签', '_', 'Z', '😀', '~'), b.n, '-', a.n * 2 + c.n), a.n
  FROM numbers a, numbers b, numbers c WHERE b.n < 8 AND c.n < 2;

CREATE TABLE visits (page VARCHAR(20), n BIGINT);
INSERT INTO visits SELECT '首页', n % 3 FROM numbers;
INSERT INTO visits VALUES (NULL, NULL), (NULL, NULL);

CREATE TABLE archive.legacy (id BIGINT PRIMARY KEY, note VARCHAR(40)) ENGINE = MyISAM;
INSERT INTO archive.legacy SELECT -n, CONCAT('café ', n) FROM numbers;

CREATE TABLE `商店`.`客户` (`编号` INT PRIMARY KEY, `姓名` VARCHAR(20) NOT NULL UNIQUE);
INSERT INTO `商店`.`客户` SELECT n, CONCAT('张三', n) FROM numbers WHERE n < 10;
CREATE TABLE orders (
  id BIGINT PRIMARY KEY, customer INT NOT NULL, total DECIMAL(10, 2) NOT NULL DEFAULT 0,
  changed TIMESTAMP(6) NOT NULL DEFAULT CURRENT_TIMESTAMP(6) ON UPDATE CURRENT_TIMESTAMP(6),
  CONSTRAINT ordered_by FOREIGN KEY (customer) REFERENCES `商店`.`客户` (`编号`) ON DELETE CASCADE
);
CREATE TABLE items (
  order_id BIGINT, line INT, product VARCHAR(20), PRIMARY KEY (order_id, line),
  FOREIGN KEY (order_id) REFERENCES orders (id) ON DELETE CASCADE ON UPDATE CASCADE
);
INSERT INTO orders (id, customer, total) SELECT -n, n % 10, n / 4 FROM numbers;
INSERT INTO items SELECT id, n, '茶' FROM orders, numbers WHERE n < 2;

CREATE TABLE ledger (id BIGINT PRIMARY KEY, note VARCHAR(40));
CREATE TABLE audit (id BIGINT AUTO_INCREMENT PRIMARY KEY, entry BIGINT NOT NULL, note VARCHAR(40));
CREATE TABLE `odd ``name``; --` (`select` INT PRIMARY KEY);

-- The hash of 'the-password-of-app'.
CREATE USER app IDENTIFIED WITH mysql_native_password AS '*F485A4525CDBF9B0D75BFC1898361B80562E435D';
CREATE USER reader IDENTIFIED BY 'the-password-of-reader';
GRANT SELECT, INSERT, UPDATE, DELETE, EXECUTE ON shop.* TO app;
GRANT SELECT, INSERT, UPDATE, DELETE ON archive.* TO app;
GRANT SELECT (`编号`) ON `商店`.`客户` TO app;
GRANT SELECT ON shop.orders TO reader;

CREATE FUNCTION with_tax(net DECIMAL(10, 2)) RETURNS DECIMAL(10, 2) DETERMINISTIC RETURN net * 1.13;
CREATE PROCEDURE greet(IN who VARCHAR(20)) BEGIN DECLARE greeting VARCHAR(40) DEFAULT '你好; '; SELECT CONCAT(greeting, who); END;
CREATE VIEW totals AS SELECT c.`姓名` AS name, SUM(o.total) AS total FROM orders o JOIN `商店`.`客户` c ON c.`编号` = o.customer GROUP BY c.`姓名`;
-- It sorts before the view that it reads.
CREATE DEFINER = app VIEW gross AS SELECT name, with_tax(total) AS total FROM totals;
CREATE VIEW `商店`.`报表` AS SELECT name FROM shop.gross WHERE name <> '张三0';
CREATE TRIGGER stamp BEFORE INSERT ON ledger FOR EACH ROW SET NEW.note = CONCAT(NEW.note, '一');
CREATE TRIGGER after_stamp BEFORE INSERT ON ledger FOR EACH ROW FOLLOWS stamp SET NEW.note = CONCAT(NEW.note, '二');
CREATE TRIGGER record AFTER INSERT ON ledger FOR EACH ROW BEGIN INSERT INTO audit (entry, note) VALUES (NEW.id, NEW.note); END;
CREATE EVENT purge_visits ON SCHEDULE EVERY 1 DAY STARTS '2037-01-01 00:00:00' DO DELETE FROM visits;
