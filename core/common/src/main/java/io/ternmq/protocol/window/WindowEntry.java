package io.ternmq.protocol.window;

import java.util.Deque;
import java.util.Set;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/** An unacknowledged message in a {@link DeliveryWindow}. An engine's subclass adds the lease. */
public abstract class WindowEntry<M extends WindowEntry<M>> {

    public enum Status {
        /** The message is not available, for example because it waits for a retry. */
        HIDDEN,
        /** The message is available, as far as the engine knows. */
        WAITING,
        /** The engine delivers the message by another way, once it {@linkplain #isWithinLimits may}. */
        THROTTLED,
        LEASED
    }

    Status status = Status.HIDDEN;
    long orderingKey;
    long chainKey;

    /** False if the group is not fair, or if the window still parks by an earlier header. */
    boolean isChainedByFairKey;

    /** Whether its backlog counts it as a message that was delivered before, and is not leased. */
    boolean hasFailed;

    /** Like {@link #hasFailed}, for a message that must stay because others of its ordering key may follow. */
    boolean isStuck;

    /** Whether it may still be parked with its fair key's backlog. */
    boolean isInTail;

    @Nullable
    FairKeyState fairKey;

    FairReadAhead.@Nullable Backlog backlog;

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

    /** See {@link DeliveryKeys#chainKey}. */
    public final long chainKey() {
        return chainKey;
    }

    public final Status status() {
        return status;
    }

    /** Returns whether the message keeps its order with the others of its ordering key. */
    public final boolean isChained() {
        return chain != null;
    }

    /** Returns whether no earlier message of its ordering key is in the window. */
    @SuppressWarnings("ReferenceEquality") // the same instance is meant
    public final boolean isFirstOfKey() {
        return chain == null || chain.peekFirst() == this;
    }

    /** Returns whether one of the hashes under which its predecessors can be listed or parked matches. */
    public final boolean hasKey(LongPredicate hashes) {
        return GateKeys.holdsOrderingKey(orderingKey, chainHeader(), hashes)
                || (backlog != null && (hashes.test(chainKey) || hashes.test(backlog.key)));
    }

    /** Adds the hashes by which {@link #hasKey} recognizes its successors in other partitions. */
    public final void listKeys(Set<Long> listed) {
        GateKeys.list(orderingKey, chainKey, chainHeader(), listed);
    }

    private String chainHeader() {
        return isChainedByFairKey && fairKey != null ? fairKey.keys.policy().header() : "";
    }

    /** Returns whether its fair key's limits allow a delivery now. */
    public final boolean isWithinLimits() {
        return fairKey == null || fairKey.mayDeliver();
    }

    /** Compares two results of {@link DeliveryWindow#next}, and returns whether this one is delivered first. */
    public final boolean precedes(@Nullable M other) {
        if (other == null) {
            return true;
        }
        if (fairKey == null || other.fairKey == null || list == null || other.list == null) {
            return offset() < other.offset();
        }
        return fairKey.turn == other.fairKey.turn
                ? list.servedAt < other.list.servedAt
                : fairKey.turn < other.fairKey.turn;
    }
}
