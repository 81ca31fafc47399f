CREATE TABLE `parent` (
  `code` varchar(20) NOT NULL,
  `b` varchar(9) CHARACTER SET utf8mb4 COLLATE utf8mb4_bin DEFAULT NULL,
  `u` varchar(9) CHARACTER SET utf8mb3 COLLATE utf8mb3_general_ci DEFAULT NULL,
  `l` varchar(9) CHARACTER SET latin1 COLLATE latin1_swedish_ci DEFAULT NULL,
  `ts` timestamp NULL DEFAULT NULL,
  `note` text COMMENT 'COLLATE utf8mb4_0900_ai_ci, json',
  `json` int DEFAULT NULL,
  PRIMARY KEY (`code`),
  UNIQUE KEY `json` (`json`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_0900_ai_ci COMMENT='ENGINE=MyISAM';

CREATE TABLE `child` (
  `id` int NOT NULL AUTO_INCREMENT,
  `code` varchar(20) DEFAULT NULL,
  `doc` json DEFAULT NULL,
  `e` enum('a','?') DEFAULT 0xF09F9880,
  `bin` varbinary(4) DEFAULT 0xFF00,
  `g` int GENERATED ALWAYS AS ((`id2` + 1)) STORED,
  `id2` int DEFAULT NULL,
  PRIMARY KEY (`id`),
  KEY `code` (`code`),
  CONSTRAINT `child_ibfk_1` FOREIGN KEY (`code`) REFERENCES `parent` (`code`) ON DELETE CASCADE
) ENGINE=InnoDB AUTO_INCREMENT=42 DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_0900_ai_ci;

CREATE TABLE `modern` (
  `id` int NOT NULL,
  `a` varchar(20) CHARACTER SET utf8mb4 COLLATE utf8mb4_0900_as_cs DEFAULT NULL,
  `z` varchar(20) CHARACTER SET utf8mb4 COLLATE utf8mb4_zh_0900_as_cs DEFAULT NULL,
  `nb` varchar(20) CHARACTER SET utf8mb4 COLLATE utf8mb4_0900_bin DEFAULT NULL,
  `h` int DEFAULT NULL /*!80023 INVISIBLE */,
  `hn` int NOT NULL /*!80023 INVISIBLE */,
  `p` point NOT NULL /*!80003 SRID 4326 */,
  `gc` geomcollection DEFAULT NULL,
  `j` json DEFAULT (json_array()),
  `t` text DEFAULT (_utf8mb4'it\'s'),
  `u` binary(16) DEFAULT (uuid_to_bin(uuid())),
  `d` date DEFAULT (curdate()),
  `x` varchar(20) GENERATED ALWAYS AS (json_unquote(json_extract(`j`,_utf8mb4'$.a'))) VIRTUAL,
  PRIMARY KEY (`id`),
  KEY `i` (`h` DESC) /*!80000 INVISIBLE */,
  SPATIAL KEY `p` (`p`),
  KEY `f` ((lower(`a`))),
  KEY `mv` ((cast(json_extract(`j`,_utf8mb4'$.t') as unsigned array))),
  CONSTRAINT `c1` CHECK ((`id` > 0)) /*!80016 NOT ENFORCED */,
  CONSTRAINT `c2` CHECK (regexp_like(`a`,_utf8mb4'^a')),
  CONSTRAINT `c3` CHECK ((`a` <> _utf8mb4'x'))
) /*!80023 AUTOEXTEND_SIZE=4194304 */ ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_0900_ai_ci;

CREATE ALGORITHM=UNDEFINED DEFINER=`root`@`localhost` SQL SECURITY DEFINER VIEW `v` AS select `parent`.`code` AS `code`,(concat(`parent`.`code`,'😀') collate utf8mb4_bin) AS `c`,cast(`parent`.`b` as char charset utf8mb4) AS `d`,regexp_like(`parent`.`code`,'a') AS `r` from `parent`;

CREATE ALGORITHM=UNDEFINED DEFINER=`root`@`localhost` SQL SECURITY DEFINER VIEW `vj` AS select json_unquote(json_extract(`child`.`doc`,'$.a')) AS `a`,cast(`child`.`code` as json) AS `j` from `child`;

CREATE DEFINER=`root`@`localhost` FUNCTION `f`(a varchar(9)) RETURNS varchar(9) CHARSET utf8mb4
    DETERMINISTIC
RETURN concat(a,'😀');

CREATE DEFINER=`root`@`localhost` TRIGGER `t0` BEFORE INSERT ON `child` FOR EACH ROW SET NEW.id2=2;

CREATE DEFINER=`root`@`localhost` EVENT `e` ON SCHEDULE EVERY 1 DAY STARTS '2027-01-02 19:34:32' ON COMPLETION NOT PRESERVE ENABLE COMMENT 'x' DO DELETE FROM legacy;

CREATE DEFINER=`root`@`localhost` EVENT `e2` ON SCHEDULE AT '2030-01-01 00:00:00' ON COMPLETION NOT PRESERVE DISABLE ON REPLICA DO DELETE FROM legacy;
