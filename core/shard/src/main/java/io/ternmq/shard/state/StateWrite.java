package io.ternmq.shard.state;

import io.ternmq.protocol.limit.Owner;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.protocol.state.StateId;
import io.ternmq.protocol.state.StateKey;
import io.ternmq.protocol.state.StateValue;
import io.ternmq.shard.record.ControlRecord;
import io.ternmq.shard.record.StateChanged;
import org.jspecify.annotations.Nullable;

/** A new value for a row of the state table, with what it would cost. Valid during one command. */
public final class StateWrite {
    private final Settings settings;
    private final StateId id;
    private final StateValue value;
    private final @Nullable StateValue before;

    public <V> StateWrite(ShardState state, StateKey<V> key, V value) {
        this.settings = state.settings();
        this.id = key.id();
        this.value = key.type().encode(value);
        this.before = state.table().value(id);
    }

    public boolean isChange() {
        return !value.equals(before);
    }

    public ControlRecord record() {
        return new StateChanged(id, value);
    }

    public int valueBytes() {
        return value.bytes().length;
    }

    /** Returns about the size of the record. */
    public long storedBytes() {
        return HeapBytes.storedBytes(id, value);
    }

    /** Returns the growth of the heap; negative if it shrinks. */
    public long growthBytes() {
        return HeapBytes.ofRow(id, value) - HeapBytes.ofRow(id, before);
    }

    /**
     * Checks the limits of {@link Settings}, but not the memory budget.
     *
     * @param isForClient whether a client controls the row's existence or size
     * @throws RejectedException if the row does not fit
     */
    public void requireCapacity(boolean isForClient) {
        String problem = problem(isForClient);
        if (problem != null) {
            throw new RejectedException(ErrorCode.BUSY, problem);
        }
    }

    /** Like {@code requireCapacity(true)}, but a full table still takes the new rows of small owners. */
    public void requireCapacity(Owner owner) {
        if (before != null || !settings.admitsRow(owner, storedBytes())) {
            requireCapacity(true);
        }
    }

    /** Returns whether the row fits the limits for state that clients create. */
    public boolean fitsForClient() {
        return problem(true) == null;
    }

    private @Nullable String problem(boolean isForClient) {
        return settings.problem(
                before == null, valueBytes() - (before == null ? 0 : before.bytes().length), isForClient);
    }
}
