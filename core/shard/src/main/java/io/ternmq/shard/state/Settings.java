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
import io.ternmq.protocol.upgrade.Feature;
import io.ternmq.protocol.upgrade.FeatureLevel;
import io.ternmq.shard.record.RecordInput;
import io.ternmq.shard.record.RecordOutput;
import io.ternmq.shard.record.SettingDeleted;
import io.ternmq.shard.record.SettingPut;
import io.ternmq.shard.record.StateChanged;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The key-value entries of clients and tools, and the table of the server's own state. The two share their limits.
 * Shard thread only.
 */
public final class Settings {

    /** Half of what a checkpoint's slice can hold, which leaves room for changes that must not be rejected. */
    private static final long SLICE_BYTES_MAX = 32 << 20;

    /** The usual size of a slice of rows. Sends wait while a slice is being encoded. */
    private static final long SLICE_BYTES = 256 * 1024;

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
    private final Supplier<FeatureLevel> level;
    private int rowCount;
    private long heapBytes;
    private long storedBytes;

    /** The part of {@link #storedBytes} that the key-value entries take. They are always in one slice. */
    private long entryBytes;

    /** What the slices of a checkpoint can hold, from when it has counted them until it has copied the rows. */
    private long checkpointBytesMax = Long.MAX_VALUE;

    private @Nullable TableSlices unwritten;

    /** Null on a follower, which rejects nothing. */
    private @Nullable Limits limits;

    Settings(Supplier<FeatureLevel> level) {
        this.level = level;
    }

    /** Returns the maximum number of entries and rows together. Thread-safe. */
    public static int countMax() {
        return LimitKind.TABLE_ENTRIES.max();
    }

    private long bytesMax() {
        return Math.min(LimitKind.TABLE_BYTES.max(), checkpointBytesMax);
    }

    /** Call when the node begins to lead the shard. */
    public void reportTo(Limits ofShard) {
        limits = ofShard;
        ofShard.get(LimitKind.TABLE_ENTRIES)
                .measure(() -> new Limit.Use(count(), forClients(countMax()), entryOwners.largest()));
        ofShard.get(LimitKind.TABLE_BYTES)
                .measure(() -> new Limit.Use(storedBytes, forClients(bytesMax()), byteOwners.largest()));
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
        return entryProblem(true, 0) != null;
    }

    /**
     * Returns an error message if the value exceeds the settings' limits, otherwise null. Ignores the memory budget.
     */
    public @Nullable String problem(SettingKey key, String value) {
        String known = values.get(key);
        return entryProblem(known == null, value.length() - (known == null ? 0 : known.length()));
    }

    private @Nullable String entryProblem(boolean isNew, int addedBytes) {
        return problem(isNew, addedBytes, countMax(), entryBytes >= SLICE_BYTES_MAX ? SLICE_BYTES_MAX : bytesMax());
    }

    @Nullable
    String problem(boolean isNew, int addedBytes, boolean isForClient) {
        return isForClient
                ? problem(isNew, addedBytes, forClients(countMax()), forClients(bytesMax()))
                : problem(isNew, addedBytes, countMax(), bytesMax());
    }

    private @Nullable String problem(boolean isNew, int addedBytes, long countMax, long bytesMax) {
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
        long countMax = forClients(countMax());
        long bytesMax = forClients(bytesMax());
        return entryOwners.admits(owner, 1, count(), countMax, (countMax() - countMax) / 2)
                && byteOwners.admits(owner, bytes, storedBytes, bytesMax, (bytesMax() - bytesMax) / 2);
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
            var _ = now == null ? movedTimerKeys.remove(key.key()) : movedTimerKeys.add(key.key());
        }
        heapBytes += HeapBytes.ofSetting(key, now) - HeapBytes.ofSetting(key, before);
        long addedBytes = HeapBytes.storedBytes(key, now) - HeapBytes.storedBytes(key, before);
        storedBytes += addedBytes;
        entryBytes += addedBytes;
    }

    void apply(StateChanged change) {
        StateId id = change.id();
        StateValue before = table.value(id);
        table.apply(id, change.value());
        rowCount += (change.value() == null ? 0 : 1) - (before == null ? 0 : 1);
        heapBytes += HeapBytes.ofRow(id, change.value()) - HeapBytes.ofRow(id, before);
        storedBytes += HeapBytes.storedBytes(id, change.value()) - HeapBytes.storedBytes(id, before);
    }

    /** Returns the number of slices for the rows; 0 if they share the slice of the key-value entries. */
    int beginCheckpoint() {
        int rowSlices = level.get().has(Feature.TABLE_SLICES) ? (int) ((storedBytes - entryBytes) / SLICE_BYTES) : 0;
        checkpointBytesMax = Math.max(1, rowSlices) * SLICE_BYTES_MAX;
        return rowSlices;
    }

    /** @param rowSlices how many calls of {@link #writeRows} follow */
    void write(int rowSlices, RecordOutput out) {
        checkpointBytesMax = Long.MAX_VALUE;
        unwritten = rowSlices == 0 ? null : new TableSlices(table, rowCount, storedBytes - entryBytes, rowSlices);
        StateSnapshot.write(values, rowSlices == 0 ? table : new StateTable(), out);
    }

    void writeRows(RecordOutput out) {
        if (!Objects.requireNonNull(unwritten).writeNext(out)) {
            unwritten = null;
        }
    }

    void restore(RecordInput in) {
        StateSnapshot.read(in, this::apply, this::apply);
    }

    public void forEach(BiConsumer<SettingKey, String> action) {
        values.forEach(action);
    }
}
