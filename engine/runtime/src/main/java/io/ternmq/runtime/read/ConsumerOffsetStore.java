package io.ternmq.runtime.read;

import io.ternmq.Partition;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/** Storage for committed offsets. Thread-safe. */
interface ConsumerOffsetStore {

    /** Returns the next offset to read, or empty if none is committed. */
    CompletableFuture<OptionalLong> find(Partition partition);

    /** Returns the epoch in which the result of a later {@link #find} is valid. */
    CompletableFuture<Integer> epoch(Partition partition);

    /** @param epochs in which the offsets were reached, where they are known */
    CompletableFuture<Void> commit(Map<Partition, Long> offsets, Map<Partition, Integer> epochs);

    /** See {@link io.ternmq.engine.Engine#startedBeforeTopic}. */
    CompletableFuture<Boolean> startedBeforeTopic(String topic, List<Partition> partitions);
}
