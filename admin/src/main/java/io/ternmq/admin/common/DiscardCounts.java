package io.ternmq.admin.common;

import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLongArray;

/** Counts the acknowledged messages that one shard has discarded, by reason. Thread-safe. */
@SuppressWarnings("EnumOrdinal") // the ordinals are array indexes, and are never persisted
public final class DiscardCounts {
    private final AtomicLongArray counts = new AtomicLongArray(DiscardReason.values().length);

    public void add(DiscardReason reason, long count) {
        if (count > 0) {
            counts.addAndGet(reason.ordinal(), count);
        }
    }

    /** Returns the counts that are not 0. */
    public Map<DiscardReason, Long> snapshot() {
        Map<DiscardReason, Long> found = new EnumMap<>(DiscardReason.class);
        for (DiscardReason reason : DiscardReason.values()) {
            long count = counts.get(reason.ordinal());
            if (count > 0) {
                found.put(reason, count);
            }
        }
        return found;
    }
}
