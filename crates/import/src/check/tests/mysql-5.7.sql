CREATE TABLE `parent` (
  `code` varchar(20) NOT NULL,
  `b` varchar(9) CHARACTER SET utf8mb4 COLLATE utf8mb4_bin DEFAULT NULL,
  `u` varchar(9) CHARACTER SET utf8 DEFAULT NULL,
  `l` varchar(9) CHARACTER SET latin1 DEFAULT NULL,
  `ts` timestamp NULL DEFAULT NULL,
  `note` text COMMENT 'COLLATE utf8mb4_0900_ai_ci, json',
  `json` int(11) DEFAULT NULL,
  PRIMARY KEY (`code`),
  UNIQUE KEY `json` (`json`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COMMENT='ENGINE=MyISAM';

CREATE TABLE `child` (
  `id` int(11) NOT NULL AUTO_INCREMENT,
  `code` varchar(20) DEFAULT NULL,
  `doc` json DEFAULT NULL,
  `e` enum('a','?') DEFAULT '?',
  `bin` varbinary(4) DEFAULT '?\0',
  `g` int(11) GENERATED ALWAYS AS ((`id2` + 1)) STORED,
  `id2` int(11) DEFAULT NULL,
  PRIMARY KEY (`id`),
  KEY `code` (`code`),
  CONSTRAINT `child_ibfk_1` FOREIGN KEY (`code`) REFERENCES `parent` (`code`) ON DELETE CASCADE
) ENGINE=InnoDB AUTO_INCREMENT=42 DEFAULT CHARSET=utf8mb4;

CREATE TABLE `grouped` (
  `grp` int(11) NOT NULL,
  `id` int(11) NOT NULL AUTO_INCREMENT,
  PRIMARY KEY (`grp`,`id`)
) ENGINE=MyISAM DEFAULT CHARSET=utf8mb4;

CREATE TABLE `legacy` (
  `a` int(11) DEFAULT NULL,
  `b` char(3) DEFAULT NULL
) ENGINE=MyISAM DEFAULT CHARSET=utf8 PACK_KEYS=1 CHECKSUM=1 DELAY_KEY_WRITE=1 ROW_FORMAT=FIXED KEY_BLOCK_SIZE=1024;

CREATE TABLE `mem` (
  `id` int(11) NOT NULL,
  `v` int(11) DEFAULT NULL,
  PRIMARY KEY (`id`),
  KEY `v` (`v`) USING HASH
) ENGINE=MEMORY DEFAULT CHARSET=utf8mb4;

CREATE TABLE `packed` (
  `id` int(11) NOT NULL,
  `n` int(11) GENERATED ALWAYS AS ((`id` + 1)) VIRTUAL NOT NULL COMMENT 'x',
  PRIMARY KEY (`id`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 STATS_PERSISTENT=1 COMPRESSION='zlib' ENCRYPTION='N';

CREATE TABLE `part` (
  `id` int(11) NOT NULL,
  PRIMARY KEY (`id`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4
/*!50100 PARTITION BY RANGE (id)
(PARTITION p0 VALUES LESS THAN (10) ENGINE = InnoDB,
 PARTITION p1 VALUES LESS THAN MAXVALUE ENGINE = InnoDB) */;

CREATE TABLE `texts` (
  `id` int(11) NOT NULL,
  `t` text,
  PRIMARY KEY (`id`),
  FULLTEXT KEY `ft` (`t`) /*!50100 WITH PARSER `ngram` */ 
) /*!50100 TABLESPACE `innodb_system` */ ENGINE=InnoDB DEFAULT CHARSET=utf8mb4;

CREATE ALGORITHM=UNDEFINED DEFINER=`root`@`localhost` SQL SECURITY DEFINER VIEW `v` AS select `parent`.`code` AS `code`,(concat(`parent`.`code`,'😀') collate utf8mb4_bin) AS `c`,cast(`parent`.`b` as char charset utf8mb4) AS `d`,(`parent`.`code` regexp 'a') AS `r` from `parent`;

CREATE DEFINER=`root`@`localhost` FUNCTION `f`(a varchar(9)) RETURNS varchar(9) CHARSET utf8mb4
    DETERMINISTIC
RETURN concat(a,'😀');

CREATE DEFINER=`root`@`localhost` EVENT `e2` ON SCHEDULE AT '2030-01-01 00:00:00' ON COMPLETION NOT PRESERVE DISABLE ON SLAVE DO DELETE FROM legacy;
