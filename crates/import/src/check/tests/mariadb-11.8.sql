CREATE TABLE `parent` (
  `code` varchar(20) NOT NULL,
  `b` varchar(9) CHARACTER SET utf8mb4 COLLATE utf8mb4_bin DEFAULT NULL,
  `u` varchar(9) CHARACTER SET utf8mb3 COLLATE utf8mb3_uca1400_ai_ci DEFAULT NULL,
  `l` varchar(9) CHARACTER SET latin1 COLLATE latin1_swedish_ci DEFAULT NULL,
  `ts` timestamp NULL DEFAULT NULL,
  `note` text DEFAULT NULL COMMENT 'COLLATE utf8mb4_0900_ai_ci, json',
  `json` int(11) DEFAULT NULL,
  PRIMARY KEY (`code`),
  UNIQUE KEY `json` (`json`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_uca1400_ai_ci COMMENT='ENGINE=MyISAM';

CREATE TABLE `aria` (
  `id` int(11) NOT NULL,
  PRIMARY KEY (`id`)
) ENGINE=Aria DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_uca1400_ai_ci PAGE_CHECKSUM=1 ROW_FORMAT=PAGE TRANSACTIONAL=1;

CREATE TABLE `maria` (
  `id` int(11) NOT NULL,
  `u` uuid DEFAULT NULL,
  `i` inet6 DEFAULT NULL,
  `c` text /*M!100301 COMPRESSED*/ DEFAULT NULL,
  `a` varchar(9) CHARACTER SET utf8mb4 COLLATE utf8mb4_uca1400_as_cs DEFAULT NULL,
  `h` int(11) DEFAULT NULL INVISIBLE,
  `big` text DEFAULT NULL,
  PRIMARY KEY (`id`),
  UNIQUE KEY `big` (`big`) USING HASH
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_uca1400_ai_ci WITH SYSTEM VERSIONING;

CREATE SEQUENCE `seq` start with 5 minvalue 1 maxvalue 9223372036854775806 increment by 1 cache 1000 nocycle ENGINE=InnoDB;

CREATE DEFINER=`root`@`localhost` FUNCTION `f`(a varchar(9)) RETURNS varchar(9) CHARSET utf8mb4 COLLATE utf8mb4_uca1400_ai_ci
    DETERMINISTIC
RETURN concat(a,'😀');
