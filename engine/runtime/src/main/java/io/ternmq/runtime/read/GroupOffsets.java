package io.ternmq.runtime.read;

import io.ternmq.Partition;
import io.ternmq.engine.Engine;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/** Stores a group's offsets in the engine. */
record GroupOffsets(Engine engine, String group) implements ConsumerOffsetStore {

    @Override
    public CompletableFuture<OptionalLong> find(Partition partition) {
        return engine.committed(group, partition);
    }

    @Override
    public CompletableFuture<Integer> epoch(Partition partition) {
        return engine.epoch(partition);
    }

    @Override
    public CompletableFuture<Void> commit(Map<Partition, Long> offsets, Map<Partition, Integer> epochs) {
        return engine.commit(group, offsets, epochs);
    }

    @Override
    public CompletableFuture<Boolean> startedBeforeTopic(String topic, List<Partition> partitions) {
        return engine.startedBeforeTopic(group, topic, partitions);
    }
}
