package io.ternmq.broker.traffic;

/**
 * The traffic in one direction over a recent window.
 *
 * @param bytes the total record size
 * @param messagesPerSecond over the window, or since the first message if that is shorter
 */
public record Throughput(long messages, long bytes, long calls, double messagesPerSecond) {
    public static final Throughput NONE = new Throughput(0, 0, 0, 0);
}
