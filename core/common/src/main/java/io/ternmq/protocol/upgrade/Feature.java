package io.ternmq.protocol.upgrade;

/** A format or behaviour that the previous version cannot read or follow, with the first level that has it. */
public enum Feature {
    /** Single records that share their fields, and ids that share an entry of the key index. */
    DELTAS(FeatureLevel.V0_1),
    PRODUCER_STATE(FeatureLevel.V0_1),
    /** A key's order survives a change of the partition count. */
    PARTITION_FENCES(FeatureLevel.V0_1),
    /** Shards and replicas can be added to a running cluster. */
    ONLINE_GROWTH(FeatureLevel.V0_1),

    /** The level itself is stored, in the log, in checkpoints and in the data directory. */
    STORED_LEVEL(FeatureLevel.V0_2),
    /** The server's state is typed rows, and not key-value entries with text. */
    TYPED_STATE(FeatureLevel.V0_2),
    /** A checkpoint names a group and a topic only in the first of their offsets. */
    COMPACT_OFFSETS(FeatureLevel.V0_2),
    /** A topic's record lists its partitions in all shards, so a topic can have any number of them. */
    PARTITION_MAPS(FeatureLevel.V0_2),
    PARTITION_EPOCHS(FeatureLevel.V0_2),
    /** A shard sends the messages that it releases to the shard of their key. */
    FORWARDING(FeatureLevel.V0_2),
    /** A producer's batch is one record, and a Kafka record's key is its ordering key. */
    STORED_BATCHES(FeatureLevel.V0_2),
    WIDE_RECORDS(FeatureLevel.V0_2),
    LONG_NAMES(FeatureLevel.V0_2),
    /** Compaction removes messages by the topic's settings, and not only when their segments expire. */
    LOG_CLEANER(FeatureLevel.V0_2),
    /** A cursor across queues can have queues that are behind. */
    LAGGING_CURSORS(FeatureLevel.V0_2),
    KAFKA_TOPIC_SETTINGS(FeatureLevel.V0_2),
    KAFKA_TRANSACTIONS(FeatureLevel.V0_2),
    GROUP_EXPIRY(FeatureLevel.V0_2),
    /** A Kafka group can have members of both rebalance protocols. */
    MIXED_GROUPS(FeatureLevel.V0_2),
    /** Kafka's ACLs and SCRAM credentials, and the rights that they need. */
    KAFKA_ACCESS(FeatureLevel.V0_2),
    SECRET_ROTATION(FeatureLevel.V0_2),

    /** A group can lease the messages of open and aborted transactions. */
    UNCOMMITTED_LEASES(FeatureLevel.V0_3),
    /** Checkpoints hold the time index. */
    TIME_INDEX(FeatureLevel.V0_3),
    /** Any full segment can be freed, so the log can have gaps, and the leader decides where segments end. */
    FREED_RANGES(FeatureLevel.V0_3),
    /** Forwarded requests and MQTT sessions can belong to a user of an identity provider. */
    PROVIDER_LOGIN(FeatureLevel.V0_4),
    /** A checkpoint has slices for the state of idempotent producers, and every replica keeps that state compactly. */
    PRODUCER_SLICES(FeatureLevel.V0_4),
    /** A checkpoint divides a large state table among several slices, so the table's limits follow the heap. */
    TABLE_SLICES(FeatureLevel.V0_4),
    /** A committed offset includes its leader epoch, which then needs no row of its own. */
    OFFSET_EPOCHS(FeatureLevel.V0_4),
    /** Kafka's DENY rules and {@code User:*}, and users that are named after a certificate's subject. */
    ACL_RULES(FeatureLevel.V0_4),
    /** A body can exceed 4 MiB. */
    LARGE_MESSAGES(FeatureLevel.V0_4),

    /** A message of another protocol can set an MQTT retained message. */
    RETAIN_REQUESTS(FeatureLevel.V0_4),

    /** Users have quotas, and the state table records what counts against them. */
    USER_QUOTAS(FeatureLevel.V0_4),
    /** A shard has an index from job keys to their pending timers. */
    KEYED_JOBS(FeatureLevel.V0_4),

    /** A topic can opt out of the deadline for erasure. */
    OPTIONAL_ERASURE(FeatureLevel.V0_4),
    /** A message can have an expiry time, after which it is dead-lettered instead of leased. */
    MESSAGE_EXPIRY(FeatureLevel.V0_4),
    /** A replica that copies another one's checkpoint keeps its own indexes. */
    KEPT_INDEXES(FeatureLevel.V0_4),
    /** A group can share its consumers among the values of a header. */
    FAIR_KEYS(FeatureLevel.V0_4),
    /** An alert rule can watch the list of problems. */
    HEALTH_RULES(FeatureLevel.V0_4),

    /** Users can be named after a provider's subgroups, and can come from the issuer of workloads. */
    PROVIDER_NAMES(FeatureLevel.V0_5),
    /** A new log stores an id for Kafka's clients. */
    CLUSTER_ID(FeatureLevel.V0_5),
    /** The members of an identity provider's group can share a quota. */
    TEAM_QUOTAS(FeatureLevel.V0_5),

    /** MQTT's hold on retention has a time for each topic, and can name topics by a prefix. */
    NARROW_HOLDS(FeatureLevel.V0_5),

    /** A keyed job that is cancelled or replaced takes its id out of the deduplication window. */
    REUSABLE_JOB_IDS(FeatureLevel.V0_5),
    /** A send between nodes has options, and a shard acts on all of them. */
    SEND_OPTIONS(FeatureLevel.V0_5),
    /** A delayed or half message, or a schedule, names the quota that it counts against. */
    PAYERS(FeatureLevel.V0_5),
    /** A site has an id, a standby can follow it, and the standby's promotion fences it. */
    STANDBY(FeatureLevel.V0_5),

    /** Subscriptions without offsets, starts behind the first message and recent losses are stored for retention. */
    RETENTION_HOLDS(FeatureLevel.V0_6);

    private final FeatureLevel firstLevel;

    Feature(FeatureLevel firstLevel) {
        this.firstLevel = firstLevel;
    }

    public FeatureLevel firstLevel() {
        return firstLevel;
    }
}
