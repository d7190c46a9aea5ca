package io.ternmq.cli.copy;

import io.ternmq.Filter;
import io.ternmq.Partition;
import io.ternmq.UnavailableException;
import io.ternmq.admin.AdminException;
import io.ternmq.admin.Capability;
import io.ternmq.admin.OffsetAdmin;
import io.ternmq.admin.Page;
import io.ternmq.admin.PartitionView;
import io.ternmq.admin.ServerAdmin;
import io.ternmq.admin.TimerAdmin;
import io.ternmq.admin.TopicAdmin;
import io.ternmq.admin.TopicView;
import io.ternmq.admin.common.DelayedScan;
import io.ternmq.engine.Engine;
import io.ternmq.engine.OffsetRange;
import io.ternmq.engine.OutgoingMessage;
import io.ternmq.engine.ReadRequest;
import io.ternmq.engine.ReadResponse;
import io.ternmq.engine.StoredMessage;
import io.ternmq.protocol.legacy.PartitionFormula;
import io.ternmq.protocol.partition.PartitionMap;
import io.ternmq.runtime.message.Awaiting;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/** Blocking access to the source or the target of a copy. Not thread-safe. */
public final class CopyEndpoint {
    private static final int READ_COUNT = 512;

    private final Engine engine;
    private final Duration timeout;
    private final boolean isDatabase;
    private final Map<String, Boolean> keepsBatchTimes = new HashMap<>();
    private CompletableFuture<?> sendsEnded = CompletableFuture.completedFuture(null);

    /** @param timeout of each request */
    public CopyEndpoint(Engine engine, Duration timeout, boolean isDatabase) {
        this.engine = engine;
        this.timeout = timeout;
        this.isDatabase = isDatabase;
    }

    Engine engine() {
        return engine;
    }

    boolean isDatabase() {
        return isDatabase;
    }

    <T> T await(CompletableFuture<T> response) {
        return Awaiting.get(response, timeout);
    }

    /** Registers a send for {@link #awaitSends}, and returns it. */
    <T> CompletableFuture<T> sending(CompletableFuture<T> send) {
        sendsEnded = CompletableFuture.allOf(sendsEnded, send.handle((receipt, failure) -> true));
        return send;
    }

    /**
     * Waits until all sends have succeeded or failed. Before that, a read may miss messages that are still in flight.
     */
    void awaitSends() {
        var _ = await(sendsEnded);
    }

    /** Runs admin operations, and fails if a shard did not respond. */
    <T> T admin(Function<ServerAdmin, T> operations) {
        ServerAdmin admin = engine.serverAdmin();
        T result = operations.apply(admin);
        if (!admin.missingShards().isEmpty()) {
            throw new UnavailableException(String.join(", ", admin.missingShards()) + " has no reachable leader");
        }
        return result;
    }

    /** Throws {@link io.ternmq.UnsupportedException} if the server is not a TernMQ server. */
    public void checkReachable() {
        List<String> _ = admin(ServerAdmin::shards);
    }

    boolean can(Capability capability) {
        return admin(ServerAdmin::capabilities).contains(capability);
    }

    /** Returns the applications' topics, and the retry and dead-letter topics. */
    List<TopicView> topics() {
        var all = new TopicAdmin.Selection("", true);
        return admin(admin -> Page.all(page -> admin.topics().list(all, TopicAdmin.Sort.NAME, page))).stream()
                .filter(topic -> topic.purpose() != TopicAdmin.Purpose.SYSTEM)
                .toList();
    }

    /**
     * Returns a topic's partitions in the order that the partitioner uses. Does not use the cached routes, which may be
     * stale.
     */
    List<Partition> partitions(String topic, Predicate<PartitionView> wanted) {
        return admin(admin -> Page.all(page -> admin.topics().partitions(topic, page)).stream()
                .filter(wanted)
                .map(view -> new Partition(
                        topic,
                        Objects.requireNonNullElseGet(
                                view.broker(), () -> admin.shards().get(0)),
                        view.partition()))
                .sorted()
                .toList());
    }

    /** Returns a topic's partition map. A server that is too old to report it is assumed to have gained no shard. */
    PartitionMap partitionMap(String topic, List<Partition> partitions) {
        int queuesMax = partitions.stream().mapToInt(Partition::id).max().orElse(0) + 1;
        return ifSupported(
                        admin -> PartitionFormula.parseReported(admin.topics().partitionMap(topic), queuesMax))
                .orElseGet(() -> PartitionMap.over((int) Math.max(
                        1, partitions.stream().map(Partition::broker).distinct().count())));
    }

    NumberedPartitions numbered(String topic, List<Partition> partitions) {
        return GroupTopics.contains(topic)
                ? NumberedPartitions.inRouteOrder(partitions)
                : NumberedPartitions.of(partitions, admin(ServerAdmin::shards), partitionMap(topic, partitions));
    }

    /** Returns the partitions that a copy may write. */
    NumberedPartitions writable(String topic) {
        List<Partition> listed = partitions(topic, PartitionView::writable);
        if (GroupTopics.contains(topic)) {
            return NumberedPartitions.inRouteOrder(listed);
        }
        List<String> shards = admin(ServerAdmin::shards);
        PartitionMap map = partitionMap(topic, listed);
        // A shard lists a new topic's partitions until it learns that the map leaves it out.
        return NumberedPartitions.of(
                listed.stream()
                        .filter(partition -> map.hasShard(shards.indexOf(partition.broker())))
                        .toList(),
                shards,
                map);
    }

    /** Like {@link #admin}, but returns empty if the engine, or its release, lacks an operation. */
    <T> Optional<T> ifSupported(Function<ServerAdmin, T> operations) {
        try {
            return Optional.of(admin(operations));
        } catch (AdminException rejection) {
            if (!rejection.code().equals("unsupported")) {
                throw rejection;
            }
            return Optional.empty();
        }
    }

    /** Sends copies in order, so that a failure leaves no gap, and registers them for {@link #awaitSends}. */
    CompletableFuture<?> send(Partition partition, List<OutgoingMessage> batch) {
        int from = 0;
        for (int to = 1; to < batch.size(); to++) {
            if (batch.get(to).sentMs(0) != batch.get(from).sentMs(0) && !keepsBatchTimes(partition)) {
                var _ = await(sendAtomically(partition, batch.subList(from, to)));
                from = to;
            }
        }
        return sendAtomically(partition, batch.subList(from, batch.size()));
    }

    /** A single message is sent unbatched: it may be delayed or need compression, which batches do not allow. */
    private CompletableFuture<?> sendAtomically(Partition partition, List<OutgoingMessage> batch) {
        return batch.size() == 1
                ? sending(engine.send(partition, batch.get(0)))
                : sending(engine.send(partition, batch));
    }

    /** The releases that do not report partition maps store one timestamp for a whole batch. */
    private boolean keepsBatchTimes(Partition partition) {
        return isDatabase
                || keepsBatchTimes.computeIfAbsent(
                        partition.broker(),
                        shard -> ifSupported(
                                        admin -> admin.shard(shard).topics().partitionMap(partition.topic()))
                                .isPresent());
    }

    OffsetRange range(Partition partition) {
        return await(engine.range(partition));
    }

    OptionalLong committed(String group, Partition partition) {
        return await(engine.committed(group, partition));
    }

    /**
     * Reads a batch of messages. The offset must be below the partition's end offset. The response's next offset is
     * always greater than the given offset.
     */
    ReadResponse read(Partition partition, long offset) {
        ReadResponse response = await(engine.read(
                new ReadRequest(ReadRequest.TOOLS_GROUP, partition, offset, Filter.all(), READ_COUNT, Duration.ZERO)));
        if (response.nextOffset() <= offset) {
            throw new UnavailableException("cannot read " + partition + " at offset " + offset);
        }
        return response;
    }

    /** Returns the message at an offset below the partition's end offset, unless it is deleted or corrupt. */
    Optional<StoredMessage> readOne(Partition partition, long offset) {
        return await(engine.read(
                        new ReadRequest(ReadRequest.TOOLS_GROUP, partition, offset, Filter.all(), 1, Duration.ZERO)))
                .messages()
                .stream()
                .filter(message -> message.offset() == offset)
                .findFirst();
    }

    /** Returns a group's checkpoint, which is empty if the server is too old to report one. */
    OffsetAdmin.Checkpoint checkpoint(String group, Partition partition) {
        return ifSupported(admin ->
                        admin.shard(partition.broker()).offsets().checkpoint(group, partition.topic(), partition.id()))
                .orElse(new OffsetAdmin.Checkpoint(0, List.of()));
    }

    /** Visits the messages from an offset to the current end, and returns the next offset. */
    long readFrom(Partition partition, long offset, Consumer<StoredMessage> action) {
        OffsetRange range = range(partition);
        long next = range.clamp(offset);
        while (next < range.end()) {
            ReadResponse response = read(partition, next);
            response.messages().forEach(action);
            next = response.nextOffset();
        }
        return next;
    }

    /** Visits each delayed message at least once. */
    void forEachTimer(Consumer<TimerAdmin.TimedMessage> action) {
        forEachTimerOf("", action);
    }

    /** @param topic empty for all */
    void forEachTimerOf(String topic, Consumer<TimerAdmin.TimedMessage> action) {
        for (String shard : admin(ServerAdmin::shards)) {
            String cursor = "";
            while (cursor != null) {
                var request = new Page.Request(cursor, Page.LIMIT_MAX);
                Page<TimerAdmin.TimedMessage> page =
                        admin(admin -> DelayedScan.whole(admin.shard(shard).timers(), topic, request));
                page.items().forEach(action);
                cursor = page.next();
            }
        }
    }
}
