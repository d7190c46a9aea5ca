package io.ternmq.cli.message;

import io.netty.buffer.Unpooled;
import io.ternmq.UnavailableException;
import io.ternmq.admin.AdminException;
import io.ternmq.admin.Capability;
import io.ternmq.admin.MessageAdmin;
import io.ternmq.admin.MessageQuery;
import io.ternmq.admin.MessageView;
import io.ternmq.admin.NameEscaping;
import io.ternmq.admin.Page;
import io.ternmq.admin.PartitionView;
import io.ternmq.admin.ServerAdmin;
import io.ternmq.admin.common.NumberedPartition;
import io.ternmq.admin.common.PageSize;
import io.ternmq.cli.command.Lookups;
import io.ternmq.cli.command.MessageLine;
import io.ternmq.client.message.BatchCodecs;
import io.ternmq.client.message.RecordReader;
import io.ternmq.engine.StoredMessage;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads a topic through the admin interface. It joins no consumer group, so it gets every message. */
final class TopicBrowser implements TopicListing {
    private static final int SEARCH_BODY_BYTES_MAX = 4 << 10;
    private static final int FOLLOWED_COUNT_MAX = 256;
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(200);

    private final ServerAdmin admin;
    private final String topic;
    private final boolean hasIndex;
    private final Runnable onPause;

    /** For {@link #follow}: the next offset of each partition, by broker and index. */
    private final Map<String, Long> offsets = new HashMap<>();

    private final Queue<MessageView> unread = new ArrayDeque<>();

    TopicBrowser(ServerAdmin admin, String topic, boolean hasIndex) {
        this(admin, topic, hasIndex, () -> {});
    }

    /**
     * @param hasIndex false for a database, whose searches examine only the newest messages
     * @param onPause runs when the server has paused a search without a match; the search then continues
     */
    TopicBrowser(ServerAdmin admin, String topic, boolean hasIndex, Runnable onPause) {
        this.onPause = onPause;
        this.admin = admin;
        this.topic = topic;
        this.hasIndex = hasIndex;
    }

    /** Returns none if the topic does not exist. */
    List<PartitionView> partitions() {
        return AdminException.ifFound(() -> Page.all(page -> admin.topics().partitions(topic, page)))
                .orElse(List.of());
    }

    @Override
    public List<PartitionView> existingPartitions() {
        List<PartitionView> all = partitions();
        if (all.isEmpty()) {
            var _ = Lookups.topic(admin, topic);
        }
        return all;
    }

    @Override
    public boolean hasSchemas() {
        return admin.capabilities().contains(Capability.SCHEMAS);
    }

    @Override
    public Optional<MessageView> byId(String id) {
        return hasIndex ? AdminException.ifFound(() -> admin.messages().get(topic, id)) : TopicListing.super.byId(id);
    }

    /** The index returns only one page. That page is limited in size, so large bodies are fetched one by one. */
    @Override
    public Optional<Stream<MessageView>> fromIndex(String key, int countMax) {
        if (!hasIndex) {
            return Optional.empty();
        }
        List<MessageView> page =
                admin.messages().byKey(topic, key, Math.min(countMax, Page.LIMIT_MAX), SEARCH_BODY_BYTES_MAX);
        if (page.size() < countMax && PageSize.mayBeFull(page)) {
            return Optional.empty();
        }
        return Optional.of(page.stream()
                .map(found -> found.body().length < found.bodyBytes()
                        ? admin.messages().get(topic, found.offsetId())
                        : found));
    }

    @Override
    public Stream<MessageView> read(PartitionView partition, long offset, Search search, int pageCount) {
        return pages(partition, offset, search, pageCount)
                .flatMap(page -> page.items().stream())
                .takeWhile(message -> message.offset() < partition.endOffset());
    }

    /** Reads the stored records where the server offers them. It fetches the next page while the sink takes one. */
    @Override
    public void readLines(
            PartitionView partition, long offset, @Nullable Instant from, int countMax, Consumer<MessageLine> sink) {
        long first = from == null
                ? offset
                : read(partition, offset, Search.from(from), 1)
                        .mapToLong(MessageView::offset)
                        .findFirst()
                        .orElse(partition.endOffset());
        RecordsPage page;
        try {
            page = records(partition, first, countMax);
        } catch (AdminException rejection) {
            if (!rejection.isUnsupported()) {
                throw rejection;
            }
            TopicListing.super.readLines(partition, first, null, countMax, sink);
            return;
        }
        int number = NumberedPartition.numberOf(partition) < 0
                ? partition.partition()
                : NumberedPartition.numberOf(partition);
        int count = 0;
        while (page != null) {
            count += page.messages().size();
            long nextOffset = page.nextOffset();
            int leftCount = countMax - count;
            CompletableFuture<RecordsPage> next = leftCount == 0 || nextOffset >= partition.endOffset()
                    ? null
                    : CompletableFuture.supplyAsync(() -> records(partition, nextOffset, leftCount), Prefetcher.THREAD);
            for (StoredMessage message : page.messages()) {
                sink.accept(MessageLine.of(message, number));
            }
            page = next == null ? null : join(next);
        }
    }

    private record RecordsPage(List<StoredMessage> messages, long nextOffset) {}

    /** A separate class, so that only a long list loads it. Its thread ends when it is idle. */
    private static final class Prefetcher {
        static final Executor THREAD = Executors.newCachedThreadPool(task -> {
            var thread = new Thread(task, "tern-list");
            thread.setDaemon(true);
            return thread;
        });
    }

    private static RecordsPage join(CompletableFuture<RecordsPage> page) {
        try {
            return page.join();
        } catch (CompletionException failed) {
            throw failed.getCause() instanceof RuntimeException cause ? cause : failed;
        }
    }

    private RecordsPage records(PartitionView partition, long offset, int countMax) {
        String broker = Lookups.broker(admin, partition.broker());
        MessageAdmin.Records records = admin.shard(broker)
                .messages()
                .read(topic, partition.partition(), offset, countMax, BatchCodecs.readable());
        List<StoredMessage> messages =
                new RecordReader(NameEscaping.escape(topic), broker).read(Unpooled.wrappedBuffer(records.bytes()));
        int count = Math.min(countMax, messages.size());
        while (count > 0 && messages.get(count - 1).offset() >= partition.endOffset()) {
            count--;
        }
        return new RecordsPage(
                messages.subList(0, count),
                records.nextOffset() > offset ? records.nextOffset() : partition.endOffset());
    }

    private Stream<Page<MessageView>> pages(PartitionView partition, long offset, Search search, int pageCount) {
        MessageAdmin messages =
                admin.shard(Lookups.broker(admin, partition.broker())).messages();
        var query = new MessageQuery(
                topic,
                partition.partition(),
                false,
                search.from(),
                search.to(),
                search.from() == null ? Long.valueOf(offset) : null,
                new MessageQuery.Filter(null, null, search.text(), search.key()).withOrderingKey(search.orderingKey()),
                Integer.MAX_VALUE);
        Function<String, Page<MessageView>> browse = cursor -> {
            Page<MessageView> page =
                    messages.browse(query, new Page.Request(cursor, Math.min(pageCount, Page.LIMIT_MAX)));
            if (search.skipsMessages() && page.items().isEmpty() && page.next() != null) {
                onPause.run();
            }
            return page;
        };
        return Stream.iterate(
                browse.apply(""), Objects::nonNull, page -> page.next() == null ? null : browse.apply(page.next()));
    }

    /** @throws UnavailableException if a shard does not respond, because its old messages would be taken for new ones */
    void skipExisting() {
        partitions().forEach(partition -> offsets.put(key(partition), partition.endOffset()));
        if (!admin.missingShards().isEmpty()) {
            throw new UnavailableException("cannot find the end of " + topic + ": "
                    + String.join(", ", admin.missingShards()) + " has no reachable leader; see 'tern cluster status'");
        }
    }

    private static String key(PartitionView partition) {
        return partition.broker() + "/" + partition.partition();
    }

    /** Returns the next message, or null, possibly before the timeout. A new partition is read from its beginning. */
    @Nullable
    MessageView follow(Predicate<MessageView> isWanted, Duration timeout) {
        if (unread.isEmpty() && !poll(isWanted)) {
            LockSupport.parkNanos(Math.min(POLL_NS, timeout.toNanos()));
        }
        return unread.poll();
    }

    /** Reads one page of each partition, and returns whether any has advanced. */
    private boolean poll(Predicate<MessageView> isWanted) {
        boolean hasAdvanced = false;
        for (PartitionView partition : partitions()) {
            long offset = offsets.getOrDefault(key(partition), 0L);
            if (offset != partition.endOffset()) {
                List<MessageView> found = pages(partition, offset, Search.from(null), FOLLOWED_COUNT_MAX)
                        .map(Page::items)
                        .filter(items -> !items.isEmpty())
                        .findFirst()
                        .orElse(List.of())
                        .stream()
                        .takeWhile(message -> message.offset() < partition.endOffset())
                        .toList();
                found.stream().filter(isWanted).forEach(unread::add);
                offsets.put(
                        key(partition),
                        found.isEmpty()
                                ? partition.endOffset()
                                : found.get(found.size() - 1).offset() + 1);
                hasAdvanced = true;
            }
        }
        return hasAdvanced;
    }
}
