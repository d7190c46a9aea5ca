package io.ternmq.mqtt.topic;

import io.ternmq.protocol.mqtt.TopicFilter;
import io.ternmq.protocol.mqtt.TopicName;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLongArray;
import org.agrona.collections.LongArrayList;

/**
 * A Bloom filter of topic filters, which takes about two bytes for each distinct level. It finds every added filter that
 * matches a name, and rarely one that was not added. Filters cannot be removed. One thread adds; any thread may query.
 */
public final class FilterSketch {
    private static final long FNV_BASIS = 0xCBF29CE484222325L;
    private static final long FNV_PRIME = 0x100000001B3L;
    private static final int BITS_PER_ENTRY = 16;
    private static final int PROBES = 8;
    private static final int FIRST_WORDS = 1_024;

    /** Each block is three times the size of the previous one. Only the last block gets new entries. */
    private final List<AtomicLongArray> blocks = new CopyOnWriteArrayList<>();

    private long freeCount;
    private long heapBytes;

    public long heapBytes() {
        return heapBytes;
    }

    /** Returns the hash that stands for the filter in the log's key index. Part of the stored format. */
    public static long key(String filter) {
        return key(extend(FNV_BASIS, filter, 0, filter.length()));
    }

    private static long key(long path) {
        return mix(~path);
    }

    public void add(TopicFilter filter) {
        long path = FNV_BASIS;
        for (String level : filter.levels()) {
            path = extend(path, level, 0, level.length());
            add(mix(path));
        }
        add(key(path));
    }

    public boolean mayHaveFirstLevel(String level) {
        return contains(mix(extend(FNV_BASIS, level, 0, level.length())));
    }

    /**
     * Returns the {@linkplain #key keys} of the filters that may match the name.
     *
     * @param countMax the search stops once it has found more keys than this
     */
    public long[] match(String name, int countMax) {
        LongArrayList keys = new LongArrayList();
        visit(FNV_BASIS, name, 0, countMax, keys);
        return keys.toLongArray();
    }

    private void visit(long path, String name, int from, int countMax, LongArrayList keys) {
        offer(key(extend(path, TopicFilter.MULTI_LEVEL, 0, 1)), countMax, keys);
        if (from > name.length()) {
            offer(key(path), countMax, keys);
            return;
        }
        int slash = name.indexOf(TopicName.SEPARATOR, from);
        int end = slash < 0 ? name.length() : slash;
        for (long child : new long[] {extend(path, name, from, end), extend(path, TopicFilter.SINGLE_LEVEL, 0, 1)}) {
            if (keys.size() <= countMax && contains(mix(child))) {
                visit(child, name, end + 1, countMax, keys);
            }
        }
    }

    private void offer(long key, int countMax, LongArrayList keys) {
        if (keys.size() <= countMax && contains(key)) {
            keys.addLong(key);
        }
    }

    private static long extend(long path, String text, int from, int end) {
        long hash = path;
        for (int i = from; i < end; i++) {
            hash = (hash ^ text.charAt(i)) * FNV_PRIME;
        }
        return (hash ^ TopicName.SEPARATOR) * FNV_PRIME;
    }

    /** The finalizer of SplitMix64. */
    private static long mix(long value) {
        long mixed = (value ^ (value >>> 30)) * 0xBF58476D1CE4E5B9L;
        mixed = (mixed ^ (mixed >>> 27)) * 0x94D049BB133111EBL;
        return mixed ^ (mixed >>> 31);
    }

    private void add(long hash) {
        if (contains(hash)) {
            return;
        }
        if (freeCount == 0) {
            int words = blocks.isEmpty()
                    ? FIRST_WORDS
                    : 3 * blocks.get(blocks.size() - 1).length();
            blocks.add(new AtomicLongArray(words));
            freeCount = (long) words * Long.SIZE / BITS_PER_ENTRY;
            heapBytes += (long) words * Long.BYTES;
        }
        freeCount--;
        AtomicLongArray block = blocks.get(blocks.size() - 1);
        for (int probe = 0; probe < PROBES; probe++) {
            long bit = bit(hash, probe, block);
            int word = (int) (bit / Long.SIZE);
            block.setRelease(word, block.getPlain(word) | (1L << bit));
        }
    }

    private boolean contains(long hash) {
        for (int i = blocks.size() - 1; i >= 0; i--) {
            AtomicLongArray block = blocks.get(i);
            boolean isSet = true;
            for (int probe = 0; probe < PROBES && isSet; probe++) {
                long bit = bit(hash, probe, block);
                isSet = (block.getAcquire((int) (bit / Long.SIZE)) & (1L << bit)) != 0;
            }
            if (isSet) {
                return true;
            }
        }
        return false;
    }

    private static long bit(long hash, int probe, AtomicLongArray block) {
        return ((hash + probe * Long.rotateLeft(hash, Integer.SIZE)) >>> 1) % ((long) block.length() * Long.SIZE);
    }
}
