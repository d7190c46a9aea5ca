package io.ternmq.shard.state;

import io.ternmq.admin.problem.Limit;
import io.ternmq.admin.problem.LimitKind;
import io.ternmq.admin.problem.Limits;
import io.ternmq.protocol.limit.Owner;
import io.ternmq.protocol.limit.Owners;
import io.ternmq.protocol.naming.SettingKey;
import io.ternmq.protocol.state.StateId;
import io.ternmq.protocol.state.StateTable;
import io.ternmq.protocol.state.StateValue;
import io.ternmq.shard.record.RecordInput;
import io.ternmq.shard.record.RecordOutput;
import io.ternmq.shard.record.SettingDeleted;
import io.ternmq.shard.record.SettingPut;
import io.ternmq.shard.record.StateChanged;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The key-value entries of clients and tools, and the table of the server's own state. The two share one slice of a
 * checkpoint, and therefore their limits. Shard thread only.
 */
public final class Settings {
    /** The maximum number of entries and rows together. */
    public static final int COUNT_MAX = LimitKind.TABLE_ENTRIES.max();

    /**
     * No setting is added beyond this total size. A checkpoint stores all settings in one of its parts, and a part
     * holds at most 64 MiB.
     */
    public static final long BYTES_MAX = LimitKind.TABLE_BYTES.max();

    /**
     * When the settings are full, an existing value may still grow by this many bytes, so that counters stored in it
     * can keep increasing.
     */
    private static final int SMALL_GROWTH_BYTES = 64;

    private final Map<SettingKey, String> values = new HashMap<>();

    /** The keys of the namespace {@link SettingKey#MOVED_TIMERS}, which each reschedule counts and sweeps. */
    private final NavigableSet<String> movedTimerKeys = new TreeSet<>();

    private final StateTable table = new StateTable();
    private final Owners entryOwners = new Owners();
    private final Owners byteOwners = new Owners();
    private int rowCount;
    private long heapBytes;
    private long storedBytes;

    /** Null on a follower, which rejects nothing. */
    private @Nullable Limits limits;

    /** Call when the node begins to lead the shard. */
    public void reportTo(Limits ofShard) {
        limits = ofShard;
        ofShard.get(LimitKind.TABLE_ENTRIES)
                .measure(() -> new Limit.Use(count(), forClients(COUNT_MAX), entryOwners.largest()));
        ofShard.get(LimitKind.TABLE_BYTES)
                .measure(() -> new Limit.Use(storedBytes, forClients(BYTES_MAX), byteOwners.largest()));
    }

    private int count() {
        return values.size() + rowCount;
    }

    /** State that clients create may use only 90% of a limit. The rest is for user accounts, schedules and the like. */
    private static long forClients(long max) {
        return max - max / 10;
    }

    public @Nullable String get(SettingKey key) {
        return values.get(key);
    }

    public NavigableSet<String> movedTimerKeys() {
        return Collections.unmodifiableNavigableSet(movedTimerKeys);
    }

    StateTable table() {
        return table;
    }

    /** Returns whether a new entry must be rejected, and counts that as a rejection. */
    public boolean isFull() {
        return problem(true, 0, false) != null;
    }

    /**
     * Returns an error message if the value exceeds the settings' limits, otherwise null. Ignores the memory budget.
     */
    public @Nullable String problem(SettingKey key, String value) {
        String known = values.get(key);
        return problem(known == null, value.length() - (known == null ? 0 : known.length()), false);
    }

    @Nullable
    String problem(boolean isNew, int addedBytes, boolean isForClient) {
        long countMax = isForClient ? forClients(COUNT_MAX) : COUNT_MAX;
        long bytesMax = isForClient ? forClients(BYTES_MAX) : BYTES_MAX;
        boolean isRejected = isNew
                ? count() >= countMax || storedBytes >= bytesMax
                : storedBytes >= bytesMax && addedBytes > SMALL_GROWTH_BYTES;
        if (isRejected && limits != null) {
            limits.hit(storedBytes >= bytesMax ? LimitKind.TABLE_BYTES : LimitKind.TABLE_ENTRIES, "");
        }
        return isRejected
                ? "settings: full (expected: at most " + countMax + ", of " + bytesMax + " bytes together)"
                : null;
    }

    /** Returns whether a client may add a row. Small owners may use half of what other clients may not. */
    boolean admitsRow(Owner owner, long bytes) {
        long countMax = forClients(COUNT_MAX);
        long bytesMax = forClients(BYTES_MAX);
        return entryOwners.admits(owner, 1, count(), countMax, (COUNT_MAX - countMax) / 2)
                && byteOwners.admits(owner, bytes, storedBytes, bytesMax, (BYTES_MAX - bytesMax) / 2);
    }

    /** Returns the heap growth from storing the value; negative if it shrinks. */
    public long growthBytes(SettingKey key, String value) {
        return HeapBytes.ofSetting(key, value) - HeapBytes.ofSetting(key, values.get(key));
    }

    long heapBytes() {
        return heapBytes;
    }

    /** Returns the record to append, or empty if nothing would change. */
    public Optional<SettingPut> decidePut(SettingKey key, String value) {
        return value.equals(values.get(key)) ? Optional.empty() : Optional.of(new SettingPut(key, value));
    }

    /** Returns the record to append, or empty if the key is not set. */
    public Optional<SettingDeleted> decideDelete(SettingKey key) {
        return values.containsKey(key) ? Optional.of(new SettingDeleted(key)) : Optional.empty();
    }

    void apply(SettingPut put) {
        changed(put.key(), values.put(put.key(), put.value()), put.value());
    }

    void apply(SettingDeleted deleted) {
        changed(deleted.key(), values.remove(deleted.key()), null);
    }

    private void changed(SettingKey key, @Nullable String before, @Nullable String now) {
        if (key.namespace().equals(SettingKey.MOVED_TIMERS)) {
            boolean unused = now == null ? movedTimerKeys.remove(key.key()) : movedTimerKeys.add(key.key());
        }
        heapBytes += HeapBytes.ofSetting(key, now) - HeapBytes.ofSetting(key, before);
        storedBytes += HeapBytes.storedBytes(key, now) - HeapBytes.storedBytes(key, before);
    }

    void apply(StateChanged change) {
        StateId id = change.id();
        StateValue before = table.value(id);
        table.apply(id, change.value());
        rowCount += (change.value() == null ? 0 : 1) - (before == null ? 0 : 1);
        heapBytes += HeapBytes.ofRow(id, change.value()) - HeapBytes.ofRow(id, before);
        storedBytes += HeapBytes.storedBytes(id, change.value()) - HeapBytes.storedBytes(id, before);
    }

    void write(RecordOutput out) {
        StateSnapshot.write(values, table, out);
    }

    void restore(RecordInput in) {
        StateSnapshot.read(in, this::apply, this::apply);
    }

    public void forEach(BiConsumer<SettingKey, String> action) {
        values.forEach(action);
    }
}
