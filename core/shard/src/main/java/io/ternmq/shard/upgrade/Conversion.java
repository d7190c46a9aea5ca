package io.ternmq.shard.upgrade;

import io.ternmq.shard.command.Decision;

/**
 * Rewrites one kind of state from its old form into that of feature level 3. {@link Upgrade} runs it after
 * the level has risen, and again whenever a node begins to lead the shard. Other commands, a checkpoint or a crash can
 * fall between two steps, so both forms must mean the same.
 */
@FunctionalInterface
public interface Conversion {
    /**
     * Converts a part of what is left, with records that fit one command.
     *
     * @return whether nothing is left
     */
    boolean step(Decision decision);
}
