package io.ternmq.cli.copy;

import io.ternmq.InvalidRequestException;
import io.ternmq.Message;
import io.ternmq.Partition;
import io.ternmq.QueueSelector;
import io.ternmq.QueueSelectors;
import io.ternmq.admin.NameEscaping;
import io.ternmq.admin.PartitionView;
import io.ternmq.admin.TopicAdmin;
import io.ternmq.admin.TopicView;
import io.ternmq.engine.Engine;
import io.ternmq.engine.OutgoingMessage;
import io.ternmq.engine.StoredMessage;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Appends one topic's messages, including its delayed ones, to a topic that producers may be writing. Messages that
 * the target already has, by id and content, are left out, so {@link #run} can be repeated. Not thread-safe.
 */
public final class TopicAppend {
    private static final int BATCH_BYTES = 1 << 20;
    private static final int IN_FLIGHT_MAX = 64;
    /** The heap to have per message of the target. Its fingerprint takes half of this while the array is built. */
    private static final int HEAP_BYTES_PER_MESSAGE = 32;

    private static final QueueSelector BY_KEY = QueueSelectors.byKey();

    private final List<Source> sources;
    private final CopyEndpoint to;
    private final String topic;
    private final String target;
    private final Consumer<String> notices;
    private final List<CompletableFuture<?>> inFlight = new ArrayList<>();
    private boolean isCreated;
    /** Whether the target has as many partitions as the source. Not every producer maps keys as TernMQ does. */
    private boolean keepsPartitions;
    /** The sorted fingerprints of the target's messages. */
    private long[] present = {};

    private final BitSet matched = new BitSet();
    private long count;
    private long missingCount;

    /** One source, or one shard of it. */
    public record Source(CopySource catalog, CopyEndpoint endpoint) {}

    /** Both topic names are escaped. */
    public TopicAppend(List<Source> sources, CopyEndpoint to, String topic, String target, Consumer<String> notices) {
        this.sources = sources;
        this.to = to;
        this.topic = topic;
        this.target = target;
        this.notices = notices;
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
        List<Partition> all = having.stream()
                .flatMap(source -> source.catalog.partitions(topic).stream())
                .toList();
        if (existing.isEmpty()) {
            PartitionLayout unused = definitions.layOut(target, settings, all, false);
            isCreated = true;
        }
        List<Partition> targets = to.partitions(target, PartitionView::writable);
        if (targets.isEmpty()) {
            throw new InvalidRequestException("topic '" + NameEscaping.unescape(target)
                    + "' in the target is not writable; make it writable, and repeat the copy");
        }
        TopicAdmin.Change effective = existing.filter(view -> !isCreated)
                .map(view -> new TopicAdmin.Change(null, null, null, null, null, view.attributes()))
                .orElse(settings);
        var layout = new PartitionLayout(targets, targets, DefinitionCopy.kindOf(target, effective));

        readTarget(!isCreated && DefinitionCopy.isCompacted(effective));
        keepsPartitions = targets.size() == all.size();
        compare(having, layout);
        flush();
        readTarget(false);
        compare(having, null);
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
            notices.accept(missingCount + " messages are not in the target, whose deduplication or retention may have"
                    + " dropped them; recover the topic under another name with --as");
        }
        return new CopyCount("messages", target, count, count - missingCount);
    }

    private void readTarget(boolean isCompacted) {
        to.awaitSends();
        inFlight.clear();
        long countMax = Runtime.getRuntime().maxMemory() / HEAP_BYTES_PER_MESSAGE;
        long[] read = {0};
        LongStream.Builder fingerprints = LongStream.builder();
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
            fingerprints.add(fingerprint(message));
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
        present = fingerprints.build().toArray();
        Arrays.sort(present);
        matched.clear();
        count = 0;
        missingCount = 0;
    }

    private static long fingerprint(StoredMessage message) {
        return (long) message.id().hashCode() << Integer.SIZE
                | Integer.toUnsignedLong(CopiedMessages.checksum(message));
    }

    /** Counts a message of the source. Each message of the target stands for at most one. */
    private boolean isMissing(long fingerprint) {
        count++;
        int at = Arrays.binarySearch(present, fingerprint);
        while (at > 0 && present[at - 1] == fingerprint) {
            at--;
        }
        at = at < 0 ? present.length : matched.nextClearBit(at);
        if (at < present.length && present[at] == fingerprint) {
            matched.set(at);
            return false;
        }
        missingCount++;
        return true;
    }

    /** @param layout where to send the missing messages; null to only count them */
    private void compare(List<Source> having, @Nullable PartitionLayout layout) {
        int firstIndex = 0;
        for (Source source : having) {
            compare(source, firstIndex, layout);
            firstIndex += source.catalog.partitions(topic).size();
        }
    }

    /** @param firstIndex the number of the topic's partitions in earlier sources */
    private void compare(Source source, int firstIndex, @Nullable PartitionLayout layout) {
        Set<Long> delayed = new HashSet<>();
        source.catalog.forEachDelayed(timer -> {
            StoredMessage stored = timer.message();
            if (timer.topic().equals(topic)
                    && delayed.add(fingerprint(stored))
                    && isMissing(fingerprint(stored))
                    && layout != null) {
                Message message = copyOf(stored, CopyMark.DELAYED + topic, timer.dueMs())
                        .deliverAt(Instant.ofEpochMilli(timer.dueMs()));
                send(
                        layout.targetOf(message, stored.id()),
                        List.of(new OutgoingMessage(stored.id(), message, stored.body(), Map.of())));
                if (inFlight.size() >= IN_FLIGHT_MAX || stored.body().length > BATCH_BYTES / IN_FLIGHT_MAX) {
                    flush();
                }
            }
        });
        List<Partition> partitions = source.catalog.partitions(topic);
        for (int i = 0; i < partitions.size(); i++) {
            Partition partition = partitions.get(i);
            int index = firstIndex + i;
            var batches = new Batches();
            long unused = source.endpoint.readFrom(partition, 0, stored -> {
                if (delayed.remove(fingerprint(stored)) || !isMissing(fingerprint(stored)) || layout == null) {
                    return;
                }
                if (source.catalog.isPacked(partition, stored)) {
                    throw CopiedMessages.codecMissing(stored.id(), topic);
                }
                Message message = copyOf(stored, partition.toString(), stored.offset());
                boolean followsKey = keepsPartitions ? message.orderingGroup().isPresent() : BY_KEY.isBound(message);
                boolean isPlaced = followsKey || layout.kind() == PartitionLayout.Kind.PRIORITIES;
                batches.add(
                        isPlaced
                                ? layout.targetOf(message, stored.id())
                                : layout.targets().get(index % layout.targets().size()),
                        new OutgoingMessage(stored.id(), message, stored.body(), Map.of()));
            });
            batches.sendAll();
        }
    }

    private Message copyOf(StoredMessage stored, String source, long position) {
        return CopiedMessages.marked(CopiedMessages.headers(stored, target), stored, source, position);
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
        Engine engine = to.engine();
        var unused = to.await(engine.writable(target)); // loads the route
        // A single message is sent unbatched: it may be delayed or need compression, which batches do not allow.
        CompletableFuture<?> sent =
                batch.size() == 1 ? engine.send(partition, batch.get(0)) : engine.send(partition, batch);
        inFlight.add(to.sending(sent));
    }

    private void flush() {
        to.await(CompletableFuture.allOf(inFlight.toArray(CompletableFuture<?>[]::new)));
        inFlight.clear();
    }
}
