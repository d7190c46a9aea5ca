package io.ternmq.protocol.upgrade;

/**
 * A format or behaviour that the previous version cannot read or follow, with the first level that has it. Code that
 * serves clients never meets a level below {@link FeatureLevel#OLDEST_SERVED}. The features up to that level remain only
 * where older data is replayed, checkpointed or migrated.
 */
public enum Feature {
    /** The level itself is stored, in the log, in checkpoints and in the data directory. */
    STORED_LEVEL(FeatureLevel.V0_2),
    /** A checkpoint names a group and a topic only in the first of their offsets. */
    COMPACT_OFFSETS(FeatureLevel.V0_2),
    /** Compaction removes messages by the topic's settings, and not only when their segments expire. */
    LOG_CLEANER(FeatureLevel.V0_2),

    /** Checkpoints hold the time index. */
    TIME_INDEX(FeatureLevel.V0_3),
    /** Any full segment can be freed, so the log can have gaps, and the leader decides where segments end. */
    FREED_RANGES(FeatureLevel.V0_3),

    /** A checkpoint has slices for the state of idempotent producers, and every replica keeps that state compactly. */
    PRODUCER_SLICES(FeatureLevel.V0_4),
    /** A checkpoint divides a large state table among several slices, so the table's limits follow the heap. */
    TABLE_SLICES(FeatureLevel.V0_4),
    /** A replica that copies another one's checkpoint keeps its own indexes. */
    KEPT_INDEXES(FeatureLevel.V0_4),

    /** Subscriptions without offsets, starts behind the first message and recent losses are stored for retention. */
    RETENTION_HOLDS(FeatureLevel.V0_6),
    /** A group's pause can have an end. */
    TIMED_PAUSE(FeatureLevel.V0_6),
    /** Dead letters that are resolved before an older one are marked in bitmaps, so there can be millions. */
    RESOLVED_PAGES(FeatureLevel.V0_6),
    /** Each shard stores since when a group has been unused. An earlier version would not notice its next use. */
    UNUSED_GROUPS(FeatureLevel.V0_7),
    /** A rescheduled message has a mark of its own. An earlier version would drop it as a duplicate. */
    RESCHEDULE_MARK(FeatureLevel.V0_7),
    /** Topics, groups and other definitions have owners, and applications announce what they declare. */
    DEFINITION_OWNERS(FeatureLevel.V0_7),
    /** A group can be declared for topics. */
    DECLARED_GROUPS(FeatureLevel.V0_7),
    /** A group that cannot return loses its holds soon after its last use. */
    TEMPORARY_GROUPS(FeatureLevel.V0_7);

    private final FeatureLevel firstLevel;

    Feature(FeatureLevel firstLevel) {
        this.firstLevel = firstLevel;
    }

    public FeatureLevel firstLevel() {
        return firstLevel;
    }
}
