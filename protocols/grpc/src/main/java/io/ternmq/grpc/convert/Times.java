package io.ternmq.grpc.convert;

import com.google.protobuf.Duration;
import com.google.protobuf.Timestamp;

/** Converts between milliseconds and protobuf timestamps and durations. */
public final class Times {
    private static final int MS_PER_SECOND = 1_000;
    private static final long SECONDS_MAX = Long.MAX_VALUE / MS_PER_SECOND - 1;
    private static final int NANOS_PER_MS = 1_000_000;

    private Times() {}

    public static Duration duration(long ms) {
        return Duration.newBuilder()
                .setSeconds(Math.floorDiv(ms, MS_PER_SECOND))
                .setNanos(Math.floorMod(ms, MS_PER_SECOND) * NANOS_PER_MS)
                .build();
    }

    public static Timestamp timestamp(long ms) {
        return Timestamp.newBuilder()
                .setSeconds(Math.floorDiv(ms, MS_PER_SECOND))
                .setNanos(Math.floorMod(ms, MS_PER_SECOND) * NANOS_PER_MS)
                .build();
    }

    /** Returns milliseconds, saturating on overflow. */
    public static long ms(Duration duration) {
        return ms(duration.getSeconds(), duration.getNanos());
    }

    /** Returns epoch milliseconds, saturating on overflow. */
    public static long ms(Timestamp timestamp) {
        return ms(timestamp.getSeconds(), timestamp.getNanos());
    }

    private static long ms(long seconds, int nanos) {
        if (seconds > SECONDS_MAX || seconds < -SECONDS_MAX) {
            return seconds > 0 ? Long.MAX_VALUE : Long.MIN_VALUE;
        }
        return seconds * MS_PER_SECOND + nanos / NANOS_PER_MS;
    }
}
