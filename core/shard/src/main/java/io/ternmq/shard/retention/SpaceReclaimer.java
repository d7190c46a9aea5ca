package io.ternmq.shard.retention;

import io.ternmq.shard.command.Command;
import io.ternmq.shard.command.Decision;
import java.util.function.Consumer;

/** Returns the disk space of deleted messages, in the way that the feature level allows. Shard thread only. */
public interface SpaceReclaimer {
    /** Submits the commands of one step, and returns when the next is due, in epoch milliseconds. */
    long step(long nowMs, Consumer<Command> executor);

    /** Returns whether a part of the log has been chosen, and is not freed yet. */
    boolean isBusy();

    /** Returns whether the shard's next round must be a {@link #step} and nothing else. */
    default boolean needsWholeRound() {
        return false;
    }

    /**
     * Call when a retention setting has changed. A planned trim is abandoned, because it might delete data that must now
     * be kept.
     *
     * @param isPerTopic whether {@link Expiry} is active
     */
    void restart(boolean isPerTopic);

    /** Call when {@link Expiry} has stored its results. */
    default void onSurveyed() {}

    /** Call in the command that removes messages of a compacted topic. */
    void onRemoval(Decision decision, String topic);

    /** Estimates what could be freed. Thread-safe. */
    long deadBytes();
}
