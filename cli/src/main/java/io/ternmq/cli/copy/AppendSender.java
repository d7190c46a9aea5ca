package io.ternmq.cli.copy;

import io.ternmq.Message;
import io.ternmq.Partition;
import io.ternmq.cli.copy.TopicAppend.Source;
import io.ternmq.engine.OutgoingMessage;
import io.ternmq.engine.StoredMessage;
import io.ternmq.protocol.partition.PartitionMap;
import io.ternmq.protocol.send.JobRequest;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Sends copies of one topic's messages behind those that the target has. Each partition has one atomic batch in flight
 * at a time, which keeps the order. Not thread-safe.
 */
final class AppendSender {
    private static final int BATCH_BYTES = 1 << 20;
    private static final int IN_FLIGHT_MAX = 64;

    private final List<Source> sources;
    private final CopyEndpoint to;
    private final String topic;
    private final String target;
    private final Map<Partition, List<OutgoingMessage>> batches = new LinkedHashMap<>();
    private final List<CompletableFuture<?>> inFlight = new ArrayList<>();
    private long batchedBytes;
    private long delayedCount;
    private long strayCount;

    AppendSender(List<Source> sources, CopyEndpoint to, String topic, String target) {
        this.sources = sources;
        this.to = to;
        this.topic = topic;
        this.target = target;
    }

    /** Returns the partitions by their {@linkplain #qualified qualified} names. */
    NumberedPartitions findPartitions(List<Source> having) {
        Source first = having.get(0);
        if (sources.size() == 1) {
            List<Partition> all = first.catalog().partitions(topic);
            return first.catalog().hasPartitionNumbers()
                    ? first.endpoint().numbered(topic, all)
                    : NumberedPartitions.inRouteOrder(all);
        }
        // A salvaged metadata shard may lack the topic.
        PartitionMap map = sources.indexOf(first) == 0
                ? first.endpoint().partitionMap(topic, first.catalog().partitions(topic))
                : PartitionMap.over(sources.size());
        List<Partition> all = new ArrayList<>();
        for (Source source : having) {
            List<Partition> partitions = source.catalog().partitions(topic);
            // A shard can have queues of a topic whose map leaves it out.
            if (map.hasShard(sources.indexOf(source))
                    || partitions.stream()
                            .anyMatch(partition ->
                                    source.endpoint().range(partition).end() > 0)) {
                partitions.forEach(partition -> all.add(qualified(source, partition)));
            }
        }
        List<String> shards =
                IntStream.range(0, sources.size()).mapToObj(Integer::toString).toList();
        boolean isComplete = all.stream().allMatch(partition -> map.hasShard(shards.indexOf(partition.broker())));
        return NumberedPartitions.of(all, shards, isComplete ? map : PartitionMap.over(shards.size()));
    }

    /** Shards that are opened separately all have the same broker name, so their numbers replace it. */
    Partition qualified(Source source, Partition partition) {
        return sources.size() == 1
                ? partition
                : new Partition(topic, Integer.toString(sources.indexOf(source)), partition.id());
    }

    /** Adds a stored message to its partition's batch, which {@link #flush} sends at the latest. */
    void add(Source source, Partition partition, StoredMessage stored, MessageContent content, PartitionLayout layout) {
        if (source.catalog().isPacked(partition, stored)) {
            throw CopiedMessages.codecMissing(stored.id(), topic);
        }
        Partition name = qualified(source, partition);
        Message routing = content.routing(target);
        Partition placed = layout.place(name, routing, stored.id());
        strayCount += layout.isStray(routing, placed) ? 1 : 0;
        OutgoingMessage copy = content.copy(to, target, null, content.mark(name.toString(), stored.offset()));
        if (batchedBytes + TopicCopy.bytes(copy) > BATCH_BYTES) {
            flush();
        }
        batchedBytes += TopicCopy.bytes(copy);
        batches.computeIfAbsent(placed, same -> new ArrayList<>()).add(copy);
    }

    void sendDelayed(Source source, CopySource.Delayed timer, MessageContent content, PartitionLayout layout) {
        if (!batches.isEmpty()) { // an overdue message must not overtake the stored ones
            flush();
        }
        Partition partition = timer.partition();
        OutgoingMessage copy = content.copy(
                to, target, Instant.ofEpochMilli(timer.dueMs()), content.mark(CopyMark.DELAYED + topic, timer.dueMs()));
        // The target may have scheduled the key again since, which is the later wish.
        send(
                layout.place(
                        partition == null ? null : qualified(source, partition), content.routing(target), content.id()),
                List.of(MessageContent.withJobKey(copy, timer, JobRequest.Action.SKIP, to)));
        delayedCount++;
        if (inFlight.size() >= IN_FLIGHT_MAX || content.body().length > BATCH_BYTES / IN_FLIGHT_MAX) {
            flush();
        }
    }

    private void send(Partition partition, List<OutgoingMessage> batch) {
        var _ = to.await(to.engine().writable(target)); // loads the route
        inFlight.add(to.send(partition, batch));
    }

    /** Sends the batches, and waits until the target has acknowledged everything. */
    void flush() {
        batches.forEach(this::send);
        batches.clear();
        batchedBytes = 0;
        to.await(CompletableFuture.allOf(inFlight.toArray(CompletableFuture<?>[]::new)));
        inFlight.clear();
    }

    /** Waits until all sends have succeeded or failed, and forgets what a failure has left unsent. */
    void awaitSends() {
        to.awaitSends();
        inFlight.clear();
        batches.clear();
        batchedBytes = 0;
    }

    long delayedCount() {
        return delayedCount;
    }

    void reportStrays(Consumer<String> notices) {
        if (strayCount > 0) {
            notices.accept(
                    strayCount + " ordered messages are not in the partition that their key has now, as after a change"
                            + " of the partition count, so later ones can overtake them");
        }
    }
}
