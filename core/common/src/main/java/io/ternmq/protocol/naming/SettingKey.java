package io.ternmq.protocol.naming;

/** The key of a key-value setting stored in the broker, such as a topic's queue order. */
public record SettingKey(String namespace, String key) {

    /** The topics' partition maps and fences, and which topics use the unified key mapping. */
    public static final String PARTITIONER = "TERN_PARTITIONER";

    /** What a shard stores about its cluster, such as the replication factor. */
    public static final String CLUSTER = "TERN_CLUSTER";

    /** The former due times of rescheduled messages. */
    public static final String MOVED_TIMERS = "TERN_SCHEDULE_MOVED";
}
