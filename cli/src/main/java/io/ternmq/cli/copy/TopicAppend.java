package io.ternmq.cli.copy;

import io.ternmq.InvalidRequestException;
import io.ternmq.Partition;
import io.ternmq.admin.NameEscaping;
import io.ternmq.admin.PartitionView;
import io.ternmq.admin.TopicAdmin;
import io.ternmq.admin.TopicView;
import io.ternmq.engine.OutgoingMessage;
import io.ternmq.engine.StoredFields;
import io.ternmq.engine.StoredMessage;
import io.ternmq.protocol.legacy.PartitionFormula;
import io.ternmq.protocol.message.MessageProperties;
import io.ternmq.protocol.message.PropertyNames;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Appends one topic's messages, including its delayed ones, to a topic that producers may be writing. Messages that
 * the target already has, by id and content, are left out, so {@link #run} can be repeated. Not thread-safe.
 */
public final class TopicAppend {
    private static final int BATCH_BYTES = 1 << 20;
    private static final int IN_FLIGHT_MAX = 64;
    /** The heap to have per message of the target. Its two hashes take up to three quarters of this. */
    private static final int HEAP_BYTES_PER_MESSAGE = 32;

    private final List<Source> sources;
    private final CopyEndpoint to;
    private final String topic;
    private final String target;
    private final Consumer<String> notices;
    private final List<CompletableFuture<?>> inFlight = new ArrayList<>();
    private boolean isCreated;
    private BiPredicate<String, Long> isCancelled = (id, dueMs) -> false;
    /** The fingerprints of the messages that the target had before. */
    private HashMultiset present = new HashMultiset(LongStream.empty());
    /** The checksums of the target's messages afterwards. */
    private HashMultiset appended = present;

    private long cancelledCount;
    private long delayedCount;
    private long count;
    private long missingCount;

    /** One source, or one shard of it. */
    public record Source(CopySource catalog, CopyEndpoint endpoint) {}

    /**
     * Both topic names are escaped.
     *
     * @param sources one source, or its shards by number
     */
    public TopicAppend(List<Source> sources, CopyEndpoint to, String topic, String target, Consumer<String> notices) {
        this.sources = sources;
        this.to = to;
        this.topic = topic;
        this.target = target;
        this.notices = notices;
    }

    /** Leaves out the delayed messages, by id and due time, that were cancelled after the time that the source shows. */
    public TopicAppend withoutCancelled(BiPredicate<String, Long> cancelled) {
        isCancelled = cancelled;
        return this;
    }

    /** Returns how many delayed messages were appended. */
    public long delayedCount() {
        return delayedCount;
    }

    /** Appends what the target lacks, and returns how many of the source's messages it then has. */
    public CopyCount run() {
        List<Source> having = sources.stream()
                .filter(source -> source.catalog.topics().containsKey(topic))
                .toList();
        if (having.isEmpty() || GroupTopics.contains(topic)) {
            throw new InvalidRequestException(
                    "--topic: '" + NameEscaping.unescape(topic) + "' (expected: a topic of the source)");
        }
        TopicAdmin.Change settings =
                Objects.requireNonNull(having.get(0).catalog.topics().get(topic));
        var definitions = new DefinitionCopy(to, notices);
        Optional<TopicView> existing =
                to.topics().stream().filter(view -> view.name().equals(target)).findFirst();
        TopicAdmin.Change effective = existing.filter(view -> !isCreated)
                .map(view -> new TopicAdmin.Change(null, null, null, null, null, view.attributes()))
                .orElse(settings);
        Map<Partition, SourcePartition> partitions = new LinkedHashMap<>();
        NumberedPartitions all = findPartitions(having, partitions);
        isCreated |= existing.isEmpty();
        PartitionLayout layout = definitions.layOut(
                target,
                effective,
                all,
                (name, countMax, action) -> {
                    SourcePartition found = Objects.requireNonNull(partitions.get(name));
                    found.source.endpoint.readNewest(found.partition, countMax, action);
                },
                existing.isPresent());
        List<Partition> targets = layout.targets();
        if (targets.isEmpty()) {
            throw new InvalidRequestException("topic '" + NameEscaping.unescape(target)
                    + "' in the target is not writable; make it writable, and repeat the copy");
        }
        present = readTarget(!isCreated && DefinitionCopy.isCompacted(effective), MessageContent::fingerprint);
        appended = new HashMultiset(LongStream.empty());
        compare(having, layout);
        flush();
        appended = readTarget(false, MessageContent::checksum);
        compare(having, null);
        if (cancelledCount > 0) {
            notices.accept(cancelledCount + " delayed messages were cancelled after the restore point, and stay"
                    + " cancelled; to get them, recover the topic under another name with --as");
        }
        if (isCreated) {
            definitions.set(target, settings);
        } else {
            definitions.reportDifferences(target, settings, effective);
            if (targets.size() < all.size()) {
                notices.accept("topic '" + NameEscaping.unescape(target) + "' has " + targets.size()
                        + " partitions, but had " + all.size() + " in the source; change it with 'tern topic set'");
            }
        }
        if (missingCount > 0) {
            notices.accept(missingCount + " messages differ or are missing in the target, whose deduplication or"
                    + " retention may have dropped them; recover the topic under another name with --as");
        }
        return new CopyCount("messages", target, count, count - missingCount);
    }

    private record SourcePartition(Source source, Partition partition) {}

    /** @param found receives the partitions by their {@linkplain #qualified qualified} names */
    private NumberedPartitions findPartitions(List<Source> having, Map<Partition, SourcePartition> found) {
        for (Source source : having) {
            source.catalog
                    .partitions(topic)
                    .forEach(partition ->
                            found.put(qualified(source, partition), new SourcePartition(source, partition)));
        }
        List<Partition> all = new ArrayList<>(found.keySet());
        Source first = having.get(0);
        if (sources.size() == 1) {
            return first.catalog.hasPartitionNumbers()
                    ? first.endpoint.numbered(topic, all)
                    : NumberedPartitions.inRouteOrder(all);
        }
        // A salvaged metadata shard may lack the topic.
        PartitionFormula map = sources.indexOf(first) == 0
                ? first.endpoint.partitionMap(topic, all)
                : PartitionFormula.over(sources.size());
        // Every shard has a topic's queues, also if the map leaves it out.
        int shardCount = found.values().stream()
                .filter(each -> each.source.endpoint.range(each.partition).end() > 0)
                .mapToInt(each -> sources.indexOf(each.source) + 1)
                .reduce(map.shardCount(), Math::max);
        List<String> shards =
                IntStream.range(0, shardCount).mapToObj(Integer::toString).toList();
        all.removeIf(partition -> !shards.contains(partition.broker()));
        return NumberedPartitions.of(
                all, shards, shardCount == map.shardCount() ? map : PartitionFormula.over(shardCount));
    }

    /** Shards that are opened separately all have the same broker name, so their numbers replace it. */
    private Partition qualified(Source source, Partition partition) {
        return sources.size() == 1
                ? partition
                : new Partition(topic, Integer.toString(sources.indexOf(source)), partition.id());
    }

    private HashMultiset readTarget(boolean isCompacted, ToLongFunction<MessageContent> hash) {
        to.awaitSends();
        inFlight.clear();
        long countMax = Runtime.getRuntime().maxMemory() / HEAP_BYTES_PER_MESSAGE;
        long[] read = {0};
        LongStream.Builder hashes = LongStream.builder();
        Consumer<StoredMessage> add = message -> {
            if (isCompacted && CopyMark.of(message) == null) {
                throw new InvalidRequestException(
                        "topic '" + NameEscaping.unescape(target) + "' in the target is compacted and has messages,"
                                + " which the older ones would replace; choose another name with --as");
            }
            if (++read[0] > countMax) {
                throw new InvalidRequestException(
                        "topic '" + NameEscaping.unescape(target) + "' in the target has more than " + countMax
                                + " messages to compare; raise TERN_HEAP, and run the command again");
            }
            hashes.add(hash.applyAsLong(MessageContent.of(message)));
        };
        // Timers come first, so that one that fires meanwhile is found in its partition.
        if (to.admin(admin -> admin.timers().counts()).getOrDefault(target, 0L) > 0) {
            to.forEachTimer(timer -> {
                if (timer.topic().equals(target)) {
                    add.accept(CopiedMessages.stored(timer));
                }
            });
        }
        for (Partition partition : to.partitions(target, PartitionView::readable)) {
            long unused = to.readFrom(partition, 0, add);
        }
        return new HashMultiset(hashes.build());
    }

    /** Counts a message of the source. Each message of the target stands for at most one. */
    private boolean isMissing(MessageContent content) {
        count++;
        boolean isMissing = !present.take(content.fingerprint()) && !appended.take(content.checksum());
        missingCount += isMissing ? 1 : 0;
        return isMissing;
    }

    /** @param layout where to send the missing messages; null to only count them */
    private void compare(List<Source> having, @Nullable PartitionLayout layout) {
        present.putAllBack();
        count = 0;
        missingCount = 0;
        cancelledCount = 0;
        having.forEach(source -> compare(source, layout));
    }

    private void compare(Source source, @Nullable PartitionLayout layout) {
        Set<Long> delayed = new HashSet<>();
        source.catalog.forEachDelayed(timer -> {
            var content = MessageContent.of(timer.message());
            if (timer.topic().equals(topic)
                    && delayed.add(content.fingerprint())
                    && isWanted(timer.message())
                    && isMissing(content)
                    && layout != null) {
                sendDelayed(source, timer, content, layout);
            }
        });
        for (Partition partition : source.catalog.partitions(topic)) {
            Partition name = qualified(source, partition);
            var batches = new Batches();
            long unused = source.endpoint.readFrom(partition, 0, stored -> {
                var content = MessageContent.of(stored);
                if (delayed.remove(content.fingerprint())
                        || !isWanted(stored)
                        || !isMissing(content)
                        || layout == null) {
                    return;
                }
                if (source.catalog.isPacked(partition, stored)) {
                    throw CopiedMessages.codecMissing(stored.id(), topic);
                }
                batches.add(
                        layout.place(name, content.routing(target), stored.id()),
                        content.copy(to, target, null, content.mark(partition.toString(), stored.offset())));
            });
            batches.sendAll();
        }
    }

    /** Also applies to the messages of partitions, since a restored source delivers its overdue timers. */
    private boolean isWanted(StoredMessage message) {
        String dueMs = ((StoredFields) message.origin()).reserved().get(PropertyNames.TIMER_OUT_MS);
        boolean isWanted = dueMs == null || !isCancelled.test(message.id(), MessageProperties.number(dueMs, 0));
        cancelledCount += isWanted ? 0 : 1;
        return isWanted;
    }

    private void sendDelayed(Source source, CopySource.Delayed timer, MessageContent content, PartitionLayout layout) {
        Partition partition = timer.partition();
        send(
                layout.place(
                        partition == null ? null : qualified(source, partition), content.routing(target), content.id()),
                List.of(content.copy(
                        to,
                        target,
                        Instant.ofEpochMilli(timer.dueMs()),
                        content.mark(CopyMark.DELAYED + topic, timer.dueMs()))));
        delayedCount++;
        if (inFlight.size() >= IN_FLIGHT_MAX || content.body().length > BATCH_BYTES / IN_FLIGHT_MAX) {
            flush();
        }
    }

    /** Each partition has one atomic batch in flight at a time, which keeps the order. */
    private final class Batches {
        private final Map<Partition, List<OutgoingMessage>> byPartition = new LinkedHashMap<>();
        private long bytes;

        void add(Partition partition, OutgoingMessage message) {
            if (bytes + TopicCopy.bytes(message) > BATCH_BYTES) {
                sendAll();
            }
            bytes += TopicCopy.bytes(message);
            byPartition.computeIfAbsent(partition, same -> new ArrayList<>()).add(message);
        }

        void sendAll() {
            byPartition.forEach(TopicAppend.this::send);
            flush();
            byPartition.clear();
            bytes = 0;
        }
    }

    private void send(Partition partition, List<OutgoingMessage> batch) {
        var unused = to.await(to.engine().writable(target)); // loads the route
        inFlight.add(to.send(partition, batch));
    }

    private void flush() {
        to.await(CompletableFuture.allOf(inFlight.toArray(CompletableFuture<?>[]::new)));
        inFlight.clear();
    }
}
