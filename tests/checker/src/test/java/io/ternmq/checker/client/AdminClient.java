package io.ternmq.checker.client;

import io.ternmq.checker.history.Field;
import io.ternmq.checker.history.Payload;
import java.util.List;
import java.util.Map;

/** A client that can also administer topics and groups. */
public interface AdminClient extends Client {
    /** A message in a topic. */
    record Stored(String body, String partition, long offset, long storedAtMs, Map<Field, String> fields) {
        /** A tombstone has no body, so its sender sets the message id. */
        public String id() {
            return body.isEmpty()
                    ? fields.getOrDefault(Field.ID, "")
                    : Payload.of(body).id();
        }

        public boolean isScheduled() {
            return !fields.getOrDefault(Field.SCHEDULED_FOR, "").isEmpty();
        }
    }

    String PLAIN_TOPIC = "plain";

    int PARTITIONS = 2;

    /** In each of three shards, after a topic that began in one shard was extended. */
    int EXTENDED_PARTITIONS = 3;

    /** In three shards together, after an uneven extension: two, one and one, whatever the shards' loads. */
    int UNEVEN_TOTAL = 4;

    /** The one topic that needs equally many partitions in each shard. */
    String PRIORITY_TOPIC = "prioritized";

    /** The ordered topic whose partition count keeps changing. */
    String REPARTITIONED_TOPIC = "repartitioned";

    void createTopic(String topic, Map<String, String> attributes) throws Exception;

    void deleteTopic(String topic) throws Exception;

    void purge(String topic) throws Exception;

    /** Returns all messages, or throws. A topic that does not exist has none. */
    List<Stored> read(String topic) throws Exception;

    void setAttempts(String group, int attempts) throws Exception;

    /** Returns 0 if the group does not exist. */
    int attempts(String group) throws Exception;
}
