-- TernMQ on MariaDB and MySQL, version 1.
-- Times are milliseconds since 1970 by the clock of the database.

CREATE TABLE IF NOT EXISTS tern_version (number int PRIMARY KEY, since bigint NOT NULL) ENGINE=InnoDB;

-- Which log tables are in use: number N lies in tern_log_(N mod 8). New messages go to the highest number.
CREATE TABLE IF NOT EXISTS tern_logs (number bigint PRIMARY KEY, began bigint NOT NULL) ENGINE=InnoDB;

CREATE TABLE IF NOT EXISTS tern_topic (
  id int AUTO_INCREMENT PRIMARY KEY,
  name varbinary(255) NOT NULL UNIQUE,
  partitions int NOT NULL) ENGINE=InnoDB;

-- A partition. Its row lock is the right to append. It is in log number 'log' from position 'first' on, and 'next' is
-- the position of its next message; 'earlier' tells where older numbers begin: 'number:position number:position'.
CREATE TABLE IF NOT EXISTS tern_part (
  id int AUTO_INCREMENT PRIMARY KEY,
  topic int NOT NULL,
  no int NOT NULL,
  log bigint NOT NULL,
  `first` bigint NOT NULL,
  earlier varchar(500) CHARACTER SET ascii NOT NULL,
  `next` bigint NOT NULL,
  UNIQUE (topic, no)) ENGINE=InnoDB;

-- The messages.
CREATE TABLE IF NOT EXISTS tern_log_${n} (
  part int NOT NULL,
  pos bigint NOT NULL,
  id varbinary(64) NOT NULL,
  sent_at bigint NOT NULL,
  stored_at bigint NOT NULL,
  props longtext CHARACTER SET utf8mb4 COLLATE utf8mb4_bin NOT NULL,
  body longblob NOT NULL,
  PRIMARY KEY (part, pos)) ENGINE=InnoDB;

-- Not in the log yet: sent within somebody's transaction, delayed, or prepared ('half' is then the producer group).
CREATE TABLE IF NOT EXISTS tern_waiting (
  seq bigint AUTO_INCREMENT PRIMARY KEY,
  part int NOT NULL,
  due bigint NOT NULL,
  half varbinary(255),
  asked int NOT NULL DEFAULT 0,
  id varbinary(64) NOT NULL,
  sent_at bigint NOT NULL,
  props longtext CHARACTER SET utf8mb4 COLLATE utf8mb4_bin NOT NULL,
  body longblob NOT NULL,
  KEY tern_waiting_due (due, seq)) ENGINE=InnoDB;

CREATE TABLE IF NOT EXISTS tern_grp (
  id int AUTO_INCREMENT PRIMARY KEY,
  name varbinary(255) NOT NULL UNIQUE,
  attempts int NOT NULL) ENGINE=InnoDB;

-- How a group stands in a partition, and whose that is. All before 'done' is done, nothing from 'mark' on was handed out.
CREATE TABLE IF NOT EXISTS tern_claim (
  grp int NOT NULL,
  part int NOT NULL,
  owner varbinary(64),
  epoch bigint NOT NULL,
  done bigint NOT NULL,
  mark bigint NOT NULL,
  open longtext CHARACTER SET ascii NOT NULL,
  noted bigint NOT NULL,
  PRIMARY KEY (grp, part)) ENGINE=InnoDB;

-- What became of messages whose partition has gone to another process meanwhile: out of sight until then.
CREATE TABLE IF NOT EXISTS tern_answered (
  grp int NOT NULL,
  part int NOT NULL,
  pos bigint NOT NULL,
  until bigint NOT NULL,
  attempt int NOT NULL,
  PRIMARY KEY (grp, part, pos)) ENGINE=InnoDB;

-- Messages whose effect is in this database, by once().
CREATE TABLE IF NOT EXISTS tern_once (
  grp int NOT NULL,
  part int NOT NULL,
  pos bigint NOT NULL,
  since bigint NOT NULL,
  PRIMARY KEY (grp, part, pos)) ENGINE=InnoDB;

-- The processes that are there, until when they count as such, and their members: a line
-- 'group mode name topic=filter,topic=filter' for each.
CREATE TABLE IF NOT EXISTS tern_process (
  id varbinary(64) PRIMARY KEY,
  until bigint NOT NULL,
  members longtext CHARACTER SET utf8mb4 COLLATE utf8mb4_bin NOT NULL) ENGINE=InnoDB;

CREATE TABLE IF NOT EXISTS tern_chore (name varbinary(64) PRIMARY KEY, owner varbinary(64), until bigint NOT NULL) ENGINE=InnoDB;

-- What a person looks at.
CREATE OR REPLACE VIEW tern_messages AS
SELECT CONVERT(t.name USING utf8mb4) AS topic, p.no AS `partition`, l.pos AS `offset`,
  FROM_UNIXTIME(l.stored_at / 1000) AS stored_at, CONVERT(l.id USING utf8mb4) AS id, l.props,
  CONVERT(l.body USING utf8mb4) AS text
FROM (
  SELECT * FROM tern_log_0 UNION ALL
  SELECT * FROM tern_log_1 UNION ALL
  SELECT * FROM tern_log_2 UNION ALL
  SELECT * FROM tern_log_3 UNION ALL
  SELECT * FROM tern_log_4 UNION ALL
  SELECT * FROM tern_log_5 UNION ALL
  SELECT * FROM tern_log_6 UNION ALL
  SELECT * FROM tern_log_7) l
JOIN tern_part p ON p.id = l.part JOIN tern_topic t ON t.id = p.topic;

INSERT IGNORE INTO tern_chore (name, until) VALUES ('move', 0), ('keep', 0), ('schema', 0);

INSERT IGNORE INTO tern_logs VALUES (0, TIMESTAMPDIFF(MICROSECOND, '1970-01-01', UTC_TIMESTAMP(3)) DIV 1000);

-- Sends within the caller's transaction, from any language: CALL tern_send('orders', '42', 'paid').
CREATE PROCEDURE tern_send(IN to_topic varchar(255) CHARACTER SET utf8mb4, IN with_key varchar(1000) CHARACTER SET utf8mb4,
  IN with_body longblob)
BEGIN
  DECLARE topic_id, many int DEFAULT NULL;
  DECLARE hash, i bigint DEFAULT 0;
  DECLARE chars longtext CHARACTER SET ascii DEFAULT HEX(CONVERT(COALESCE(with_key, '') USING utf16));
  DECLARE now_ms bigint DEFAULT TIMESTAMPDIFF(MICROSECOND, '1970-01-01', UTC_TIMESTAMP(3)) DIV 1000;
  SELECT id, partitions INTO topic_id, many FROM tern_topic WHERE name = CAST(to_topic AS binary);
  IF topic_id IS NULL THEN
    SIGNAL SQLSTATE '45000' SET MESSAGE_TEXT = 'tern_send: there is no such topic (expected: one that exists)';
  END IF;
  IF with_key REGEXP '[[:space:]]' THEN
    SIGNAL SQLSTATE '45000' SET MESSAGE_TEXT = 'tern_send: a key with spaces (expected: without)';
  END IF;
  -- The hash by which messages of one key share a partition: Java's of a text, with its bits mixed.
  WHILE i * 4 < LENGTH(chars) DO
    SET hash = (hash * 31 + CAST(CONV(SUBSTR(chars, i * 4 + 1, 4), 16, 10) AS signed)) % 4294967296, i = i + 1;
  END WHILE;
  SET hash = ((hash % 65536) * 2654435769 + (((hash DIV 65536) * 2654435769) % 65536) * 65536) % 4294967296;
  SET hash = CAST(hash ^ (hash DIV 65536) AS signed);
  SET hash = IF(hash > 2147483647, hash - 4294967296, hash);
  SET hash = IF(chars = '', FLOOR(RAND() * many), ((hash % many) + many) % many);
  INSERT INTO tern_waiting (part, due, id, sent_at, props, body)
  SELECT id, now_ms, UPPER(REPLACE(UUID(), '-', '')), now_ms,
    IF(chars = '', '{}', CONCAT('{"KEYS":', JSON_QUOTE(with_key), '}')), with_body
  FROM tern_part WHERE topic = topic_id AND no = hash;
END;

INSERT IGNORE INTO tern_version VALUES (1, TIMESTAMPDIFF(MICROSECOND, '1970-01-01', UTC_TIMESTAMP(3)) DIV 1000);
