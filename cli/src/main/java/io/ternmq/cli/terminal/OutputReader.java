package io.ternmq.cli.terminal;

import java.util.function.BooleanSupplier;

/**
 * The reader of standard output. A message counts as consumed only once it was read, so that
 * {@code tern sub … | head -1} consumes exactly one.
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
     * @param stopped polled to abort the wait
     * @return false if it will never be read
     */
    boolean hasRead(BooleanSupplier stopped);

    /** Returns whether the reader has closed its end. */
    boolean isGone();
}
