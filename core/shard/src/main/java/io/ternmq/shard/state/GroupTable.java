package io.ternmq.shard.state;

import io.ternmq.shard.catalog.GroupConfig;
import io.ternmq.shard.record.GroupDeleted;
import io.ternmq.shard.record.GroupPut;
import io.ternmq.shard.record.RecordInput;
import io.ternmq.shard.record.RecordOutput;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The consumer groups' configurations. Shard thread only. */
public final class GroupTable {
    private final List<Map<String, GroupConfig>> buckets = StateBuckets.maps();
    private long heapBytes;

    public @Nullable GroupConfig get(String name) {
        return bucket(name).get(name);
    }

    /** Returns the record to append, or empty if nothing would change. */
    public Optional<GroupPut> decidePut(GroupConfig config) {
        return config.equals(get(config.name())) ? Optional.empty() : Optional.of(new GroupPut(config));
    }

    /** Returns the record to append, or empty if the group does not exist. */
    public Optional<GroupDeleted> decideDelete(String name) {
        return get(name) == null ? Optional.empty() : Optional.of(new GroupDeleted(name));
    }

    long heapBytes() {
        return heapBytes;
    }

    void apply(GroupPut put) {
        GroupConfig config = put.config();
        heapBytes += HeapBytes.of(config) - HeapBytes.of(bucket(config.name()).put(config.name(), config));
    }

    void apply(GroupDeleted deleted) {
        heapBytes -= HeapBytes.of(bucket(deleted.group()).remove(deleted.group()));
    }

    void write(int bucket, RecordOutput out) {
        out.intValue(buckets.get(bucket).size());
        buckets.get(bucket).values().forEach(config -> new GroupPut(config).encode(out));
    }

    void restore(RecordInput in) {
        int count = in.count(1);
        for (int i = 0; i < count; i++) {
            apply(GroupPut.decode(in));
        }
    }

    public void forEach(Consumer<GroupConfig> action) {
        buckets.forEach(groups -> groups.values().forEach(action));
    }

    private Map<String, GroupConfig> bucket(String name) {
        return buckets.get(StateBuckets.of(name));
    }
}
