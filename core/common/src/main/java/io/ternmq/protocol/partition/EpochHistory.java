package io.ternmq.protocol.partition;

import java.util.ArrayList;
import java.util.List;

/**
 * The epochs of one partition. A new epoch starts whenever offsets that a consumer has seen may go to other messages.
 * An offset and an epoch together name one message for good.
 *
 * @param starts at least one; both the epochs and the offsets rise, and the first offset is 0
 */
public record EpochHistory(List<Start> starts) {
    /** The epoch of a client that knows none, and of every partition before the upgrade is finalized. */
    public static final int NO_EPOCH = -1;

    /** The header field that carries an epoch to and from TernMQ's client. */
    public static final String FIELD = "partitionEpoch";

    public static final int EPOCHS_MAX = 32;
    public static final EpochHistory NONE = of(NO_EPOCH);
    public static final EpochHistory INITIAL = of(0);

    /** The offset of an epoch's first message. */
    public record Start(int epoch, long offset) {}

    public EpochHistory {
        starts = List.copyOf(starts);
    }

    /** Returns the history of a partition whose messages are all of one epoch. */
    public static EpochHistory of(int epoch) {
        return new EpochHistory(List.of(new Start(epoch, 0)));
    }

    public int current() {
        return starts.get(starts.size() - 1).epoch;
    }

    /**
     * Adds an epoch that is higher than all others, and drops those without messages. Beyond {@link #EPOCHS_MAX}, the
     * second epoch becomes part of the third, so that its readers repeat messages instead of skipping any.
     */
    public EpochHistory with(int epoch, long startOffset) {
        List<Start> kept = new ArrayList<>(starts);
        kept.removeIf(start -> start.offset >= startOffset);
        kept.add(new Start(epoch, startOffset));
        if (kept.size() > EPOCHS_MAX) {
            long mergedOffset = kept.remove(1).offset;
            kept.set(1, new Start(kept.get(1).epoch, mergedOffset));
        }
        return new EpochHistory(kept);
    }

    /** Returns the epoch in which the message at an offset was stored, or will be. */
    public int epochAt(long offset) {
        int index = starts.size() - 1;
        while (index > 0 && starts.get(index).offset > offset) {
            index--;
        }
        return starts.get(index).epoch;
    }

    /** Returns the highest epoch that is at most the given one, or the given one if all are higher. */
    public int floor(int epoch) {
        return starts.stream()
                .mapToInt(Start::epoch)
                .filter(own -> own <= epoch)
                .max()
                .orElse(epoch);
    }

    /** Returns the first offset that may have been reused since an epoch; {@link Long#MAX_VALUE} if there is none. */
    public long endOffset(int epoch) {
        if (epoch < 0 || epoch == current() || current() == NO_EPOCH) {
            return Long.MAX_VALUE;
        }
        // An epoch above the current one was lost with its log, and has nothing in common with the current one.
        int index = starts.size() - 1;
        while (index > 0 && starts.get(index - 1).epoch > epoch) {
            index--;
        }
        return starts.get(index).offset;
    }

    /** Returns where a consumer continues that reached an offset during an epoch. */
    public long truncate(long offset, int epoch) {
        return Math.min(offset, endOffset(epoch));
    }
}
