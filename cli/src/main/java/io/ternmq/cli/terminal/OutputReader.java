package io.ternmq.cli.terminal;

import java.util.function.BooleanSupplier;

/**
 * The reader of this process's standard output. A message counts as consumed only after the reader has read its printed
 * form, so that {@code tern sub … | head -1} consumes exactly one message.
 */
public interface OutputReader {

    /** A terminal or a file, where written output counts as read. */
    OutputReader IMMEDIATE = new OutputReader() {
        @Override
        public boolean hasRead(BooleanSupplier stopped) {
            return true;
        }

        @Override
        public boolean isGone() {
            return false;
        }
    };

    /**
     * Waits until all written output has been read.
     *
     * @param stopped polled while waiting; the wait is aborted when it returns true
     * @return false if the output will never be read
     */
    boolean hasRead(BooleanSupplier stopped);

    /** Returns whether the reader has closed its end. */
    boolean isGone();

    /** Declares that the reader may end the command by closing its end, because it loses nothing by that. */
    default void allowLeaving() {}

    default boolean hasLeftAsAllowed() {
        return false;
    }
}
