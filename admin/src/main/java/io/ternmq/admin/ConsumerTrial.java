package io.ternmq.admin;

import org.jspecify.annotations.Nullable;

/**
 * The result of a test delivery, in which a chosen consumer processes one message (RocketMQ's "consume directly").
 *
 * @param detail extra information from the consumer, such as its exception; may be null
 * @param tookMs the processing time; null if not reported
 */
public record ConsumerTrial(
        Verdict verdict, @Nullable String detail, @Nullable Long tookMs) {
    public enum Verdict {
        CONSUMED,
        FAILED,
        UNSUPPORTED
    }
}
