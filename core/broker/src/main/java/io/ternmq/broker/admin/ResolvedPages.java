package io.ternmq.broker.admin;

import io.ternmq.admin.problem.LimitKind;
import io.ternmq.protocol.limit.MemoryUse;
import io.ternmq.protocol.state.StateKey;
import io.ternmq.protocol.state.StateKind;
import io.ternmq.protocol.state.StateTable;
import io.ternmq.protocol.state.StateType;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.state.StateWrite;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Marks the dead letters that are resolved before an older one, with a bit for each. A row of the state table holds one
 * page of bits, so a resent message is stored with only the page that it changes. An instance reads each page once, and
 * holds the changes that are made through it. Not thread-safe.
 */
final class ResolvedPages {
    static final int PAGE_OFFSETS = 2_048;

    /** By dead-letter topic and page number. */
    static final StateType<Bits> PAGES = StateType.of(StateKind.RESOLVED_PAGE, Bits.class);

    private final StateTable table;
    private final String topic;
    private final int queueNo;
    private final Map<Long, BitSet> pages = new HashMap<>();
    private final Set<Long> changed = new HashSet<>();
    private @Nullable NavigableSet<Long> numbers;

    /**
     * @param queueNo is never reused, so a page that outlives its topic marks nothing in the next one of that name
     * @param bits as {@link BitSet#toByteArray} returns them
     */
    @SuppressWarnings("ArrayRecordComponent") // stored, never compared
    public record Bits(int queueNo, byte[] bits) {}

    /** The rows to write and to delete. */
    record Changes(Map<StateKey<Bits>, Bits> written, List<StateKey<Bits>> deleted) {
        /** Throws if the state table has no space for them. */
        void admit(Decision decision) {
            written.forEach((key, bits) -> {
                var write = new StateWrite(decision.state(), key, bits);
                write.requireCapacity(true);
                decision.requireHeadroom(MemoryUse.METADATA, write.growthBytes());
            });
        }

        void apply(Decision decision) {
            written.forEach(decision::put);
            deleted.forEach(decision::delete);
        }
    }

    ResolvedPages(StateTable table, String topic, int queueNo) {
        this.table = table;
        this.topic = topic;
        this.queueNo = queueNo;
    }

    private StateKey<Bits> key(long number) {
        return PAGES.key(topic, Long.toString(number));
    }

    private BitSet page(long number) {
        return pages.computeIfAbsent(number, absent -> {
            Bits stored = table.get(key(number));
            return stored == null || stored.queueNo != queueNo ? new BitSet() : BitSet.valueOf(stored.bits);
        });
    }

    private NavigableSet<Long> numbers() {
        if (numbers == null) {
            numbers = new TreeSet<>();
            for (StateKey<Bits> key : table.keys(PAGES, topic)) {
                numbers.add(Long.parseLong(key.name(1)));
            }
        }
        return numbers;
    }

    boolean contains(long offset) {
        return page(offset / PAGE_OFFSETS).get((int) (offset % PAGE_OFFSETS));
    }

    /** Returns the first offset from this one on that is not marked. */
    long firstUnmarked(long offset) {
        long number = offset / PAGE_OFFSETS;
        int index = page(number).nextClearBit((int) (offset % PAGE_OFFSETS));
        while (index >= PAGE_OFFSETS) {
            index = page(++number).nextClearBit(0);
        }
        return number * PAGE_OFFSETS + index;
    }

    /** Returns the number of marks at or above an offset. */
    long countFrom(long offset) {
        long count = 0;
        for (long number : numbers().tailSet(offset / PAGE_OFFSETS)) {
            int first = (int) Math.max(0, offset - number * PAGE_OFFSETS);
            count += page(number).get(first, PAGE_OFFSETS).cardinality();
        }
        return count;
    }

    /** Returns false if the offset needs a new page, and there are too many from the floor on. */
    boolean add(long offset, long floor) {
        long number = offset / PAGE_OFFSETS;
        if (page(number).isEmpty()) {
            if (numbers().tailSet(floor / PAGE_OFFSETS).size() >= LimitKind.RESOLVED_DEAD_LETTERS.max()) {
                return false;
            }
            numbers().add(number);
        }
        page(number).set((int) (offset % PAGE_OFFSETS));
        changed.add(number);
        return true;
    }

    /** Returns the changes since the last call, which include deleting the pages that are wholly below the floor. */
    Changes takeChanges(long floor) {
        List<StateKey<Bits>> deleted = new ArrayList<>();
        Set<Long> below = numbers().headSet(floor / PAGE_OFFSETS);
        below.forEach(number -> deleted.add(key(number)));
        changed.removeAll(below);
        below.clear();
        Map<StateKey<Bits>, Bits> written = new HashMap<>();
        changed.forEach(number ->
                written.put(key(number), new Bits(queueNo, page(number).toByteArray())));
        changed.clear();
        return new Changes(written, deleted);
    }
}
