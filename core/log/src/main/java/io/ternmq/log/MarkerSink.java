package io.ternmq.log;

/** Receives the transaction markers of a read, in order with its messages. */
@FunctionalInterface
public interface MarkerSink {

    /**
     * @param position that of the marker's record, for {@link LogReader#visitEntry}
     * @return false to stop without consuming this marker
     */
    boolean accept(long offset, long position);
}
