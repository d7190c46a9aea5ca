package io.ternmq.bench.load;

import java.util.Locale;

/** How the consumer reads. */
enum ConsumeMode {
    /** Pulls by offset, many messages at a time. */
    PUSH,
    /** Pulls by offset and processes each queue in order, while holding the queue's lock. */
    ORDERLY,
    /** Receives messages under a lease (RocketMQ's POP), and acknowledges each one. */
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
