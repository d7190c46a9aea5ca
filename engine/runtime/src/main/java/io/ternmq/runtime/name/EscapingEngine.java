package io.ternmq.runtime.name;

import static io.ternmq.admin.NameEscaping.escape;
import static io.ternmq.runtime.name.Spelling.stored;

import io.ternmq.Filter;
import io.ternmq.Lag;
import io.ternmq.Partition;
import io.ternmq.RecallResult;
import io.ternmq.SendReceipt;
import io.ternmq.TransactionChecker;
import io.ternmq.admin.EscapingAdmin;
import io.ternmq.admin.MonitorAdmin.Health;
import io.ternmq.admin.NameEscaping;
import io.ternmq.admin.ServerAdmin;
import io.ternmq.engine.Engine;
import io.ternmq.engine.GroupMember;
import io.ternmq.engine.HalfMessageHandle;
import io.ternmq.engine.MemberOptions;
import io.ternmq.engine.OffsetRange;
import io.ternmq.engine.OutgoingMessage;
import io.ternmq.engine.ProtocolAdmin;
import io.ternmq.engine.RawSendResult;
import io.ternmq.engine.ReadRequest;
import io.ternmq.engine.ReadResponse;
import io.ternmq.engine.RequestState;
import io.ternmq.engine.SendListener;
import io.ternmq.engine.StoredMessage;
import io.ternmq.engine.Wakeups;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Wraps an engine that uses the {@linkplain NameEscaping stored form} of topic and group names. Escapes the names in
 * arguments, and unescapes them in results. A call whose names need no conversion passes through without allocating.
 * Thread-safe.
 */
public final class EscapingEngine implements Engine {
    private static final String RETRY_PREFIX = "%RETRY%";

    private static final int PLAIN_TOPIC_SLOTS = 64;

    private final Engine engine;
    /**
     * Caches the topic names that need no conversion, to avoid scanning the name on each send. Races are harmless,
     * since strings are immutable.
     */
    private final @Nullable String[] plainTopics = new String[PLAIN_TOPIC_SLOTS];

    /**
     * The subscribed topics whose names the application gave in escaped form. Retried messages of these topics report
     * the escaped name too.
     */
    private final Map<String, String> writtenEscaped = new ConcurrentHashMap<>();

    public EscapingEngine(Engine engine) {
        this.engine = engine;
    }

    /** Like {@code thenApply}, but does not wrap a failure. */
    static <T, R> CompletableFuture<R> map(CompletableFuture<T> source, Function<T, R> convert) {
        CompletableFuture<R> result = new CompletableFuture<>();
        var _ = source.whenComplete((value, failure) -> {
            if (failure == null) {
                result.complete(convert.apply(value));
            } else {
                result.completeExceptionally(failure);
            }
        });
        return result;
    }

    private static <T> CompletableFuture<T> shown(
            CompletableFuture<T> result, String topic, String storedTopic, BiFunction<Spelling, T, T> convert) {
        return Spelling.isPlain(storedTopic)
                ? result
                : map(result, value -> convert.apply(new Spelling(Map.of(storedTopic, topic)), value));
    }

    /** Returns whether a topic's name needs neither escaping nor unescaping. */
    private boolean isPlain(String topic) {
        int slot = topic.hashCode() & (plainTopics.length - 1);
        if (topic.equals(plainTopics[slot])) {
            return true;
        }
        boolean isPlain = Spelling.isPlain(escape(topic));
        if (isPlain) {
            plainTopics[slot] = topic;
        }
        return isPlain;
    }

    private static OutgoingMessage addressed(Partition stored, OutgoingMessage out) {
        return out.message().topic().equals(stored.topic())
                ? out
                : new OutgoingMessage(
                        out.id(),
                        out.message().toTopic(stored.topic()),
                        out.body(),
                        out.reserved(),
                        out.routeSize(),
                        out.original(),
                        out.options());
    }

    @Override
    public void onProducerOpened(Duration timeout) {
        engine.onProducerOpened(timeout);
    }

    @Override
    public CompletableFuture<List<Partition>> writable(String topic) {
        if (isPlain(topic)) {
            return engine.writable(topic);
        }
        String stored = escape(topic);
        return shown(engine.writable(stored), topic, stored, Spelling::shown);
    }

    @Override
    public CompletableFuture<List<Partition>> writable(String topic, long nowNanos) {
        return isPlain(topic) ? engine.writable(topic, nowNanos) : writable(topic);
    }

    @Override
    public CompletableFuture<List<Partition>> readable(String topic) {
        String stored = escape(topic);
        return shown(engine.readable(stored), topic, stored, Spelling::shown);
    }

    @Override
    public CompletableFuture<SendReceipt> send(Partition partition, OutgoingMessage message) {
        Partition to = stored(partition);
        return shown(engine.send(to, addressed(to, message)), partition.topic(), to.topic(), Spelling::shown);
    }

    @Override
    public CompletableFuture<RawSendResult> sendAlone(Partition partition, OutgoingMessage message) {
        Partition to = stored(partition);
        return shown(
                engine.sendAlone(to, addressed(to, message)),
                partition.topic(),
                to.topic(),
                (spelling, sent) -> new RawSendResult(
                        spelling.shown(sent.receipt()), sent.offsetId(), sent.partitionNumber(), sent.isDuplicate()));
    }

    @Override
    public void submit(Partition partition, OutgoingMessage message, SendListener<SendReceipt> listener) {
        if (isPlain(partition.topic())) {
            engine.submit(partition, addressed(partition, message), listener);
        } else {
            Engine.super.submit(partition, message, listener);
        }
    }

    @Override
    public CompletableFuture<List<SendReceipt>> send(Partition partition, List<OutgoingMessage> messages) {
        Partition to = stored(partition);
        List<OutgoingMessage> batch = Spelling.isPlain(to.topic())
                ? messages
                : messages.stream().map(message -> addressed(to, message)).toList();
        return shown(
                engine.send(to, batch),
                partition.topic(),
                to.topic(),
                (spelling, receipts) -> receipts.stream().map(spelling::shown).toList());
    }

    @Override
    public CompletableFuture<SendReceipt> send(Partition partition, OutgoingMessage message, Object resource) {
        Partition to = stored(partition);
        return shown(engine.send(to, addressed(to, message), resource), partition.topic(), to.topic(), Spelling::shown);
    }

    @Override
    public CompletableFuture<Optional<List<SendReceipt>>> sendAcross(
            List<Partition> partitions, List<OutgoingMessage> messages) {
        List<Partition> to = partitions.stream().map(Spelling::stored).toList();
        return shown(
                engine.sendAcross(
                        to,
                        messages.stream()
                                .map(message -> addressed(to.get(0), message))
                                .toList()),
                partitions.get(0).topic(),
                to.get(0).topic(),
                (spelling, stored) -> stored.map(
                        receipts -> receipts.stream().map(spelling::shown).toList()));
    }

    @Override
    public void sendOneWay(Partition partition, OutgoingMessage message) {
        Partition to = stored(partition);
        engine.sendOneWay(to, addressed(to, message));
    }

    @Override
    public CompletableFuture<HalfMessageHandle> prepare(Partition partition, OutgoingMessage message) {
        Partition to = stored(partition);
        return shown(
                engine.prepare(to, addressed(to, message)),
                partition.topic(),
                to.topic(),
                (spelling, half) -> new ShownHalfMessage(half, spelling.shown(half.receipt())));
    }

    private record ShownHalfMessage(HalfMessageHandle half, SendReceipt receipt) implements HalfMessageHandle {
        @Override
        public CompletableFuture<Void> end(TransactionChecker.Decision decision) {
            return half.end(decision);
        }
    }

    @Override
    public CompletableFuture<StoredMessage> request(Partition partition, OutgoingMessage message, Duration timeout) {
        Partition to = stored(partition);
        return shown(
                engine.request(to, addressed(to, message), timeout), partition.topic(), to.topic(), Spelling::shown);
    }

    @Override
    public CompletableFuture<GroupMember> join(MemberOptions options, Runnable events) {
        String group = NameEscaping.escapeGroup(options.group());
        Map<String, String> written = new HashMap<>();
        Map<String, Filter> topics = new HashMap<>();
        options.topics().forEach((topic, filter) -> {
            if (topics.put(escape(topic), filter) != null) {
                throw new IllegalArgumentException("topic: '" + topic + "' (expected: each one once)");
            }
            written.put(escape(topic), topic);
            if (!NameEscaping.unescape(topic).equals(topic)) {
                writtenEscaped.put(escape(topic), topic);
            }
        });
        if (Spelling.isPlain(group) && topics.keySet().stream().allMatch(Spelling::isPlain)) {
            return engine.join(options, events);
        }
        written.put(RETRY_PREFIX + group, RETRY_PREFIX + options.group());
        var stored = new MemberOptions(
                group, options.mode(), topics, options.ordering(), options.lane(), options.start(), options.settings());
        return map(engine.join(stored, events), member -> new EscapingMember(member, new Spelling(written)));
    }

    @Override
    public CompletableFuture<ReadResponse> read(ReadRequest request) {
        Partition from = stored(request.partition());
        String group = NameEscaping.escapeGroup(request.group());
        if (Spelling.isPlain(from.topic()) && Spelling.isPlain(group)) {
            return engine.read(request);
        }
        CompletableFuture<ReadResponse> read = engine.read(new ReadRequest(
                group,
                from,
                request.offset(),
                request.filter(),
                request.countMax(),
                request.waitAtMost(),
                request.history()));
        Spelling spelling = from.topic().startsWith(RETRY_PREFIX)
                ? new Spelling(writtenEscaped)
                : Spelling.of(request.partition().topic());
        CompletableFuture<ReadResponse> shown = map(
                read,
                response -> new ReadResponse(
                        response.messages().stream().map(spelling::shown).toList(),
                        response.nextOffset(),
                        response.history()));
        var _ = shown.whenComplete((response, failure) -> read.cancel(false)); // propagates a cancellation
        return shown;
    }

    @Override
    public CompletableFuture<Void> commit(String group, Map<Partition, Long> offsets) {
        return commit(group, offsets, Map.of());
    }

    @Override
    public CompletableFuture<Void> commit(String group, Map<Partition, Long> offsets, Map<Partition, Integer> epochs) {
        return engine.commit(NameEscaping.escapeGroup(group), byStoredName(offsets), byStoredName(epochs));
    }

    private static <V> Map<Partition, V> byStoredName(Map<Partition, V> values) {
        Map<Partition, V> stored = new HashMap<>();
        values.forEach((partition, value) -> stored.put(stored(partition), value));
        return stored;
    }

    @Override
    public CompletableFuture<OptionalLong> committed(String group, Partition partition) {
        return engine.committed(NameEscaping.escapeGroup(group), stored(partition));
    }

    @Override
    public CompletableFuture<Boolean> startedBeforeTopic(String group, String topic, List<Partition> partitions) {
        return engine.startedBeforeTopic(
                NameEscaping.escapeGroup(group),
                escape(topic),
                partitions.stream().map(Spelling::stored).toList());
    }

    @Override
    public int readAheadCount() {
        return engine.readAheadCount();
    }

    @Override
    public CompletableFuture<Integer> epoch(Partition partition) {
        return engine.epoch(stored(partition));
    }

    @Override
    public CompletableFuture<OffsetRange> range(Partition partition) {
        return engine.range(stored(partition));
    }

    @Override
    public CompletableFuture<Long> offsetAt(Partition partition, Instant time) {
        return engine.offsetAt(stored(partition), time);
    }

    @Override
    public CompletableFuture<Lag> lag(String group, String topic) {
        return engine.lag(NameEscaping.escapeGroup(group), escape(topic));
    }

    @Override
    public boolean once(StoredMessage message, Object resource) {
        return engine.once(stored(message), resource);
    }

    @Override
    public CompletableFuture<Void> reply(StoredMessage request, byte[] body) {
        return engine.reply(stored(request), body);
    }

    @Override
    public RequestState requestState(StoredMessage message) {
        return engine.requestState(stored(message));
    }

    @Override
    public CompletableFuture<Void> replyFailure(StoredMessage request, String reason) {
        return engine.replyFailure(stored(request), reason);
    }

    @Override
    public Optional<String> recallHandle(String topic, String id, Instant deliverAt) {
        return engine.recallHandle(escape(topic), id, deliverAt);
    }

    @Override
    public void checkRecallHandle(String handle) {
        engine.checkRecallHandle(handle);
    }

    @Override
    public CompletableFuture<RecallResult> recall(String topic, String handle) {
        return engine.recall(escape(topic), handle);
    }

    @Override
    public CompletableFuture<RecallResult> recall(String topic, String handle, Object resource) {
        return engine.recall(escape(topic), handle, resource);
    }

    @Override
    public CompletableFuture<Boolean> mayHaveJobs(String topic) {
        return engine.mayHaveJobs(escape(topic));
    }

    @Override
    public InstantSource clock() {
        return engine.clock();
    }

    @Override
    public InstantSource queueClock() {
        return engine.queueClock();
    }

    @Override
    public boolean canJoin(Object resource) {
        return engine.canJoin(resource);
    }

    @Override
    public boolean joinsTransactions() {
        return engine.joinsTransactions();
    }

    @Override
    public void checkJoined(OutgoingMessage message) {
        engine.checkJoined(message);
    }

    @Override
    public long nanoTime() {
        return engine.nanoTime();
    }

    @Override
    public Scheduled schedule(Duration delay, Runnable task) {
        return engine.schedule(delay, task);
    }

    @Override
    public Executor callbacks() {
        return engine.callbacks();
    }

    @Override
    public Wakeups wakeups() {
        return engine.wakeups();
    }

    @Override
    public Duration renewable(Duration usual) {
        return engine.renewable(usual);
    }

    @Override
    public Runnable handling() {
        return engine.handling();
    }

    @Override
    public void close() {
        engine.close();
    }

    @Override
    public CompletableFuture<Health> health() {
        return engine.health().thenApply(EscapingAdmin::unescaped);
    }

    @Override
    public CompletableFuture<String> destination() {
        return engine.destination();
    }

    @Override
    public Optional<ProtocolAdmin> protocolAdmin() {
        return engine.protocolAdmin().map(EscapingProtocolAdmin::new);
    }

    @Override
    public ServerAdmin serverAdmin() {
        return EscapingAdmin.of(engine.serverAdmin());
    }
}
