package io.ternmq.server.wiring;

import io.ternmq.server.settings.LiveSettings;
import io.ternmq.shard.retention.HeldTopics;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;

/**
 * Pauses a shard's retention after its time was set to a number that probably lacks a unit. A retention time of 3600
 * means 3.6 seconds, and would delete nearly everything before the operator has read the warning. Shard thread only.
 */
final class DoubtfulRetention implements LongFunction<HeldTopics> {
    /** Long enough for the alert about the setting to arrive, and for an operator to correct it. */
    private static final long PAUSE_MS = TimeUnit.HOURS.toMillis(1);

    private final LiveSettings settings;
    private final LongFunction<HeldTopics> otherHolds;
    private boolean wasDoubtful;
    private long sinceMs;

    DoubtfulRetention(LiveSettings settings, LongFunction<HeldTopics> otherHolds) {
        this.settings = settings;
        this.otherHolds = otherHolds;
    }

    @Override
    public HeldTopics apply(long nowMs) {
        boolean isDoubtful = settings.isRetentionDoubtful();
        if (isDoubtful && !wasDoubtful) {
            sinceMs = nowMs;
        }
        wasDoubtful = isDoubtful;
        return isDoubtful && nowMs - sinceMs < PAUSE_MS ? HeldTopics.UNKNOWN : otherHolds.apply(nowMs);
    }
}
