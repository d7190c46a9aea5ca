package io.ternmq.cli.database;

import io.ternmq.Filter;
import io.ternmq.Health;
import io.ternmq.Message;
import io.ternmq.Partition;
import io.ternmq.QueueSelector;
import io.ternmq.QueueSelectors;
import io.ternmq.SendReceipt;
import io.ternmq.TernMQ;
import io.ternmq.admin.ServerAdmin;
import io.ternmq.cli.client.CliMessage;
import io.ternmq.cli.client.MessageDetails;
import io.ternmq.cli.client.QueueAccess;
import io.ternmq.client.offset.PullClient;
import io.ternmq.client.send.RawSendResult;
import io.ternmq.engine.Engine;
import io.ternmq.engine.OffsetRange;
import io.ternmq.engine.OutgoingMessage;
import io.ternmq.engine.ReadRequest;
import io.ternmq.engine.ReadResponse;
import io.ternmq.engine.StoredMessage;
import io.ternmq.jdbc.DatabaseTools;
import io.ternmq.protocol.message.KeyLookup;
import io.ternmq.runtime.message.Awaiting;
import io.ternmq.runtime.message.MessageIds;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.Nullable;

/** {@link QueueAccess} for a queue in a database. Thread-safe. */
public final class DatabaseQueueAccess implements QueueAccess {

    private static final int SCAN_COUNT = 1_000;

    private final DatabaseTools tools;
    private final Duration timeout;
    private final NanoClock nanoClock;

    /** @param tools closed with this object */
    public DatabaseQueueAccess(DatabaseTools tools, Duration timeout, NanoClock nanoClock) {
        this.tools = tools;
        this.timeout = timeout;
        this.nanoClock = nanoClock;
    }

    /** Returns the application API. Closing it closes this object. */
    public TernMQ queue() {
        return tools.queue();
    }

    public ServerAdmin serverAdmin() {
        return tools.admin(timeout);
    }

    private <T> T await(CompletableFuture<T> response) {
        return Awaiting.get(response, timeout);
    }

    private Engine engine() {
        return tools.engine();
    }

    @Override
    public Health health() {
        return tools.queue().admin().health();
    }

    @Override
    public List<String> topics() {
        return tools.queue().admin().topics();
    }

    @Override
    public List<Partition> find(String topic) {
        return await(engine().readable(topic));
    }

    @Override
    public Map<Partition, Integer> partitionNumbers(String topic) {
        return find(topic).stream().collect(Collectors.toMap(queue -> queue, Partition::id));
    }

    @Override
    public OffsetRange range(Partition queue) {
        return await(engine().range(queue));
    }

    @Override
    public long offsetAt(Partition queue, Instant time) {
        return await(engine().offsetAt(queue, time));
    }

    @Override
    public PullClient.Found<MessageDetails> read(Partition queue, long offset, int countMax) {
        ReadResponse response = await(stored(queue, offset, countMax));
        return new PullClient.Found<>(
                response.messages().stream().map(CliMessageConverter::toDetails).toList(), response.nextOffset());
    }

    private CompletableFuture<ReadResponse> stored(Partition queue, long offset, int countMax) {
        return engine().read(
                        new ReadRequest(ReadRequest.TOOLS_GROUP, queue, offset, Filter.all(), countMax, Duration.ZERO));
    }

    /** There is no key index, so the topic is scanned from the beginning. */
    @Override
    public List<MessageDetails> byKey(String topic, String key, int countMax) {
        return search(topic, message -> KeyLookup.matches(message.reserved(), key), countMax);
    }

    @Override
    public Optional<MessageDetails> byId(String topic, String id) {
        return search(topic, message -> message.id().equals(id), 1).stream().findFirst();
    }

    private List<MessageDetails> search(String topic, Predicate<StoredMessage> wanted, int countMax) {
        List<MessageDetails> found = new ArrayList<>();
        for (Partition queue : get(topic)) {
            OffsetRange range = range(queue);
            long offset = range.begin();
            while (offset < range.end() && found.size() < countMax) {
                ReadResponse response = await(stored(queue, offset, SCAN_COUNT));
                response.messages().stream()
                        .filter(wanted)
                        .limit(countMax - found.size())
                        .map(CliMessageConverter::toDetails)
                        .forEach(found::add);
                if (response.nextOffset() <= offset) {
                    break;
                }
                offset = response.nextOffset();
            }
        }
        return found;
    }

    @Override
    public Function<CliMessage, PreparedSend> sender(String topic) {
        var route = new AtomicReference<>(await(engine().writable(topic)));
        QueueSelector selector = QueueSelectors.byKeyOrInTurn();
        MessageIds ids = new MessageIds(engine().clock());
        return outgoing -> {
            Message message = CliMessageConverter.toMessage(outgoing);
            return new DatabaseSend(
                    selector, route, new OutgoingMessage(message.id().orElseGet(ids::next), message, outgoing.body()));
        };
    }

    /**
     * A send to a database. If the database's response is lost, the engine finds out whether the message was stored,
     * so the caller does not have to.
     */
    private final class DatabaseSend implements PreparedSend {
        private final QueueSelector selector;
        private final AtomicReference<List<Partition>> route;
        private final OutgoingMessage message;
        private volatile Partition partition;
        private volatile int routeSize;

        /** @param route shared by the topic's sends */
        DatabaseSend(QueueSelector selector, AtomicReference<List<Partition>> route, OutgoingMessage message) {
            this.selector = selector;
            this.route = route;
            this.message = message;
            choose(Objects.requireNonNull(route.get()));
        }

        private void choose(List<Partition> writable) {
            partition = selector.select(message.message(), writable);
            routeSize = selector.isBound(message.message()) ? writable.size() : 0;
        }

        @Override
        public @Nullable Route route() {
            return routeSize == 0 ? null : new Route(partition.broker(), routeSize);
        }

        @Override
        public CompletableFuture<RawSendResult> redirect() {
            return engine().writable(partition.topic()).thenCompose(writable -> {
                route.set(writable);
                choose(writable);
                return send();
            });
        }

        @Override
        public CompletableFuture<RawSendResult> send() {
            return engine().send(partition, message.routedAmong(routeSize))
                    .thenApply(receipt ->
                            new RawSendResult(receipt, "", receipt.partition().id()));
        }

        @Override
        public CompletableFuture<RawSendResult> sendUnlessStored() {
            return engine().range(partition)
                    .thenCompose(range -> found(range.end() - SCAN_COUNT))
                    .thenCompose(found ->
                            found.map(CompletableFuture::completedFuture).orElseGet(this::send));
        }

        private CompletableFuture<Optional<RawSendResult>> found(long from) {
            return stored(partition, Math.max(0, from), SCAN_COUNT)
                    .thenApply(response -> response.messages().stream()
                            .filter(each -> each.id().equals(message.id()))
                            .map(each -> new RawSendResult(
                                    new SendReceipt(each.id(), partition, each.offset(), Optional.empty()),
                                    "",
                                    partition.id()))
                            .findFirst());
        }
    }

    @Override
    public Member member(Subscription subscription, Consumer<String> notices) {
        return new DatabaseMember(tools.queue(), subscription, notices, nanoClock);
    }

    @Override
    public void close() {
        tools.close();
    }
}
