-- TernMQ on PostgreSQL, version 4: tern_send rejects a read-only topic. Only that needs this version, and processes
-- that use version 3 keep running.

ALTER TABLE tern_topic ADD COLUMN IF NOT EXISTS read_only integer NOT NULL DEFAULT 0;

-- Sends within the caller's transaction, from any language: SELECT tern_send('orders', '42', 'paid').
-- Returns the message's id.
CREATE OR REPLACE FUNCTION tern_send(topic text, key text, body bytea) RETURNS text LANGUAGE plpgsql AS $$
#variable_conflict use_column
DECLARE t_id integer; t_partitions integer; t_read_only integer; chosen bigint; message text;
BEGIN
  SELECT t.id, t.partitions, t.read_only INTO t_id, t_partitions, t_read_only
  FROM tern_topic t WHERE t.name = tern_send.topic;
  IF NOT FOUND THEN RAISE EXCEPTION 'topic: ''%'' (expected: one that exists)', topic; END IF;
  IF t_read_only <> 0 THEN RAISE EXCEPTION 'topic: ''%'' is read-only (expected: one that is writable)', topic; END IF;
  IF key ~ '\s' THEN RAISE EXCEPTION 'key: ''%'' (expected: without spaces)', key; END IF;
  chosen := CASE WHEN coalesce(key, '') = '' THEN floor(random() * t_partitions)
    ELSE ((tern_hash(key) % t_partitions) + t_partitions) % t_partitions END;
  message := upper(md5(random()::text || clock_timestamp()::text || pg_backend_pid()::text));
  INSERT INTO tern_waiting (part, due, id, sent_at, props, body)
  SELECT p.id, tern_now(), message, tern_now(),
    CASE WHEN coalesce(key, '') = '' THEN '{}' ELSE json_build_object('KEYS', key)::text END, tern_send.body
  FROM tern_part p WHERE p.topic = t_id AND p.no = chosen;
  RETURN message;
END $$;

INSERT INTO tern_version VALUES (4, tern_now()) ON CONFLICT DO NOTHING;
