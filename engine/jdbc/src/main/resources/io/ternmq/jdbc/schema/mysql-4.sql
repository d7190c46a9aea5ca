-- TernMQ on MariaDB and MySQL, version 4: tern_send rejects a read-only topic. Only that needs this version, and
-- processes that use version 3 keep running.

ALTER TABLE tern_topic ADD COLUMN read_only int NOT NULL DEFAULT 0;

DROP PROCEDURE IF EXISTS tern_send;

-- Sends a message within the current transaction, from any language: CALL tern_send('orders', '42', 'paid').
CREATE PROCEDURE tern_send(IN to_topic varchar(255) CHARACTER SET utf8mb4, IN with_key varchar(1000) CHARACTER SET utf8mb4,
  IN with_body longblob) SQL SECURITY INVOKER
BEGIN
  DECLARE topic_id, many, part_id, is_read_only int DEFAULT NULL;
  DECLARE hash, i bigint DEFAULT 0;
  DECLARE chars longtext CHARACTER SET ascii DEFAULT HEX(CONVERT(COALESCE(with_key, '') USING utf16));
  DECLARE now_ms bigint DEFAULT TIMESTAMPDIFF(MICROSECOND, '1970-01-01', UTC_TIMESTAMP(3)) DIV 1000;
  SELECT id, partitions, read_only INTO topic_id, many, is_read_only
  FROM tern_topic WHERE name = CAST(to_topic AS binary);
  IF topic_id IS NULL THEN
    SIGNAL SQLSTATE '45000' SET MESSAGE_TEXT = 'tern_send: there is no such topic (expected: one that exists)';
  END IF;
  IF is_read_only <> 0 THEN
    SIGNAL SQLSTATE '45000' SET MESSAGE_TEXT = 'tern_send: the topic is read-only (expected: one that is writable)';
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

INSERT IGNORE INTO tern_version VALUES (4, TIMESTAMPDIFF(MICROSECOND, '1970-01-01', UTC_TIMESTAMP(3)) DIV 1000);
