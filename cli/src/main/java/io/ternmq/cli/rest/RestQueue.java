package io.ternmq.cli.rest;

import io.ternmq.BusyException;
import io.ternmq.Health;
import io.ternmq.Partition;
import io.ternmq.SendReceipt;
import io.ternmq.TernMQException;
import io.ternmq.UnavailableException;
import io.ternmq.admin.AdminException;
import io.ternmq.admin.MessageQuery;
import io.ternmq.admin.MessageView;
import io.ternmq.admin.MonitorAdmin;
import io.ternmq.admin.Page;
import io.ternmq.admin.ServerAdmin;
import io.ternmq.admin.TopicAdmin;
import io.ternmq.admin.TopicView;
import io.ternmq.admin.common.NumberedPartition;
import io.ternmq.cli.client.CliMessage;
import io.ternmq.cli.client.MessageDetails;
import io.ternmq.cli.client.QueueAccess;
import io.ternmq.client.json.JsonObject;
import io.ternmq.client.offset.PullClient;
import io.ternmq.client.send.RawSendResult;
import io.ternmq.engine.OffsetRange;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.runtime.message.MessageIds;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.Nullable;

/** {@link QueueAccess} over an HTTP port. Not thread-safe. */
public final class RestQueue implements QueueAccess {

    private final RestConnection connection;
    private final ServerAdmin admin;
    private final MessageIds ids;
    private final NanoClock nanoClock;

    public RestQueue(RestConnection connection, EpochClock clock, NanoClock nanoClock) {
        this.connection = connection;
        this.admin = connection.admin();
        this.ids = new MessageIds(() -> Instant.ofEpochMilli(clock.time()));
        this.nanoClock = nanoClock;
    }

    @Override
    public Health health() {
        MonitorAdmin.Health health = admin.monitor().health();
        return new Health(Health.Status.valueOf(health.status().name()), health.reasons());
    }

    @Override
    public List<String> topics() {
        var ofApplications = new TopicAdmin.Selection("", false);
        return Page.all(page ->
                admin.topics().list(ofApplications, TopicAdmin.Sort.NAME, page).map(TopicView::name));
    }

    @Override
    public List<Partition> find(String topic) {
        return AdminException.ifFound(() -> Page.all(page -> admin.topics().partitions(topic, page)))
                .orElse(List.of())
                .stream()
                .map(view -> new Partition(topic, broker(view.broker()), view.partition()))
                .toList();
    }

    private String broker(@Nullable String label) {
        return label == null ? admin.shards().get(0) : label;
    }

    @Override
    public Map<Partition, Integer> partitionNumbers(String topic) {
        return Page.all(page -> admin.topics().partitions(topic, page)).stream()
                .collect(Collectors.toMap(
                        view -> new Partition(topic, broker(view.broker()), view.partition()),
                        NumberedPartition::numberOf));
    }

    @Override
    public OffsetRange range(Partition queue) {
        TopicAdmin topics = admin.shard(queue.broker()).topics();
        return Page.all(page -> topics.partitions(queue.topic(), page)).stream()
                .filter(view -> view.partition() == queue.id())
                .map(view -> new OffsetRange(view.firstOffset(), view.endOffset()))
                .findFirst()
                .orElseGet(() -> new OffsetRange(0, 0));
    }

    @Override
    public long offsetAt(Partition queue, Instant time) {
        List<MessageView> first = browse(queue, time, null, 1);
        return first.isEmpty() ? range(queue).end() : first.get(0).offset();
    }

    @Override
    public PullClient.Found<MessageDetails> read(Partition queue, long offset, int countMax) {
        List<MessageView> found = browse(queue, null, offset, countMax);
        return new PullClient.Found<>(
                found.stream().map(MessageDetails::of).toList(),
                found.isEmpty() ? offset : found.get(found.size() - 1).offset() + 1);
    }

    private List<MessageView> browse(Partition queue, @Nullable Instant from, @Nullable Long offset, int countMax) {
        var query = new MessageQuery(
                queue.topic(), queue.id(), false, from, null, offset, MessageQuery.Filter.ALL, Integer.MAX_VALUE);
        Page<MessageView> page = new Page<>(List.of(), "");
        while (page.items().isEmpty() && page.next() != null) {
            page = admin.shard(queue.broker()).messages().browse(query, new Page.Request(page.next(), countMax));
        }
        return page.items();
    }

    @Override
    public List<MessageDetails> byKey(String topic, String key, int countMax) {
        return admin.messages().byKey(topic, key, Math.min(countMax, Page.LIMIT_MAX), Integer.MAX_VALUE).stream()
                .map(MessageDetails::of)
                .toList();
    }

    @Override
    public Optional<MessageDetails> byId(String topic, String id) {
        return AdminException.ifFound(() -> admin.messages().get(topic, id)).map(MessageDetails::of);
    }

    @Override
    public Function<CliMessage, PreparedSend> sender(String topic) {
        return message ->
                new RestSend(message, message.properties().getOrDefault(PropertyNames.UNIQUE_KEY, ids.next()));
    }

    /** A send that blocks until its response arrives, because concurrent HTTP requests could be reordered. */
    private final class RestSend implements PreparedSend {
        private final CliMessage message;
        private final String id;

        RestSend(CliMessage message, String id) {
            this.message = message;
            this.id = id;
        }

        @Override
        public CompletableFuture<RawSendResult> send() {
            return attempt(this::post);
        }

        @Override
        public CompletableFuture<RawSendResult> sendUnlessStored() {
            return attempt(() -> AdminException.ifFound(() -> admin.messages().get(message.topic(), id))
                    .map(stored -> result(
                            stored.broker(),
                            stored.partition(),
                            NumberedPartition.numberOf(stored),
                            stored.offset(),
                            Optional.empty()))
                    .orElseGet(this::post));
        }

        private CompletableFuture<RawSendResult> attempt(Supplier<RawSendResult> sending) {
            try {
                return CompletableFuture.completedFuture(sending.get());
            } catch (TernMQException failure) {
                return CompletableFuture.failedFuture(failure);
            } catch (AdminException rejection) {
                if (rejection.kind() == AdminException.Kind.BUSY) {
                    return CompletableFuture.failedFuture(new BusyException(rejection.detail()));
                }
                return CompletableFuture.failedFuture(
                        rejection.isTransient() ? new UnavailableException(rejection.detail()) : rejection);
            }
        }

        private RawSendResult post() {
            JsonObject receipt = connection.post(
                    "/topics/" + RestConnection.encode(message.topic()) + "/messages",
                    Map.of(
                            "id",
                            id,
                            "properties",
                            message.properties(),
                            "encoding",
                            "base64",
                            "body",
                            Base64.getEncoder().encodeToString(message.body())));
            return result(
                    text(receipt, "broker").orElse(null),
                    (int) receipt.number("partition", 0),
                    (int) receipt.number("partitionNumber", NumberedPartition.UNKNOWN),
                    receipt.number("offset", -1),
                    text(receipt, "handle"));
        }

        private RawSendResult result(
                @Nullable String broker, int partition, int number, long offset, Optional<String> handle) {
            return new RawSendResult(
                    new SendReceipt(id, new Partition(message.topic(), broker(broker), partition), offset, handle),
                    "",
                    number);
        }
    }

    private static Optional<String> text(JsonObject json, String name) {
        return Optional.of(json.text(name, "")).filter(value -> !value.isEmpty());
    }

    @Override
    public Member member(Subscription subscription, Consumer<String> notices) {
        return new RestMember(connection, subscription, notices, nanoClock);
    }

    @Override
    public void close() {
        // an HttpClient cannot be closed before Java 21, and its threads are daemons
    }
}
