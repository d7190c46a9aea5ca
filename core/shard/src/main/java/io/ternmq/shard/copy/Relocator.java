package io.ternmq.shard.copy;

import io.ternmq.shard.command.Command;
import java.util.function.Consumer;

/**
 * Copies data that is still needed to the end of the log, before retention deletes the part of the log that holds it.
 */
@FunctionalInterface
public interface Relocator {
    /**
     * Copies some data. Call repeatedly, with pauses, until it returns true. Shard thread only.
     *
     * @param before the future start of the log
     * @param executor runs the copy command
     * @return true if nothing was left to copy and no command was submitted
     */
    boolean relocate(long before, Consumer<Command> executor);
}
