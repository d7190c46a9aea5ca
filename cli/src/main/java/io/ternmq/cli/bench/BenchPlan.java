package io.ternmq.cli.bench;

/**
 * @param threadCount the number of senders, each with its own connection
 * @param seconds the measurement time
 * @param inFlight the in-flight sends per thread
 * @param rate the total messages per second; 0 for unlimited
 */
record BenchPlan(
        String topic,
        String group,
        int threadCount,
        int sizeBytes,
        int seconds,
        int warmUpSeconds,
        int inFlight,
        int rate,
        boolean consume) {

    /** Each body starts with its send timestamp. */
    static final int STAMP_BYTES = Long.BYTES;

    /** Returns the interval between one thread's sends; 0 if unlimited. */
    double gapNs() {
        return rate == 0 ? 0 : 1e9 * threadCount / rate;
    }
}
