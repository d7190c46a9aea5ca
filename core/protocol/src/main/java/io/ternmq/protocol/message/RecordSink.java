package io.ternmq.protocol.message;

import org.agrona.DirectBuffer;

/** Receives the records of a read. */
@FunctionalInterface
public interface RecordSink {
    /**
     * @param buffer holds the record; valid only during the call
     * @param offset its queue offset
     * @return false to stop without consuming this record
     */
    boolean accept(DirectBuffer buffer, int index, int length, long offset);

    /** Returns the total number of bytes saved by writing the accepted records in a shorter form. */
    default int savedBytes() {
        return 0;
    }
}
