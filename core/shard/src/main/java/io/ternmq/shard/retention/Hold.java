package io.ternmq.shard.retention;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** What the consumers of one topic are still owed, by queue id. It does not change once a {@link Survey} has it. */
final class Hold {
    /** The offset of a queue that no group consumes. */
    static final long NO_GROUP = Long.MAX_VALUE;

    private final long[] offsets;
    private final @Nullable String[] groups;
    private final boolean[] startsLate;
    private final boolean[] isUndecided;
    private boolean isTailed;

    private Hold(long[] offsets) {
        this.offsets = offsets;
        this.groups = new String[offsets.length];
        this.startsLate = new boolean[offsets.length];
        this.isUndecided = new boolean[offsets.length];
    }

    static Hold none(int queueCount) {
        long[] offsets = new long[queueCount];
        Arrays.fill(offsets, NO_GROUP);
        return new Hold(offsets);
    }

    /** Holds everything, for a topic whose groups are not known. */
    static Hold unknown(int queueCount) {
        return new Hold(new long[queueCount]);
    }

    /** For the server's own queues, whose messages wait from these offsets on. */
    static Hold from(long[] offsets) {
        return new Hold(offsets);
    }

    void add(String group, int queueId, long offset) {
        if (offset < offsets[queueId]) {
            offsets[queueId] = offset;
            groups[queueId] = group;
        }
    }

    /** Holds the whole queue for a group that may have started at its end, and so is not to be blamed. */
    void markUndecided(int queueId) {
        isUndecided[queueId] = true;
    }

    void markLateStart(int queueId) {
        startsLate[queueId] = true;
    }

    void markTailed() {
        isTailed = true;
    }

    /** Returns the first offset that a group has not passed, or {@link #NO_GROUP}. */
    long offset(int queueId) {
        return isUndecided[queueId] ? 0 : offsets[queueId];
    }

    /** Returns the offset before which the messages were consumed, and not merely passed. */
    long consumed(int queueId) {
        return offsets[queueId] == NO_GROUP || startsLate[queueId] ? 0 : offset(queueId);
    }

    /** Returns the group that is furthest behind; null if there is none, or it is not known. */
    @Nullable
    String group(int queueId) {
        return isUndecided[queueId] ? null : groups[queueId];
    }

    /** Returns whether MQTT's subscribers get the topic's messages. */
    boolean isTailed() {
        return isTailed;
    }
}
