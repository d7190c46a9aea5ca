package io.ternmq.broker.core;

import io.ternmq.admin.ConsumerReport;
import io.ternmq.admin.ConsumerTrial;
import io.ternmq.broker.member.Member;
import io.ternmq.shard.claim.Connection;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends admin requests to the consumers of one protocol. Non-blocking and callable from any thread. Each callback runs
 * once, on any thread, and receives null if the consumer timed out or disconnected.
 */
public interface ConsumerRequestSender {
    /** A consumer, addressed as a member of one of its groups. */
    record Target(String group, Member member) {}

    /** Returns whether the connection uses this protocol. */
    boolean supports(Connection consumer);

    /**
     * Requests the consumer's runtime status.
     *
     * @param withThreads whether to include a thread dump, which is slower
     */
    void describe(Target consumer, boolean withThreads, Consumer<@Nullable ConsumerReport> callback);

    /**
     * Makes the consumer consume a message directly, outside normal delivery.
     *
     * @param record the encoded message; must not be modified afterwards
     */
    void consume(Target consumer, byte[] record, Consumer<@Nullable ConsumerTrial> callback);

    /**
     * Notifies the consumer that its group's offsets were reset. One-way.
     *
     * @param offsets the new offsets, by partition
     */
    void resetOffsets(Target consumer, String topic, Map<Integer, Long> offsets);
}
