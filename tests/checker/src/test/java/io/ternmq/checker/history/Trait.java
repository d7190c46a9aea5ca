package io.ternmq.checker.history;

import java.util.Collection;
import java.util.stream.Collectors;

/** A setting of a topic or group that selects the guarantees that apply. */
public enum Trait {
    /** The topic stores each message id once. */
    DEDUPLICATED,
    /** The topic deletes messages once they are consumed. */
    RETAINED_UNTIL_CONSUMED,
    /** The topic keeps only the newest message of each key. */
    COMPACTED,
    /** The topic's producers send a key's next message before the previous one is acknowledged. */
    PIPELINED,
    /** The topic gets Kafka's record batches, and has a group for each way to read them. */
    RECORD_BATCHES,
    /** The topic is written in Kafka's transactions, whose markers and aborted records leave gaps. */
    TRANSACTIONAL,
    /** Each of the topic's messages gets two outputs, with different keys, in one transaction. */
    TRANSFORMED,
    /** Each of the topic's messages is a {@link Transfer}. */
    TRANSFERS,
    /** The operator extends the topic to new shards, which moves its ordering keys. */
    EXTENSIBLE,
    /** The group handles the messages of an ordering key in order. */
    ORDERED,
    /** The group's handlers succeed even where a message plans one failure. */
    WITHOUT_RETRIES,
    /** The group starts at the oldest message. */
    FROM_EARLIEST,
    /** The consumer keeps its own offsets, and commits none. */
    OWN_OFFSETS,
    /** The group is one of Kafka's share groups. */
    SHARE_GROUP,
    /** The group inserts each message into a table with the group's name, guarded by {@code once}. */
    IDEMPOTENT;

    /** Returns the key of an operation that declares the traits. */
    public static String key(Collection<Trait> traits) {
        return traits.stream().map(Trait::name).sorted().collect(Collectors.joining(","));
    }

    public boolean isIn(Operation declaration) {
        return declaration.key().contains(name());
    }
}
