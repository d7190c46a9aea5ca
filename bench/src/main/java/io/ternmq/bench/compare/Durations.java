package io.ternmq.bench.compare;

/**
 * The phase durations, in milliseconds.
 *
 * @param serverWarmUpMs load before the first measurement on a server
 * @param clientWarmUpMs load before each measurement, since each uses a fresh client
 * @param measuredMs the measured period
 * @param restMs settling time before an idle measurement
 * @param idleMs the duration of an idle measurement
 */
record Durations(long serverWarmUpMs, long clientWarmUpMs, long measuredMs, long restMs, long idleMs) {
    /** Long enough for the JIT to compile the send and read paths, in the server and in each fresh client. */
    private static final long SERVER_WARM_UP_MS = 20_000;

    private static final long CLIENT_WARM_UP_MS = 6_000;
    private static final long REST_MS = 10_000;

    /** Derives the durations from the measured period; short runs also get shorter warm-ups. */
    static Durations of(long measuredMs) {
        return new Durations(
                Math.min(SERVER_WARM_UP_MS, 2 * measuredMs),
                Math.min(CLIENT_WARM_UP_MS, measuredMs),
                measuredMs,
                REST_MS,
                Math.max(REST_MS, measuredMs));
    }
}
