-- TernMQ on MariaDB and MySQL, version 2: stored procedures replace multi-statement strings, and everything runs with
-- the privileges of the caller. No table changes, so processes that use version 1 keep running.

-- Locks partitions and reserves offsets in them. in_parts has 20 digits for each partition, in ascending order: its id
-- and a message count. firsts has 20 digits for each, its first reserved offset, or is NULL if one is in another log.
CREATE PROCEDURE tern_reserve(IN in_log bigint, IN in_parts blob, OUT firsts blob) SQL SECURITY INVOKER
BEGIN
  DECLARE i int DEFAULT 1;
  DECLARE part_id, many int;
  SET firsts = '';
  WHILE i < LENGTH(in_parts) AND firsts IS NOT NULL DO
    SET part_id = SUBSTRING(in_parts, i, 10), many = SUBSTRING(in_parts, i + 10, 10), i = i + 20;
    UPDATE tern_part SET `next` = `next` + many WHERE id = part_id AND log = in_log;
    IF ROW_COUNT() = 1 THEN
      SELECT CONCAT(firsts, LPAD(`next` - many, 20, '0')) INTO firsts FROM tern_part WHERE id = part_id;
    ELSE
      SET firsts = NULL;
    END IF;
  END WHILE;
END;

-- Appends messages in one transaction, and returns the time and the first offsets. in_data has the id, properties and
-- body of each message, back to back. in_messages is a JSON array that locates them.
CREATE PROCEDURE tern_append_${n}(IN in_log bigint, IN in_parts blob, IN in_messages longtext CHARACTER SET utf8mb4,
  IN in_data longblob) SQL SECURITY INVOKER
BEGIN
  DECLARE firsts blob;
  DECLARE now_ms bigint;
  DECLARE EXIT HANDLER FOR SQLEXCEPTION BEGIN ROLLBACK; RESIGNAL; END;
  START TRANSACTION;
  CALL tern_reserve(in_log, in_parts, firsts);
  IF firsts IS NULL OR firsts = '' THEN
    ROLLBACK;
  ELSE
    SET now_ms = TIMESTAMPDIFF(MICROSECOND, '1970-01-01', UTC_TIMESTAMP(3)) DIV 1000;
    INSERT INTO tern_log_${n} (part, pos, id, sent_at, stored_at, props, body)
    SELECT m.part, CAST(SUBSTRING(firsts, m.slot * 20 + 1, 20) AS signed) + m.nth,
      SUBSTRING(in_data, m.id_at, m.props_at - m.id_at), m.sent_at, now_ms,
      CONVERT(SUBSTRING(in_data, m.props_at, m.body_at - m.props_at) USING utf8mb4),
      SUBSTRING(in_data, m.body_at, m.body_length)
    FROM JSON_TABLE(in_messages, '$[*]' COLUMNS (part int PATH '$[0]', slot int PATH '$[1]', nth int PATH '$[2]',
      sent_at bigint PATH '$[3]', id_at int PATH '$[4]', props_at int PATH '$[5]', body_at int PATH '$[6]',
      body_length int PATH '$[7]')) m;
    COMMIT;
  END IF;
  SELECT now_ms, firsts;
END;

-- Moves messages that are due to the log, all or none, and returns their number. It returns -1 if another process is
-- moving, or if a message is locked, gone or postponed. It never waits for a transaction of the application.
CREATE PROCEDURE tern_move_${n}(IN in_log bigint, IN in_parts blob, IN in_messages longtext CHARACTER SET utf8mb4,
  IN in_slack_ms int) SQL SECURITY INVOKER
BEGIN
  DECLARE firsts blob;
  DECLARE now_ms bigint DEFAULT TIMESTAMPDIFF(MICROSECOND, '1970-01-01', UTC_TIMESTAMP(3)) DIV 1000;
  DECLARE locked int;
  DECLARE EXIT HANDLER FOR SQLEXCEPTION BEGIN ROLLBACK; RESIGNAL; END;
  START TRANSACTION;
  IF in_parts <> '' THEN
    SELECT COUNT(*) INTO locked FROM tern_chore WHERE name = 'move' FOR UPDATE SKIP LOCKED;
  END IF;
  IF locked = 1 THEN
    SELECT COUNT(*) INTO locked
    FROM (SELECT j.seq FROM JSON_TABLE(in_messages, '$[*]' COLUMNS (seq bigint PATH '$[3]')) j) m
    STRAIGHT_JOIN tern_waiting w FORCE INDEX (PRIMARY) ON w.seq = m.seq
    WHERE w.half IS NULL AND w.due <= now_ms + in_slack_ms FOR UPDATE SKIP LOCKED;
    IF locked = JSON_LENGTH(in_messages) THEN
      CALL tern_reserve(in_log, in_parts, firsts);
    END IF;
  END IF;
  IF firsts IS NULL OR firsts = '' THEN
    ROLLBACK;
    SET locked = -1;
  ELSE
    SET now_ms = TIMESTAMPDIFF(MICROSECOND, '1970-01-01', UTC_TIMESTAMP(3)) DIV 1000;
    INSERT INTO tern_log_${n} (part, pos, id, sent_at, stored_at, props, body)
    SELECT w.part, CAST(SUBSTRING(firsts, m.slot * 20 + 1, 20) AS signed) + m.nth, w.id, w.sent_at, now_ms, w.props,
      w.body
    FROM JSON_TABLE(in_messages, '$[*]' COLUMNS (slot int PATH '$[1]', nth int PATH '$[2]', seq bigint PATH '$[3]')) m
    STRAIGHT_JOIN tern_waiting w FORCE INDEX (PRIMARY) ON w.seq = m.seq;
    -- One row at a time: a DELETE of several keys may scan the table and wait at an uncommitted row.
    BEGIN
      DECLARE row_seq bigint;
      DECLARE i int DEFAULT 0;
      DECLARE seqs CURSOR FOR SELECT m.seq FROM JSON_TABLE(in_messages, '$[*]' COLUMNS (seq bigint PATH '$[3]')) m;
      OPEN seqs;
      WHILE i < locked DO
        FETCH seqs INTO row_seq;
        DELETE FROM tern_waiting WHERE seq = row_seq;
        SET i = i + 1;
      END WHILE;
      CLOSE seqs;
    END;
    COMMIT;
  END IF;
  SELECT locked;
END;

-- All messages in the log, for people to query.
CREATE OR REPLACE SQL SECURITY INVOKER VIEW tern_messages AS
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

DROP PROCEDURE IF EXISTS tern_send;

-- Sends a message within the current transaction, from any language: CALL tern_send('orders', '42', 'paid').
CREATE PROCEDURE tern_send(IN to_topic varchar(255) CHARACTER SET utf8mb4, IN with_key varchar(1000) CHARACTER SET utf8mb4,
  IN with_body longblob) SQL SECURITY INVOKER
BEGIN
  DECLARE topic_id, many, part_id int DEFAULT NULL;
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
  -- The partition of a key: String.hashCode() of Java, with its bits mixed.
  WHILE i * 4 < LENGTH(chars) DO
    SET hash = (hash * 31 + CAST(CONV(SUBSTR(chars, i * 4 + 1, 4), 16, 10) AS signed)) % 4294967296, i = i + 1;
  END WHILE;
  SET hash = ((hash % 65536) * 2654435769 + (((hash DIV 65536) * 2654435769) % 65536) * 65536) % 4294967296;
  SET hash = CAST(hash ^ (hash DIV 65536) AS signed);
  SET hash = IF(hash > 2147483647, hash - 4294967296, hash);
  SET hash = IF(chars = '', FLOOR(RAND() * many), ((hash % many) + many) % many);
  -- A separate read, because INSERT ... SELECT would lock the partition row until the caller commits.
  SELECT id INTO part_id FROM tern_part WHERE topic = topic_id AND no = hash;
  INSERT INTO tern_waiting (part, due, id, sent_at, props, body)
  VALUES (part_id, now_ms, UPPER(REPLACE(UUID(), '-', '')), now_ms,
    IF(chars = '', '{}', CONCAT('{"KEYS":', JSON_QUOTE(with_key), '}')), with_body);
END;

INSERT IGNORE INTO tern_version VALUES (2, TIMESTAMPDIFF(MICROSECOND, '1970-01-01', UTC_TIMESTAMP(3)) DIV 1000);
