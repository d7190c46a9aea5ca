package io.ternmq.shard.state;

import io.ternmq.shard.record.RecordInput;
import io.ternmq.shard.record.RecordOutput;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongPredicate;
import org.agrona.collections.Int2ObjectHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Tracks cancelled timers in one bit set per time slot. Bit 0 of a set stands for the slot's first pending offset.
 * Bits are dropped as the slot's cursor passes them. Shard thread only.
 */
final class CancelledTimers {
    /** The number of parts in which a checkpoint stores the cancelled timers. Each part covers a range of slots. */
    static final int PARTS = 64;

    private static final int SLOTS_PER_PART = TimerSlots.COUNT / PARTS;

    /** Bit 0 is offset {@code base}; earlier offsets are no longer pending. */
    private static final class Slot {
        private long base;
        private BitSet bits = new BitSet();
    }

    private final Int2ObjectHashMap<Slot> slots = new Int2ObjectHashMap<>();

    static int partOf(int slot) {
        return slot / SLOTS_PER_PART;
    }

    boolean contains(int slot, long offset) {
        Slot known = slots.get(slot);
        return known != null && offset >= known.base && known.bits.get((int) (offset - known.base));
    }

    /** Returns, by slot, thread-safe tests of offsets. */
    Map<Integer, LongPredicate> copy() {
        Map<Integer, LongPredicate> copies = new HashMap<>();
        slots.forEach((slot, known) -> {
            long base = known.base;
            BitSet bits = (BitSet) known.bits.clone();
            copies.put(
                    slot, offset -> offset >= base && offset - base < bits.length() && bits.get((int) (offset - base)));
        });
        return copies;
    }

    void add(int slot, long firstPending, long offset) {
        Slot known = slots.get(slot);
        if (known == null) {
            known = new Slot();
            known.base = Math.min(firstPending, offset);
            slots.put(slot, known);
        }
        if (offset >= known.base) {
            known.bits.set((int) (offset - known.base));
        }
    }

    /** Drops the bits before the offset, which are no longer pending. */
    void removeBefore(int slot, long offset) {
        Slot known = slots.get(slot);
        if (known == null || offset <= known.base) {
            return;
        }
        int passed = (int) Math.min(Integer.MAX_VALUE, offset - known.base);
        int next = known.bits.nextSetBit(passed);
        if (next < 0) {
            slots.remove(slot);
        } else if (passed >= known.bits.length() / 2) {
            known.bits = known.bits.get(passed, known.bits.length());
            known.base = offset;
        }
    }

    void write(int part, RecordOutput out) {
        int begin = part * SLOTS_PER_PART;
        int count = 0;
        for (int slot = begin; slot < begin + SLOTS_PER_PART; slot++) {
            count += slots.containsKey(slot) ? 1 : 0;
        }
        out.intValue(count);
        for (int slot = begin; slot < begin + SLOTS_PER_PART; slot++) {
            write(slot, slots.get(slot), out);
        }
    }

    private static void write(int slot, @Nullable Slot known, RecordOutput out) {
        if (known != null) {
            long[] words = known.bits.toLongArray();
            out.intValue(slot).longValue(known.base).intValue(words.length);
            for (long word : words) {
                out.longValue(word);
            }
        }
    }

    void restore(RecordInput in) {
        int count = in.count(Integer.BYTES);
        for (int i = 0; i < count; i++) {
            int number = in.intValue();
            Slot slot = new Slot();
            slot.base = in.longValue();
            long[] words = new long[in.count(Long.BYTES)];
            for (int w = 0; w < words.length; w++) {
                words[w] = in.longValue();
            }
            slot.bits = BitSet.valueOf(words);
            slots.put(number, slot);
        }
    }
}
