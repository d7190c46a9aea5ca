package io.ternmq;

import java.time.Duration;

/**
 * The size of a handler's batches.
 *
 * <pre>{@code
 * BatchSize.upTo(500).atLeast(100, Duration.ofSeconds(2))
 * }</pre>
 *
 * @param countMin a batch starts once so many messages are waiting; 1 to {@code countMax}
 * @param countMax the most messages in one call; 1 to 1,000
 * @param waitMax how long a received message waits for {@code countMin} to be reached; 1 ms to 1 h. It may be zero if
 *     {@code countMin} is 1
 */
public record BatchSize(int countMin, int countMax, Duration waitMax) {

    private static final int COUNT_MAX = 1_000;
    private static final Duration WAIT_MAX = Duration.ofHours(1);

    /**
     * Validates the arguments.
     *
     * @throws IllegalArgumentException if one is out of range
     */
    public BatchSize {
        if (countMax < 1 || countMax > COUNT_MAX) {
            throw new IllegalArgumentException("countMax: " + countMax + " (expected: 1 to " + COUNT_MAX + ")");
        }
        if (countMin < 1 || countMin > countMax) {
            throw new IllegalArgumentException(
                    "countMin: " + countMin + " (expected: 1 to the maximum batch size, " + countMax + ")");
        }
        if (waitMax.compareTo(Duration.ofMillis(countMin > 1 ? 1 : 0)) < 0 || waitMax.compareTo(WAIT_MAX) > 0) {
            throw new IllegalArgumentException("waitMax: " + waitMax + " (expected: 1 ms to 1 h)");
        }
    }

    /**
     * Passes on the messages that have arrived, without waiting for more.
     *
     * @param count the maximum batch size, 1 to 1,000
     * @return the size
     */
    public static BatchSize upTo(int count) {
        return new BatchSize(1, count, Duration.ZERO);
    }

    /**
     * Waits for batches to fill. A batch is smaller only once its oldest message has waited that long, or to keep the
     * messages of an ordering key with one handler. The later messages of a key are not received while an earlier one
     * waits. Each member fills its own batches; with {@link ConsumerBuilder#allocate allocate} or
     * {@link ConsumerBuilder#broadcast broadcast}, it does so for each partition.
     *
     * <p>An {@linkplain ConsumerBuilder#ordered ordered} consumer cannot wait. Nor can that of a group that is ordered or
     * has rate limits; it logs a warning instead.
     *
     * @param count 1 to the maximum batch size
     * @param wait 1 ms to 1 h
     * @return a modified copy
     */
    public BatchSize atLeast(int count, Duration wait) {
        return new BatchSize(count, countMax, wait);
    }
}
