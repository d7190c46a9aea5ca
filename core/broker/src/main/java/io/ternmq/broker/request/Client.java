package io.ternmq.broker.request;

import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.limit.ClientThrottles;
import io.ternmq.protocol.limit.MemoryLimit;
import io.ternmq.protocol.limit.Owner;
import io.ternmq.protocol.member.Connection;
import io.ternmq.protocol.message.HostAddress;
import io.ternmq.protocol.receive.ResponseMemory;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.shard.command.Command;
import org.jspecify.annotations.Nullable;

/**
 * The caller of a request: a connected client, or the application that embeds the broker. Every request has one, so
 * that permissions, rate limits and memory limits are enforced in one place. Use it only on the client's event loop
 * unless a method says otherwise.
 */
public interface Client {
    /**
     * Returns the client id, used for access control, membership and logging; empty if there is none. Callable from
     * any thread.
     */
    String id();

    /**
     * Returns the principal that {@link io.ternmq.broker.account.Authentication} established for the current request.
     * The broker API reads it when the request arrives, before doing any work.
     */
    Principal principal();

    /** Returns the user whose quota its messages count for. */
    default Principal payer() {
        return principal();
    }

    /** Returns whether its messages to this topic count as the payer's stored bytes. */
    default boolean paysFor(String topic) {
        return true;
    }

    /** Returns the remote address, as stored in message records. Callable from any thread. */
    HostAddress address();

    /** Returns the name under which a limit reports this client. */
    default String name() {
        return address().nameOf(principal().name(), id());
    }

    /** Returns the owner of the memory that the current request takes. */
    default Owner owner() {
        return new Owner(principal().name(), address(), id());
    }

    /** Returns the connection that identifies the client as a group member; null if it is not a member. */
    default @Nullable Connection member() {
        return null;
    }

    /** Returns whether the client can still receive a response. Callable from any thread. */
    boolean isOpen();

    /** Returns whether the client is writable, so that {@link #whenReady} would run its step immediately. */
    default boolean isReady() {
        return true;
    }

    /** Runs the step as soon as the client is writable, possibly immediately; never after it has disconnected. */
    default void whenReady(Runnable step) {
        step.run();
    }

    /** Runs the step after the delay, even if the client has disconnected by then. */
    void later(long delayMs, Completion step);

    /**
     * Registers a request that starts to wait, in a long poll or for throttling. Returns false if too many are waiting
     * already.
     */
    default boolean beginWaiting() {
        return true;
    }

    default void endWaiting() {}

    /** Returns whether the event loop may read what is in memory itself. If not, reader threads perform all reads. */
    default boolean mayReadInline() {
        return true;
    }

    /**
     * Submits a command. The shard processes it after this event loop has read from all connections that are readable
     * now. Returns false if the shard is overloaded.
     */
    boolean submit(Command command);

    /** Like {@link #submit(Command)}, and rejects the request as busy if the shard is overloaded. */
    default void submit(Command command, Callback<?> callback) {
        if (!submit(command)) {
            callback.onRejected(RejectedException.busy());
        }
    }

    /** Returns the queue of completions for the client's event loop. Callable from any thread. */
    LoopReplies replies();

    /**
     * Counts accepted messages against the client's rate limit. A client over the limit is throttled in whatever way
     * its protocol supports.
     */
    default void onSent(int messages, long bytes, long nowMs) {}

    default ClientThrottles throttles() {
        return ClientThrottles.UNLIMITED;
    }

    /** Returns the client's share of the memory for unread responses. Callable from any thread. */
    MemoryLimit.Share memory();

    /** Returns the memory for the records of a fetch. Callable from any thread. */
    default ResponseMemory responseMemory() {
        return ResponseMemory.HEAP;
    }
}
