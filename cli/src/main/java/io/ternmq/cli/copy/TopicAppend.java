package io.ternmq.cli.copy;

import io.ternmq.InvalidRequestException;
import io.ternmq.Message;
import io.ternmq.Partition;
import io.ternmq.admin.NameEscaping;
import io.ternmq.admin.Page;
import io.ternmq.admin.PartitionView;
import io.ternmq.admin.TopicAdmin;
import io.ternmq.admin.TopicView;
import io.ternmq.engine.OutgoingMessage;
import io.ternmq.engine.StoredMessage;
import io.ternmq.protocol.message.MessageProperties;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.partition.PartitionMap;
import io.ternmq.protocol.send.JobRequest;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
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
import java.util.stream.Stream;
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
    private final Keep keep;
    private final Consumer<String> notices;
    private final List<CompletableFuture<?>> inFlight = new ArrayList<>();
    private boolean isCreated;
    /** By source, the store time of the first message to look at; empty for the whole topic. */
    private List<Long> sinceMs = List.of();

    private Consumer<StoredMessage> onMissing = message -> {};
    private BiPredicate<String, Long> isCancelled = (id, dueMs) -> false;
    /** The fingerprints of the messages that the target had before. */
    private HashMultiset present = new HashMultiset(LongStream.empty());
    /** The checksums of the target's messages afterwards. */
    private HashMultiset appended = present;

    /** By job key, the target's newest job, apart from copies. */
    private final Map<String, Job> newestJobs = new HashMap<>();

    private long cancelledCount;
    private long replacedCount;
    private long delayedCount;
    private long strayCount;
    private long count;
    private long missingCount;

    private record Job(long storedMs, boolean isPending) {}

    /** One source, or one shard of it. */
    public record Source(CopySource catalog, CopyEndpoint endpoint) {}

    /**
     * Both topic names are escaped.
     *
     * @param sources one source, or its shards by number
     */
    public TopicAppend(
            List<Source> sources, CopyEndpoint to, String topic, String target, Keep keep, Consumer<String> notices) {
        this.keep = keep;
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

    /**
     * Takes only the sources' ends, for a target that shares their beginnings. Moves no group.
     *
     * @param timesMs by source, the time until which the target has the same log; a source without one is new
     */
    public TopicAppend since(List<Long> timesMs) {
        sinceMs = IntStream.range(0, sources.size())
                .mapToObj(number -> number < timesMs.size() ? timesMs.get(number) : timesMs.get(0))
                .toList();
        return this;
    }

    /** Visits the messages that {@link #run} would append, and changes nothing. */
    public void list(Consumer<StoredMessage> visitor) {
        if (to.topics().stream().anyMatch(view -> view.name().equals(target))) {
            present = readTarget(false, MessageContent::fingerprint);
        }
        onMissing = visitor;
        compare(
                sources.stream()
                        .filter(source -> source.catalog.topics().containsKey(topic))
                        .toList(),
                null);
        onMissing = message -> {};
    }

    /** Returns the escaped names of the sources' topics, sorted. */
    public static List<String> topics(List<Source> sources) {
        return sources.stream()
                .flatMap(source -> source.catalog.topics().keySet().stream())
                .distinct()
                .sorted()
                .toList();
    }

    /** Returns false for a group's retries and dead letters, which can only be {@linkplain #list listed}. */
    public boolean canRun() {
        return !GroupTopics.contains(topic);
    }

    /** Counts the sources' transactional messages that are still undecided, and so are neither listed nor appended. */
    public long undecidedCount() {
        return sources.stream()
                .flatMap(source -> source
                        .endpoint
                        .admin(admin -> admin.transactions().list(Page.LIMIT_MAX))
                        .stream()
                        .filter(half -> topic.equals(half.topic()))
                        .flatMap(half -> Stream.ofNullable(half.message()))
                        .filter(message -> message.stored().toEpochMilli() > sinceMs(source)))
                .count();
    }

    private long sinceMs(Source source) {
        return sinceMs.isEmpty() ? 0 : sinceMs.get(sources.indexOf(source));
    }

    private static long firstOffset(CopyEndpoint endpoint, Partition partition, long timeMs) {
        return timeMs == 0 ? 0 : endpoint.await(endpoint.engine().offsetAt(partition, Instant.ofEpochMilli(timeMs)));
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
        if (having.isEmpty() || !canRun()) {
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
        NumberedPartitions all = findPartitions(having);
        isCreated |= existing.isEmpty();
        PartitionLayout layout =
                new TargetTopics(to, keep, notices).layOut(target, effective, all, existing.isPresent());
        List<Partition> targets = layout.targets();
        present = readTarget(!isCreated && DefinitionCopy.isCompacted(effective), MessageContent::fingerprint);
        appended = new HashMultiset(LongStream.empty());
        compare(having, layout);
        flush();
        appended = readTarget(false, MessageContent::checksum);
        compare(having, null);
        if (sinceMs.isEmpty()) {
            var positions = new AppendedPositions(to, notices);
            having.forEach(source -> positions.add(source, topic, partition -> qualified(source, partition)));
            positions.commit(targets);
        }
        if (strayCount > 0) {
            notices.accept(
                    strayCount + " ordered messages are not in the partition that their key has now, as after a change"
                            + " of the partition count, so later ones can overtake them");
        }
        if (having.stream().anyMatch(source -> source.catalog.heldBackTopics().contains(topic))) {
            notices.accept(
                    "an open Kafka transaction hides messages of the source; repeat the command once it has ended");
        }
        if (cancelledCount > 0) {
            notices.accept(cancelledCount + " delayed messages were cancelled after the restore point, and stay"
                    + " cancelled; to get them, recover the topic under another name with --as");
        }
        if (replacedCount > 0) {
            notices.accept(replacedCount + " jobs were left out, because their keys have been scheduled again since");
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
                    + " retention may have dropped them"
                    + (sinceMs.isEmpty()
                            ? "; recover the topic under another name with --as"
                            : ", or which has another job with their key"));
        }
        return new CopyCount("messages", target, count, count - missingCount);
    }

    /** Returns the partitions by their {@linkplain #qualified qualified} names. */
    private NumberedPartitions findPartitions(List<Source> having) {
        Source first = having.get(0);
        if (sources.size() == 1) {
            List<Partition> all = first.catalog.partitions(topic);
            return first.catalog.hasPartitionNumbers()
                    ? first.endpoint.numbered(topic, all)
                    : NumberedPartitions.inRouteOrder(all);
        }
        // A salvaged metadata shard may lack the topic.
        PartitionMap map = sources.indexOf(first) == 0
                ? first.endpoint.partitionMap(topic, first.catalog.partitions(topic))
                : PartitionMap.over(sources.size());
        List<Partition> all = new ArrayList<>();
        for (Source source : having) {
            List<Partition> partitions = source.catalog.partitions(topic);
            // A shard can have queues of a topic whose map leaves it out.
            if (map.hasShard(sources.indexOf(source))
                    || partitions.stream()
                            .anyMatch(partition ->
                                    source.endpoint.range(partition).end() > 0)) {
                partitions.forEach(partition -> all.add(qualified(source, partition)));
            }
        }
        List<String> shards =
                IntStream.range(0, sources.size()).mapToObj(Integer::toString).toList();
        boolean isComplete = all.stream().allMatch(partition -> map.hasShard(shards.indexOf(partition.broker())));
        return NumberedPartitions.of(all, shards, isComplete ? map : PartitionMap.over(shards.size()));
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
                throw new InvalidRequestException("topic '" + NameEscaping.unescape(target)
                        + "' in the target is compacted and has messages," + " which the older ones would replace; "
                        + (sinceMs.isEmpty() ? "choose another name with --as" : "nothing was appended to it"));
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
                    StoredMessage pending = CopiedMessages.stored(timer);
                    add.accept(pending);
                    noteJob(pending, true);
                }
            });
        }
        for (Partition partition : to.partitions(target, PartitionView::readable)) {
            long unused = to.readFrom(
                    partition,
                    firstOffset(to, partition, sinceMs.isEmpty() ? 0 : Collections.min(sinceMs)),
                    add.andThen(message -> noteJob(message, false)));
        }
        return new HashMultiset(hashes.build());
    }

    private void noteJob(StoredMessage message, boolean isPending) {
        String key = message.reserved().get(PropertyNames.JOB_KEY);
        if (key != null && sinceMs.isEmpty() && CopyMark.of(message) == null) {
            newestJobs.merge(
                    key,
                    new Job(message.storedAt().toEpochMilli(), isPending),
                    (one, other) -> other.storedMs > one.storedMs ? other : one);
        }
    }

    /**
     * Returns whether the target has got a job with this one's key while this one would have been pending. A restored
     * source delivers its overdue jobs as it opens, and their time of storage is then no longer that of the send.
     */
    private boolean isReplaced(StoredMessage message, boolean isPending) {
        Job newer = newestJobs.get(message.reserved().get(PropertyNames.JOB_KEY));
        if (newer == null) {
            return false;
        }
        return isPending
                ? newer.isPending || newer.storedMs > message.storedAt().toEpochMilli()
                : newer.isPending
                        && newer.storedMs
                                < MessageProperties.number(message.reserved().get(PropertyNames.TIMER_OUT_MS), 0);
    }

    /** Counts a message of the source. Each message of the target stands for at most one. */
    private boolean isMissing(StoredMessage message, MessageContent content, boolean isPending) {
        boolean isMissing = !present.take(content.fingerprint()) && !appended.take(content.checksum());
        if (isMissing && isReplaced(message, isPending)) {
            replacedCount++;
            return false;
        }
        count++;
        if (isMissing) {
            missingCount++;
            onMissing.accept(message);
        }
        return isMissing;
    }

    /** @param layout where to send the missing messages; null to only count them */
    private void compare(List<Source> having, @Nullable PartitionLayout layout) {
        present.putAllBack();
        count = 0;
        missingCount = 0;
        cancelledCount = 0;
        replacedCount = 0;
        // Stored messages come first, so that no overdue timer gets ahead of the groups' positions. Those that the
        // source delivers meanwhile are found afterwards.
        Map<Partition, Long> next = new HashMap<>();
        Set<Long> delayed = new HashSet<>();
        having.forEach(source -> compareStored(source, next, delayed, layout));
        having.forEach(source -> compareDelayed(source, delayed, layout));
        having.forEach(source -> compareStored(source, next, delayed, layout));
    }

    private void compareDelayed(Source source, Set<Long> delayed, @Nullable PartitionLayout layout) {
        source.catalog.forEachDelayed(timer -> {
            var content = MessageContent.of(timer.message());
            if (timer.topic().equals(topic)
                    && delayed.add(content.fingerprint())
                    && isWanted(timer.message())
                    && timer.message().storedAt().toEpochMilli() >= sinceMs(source)
                    && isMissing(timer.message(), content, true)
                    && layout != null) {
                sendDelayed(source, timer, content, layout);
            }
        });
    }

    /** @param next where to continue in each partition; updated */
    private void compareStored(
            Source source, Map<Partition, Long> next, Set<Long> delayed, @Nullable PartitionLayout layout) {
        for (Partition partition : source.catalog.partitions(topic)) {
            Partition name = qualified(source, partition);
            var batches = new Batches();
            long from = next.computeIfAbsent(name, first -> firstOffset(source.endpoint, partition, sinceMs(source)));
            long end = source.endpoint.readFrom(partition, from, stored -> {
                var content = MessageContent.of(stored);
                if (delayed.remove(content.fingerprint())
                        || !isWanted(stored)
                        || !isMissing(stored, content, false)
                        || layout == null) {
                    return;
                }
                if (source.catalog.isPacked(partition, stored)) {
                    throw CopiedMessages.codecMissing(stored.id(), topic);
                }
                Message routing = content.routing(target);
                Partition placed = layout.place(name, routing, stored.id());
                strayCount += layout.isStray(routing, placed) ? 1 : 0;
                batches.add(placed, content.copy(to, target, null, content.mark(name.toString(), stored.offset())));
            });
            next.put(name, end);
            batches.sendAll();
        }
    }

    /** Also applies to the messages of partitions, since a restored source delivers its overdue timers. */
    private boolean isWanted(StoredMessage message) {
        String dueMs = message.reserved().get(PropertyNames.TIMER_OUT_MS);
        boolean isWanted = dueMs == null || !isCancelled.test(message.id(), MessageProperties.number(dueMs, 0));
        cancelledCount += isWanted ? 0 : 1;
        return isWanted;
    }

    private void sendDelayed(Source source, CopySource.Delayed timer, MessageContent content, PartitionLayout layout) {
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
