package io.ternmq.coordinator;

import io.ternmq.log.append.CommandLimits;
import io.ternmq.protocol.limit.MemoryUse;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.protocol.state.StateKey;
import io.ternmq.protocol.state.StateTable;
import io.ternmq.protocol.state.StateValue;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.state.StateWrite;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Changes to the state table, which one command appends all together or not at all. Shard thread only. */
final class RowChanges {
    /** The most that a record adds to its key and value. */
    private static final int RECORD_OVERHEAD_BYTES = 64;

    private final Decision decision;

    private final List<Runnable> appends = new ArrayList<>();
    private final boolean isAdmitted;
    private long logBytes;
    private long growthBytes;

    RowChanges(Decision decision) {
        this(decision, false);
    }

    /** @param isAdmitted whether the rows replace larger ones, so that no limit on memory or rows applies */
    RowChanges(Decision decision, boolean isAdmitted) {
        this.decision = decision;
        this.isAdmitted = isAdmitted;
    }

    /** Adds a change, unless the row has that value. Returns by how many bytes the value grows. */
    <V> long put(StateKey<V> key, V value) {
        var write = new StateWrite(decision.state(), key, value);
        if (write.isChange()) {
            add(write);
        }
        return write.valueBytes() - valueBytes(decision.state().table(), key);
    }

    /** Adds a deletion. Returns the bytes of the deleted value. */
    long delete(StateKey<?> key) {
        appends.add(() -> decision.delete(key));
        reserve(key.id().names().stream().mapToInt(RowChanges::utf8Length).sum());
        return valueBytes(decision.state().table(), key);
    }

    static long valueBytes(StateTable table, StateKey<?> key) {
        StateValue value = table.value(key.id());
        return value == null ? 0 : value.bytes().length;
    }

    /** Adds a row that is written even if it has that value now. */
    <V> void rewrite(StateKey<V> key, V value) {
        add(new StateWrite(decision.state(), key, value));
    }

    private void add(StateWrite write) {
        if (!isAdmitted) {
            write.requireCapacity(decision.owner());
            growthBytes += write.growthBytes();
        }
        int bytes = Math.toIntExact(write.storedBytes());
        rejectIfTooLarge(decision.limits().controlProblem(bytes + RECORD_OVERHEAD_BYTES));
        appends.add(() -> decision.append(write.record()));
        reserve(bytes);
    }

    /** Counts a record of this size, which the command appends by itself or through this instance. */
    void reserve(int payloadBytes) {
        logBytes += CommandLimits.controlBytes(payloadBytes + RECORD_OVERHEAD_BYTES);
        rejectIfTooLarge(decision.limits().commandProblem(logBytes));
    }

    /** @param mayUseHeadroom whether the rows serve clients that were admitted before */
    void append(boolean mayUseHeadroom) {
        if (growthBytes > 0 && mayUseHeadroom) {
            decision.requireHeadroom(MemoryUse.METADATA, growthBytes);
        } else if (growthBytes > 0) {
            decision.requireMemory(MemoryUse.METADATA, growthBytes);
        }
        if (!appends.isEmpty()) {
            decision.requireSpace(Decision.RECORDS_BYTES + logBytes);
            appends.forEach(Runnable::run);
        }
    }

    private static int utf8Length(String text) {
        return text.getBytes(StandardCharsets.UTF_8).length;
    }

    private static void rejectIfTooLarge(@Nullable String problem) {
        if (problem != null) {
            throw new RejectedException(ErrorCode.TOO_LARGE, problem);
        }
    }
}
