package io.ternmq.engine;

import org.jspecify.annotations.Nullable;

/**
 * What a reader knows about the log to which its offset refers.
 *
 * @param epoch the partition's epoch when the reader reached its offset, or {@link #NO_EPOCH}
 * @param detail the engine's own; null before the first response
 */
public record ReaderState(int epoch, @Nullable Object detail) {
    public static final int NO_EPOCH = -1;

    private static final ReaderState UNKNOWN = new ReaderState(NO_EPOCH, null);

    /** Returns the {@link ReadRequest#history} of a reader that has had no response yet. */
    public static @Nullable ReaderState initial(int epoch) {
        return epoch == NO_EPOCH ? null : new ReaderState(epoch, null);
    }

    /** Interprets a {@link ReadRequest#history}. An engine without epochs may use another type for it. */
    public static ReaderState of(@Nullable Object history) {
        return history instanceof ReaderState state ? state : UNKNOWN;
    }

    /** Returns whether a response of the given epoch shows that offsets may have been reused. */
    public boolean isOutdatedBy(int newEpoch) {
        return epoch != newEpoch && epoch != NO_EPOCH && newEpoch != NO_EPOCH;
    }
}
