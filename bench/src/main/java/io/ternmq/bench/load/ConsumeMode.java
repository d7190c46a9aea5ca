package io.ternmq.bench.load;

import java.util.Locale;

/** How the consumer reads. */
enum ConsumeMode {
    /** By offset, many messages at a time. */
    PUSH,
    /** By offset, in order within a queue, under the queue's lock. */
    ORDERLY,
    /** By lease, with individual acknowledgements. */
    POP;

    static ConsumeMode parse(String text) {
        for (ConsumeMode mode : values()) {
            if (mode.name().toLowerCase(Locale.ROOT).equals(text)) {
                return mode;
            }
        }
        throw new IllegalArgumentException("--consume-mode: '" + text + "' (expected: push, orderly or pop)");
    }
}
