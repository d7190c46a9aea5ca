package io.ternmq.server.database;

import io.ternmq.Filter;
import io.ternmq.Health;
import io.ternmq.InvalidRequestException;
import io.ternmq.Message;
import io.ternmq.Partition;
import io.ternmq.QueueSelector;
import io.ternmq.QueueSelectors;
import io.ternmq.SendReceipt;
import io.ternmq.client.offset.Reading;
import io.ternmq.client.send.Stored;
import io.ternmq.engine.Engine;
import io.ternmq.engine.OffsetRange;
import io.ternmq.engine.ReadAnswer;
import io.ternmq.engine.ReadRequest;
import io.ternmq.engine.StoredMessage;
import io.ternmq.jdbc.DatabaseTools;
import io.ternmq.runtime.message.Awaiting;
import io.ternmq.runtime.message.MessageIds;
import io.ternmq.server.client.GroupMember;
import io.ternmq.server.client.OutgoingMessage;
import io.ternmq.server.client.QueueAccess;
import io.ternmq.server.client.ReceivedMessage;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.agrona.concurrent.NanoClock;

/** {@link QueueAccess} for a queue in a database. Thread-safe. */
public final class DatabaseQueue implements QueueAccess {

    /** The batch size for scans. */
    private static final int SCAN_COUNT = 1_000;

    private final DatabaseTools tools;
    private final Duration timeout;
    private final NanoClock nanoClock;

    /**
     * @param tools closed with this object
     * @param timeout the request timeout
     */
    public DatabaseQueue(DatabaseTools tools, Duration timeout, NanoClock nanoClock) {
        this.tools = tools;
        this.timeout = timeout;
        this.nanoClock = nanoClock;
    }

    /** Returns the database-specific operations. */
    public DatabaseTools tools() {
        return tools;
    }

    /**
     * Waits for a result.
     *
     * @throws io.ternmq.OutcomeUnknownException on timeout
     */
    public <T> T await(CompletableFuture<T> answer) {
        return Awaiting.get(answer, timeout);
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
        return await(engine().admin().topics());
    }

    @Override
    public List<Partition> find(String topic) {
        return await(engine().readable(topic));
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
    public Reading.Found<ReceivedMessage> read(Partition queue, long offset, int countMax) {
        ReadAnswer answer = stored(queue, offset, countMax);
        return new Reading.Found<>(
                answer.messages().stream().map(StoredMessages::shown).toList(), answer.nextOffset());
    }

    /** Reads up to {@code countMax} messages in their stored form. */
    public ReadAnswer stored(Partition queue, long offset, int countMax) {
        return await(engine().read(new ReadRequest(
                ReadRequest.TOOLS_GROUP, queue, offset, Filter.all(), countMax, Duration.ZERO)));
    }

    /** There is no key index, so the topic is scanned from the beginning. */
    @Override
    public List<ReceivedMessage> byKey(String topic, String key, int countMax) {
        return search(topic, message -> message.marks().keys().contains(key), countMax);
    }

    @Override
    public Optional<ReceivedMessage> byId(String topic, String id) {
        return search(topic, message -> message.id().equals(id), 1).stream().findFirst();
    }

    private List<ReceivedMessage> search(String topic, Predicate<StoredMessage> wanted, int countMax) {
        List<ReceivedMessage> found = new ArrayList<>();
        for (Partition queue : get(topic)) {
            OffsetRange range = range(queue);
            long offset = range.begin();
            while (offset < range.end() && found.size() < countMax) {
                ReadAnswer answer = stored(queue, offset, SCAN_COUNT);
                answer.messages().stream()
                        .filter(wanted)
                        .limit(countMax - found.size())
                        .map(StoredMessages::shown)
                        .forEach(found::add);
                if (answer.nextOffset() <= offset) {
                    break;
                }
                offset = answer.nextOffset();
            }
        }
        return found;
    }

    @Override
    public Function<OutgoingMessage, Letter> sender(String topic) {
        List<Partition> writable = await(engine().writable(topic));
        QueueSelector selector = QueueSelectors.byKeyOrInTurn();
        MessageIds ids = new MessageIds(engine().clock());
        return outgoing -> {
            Message message = StoredMessages.draft(outgoing);
            return new DatabaseLetter(
                    selector.select(message, writable),
                    new io.ternmq.engine.OutgoingMessage(ids.next(), message, outgoing.body()));
        };
    }

    /** The engine itself resolves the outcome of a send whose response was lost. */
    private final class DatabaseLetter implements Letter {
        private final Partition partition;
        private final io.ternmq.engine.OutgoingMessage message;

        DatabaseLetter(Partition partition, io.ternmq.engine.OutgoingMessage message) {
            this.partition = partition;
            this.message = message;
        }

        @Override
        public CompletableFuture<Stored> send() {
            return engine().send(partition, message).thenApply(receipt -> new Stored(receipt, ""));
        }

        @Override
        public CompletableFuture<Stored> sendUnlessStored() {
            return engine().range(partition)
                    .thenCompose(range -> found(range.end() - SCAN_COUNT))
                    .thenCompose(found ->
                            found.map(CompletableFuture::completedFuture).orElseGet(this::send));
        }

        private CompletableFuture<Optional<Stored>> found(long from) {
            return engine().read(new ReadRequest(
                            ReadRequest.TOOLS_GROUP,
                            partition,
                            Math.max(0, from),
                            Filter.all(),
                            SCAN_COUNT,
                            Duration.ZERO))
                    .thenApply(answer -> answer.messages().stream()
                            .filter(each -> each.id().equals(message.id()))
                            .map(each -> new Stored(
                                    new SendReceipt(each.id(), partition, each.offset(), Optional.empty()), ""))
                            .findFirst());
        }
    }

    @Override
    public Member member(GroupMember.Wish wish, Consumer<String> notices) {
        return new DatabaseMember(tools.queue(), wish, notices, nanoClock);
    }

    public static InvalidRequestException missingGroup(String group) {
        return new InvalidRequestException(
                "group '" + group + "' does not exist (expected: one that 'tern group list' shows)");
    }

    @Override
    public void close() {
        tools.close();
    }
}
