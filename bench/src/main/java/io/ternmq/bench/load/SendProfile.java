package io.ternmq.bench.load;

import io.ternmq.bench.measure.Options;

/**
 * The parameters of a send load.
 *
 * @param mode the send API
 * @param threadCount the number of sender threads
 * @param bodyBytes the size of each body
 * @param inFlightMax the limit on in-flight messages across all threads, for asynchronous modes
 * @param batchCount messages per request; 1 except in batch modes
 * @param ratePerSecond messages per second in an open loop; 0 for a closed loop
 */
record SendProfile(SendMode mode, int threadCount, int bodyBytes, int inFlightMax, int batchCount, int ratePerSecond) {

    SendProfile {
        if (threadCount < 1) {
            throw new IllegalArgumentException("threads: " + threadCount + " (expected: at least 1)");
        }
        if (mode == SendMode.ONE_WAY && ratePerSecond == 0) {
            // One-way sends have no back-pressure, so without a rate limit the client would fill its heap.
            throw new IllegalArgumentException("rate: 0 (expected: a rate, when mode is one-way)");
        }
    }

    static SendProfile parse(Options options) {
        SendMode mode = SendMode.parse(options.text("mode", "sync"));
        int batch = options.count("batch", 32);
        return new SendProfile(
                mode,
                options.count("threads", 1),
                options.count("size", 1_024),
                options.count("inflight", 1_000),
                mode.isBatch() ? batch : 1,
                options.count("rate", 0));
    }

    /** Returns the limit on in-flight requests. */
    int requestsInFlightMax() {
        return Math.max(1, inFlightMax / batchCount);
    }

    /**
     * Returns the interval between one thread's requests, given the total rate. Returns 0 if the rate is 0 (unlimited).
     */
    double intervalNs(int messagesPerSecond) {
        return messagesPerSecond == 0 ? 0 : 1e9 * threadCount * batchCount / messagesPerSecond;
    }
}
