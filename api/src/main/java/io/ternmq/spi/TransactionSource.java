package io.ternmq.spi;

import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds the transaction of the calling thread, for a transaction framework such as Spring. A producer that is
 * {@linkplain io.ternmq.Producer#following following} the source asks it at every send and cancellation. Must be
 * thread-safe.
 */
@FunctionalInterface
public interface TransactionSource {

    /**
     * Decides how the calling thread's next send or cancellation takes effect. An exception reaches the producer's
     * caller, and nothing is sent.
     *
     * @param canJoin tells whether the queue or its outbox can join a resource, as {@link io.ternmq.TernMQ#canJoin} does
     * @return null to send at once
     */
    @Nullable
    SendRoute route(Predicate<Object> canJoin);
}
