-- TernMQ on PostgreSQL, version 3: attributes, schedules, deduplication and lanes. No existing table changes, so
-- processes that use version 2 keep running.

-- Small values that processes share: attributes of topics and groups, schedules, users, alerts. 'version' is a random
-- number that changes with each write.
CREATE TABLE tern_entry (
  space text COLLATE "C" NOT NULL,
  name text COLLATE "C" NOT NULL,
  version bigint NOT NULL,
  value bytea NOT NULL,
  PRIMARY KEY (space, name));

-- The message ids in the deduplication windows, by a hash of topic and id, with the receipt of the first send.
CREATE TABLE tern_sent (
  high bigint NOT NULL,
  low bigint NOT NULL,
  until bigint NOT NULL,
  no integer NOT NULL,
  pos bigint NOT NULL,
  handle text,
  PRIMARY KEY (high, low));

CREATE INDEX tern_sent_until ON tern_sent (until);

-- Messages that the owner of a partition offers to the consumers of a lane. They are invisible until 'until'.
CREATE TABLE tern_offer (
  grp integer NOT NULL,
  part integer NOT NULL,
  pos bigint NOT NULL,
  lane text COLLATE "C" NOT NULL,
  attempt integer NOT NULL,
  until bigint NOT NULL,
  lease bigint NOT NULL,
  PRIMARY KEY (grp, part, pos));

-- Like tern_append, and records the ids. It fails if an id is recorded already, or is held by an open transaction.
CREATE FUNCTION tern_append_unique_${n}(number bigint, parts integer[], ids text[], sents bigint[], texts text[],
    bodies bytea[], highs bigint[], lows bigint[], windows bigint[])
  RETURNS TABLE (in_part integer, first_pos bigint, at_ms bigint) LANGUAGE plpgsql AS $$
BEGIN
  FOR in_part, first_pos, at_ms IN SELECT * FROM tern_append_${n}(number, parts, ids, sents, texts, bodies) LOOP
    PERFORM set_config('lock_timeout', '50ms', true);
    INSERT INTO tern_sent (high, low, until, no, pos)
    SELECT m.high, m.low, at_ms + m.span, (SELECT p.no FROM tern_part p WHERE p.id = in_part),
      first_pos + row_number() OVER (ORDER BY m.n) - 1
    FROM unnest(parts, highs, lows, windows) WITH ORDINALITY m (part, high, low, span, n) WHERE m.part = in_part;
    RETURN NEXT;
  END LOOP;
END $$;

-- Replaces an entry and sends a message, both or neither. Returns 0 if the entry does not have the expected version.
CREATE FUNCTION tern_put_and_send(in_space text, in_name text, in_expected bigint, in_version bigint, in_value bytea,
    in_part integer, in_id text, in_sent bigint, in_props text, in_body bytea) RETURNS integer LANGUAGE plpgsql AS $$
BEGIN
  UPDATE tern_entry SET version = in_version, value = in_value
  WHERE space = in_space AND name = in_name AND version = in_expected;
  IF NOT FOUND THEN RETURN 0; END IF;
  INSERT INTO tern_waiting (part, due, id, sent_at, props, body)
  VALUES (in_part, tern_now(), in_id, in_sent, in_props, in_body);
  RETURN 1;
END $$;

-- Whoever owns or may use the claims may use the new tables, and those of version 2, whose script left out the owner.
DO $$
DECLARE given record;
BEGIN
  FOR given IN SELECT a.grantee, a.privilege_type AS may, t.oid::regclass AS target
    FROM pg_class c, aclexplode(coalesce(c.relacl, acldefault('r', c.relowner))) a, pg_class t
    WHERE c.oid = 'tern_claim'::regclass AND a.grantee <> t.relowner AND pg_has_role(t.relowner, 'USAGE')
      AND t.oid IN ('tern_entry'::regclass, 'tern_sent'::regclass, 'tern_offer'::regclass, 'tern_note'::regclass,
        'tern_beat'::regclass, 'tern_progress'::regclass, 'tern_present'::regclass)
  LOOP
    EXECUTE format('GRANT %s ON %s TO %s', given.may, given.target,
      CASE given.grantee WHEN 0 THEN 'PUBLIC' ELSE quote_ident(pg_get_userbyid(given.grantee)) END);
  END LOOP;
END $$;

INSERT INTO tern_version VALUES (3, tern_now());
