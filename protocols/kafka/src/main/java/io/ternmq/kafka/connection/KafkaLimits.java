package io.ternmq.kafka.connection;

import io.ternmq.protocol.limit.Rate;

/**
 * The limits of Kafka connections that can change while the server runs.
 *
 * @param stallMs how long a client may leave a request incomplete, or responses unread
 * @param sends the send rate of one connection
 */
public record KafkaLimits(int connectionsMax, long stallMs, Rate sends) {

    /** The largest Produce request, as in Kafka. Several clients fill it by default. */
    public static final int REQUEST_BYTES_MAX = 100 << 20;

    /** The largest request of another API. Unlike records, its content is decoded all at once. */
    static final int OTHER_REQUEST_BYTES_MAX = 8 << 20;

    /** The largest request of a client that has yet to authenticate. */
    static final int UNAUTHENTICATED_BYTES_MAX = 64 << 10;

    /** The Produce requests that one connection may have in progress. */
    static final int PIPELINED_MAX = 16;

    /** A connection reads no further request while those in progress have this size. */
    static final int PIPELINED_BYTES_MAX = 8 << 20;

    /** Longer than the nine minutes after which Kafka's clients close an idle connection themselves. */
    public static final long IDLE_MS = 600_000;

    /** The longest pause of a connection that exceeds its send rate. */
    static final long SEND_PAUSE_MS_MAX = 10_000;
}
