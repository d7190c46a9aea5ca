package io.ternmq.log.index;

import static java.nio.ByteOrder.BIG_ENDIAN;

import org.agrona.concurrent.UnsafeBuffer;

/**
 * The blocks that cover the offsets of a large block with one entry for each {@link EntryRun}, in a twentieth of the
 * space. Threads are as for {@link Blocks}.
 * <pre>
 *   block:   owner 8 | run count 4 | 0 4 | removed | runs
 *   removed: for each 32 offsets, a bitmap 4 and its complement 4
 *   run:     an entry as in {@link BlockLayout} | first slot 2 | end slot 2
 * </pre>
 * The run count is not trusted after a restart. A slot outside all runs is a hole.
 */
final class RunBlocks {
    static final int RUNS_MAX = 128;

    private static final int SLOT_COUNT = 4096;
    private static final int COUNT = BlockLayout.BLOCK_HEADER_BYTES;
    private static final int REMOVED = COUNT + Long.BYTES;
    private static final int RUNS = REMOVED + SLOT_COUNT / Integer.SIZE * Long.BYTES;
    private static final int SLOTS = BlockLayout.ENTRY_BYTES;
    private static final int RUN_BYTES = SLOTS + Integer.BYTES;
    private static final int NO_RUN = -1;

    static final int BLOCK_BYTES = RUNS + RUNS_MAX * RUN_BYTES;

    private final SizedBlocks files;

    RunBlocks(SizedBlocks files) {
        this.files = files;
    }

    void clear(int number) {
        truncate(number, 0, 0);
    }

    /** Returns false if the block is full. */
    boolean tryAppend(int number, int slot, EntryRun run) {
        UnsafeBuffer buffer = files.bufferOf(number);
        int block = files.indexOf(number);
        int count = buffer.getInt(block + COUNT);
        if (count == RUNS_MAX) {
            return false;
        }
        put(buffer, runAt(block, count), slot, run);
        buffer.putIntRelease(block + COUNT, count + 1);
        files.markDirty(number);
        return true;
    }

    /** Returns whether a run covers exactly these slots. */
    boolean hasRun(int number, int slot, int count) {
        UnsafeBuffer buffer = files.bufferOf(number);
        int at = find(buffer, files.indexOf(number), slot);
        return at != NO_RUN && firstSlot(buffer, at) == slot && endSlot(buffer, at) == slot + count;
    }

    /** Overwrites a run for which {@link #hasRun} holds. */
    void replace(int number, int slot, EntryRun run) {
        UnsafeBuffer buffer = files.bufferOf(number);
        put(buffer, find(buffer, files.indexOf(number), slot), slot, run);
        files.markDirty(number);
    }

    private static void put(UnsafeBuffer buffer, int at, int slot, EntryRun run) {
        buffer.putLong(at + BlockLayout.POSITION, run.position(), BIG_ENDIAN);
        buffer.putInt(at + BlockLayout.SIZE, run.size(), BIG_ENDIAN);
        buffer.putInt(at + BlockLayout.CRC, run.crc(), BIG_ENDIAN);
        buffer.putInt(at + BlockLayout.TAG_HASH, run.tagHash(), BIG_ENDIAN);
        buffer.putInt(at + SLOTS, slot << Short.SIZE | (slot + run.count()), BIG_ENDIAN);
        buffer.putInt(at + BlockLayout.CHECK, check(buffer, at), BIG_ENDIAN);
    }

    private static EntryRun get(UnsafeBuffer buffer, int at) {
        return new EntryRun(
                endSlot(buffer, at) - firstSlot(buffer, at),
                buffer.getLong(at + BlockLayout.POSITION, BIG_ENDIAN),
                buffer.getInt(at + BlockLayout.SIZE, BIG_ENDIAN),
                buffer.getInt(at + BlockLayout.CRC, BIG_ENDIAN),
                buffer.getInt(at + BlockLayout.TAG_HASH, BIG_ENDIAN));
    }

    private static boolean isValid(UnsafeBuffer buffer, int at) {
        return buffer.getInt(at + BlockLayout.CHECK, BIG_ENDIAN) == check(buffer, at);
    }

    private static int check(UnsafeBuffer buffer, int at) {
        EntryRun run = get(buffer, at);
        return BlockLayout.check(run.position(), run.size(), run.crc(), run.tagHash())
                ^ buffer.getInt(at + SLOTS, BIG_ENDIAN);
    }

    long position(int number, int slot) {
        UnsafeBuffer buffer = files.bufferOf(number);
        int at = find(buffer, files.indexOf(number), slot);
        return at == NO_RUN ? 0 : buffer.getLong(at + BlockLayout.POSITION, BIG_ENDIAN) + slot - firstSlot(buffer, at);
    }

    /** Works like {@link Blocks#copy}. */
    int copy(int number, int fromSlot, int countMax, IndexEntries.Range range, IndexEntries dst) {
        UnsafeBuffer buffer = files.bufferOf(number);
        int block = files.indexOf(number);
        int slot = fromSlot;
        while (slot < fromSlot + countMax) {
            int at = find(buffer, block, slot);
            EntryRun run = at == NO_RUN ? new EntryRun(1, 0, 0, 0, 0) : get(buffer, at);
            if (run.position() >= range.end()) {
                break;
            }
            boolean isDeleted = range.isDeleted(run.position());
            int i = at == NO_RUN ? 0 : slot - firstSlot(buffer, at);
            int end = Math.min(slot + run.count() - i, fromSlot + countMax);
            int keptCount = isDeleted ? 0 : firstRemoved(buffer, block, slot, end) - slot;
            if (keptCount == 0) {
                dst.add(run.position() + i, 0, BlockLayout.REMOVED, 0);
            } else {
                dst.addRun(run.position() + i, run.size(), run.crc() + i, run.tagHash(), keptCount);
            }
            slot += Math.max(1, keptCount);
        }
        return slot - fromSlot;
    }

    void putRemoved(int number, int slot) {
        UnsafeBuffer buffer = files.bufferOf(number);
        int at = bitmapAt(files.indexOf(number), slot);
        buffer.putLong(at, withComplement(buffer.getInt(at, BIG_ENDIAN) | 1 << slot), BIG_ENDIAN);
        files.markDirty(number);
    }

    int removedCount(int number, int slot, int countMax) {
        UnsafeBuffer buffer = files.bufferOf(number);
        int block = files.indexOf(number);
        int count = 0;
        while (count < countMax && isRemoved(buffer, block, slot + count)) {
            count++;
        }
        return count;
    }

    /** Returns whether valid runs cover the slots. If so, discards all that follows, which the replay appends again. */
    boolean restore(int number, int fromSlot, int toSlot, TornEntries torn) {
        UnsafeBuffer buffer = files.bufferOf(number);
        int block = files.indexOf(number);
        int covered = Math.min(fromSlot, firstSlot(buffer, runAt(block, 0)));
        int count = 0;
        for (; covered != toSlot; count++) {
            int at = runAt(block, count);
            if (count == RUNS_MAX
                    || firstSlot(buffer, at) != covered
                    || (!isValid(buffer, at) && !torn.postpone(at, RUN_BYTES, () -> isValid(buffer, at)))) {
                return false;
            }
            covered = endSlot(buffer, at);
        }
        for (int slot = 0; slot < toSlot; slot += Integer.SIZE) {
            int at = bitmapAt(block, slot);
            if (buffer.getLong(at, BIG_ENDIAN) != withComplement(buffer.getInt(at, BIG_ENDIAN))) {
                return false;
            }
        }
        if (toSlot < SLOT_COUNT || buffer.getInt(block + COUNT) != count) {
            truncate(number, count, toSlot);
        }
        return true;
    }

    private void truncate(int number, int runCount, int endSlot) {
        UnsafeBuffer buffer = files.bufferOf(number);
        int block = files.indexOf(number);
        buffer.putIntRelease(block + COUNT, runCount);
        int keptBits = (1 << endSlot) - 1;
        for (int at = bitmapAt(block, endSlot); at < block + RUNS; at += Long.BYTES) {
            buffer.putLong(at, withComplement(buffer.getInt(at, BIG_ENDIAN) & keptBits), BIG_ENDIAN);
            keptBits = 0;
        }
        files.markDirty(number);
    }

    /** Returns the index of the run that covers a slot, or {@link #NO_RUN}. */
    private static int find(UnsafeBuffer buffer, int block, int slot) {
        int low = 0;
        int high = Math.min(RUNS_MAX, buffer.getIntAcquire(block + COUNT));
        while (low < high) {
            int middle = (low + high) >>> 1;
            int at = runAt(block, middle);
            if (slot < firstSlot(buffer, at)) {
                high = middle;
            } else if (slot >= endSlot(buffer, at)) {
                low = middle + 1;
            } else {
                return at;
            }
        }
        return NO_RUN;
    }

    private static int runAt(int block, int run) {
        return block + RUNS + run * RUN_BYTES;
    }

    private static int firstSlot(UnsafeBuffer buffer, int at) {
        return buffer.getChar(at + SLOTS, BIG_ENDIAN);
    }

    private static int endSlot(UnsafeBuffer buffer, int at) {
        return buffer.getChar(at + SLOTS + Short.BYTES, BIG_ENDIAN);
    }

    private static int bitmapAt(int block, int slot) {
        return block + REMOVED + slot / Integer.SIZE * Long.BYTES;
    }

    private static boolean isRemoved(UnsafeBuffer buffer, int block, int slot) {
        return (buffer.getInt(bitmapAt(block, slot), BIG_ENDIAN) >>> slot & 1) != 0;
    }

    /** Returns the first removed slot of a range, or else its end. */
    private static int firstRemoved(UnsafeBuffer buffer, int block, int fromSlot, int endSlot) {
        for (int slot = fromSlot; slot < endSlot; slot += Integer.SIZE - slot % Integer.SIZE) {
            int bits = buffer.getInt(bitmapAt(block, slot), BIG_ENDIAN) >>> slot;
            if (bits != 0) {
                return Math.min(endSlot, slot + Integer.numberOfTrailingZeros(bits));
            }
        }
        return endSlot;
    }

    private static long withComplement(int bitmap) {
        return (long) bitmap << Integer.SIZE | Integer.toUnsignedLong(~bitmap);
    }
}
