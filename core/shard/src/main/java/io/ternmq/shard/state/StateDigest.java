package io.ternmq.shard.state;

import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.catalog.TopicConfig;
import java.util.Map;
import java.util.function.IntToLongFunction;

/**
 * A hash that is equal on replicas with the same topics, message counts and consumer offsets. It is computed as a sum,
 * because the tables have no fixed iteration order. Each computation covers only one state bucket, so that it stays
 * fast.
 */
final class StateDigest {
    private static final long MIX = 0xD6E8FEB86659FD93L;

    private final IntToLongFunction nextOffset;
    private long sum;

    StateDigest(IntToLongFunction nextOffset) {
        this.nextOffset = nextOffset;
    }

    long of(int bucket, TopicTable topics, Progress progress) {
        sum = 0;
        topics.forEach(bucket, this::add);
        progress.part(bucket).forEach(this::add);
        return sum;
    }

    private void add(Topic topic) {
        TopicConfig config = topic.config();
        long name = config.name().hashCode();
        sum += mix(name, config.readQueues(), config.writeQueues(), config.permission(), hash(config.attributes()));
        for (int queueNo : topic.queueNos()) {
            sum += mix(name, queueNo, nextOffset.applyAsLong(queueNo));
        }
    }

    /** Returns a hash that does not depend on the process or on the iteration order. */
    private static long hash(Map<String, String> attributes) {
        long hash = 0;
        for (Map.Entry<String, String> attribute : attributes.entrySet()) {
            hash += mix(attribute.getKey().hashCode(), attribute.getValue().hashCode());
        }
        return hash;
    }

    private void add(String group, Map<String, long[]> topics) {
        topics.forEach((topic, offsets) -> {
            for (int queueId = 0; queueId < offsets.length; queueId++) {
                if (offsets[queueId] != Progress.NONE) {
                    sum += mix(group.hashCode(), topic.hashCode(), queueId, offsets[queueId]);
                }
            }
        });
    }

    private static long mix(long... values) {
        long hash = values.length;
        for (long value : values) {
            hash = (hash ^ value) * MIX;
            hash ^= hash >>> Integer.SIZE;
        }
        return hash;
    }
}
