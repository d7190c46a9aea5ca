-- TernMQ on MariaDB and MySQL, version 3: attributes, schedules, deduplication and lanes. No existing table changes, so
-- processes that use version 2 keep running.

-- Small values that processes share: attributes of topics and groups, schedules, users, alerts. 'version' is a random
-- number that changes with each write.
CREATE TABLE IF NOT EXISTS tern_entry (
  space varbinary(64) NOT NULL,
  name varbinary(512) NOT NULL,
  version bigint NOT NULL,
  value longblob NOT NULL,
  PRIMARY KEY (space, name)) ENGINE=InnoDB;

-- The message ids in the deduplication windows, by a hash of topic and id, with the receipt of the first send.
CREATE TABLE IF NOT EXISTS tern_sent (
  high bigint NOT NULL,
  low bigint NOT NULL,
  until bigint NOT NULL,
  no int NOT NULL,
  pos bigint NOT NULL,
  handle varbinary(255),
  PRIMARY KEY (high, low),
  KEY tern_sent_until (until)) ENGINE=InnoDB;

-- Messages that the owner of a partition offers to the consumers of a lane. They are invisible until 'until'.
CREATE TABLE IF NOT EXISTS tern_offer (
  grp int NOT NULL,
  part int NOT NULL,
  pos bigint NOT NULL,
  lane varbinary(1020) NOT NULL,
  attempt int NOT NULL,
  until bigint NOT NULL,
  lease bigint NOT NULL,
  PRIMARY KEY (grp, part, pos)) ENGINE=InnoDB;

-- Like tern_append, and records the ids, whose hash and window end each array in in_messages. It fails if an id is
-- recorded already, or is held by an open transaction.
CREATE PROCEDURE tern_append_unique_${n}(IN in_log bigint, IN in_parts blob,
  IN in_messages longtext CHARACTER SET utf8mb4, IN in_data longblob) SQL SECURITY INVOKER
BEGIN
  DECLARE firsts blob;
  DECLARE now_ms bigint;
  DECLARE lock_wait bigint DEFAULT @@SESSION.innodb_lock_wait_timeout;
  DECLARE EXIT HANDLER FOR SQLEXCEPTION BEGIN SET SESSION innodb_lock_wait_timeout = lock_wait; ROLLBACK; RESIGNAL; END;
  START TRANSACTION;
  CALL tern_reserve(in_log, in_parts, firsts);
  IF firsts IS NULL OR firsts = '' THEN
    ROLLBACK;
  ELSE
    SET now_ms = TIMESTAMPDIFF(MICROSECOND, '1970-01-01', UTC_TIMESTAMP(3)) DIV 1000;
    SET SESSION innodb_lock_wait_timeout = 1;
    INSERT INTO tern_sent (high, low, until, no, pos)
    SELECT m.high, m.low, now_ms + m.span, (SELECT p.no FROM tern_part p WHERE p.id = m.part),
      CAST(SUBSTRING(firsts, m.slot * 20 + 1, 20) AS signed) + m.nth
    FROM JSON_TABLE(in_messages, '$[*]' COLUMNS (part int PATH '$[0]', slot int PATH '$[1]', nth int PATH '$[2]',
      high bigint PATH '$[8]', low bigint PATH '$[9]', span bigint PATH '$[10]')) m;
    SET SESSION innodb_lock_wait_timeout = lock_wait;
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

-- Replaces an entry and sends a message, both or neither. Returns 0 if the entry does not have the expected version.
CREATE PROCEDURE tern_put_and_send(IN in_space varbinary(64), IN in_name varbinary(512), IN in_expected bigint,
  IN in_version bigint, IN in_value longblob, IN in_part int, IN in_id varbinary(64), IN in_sent bigint,
  IN in_props longtext CHARACTER SET utf8mb4, IN in_body longblob) SQL SECURITY INVOKER
BEGIN
  DECLARE replaced int;
  DECLARE EXIT HANDLER FOR SQLEXCEPTION BEGIN ROLLBACK; RESIGNAL; END;
  START TRANSACTION;
  UPDATE tern_entry SET version = in_version, value = in_value
  WHERE space = in_space AND name = in_name AND version = in_expected;
  SET replaced = ROW_COUNT();
  IF replaced = 1 THEN
    INSERT INTO tern_waiting (part, due, id, sent_at, props, body)
    VALUES (in_part, TIMESTAMPDIFF(MICROSECOND, '1970-01-01', UTC_TIMESTAMP(3)) DIV 1000, in_id, in_sent, in_props,
      in_body);
  END IF;
  COMMIT;
  SELECT replaced;
END;

INSERT IGNORE INTO tern_version VALUES (3, TIMESTAMPDIFF(MICROSECOND, '1970-01-01', UTC_TIMESTAMP(3)) DIV 1000);
