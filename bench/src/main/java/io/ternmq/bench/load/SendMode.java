package io.ternmq.bench.load;

import java.util.Locale;

/** The client's send API to use. */
enum SendMode {
    /** One message, waits for its acknowledgement. */
    SYNC,
    /** One message in a transaction that commits immediately; waits for the response to the half message. */
    TRANSACTION,
    /** One message, the acknowledgement comes by callback. */
    ASYNC,
    /** One message, never acknowledged. */
    ONE_WAY,
    /** Sends several messages in one request and waits for the acknowledgement. */
    BATCH,
    /** Sends several messages in one request; the acknowledgement comes by callback. */
    BATCH_ASYNC;

    static SendMode parse(String text) {
        for (SendMode mode : values()) {
            if (mode.text().equals(text)) {
                return mode;
            }
        }
        throw new IllegalArgumentException(
                "--mode: '" + text + "' (expected: sync, transaction, async, one-way, batch or batch-async)");
    }

    String text() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    boolean isBatch() {
        return this == BATCH || this == BATCH_ASYNC;
    }

    boolean isByCallback() {
        return this == ASYNC || this == BATCH_ASYNC;
    }
}
