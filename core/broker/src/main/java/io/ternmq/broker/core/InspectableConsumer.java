package io.ternmq.broker.core;

import io.ternmq.admin.ConsumerTrial.Verdict;
import io.ternmq.shard.claim.Connection;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A consumer connection that responds to admin requests, whichever protocol the operator uses. Callable from any
 * thread. Each callback runs once, on any thread, and receives null if the consumer timed out or disconnected.
 */
public interface InspectableConsumer extends Connection {

    /** Requests a thread dump. */
    void threadStack(Consumer<@Nullable String> callback);

    /**
     * Makes the consumer consume a message directly.
     *
     * @param record the encoded message; must not be modified afterwards
     */
    void consume(byte[] record, Consumer<@Nullable Verdict> callback);
}
