package io.ternmq.protocol.receive;

import io.ternmq.admin.GroupAdmin.Backoff;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

/** The delay before a failed message is redelivered, when the consumer does not specify one. */
public sealed interface RetryPolicy {
    /** The maximum retry delay: ten years, as for timed messages. */
    long DELAY_MS_MAX = 3_653L * 24 * 3_600 * 1_000;

    /** The policy that uses RocketMQ's delay levels, starting at level 3: 10 s, 30 s, 1 min, …, 2 h. */
    RetryPolicy CLASSIC = new Classic();

    /**
     * Returns the delay before a retry.
     *
     * @param retries the number of previous retries
     * @return milliseconds, 0 to {@link #DELAY_MS_MAX}
     */
    long delayMs(int retries);

    /** Returns the delay before each retry, in milliseconds. The last element also applies to all further retries. */
    static List<Long> retryDelaysMs(RetryPolicy policy) {
        int last = Custom.COUNT_MAX - Custom.FIRST - 1; // after this retry, the delay is constant in every policy
        long finalMs = policy.delayMs(last);
        while (last > 0 && policy.delayMs(last - 1) == finalMs) {
            last--;
        }
        return IntStream.rangeClosed(0, last).mapToObj(policy::delayMs).toList();
    }

    /** @throws IllegalArgumentException if the backoff is invalid */
    static RetryPolicy of(Backoff backoff) {
        if (backoff.delaysMs() != null) {
            return new Custom(backoff.delaysMs());
        }
        return backoff.equals(Backoff.CLASSIC)
                ? CLASSIC
                : new Exponential(backoff.initialMs(), backoff.maxMs(), backoff.multiplier());
    }

    static Backoff toBackoff(RetryPolicy policy) {
        return switch (policy) {
            case Classic _ -> Backoff.CLASSIC;
            case Exponential growing -> new Backoff(null, growing.initialMs(), growing.maxMs(), growing.multiplier());
            case Custom custom -> new Backoff(custom.delaysMs(), 0, 0, 0);
        };
    }

    /** Returns {@link #retryDelaysMs} in ISO 8601. */
    static List<String> texts(RetryPolicy policy) {
        return retryDelaysMs(policy).stream()
                .map(delayMs -> Duration.ofMillis(delayMs).toString())
                .toList();
    }

    record Classic() implements RetryPolicy {
        private static final long[] MILLIS = {
            10_000, 30_000, 60_000, 120_000, 180_000, 240_000, 300_000, 360_000, 420_000, 480_000, 540_000, 600_000,
            1_200_000, 1_800_000, 3_600_000, 7_200_000
        };

        @Override
        public long delayMs(int retries) {
            return MILLIS[Math.min(retries, MILLIS.length - 1)];
        }
    }

    /**
     * Exponential backoff.
     *
     * @param initialMs the delay before the first retry
     * @param multiplier 1 or more
     */
    record Exponential(long initialMs, long maxMs, long multiplier) implements RetryPolicy {
        private static final long MULTIPLIER_MAX = 1_000;
        private static final int DOUBLINGS_MAX = 63;

        public Exponential {
            checkDelay("initial", initialMs);
            checkDelay("max", maxMs);
            if (multiplier < 1 || multiplier > MULTIPLIER_MAX) {
                throw new IllegalArgumentException(
                        "multiplier: " + multiplier + " (expected: 1.." + MULTIPLIER_MAX + ")");
            }
        }

        @Override
        public long delayMs(int retries) {
            long delayMs = initialMs;
            for (int i = 0; i < Math.min(retries, DOUBLINGS_MAX) && delayMs < maxMs && multiplier > 1; i++) {
                delayMs *= multiplier;
            }
            return Math.min(delayMs, maxMs);
        }
    }

    /**
     * An explicit list of delays. As in RocketMQ, the first two entries are unused: the first retry uses the third
     * entry, and the last entry applies to all further retries.
     *
     * @param delaysMs at least one entry
     */
    record Custom(List<Long> delaysMs) implements RetryPolicy {
        public static final int COUNT_MAX = 256;

        private static final int FIRST = 2;

        public Custom {
            if (delaysMs.isEmpty() || delaysMs.size() > COUNT_MAX) {
                throw new IllegalArgumentException(
                        "next: " + delaysMs.size() + " delays (expected: 1.." + COUNT_MAX + ")");
            }
            delaysMs.forEach(delayMs -> checkDelay("next", delayMs));
            delaysMs = List.copyOf(delaysMs);
        }

        @Override
        public long delayMs(int retries) {
            return delaysMs.get((int) Math.min((long) retries + FIRST, delaysMs.size() - 1));
        }
    }

    private static void checkDelay(String name, long delayMs) {
        if (delayMs < 0 || delayMs > DELAY_MS_MAX) {
            throw new IllegalArgumentException(
                    name + ": " + delayMs + " (expected: milliseconds, 0.." + DELAY_MS_MAX + ")");
        }
    }
}
