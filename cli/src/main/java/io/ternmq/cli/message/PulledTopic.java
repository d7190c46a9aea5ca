package io.ternmq.cli.message;

import io.ternmq.Filter;
import io.ternmq.Partition;
import io.ternmq.TernMQ;
import io.ternmq.TernMQException;
import io.ternmq.admin.MessageView;
import io.ternmq.admin.NameEscaping;
import io.ternmq.admin.PartitionView;
import io.ternmq.cli.command.Lookups;
import io.ternmq.engine.Engine;
import io.ternmq.engine.OffsetRange;
import io.ternmq.engine.ReadRequest;
import io.ternmq.engine.ReadResponse;
import io.ternmq.protocol.message.KeyLookup;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.runtime.EngineMQ;
import io.ternmq.runtime.message.Awaiting;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Reads a topic with a consumer's requests. Unlike {@link TopicBrowser}, it also works on servers without the admin
 * interface, such as Apache RocketMQ.
 */
final class PulledTopic implements TopicListing {
    private static final int PAGE_COUNT_MAX = 256;

    /** Never reached, because each request has a shorter timeout of its own. */
    private static final Duration LONGEST = Duration.ofDays(1);

    private final TernMQ queue;
    private final Engine engine;
    private final ReceivedViews views;
    private final String topic;
    private final String storedTopic;

    PulledTopic(TernMQ queue, String topic) {
        this.queue = queue;
        this.engine = EngineMQ.engineOf(queue);
        this.views = new ReceivedViews(queue.admin());
        this.topic = topic;
        this.storedTopic = NameEscaping.escape(topic);
    }

    /** Returns whether the topic exists, and each of its shards lets this user consume it right now. */
    boolean isReadable() {
        List<Partition> partitions = await(engine.readable(storedTopic));
        try {
            partitions.stream()
                    .map(partition -> engine.range(partition).thenCompose(range -> pull(partition, range.end(), 1)))
                    .toList()
                    .forEach(PulledTopic::await);
            return !partitions.isEmpty();
        } catch (TernMQException rejected) {
            return false;
        }
    }

    @Override
    public List<PartitionView> existingPartitions() {
        List<Partition> partitions = await(engine.readable(storedTopic));
        if (partitions.isEmpty()) {
            throw Lookups.missing("topic", topic, queue.admin().topics());
        }
        return partitions.stream().map(this::view).toList();
    }

    private PartitionView view(Partition partition) {
        OffsetRange range = await(engine.range(partition));
        return new PartitionView(
                partition.id(),
                range.begin(),
                range.end(),
                range.end() - range.begin(),
                true,
                true,
                null,
                null,
                partition.broker(),
                views.number(partition));
    }

    @Override
    public Stream<MessageView> read(PartitionView view, long offset, Search search, int pageCount) {
        Instant from = search.from();
        Instant to = search.to();
        String key = search.key();
        String orderingKey = search.orderingKey();
        String text = search.text() == null ? null : latin1(search.text().getBytes(StandardCharsets.UTF_8));
        var partition = new Partition(storedTopic, Objects.requireNonNull(view.broker()), view.partition());
        long first = Math.max(view.firstOffset(), from == null ? offset : await(engine.offsetAt(partition, from)));
        int count = search.skipsMessages() ? PAGE_COUNT_MAX : Math.min(pageCount, PAGE_COUNT_MAX);
        record Pulled(long offset, ReadResponse response) {}
        return Stream.iterate(new Pulled(first, await(pull(partition, first, count))), Objects::nonNull, last -> {
                    long next = last.response().nextOffset();
                    return next <= last.offset() || next >= view.endOffset()
                            ? null
                            : new Pulled(next, await(pull(partition, next, count)));
                })
                .flatMap(pulled -> pulled.response().messages().stream())
                .map(views::of)
                .takeWhile(message -> message.offset() < view.endOffset()
                        && (to == null || message.stored().isBefore(to)))
                .filter(message -> text == null || latin1(message.body()).contains(text))
                .filter(message -> orderingKey == null
                        || orderingKey.equals(message.properties().get(PropertyNames.SHARDING_KEY)))
                .filter(message -> key == null || KeyLookup.matches(message.properties(), key));
    }

    /** Makes a character of each byte, so that a binary body is searched as a server does it. */
    private static String latin1(byte[] bytes) {
        return new String(bytes, StandardCharsets.ISO_8859_1);
    }

    private CompletableFuture<ReadResponse> pull(Partition partition, long offset, int count) {
        return engine.read(
                new ReadRequest(ReadRequest.TOOLS_GROUP, partition, offset, Filter.all(), count, Duration.ZERO));
    }

    private static <T> T await(CompletableFuture<T> response) {
        return Awaiting.get(response, LONGEST);
    }
}
