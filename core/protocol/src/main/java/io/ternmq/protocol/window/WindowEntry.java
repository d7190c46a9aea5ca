package io.ternmq.protocol.window;

import java.util.Deque;
import org.jspecify.annotations.Nullable;

/** An unacknowledged message in a {@link DeliveryWindow}. An engine's subclass adds the lease. */
public abstract class WindowEntry<M extends WindowEntry<M>> {

    public enum Status {
        /** The message is not available, for example because it waits for a retry. */
        HIDDEN,
        /** The message is available, as far as the engine knows. */
        WAITING,
        LEASED
    }

    Status status = Status.HIDDEN;
    long orderingKey;

    @Nullable
    Deque<M> chain;

    ReadyLists.@Nullable ReadyList<M> list;

    @Nullable
    M previous;

    @Nullable
    M next;

    public abstract long offset();

    /** Returns a value that is equal for messages that the same consumers may receive. */
    public abstract Object audience();

    /** Returns whether no consumer can have seen the message, so that it may be parked. */
    protected abstract boolean isUndelivered();

    /** Returns the hash of the ordering key, once the message has been added to an ordered window. */
    public final long orderingKey() {
        return orderingKey;
    }

    public final Status status() {
        return status;
    }

    /** Returns whether no earlier message of its ordering key is in the window. */
    public final boolean isFirstOfKey() {
        return chain == null || chain.peekFirst() == this;
    }
}
