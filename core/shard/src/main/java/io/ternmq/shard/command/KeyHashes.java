package io.ternmq.shard.command;

import io.ternmq.log.key.KeyIndex;
import io.ternmq.protocol.message.KeyHash;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.message.PropertyScanner;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Collects a message's key index hashes: one for its unique key, one for a binary key and one per word of its {@code
 * KEYS} property, scoped to its topic. Reusable; not thread-safe.
 */
public final class KeyHashes {
    /**
     * The maximum number of indexed keys; further keys are stored but not indexed. This is the log's limit of key
     * index entries per record, minus the entries reserved for the compaction key and for the former positions of a
     * relocated message.
     */
    public static final int COUNT_MAX = KeyIndex.RECORD_KEY_COUNT_MAX - 1 - FormerPosition.KEYS_MAX;

    private static final int CACHED_TOPICS_MAX = 4_096;
    private static final long[] NONE = {};

    private final Map<String, Long> topicSeeds = new HashMap<>();
    private final PropertyScanner scanner = new PropertyScanner();
    private final long[] hashes = new long[COUNT_MAX];
    private int count;
    private long topicSeed;
    private @Nullable String seededTopic;

    public KeyHashes begin(String topic) {
        count = 0;
        if (!topic.equals(seededTopic)) {
            topicSeed = topicSeed(topic);
            seededTopic = topic;
        }
        return this;
    }

    /** Adds one key, unless it is empty. */
    public void addKey(DirectBuffer buffer, int index, int length) {
        if (length > 0 && count < COUNT_MAX) {
            hashes[count++] = KeyHash.of(topicSeed, buffer, index, length);
        }
    }

    /** Adds each word of the {@code KEYS} property, and returns whether there was any. */
    public boolean addKeys(DirectBuffer buffer, int index, int length) {
        int end = index + length;
        int from = index;
        boolean found = false;
        for (int i = index; i < end; i++) {
            if (buffer.getByte(i) == PropertyNames.KEY_SEPARATOR) {
                addKey(buffer, from, i - from);
                from = i + 1;
            } else {
                found = true;
            }
        }
        addKey(buffer, from, end - from);
        return found;
    }

    public long[] toArray() {
        if (count == 1) {
            return new long[] {hashes[0]};
        }
        return count == 0 ? NONE : Arrays.copyOf(hashes, count);
    }

    /** Returns a new array with the hashes of the message whose properties are in the buffer. */
    public long[] of(String topic, DirectBuffer buffer, int index, int length) {
        begin(topic);
        scanner.wrap(buffer, index, length);
        while (scanner.next()) {
            if (scanner.nameIs(PropertyNames.UNIQUE_KEY) || scanner.isBinaryKey()) {
                addKey(buffer, scanner.valueIndex(), scanner.valueLength());
            } else if (scanner.nameIs(PropertyNames.KEYS)) {
                var _ = addKeys(buffer, scanner.valueIndex(), scanner.valueLength());
            }
        }
        return toArray();
    }

    public long topicSeed() {
        return topicSeed;
    }

    private long topicSeed(String topic) {
        Long known = topicSeeds.get(topic);
        if (known != null) {
            return known;
        }
        if (topicSeeds.size() >= CACHED_TOPICS_MAX) {
            topicSeeds.clear();
        }
        long seed = KeyHash.topicSeed(topic);
        topicSeeds.put(topic, seed);
        return seed;
    }
}
