package io.ternmq.protocol.receive;

/**
 * The end of a Kafka producer's transaction in one partition.
 *
 * @param timeMs when the marker was stored, in epoch milliseconds
 */
public record TransactionMarker(long offset, long producerId, boolean isCommit, long timeMs) {

    /** The size of a marker in a response. */
    public static final int BYTES = 78;
}
