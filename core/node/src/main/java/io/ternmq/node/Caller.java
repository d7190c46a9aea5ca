package io.ternmq.node;

import io.ternmq.broker.request.Client;
import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.limit.ClientThrottles;
import io.ternmq.protocol.limit.MemoryLimit;
import io.ternmq.protocol.limit.Owner;
import io.ternmq.protocol.member.Connection;
import io.ternmq.protocol.message.HostAddress;
import io.ternmq.protocol.receive.ResponseMemory;
import org.jspecify.annotations.Nullable;

/**
 * The origin of a request, not yet bound to a shard. {@link LocalShard#client} binds it to a shard. Methods that also
 * exist in {@link Client} have the contract described there. Use a caller only on its event loop unless that contract
 * says otherwise.
 */
public interface Caller {
    String id();

    Principal principal();

    HostAddress address();

    default Owner owner() {
        return new Owner(principal().name(), address(), id());
    }

    boolean isOpen();

    MemoryLimit.Share memory();

    /** Callable from any thread. */
    CallerLoop callerLoop();

    /** Returns where a long-lived caller keeps its bindings to shards; null to bind it for each request. */
    default @Nullable ShardBindings bindings() {
        return null;
    }

    default @Nullable Connection member() {
        return null;
    }

    default boolean isReady() {
        return true;
    }

    default void whenReady(Runnable step) {
        step.run();
    }

    default void later(long delayMs, Runnable step) {
        callerLoop().later(delayMs, step);
    }

    default boolean beginWaiting() {
        return true;
    }

    default void endWaiting() {}

    default boolean mayReadInline() {
        return true;
    }

    default void onSent(int messages, long bytes, long nowMs) {}

    default ClientThrottles throttles() {
        return ClientThrottles.UNLIMITED;
    }

    default ResponseMemory responseMemory() {
        return ResponseMemory.HEAP;
    }
}
