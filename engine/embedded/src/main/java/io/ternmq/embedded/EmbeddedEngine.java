package io.ternmq.embedded;

import io.ternmq.ClosedException;
import io.ternmq.InvalidRequestException;
import io.ternmq.Lag;
import io.ternmq.Partition;
import io.ternmq.RecallResult;
import io.ternmq.SendReceipt;
import io.ternmq.UnsupportedException;
import io.ternmq.admin.MonitorAdmin.Health;
import io.ternmq.admin.ServerAdmin;
import io.ternmq.embedded.message.EmbeddedMessageDecoder;
import io.ternmq.engine.Engine;
import io.ternmq.engine.Futures;
import io.ternmq.engine.GroupMember;
import io.ternmq.engine.HalfMessageHandle;
import io.ternmq.engine.MemberOptions;
import io.ternmq.engine.OffsetRange;
import io.ternmq.engine.OutgoingMessage;
import io.ternmq.engine.ReadRequest;
import io.ternmq.engine.ReadResponse;
import io.ternmq.engine.ReaderState;
import io.ternmq.engine.RequestState;
import io.ternmq.engine.StoredMessage;
import io.ternmq.node.LocalShard;
import io.ternmq.node.messaging.Messaging;
import io.ternmq.runtime.CallbackThread;
import io.ternmq.runtime.message.EpochMillis;
import io.ternmq.runtime.read.LatestStart;
import io.ternmq.spi.OpenOptions;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/** The engine that runs a shard in this process. Thread-safe. */
final class EmbeddedEngine implements Engine {

    private static final String FIRST_INSTANCE = "member";

    private final EmbeddedShardAccess access;
    private final EmbeddedTime time;
    private final OpenOptions options;
    private final ReaderThreads readers;
    private final Executor callbacks;

    /**
     * Runs continuations after a topic or group is created. The callback thread cannot run them, because an application
     * callback may block until a topic or group has been created.
     */
    private final CallbackThread creationThread = new CallbackThread("ternmq-create");

    private final EmbeddedGroupMembers members;
    private final EmbeddedMessageDecoder decoder = new EmbeddedMessageDecoder(EmbeddedTopics.BROKER);
    private final AtomicInteger memberNumber = new AtomicInteger();
    private final EmbeddedTopics topics;

    private final EmbeddedStatus status;
    private final Sends sends;

    private final EmbeddedNode node;
    private final Reads reads;
    private final Requests requests;
    private final EmbeddedTransactions transactions;
    private final AtomicBoolean closed = new AtomicBoolean();

    EmbeddedEngine(
            EmbeddedShardAccess access,
            EmbeddedNode node,
            ReaderThreads readers,
            EmbeddedSettings settings,
            OpenOptions options,
            EmbeddedTime time) {
        this.access = access;
        this.callbacks = access::callBack;
        this.time = time;
        this.options = options;
        this.topics = new EmbeddedTopics(access, settings.partitions(), creationThread);
        this.node = node;
        this.readers = readers;

        this.sends = new Sends(node);
        this.members = node.newGroupMembers();
        this.status = new EmbeddedStatus(access, node);
        this.reads = new Reads(access, node, decoder);
        this.requests = new Requests(time);
        this.transactions = new EmbeddedTransactions(access, node, sends, readers, decoder, options);
        access.start();
        time.attach(this::processDue);
        node.startSchedules();
    }

    /** Blocks until the shard has processed everything that is due and the resulting deliveries have been read. */
    private void processDue() {
        node.awaitSchedules();
        access.awaitRound(); // wait for two rounds, because the first may have started before the clock advanced
        access.awaitRound();
        readers.awaitIdle();
    }

    @Override
    public InstantSource clock() {
        return () -> Instant.ofEpochMilli(time.clock().time());
    }

    @Override
    public long nanoTime() {
        return time.nanoTime();
    }

    @Override
    public Scheduled schedule(Duration delay, Runnable task) {
        return time.schedule(delay, task);
    }

    @Override
    public Duration renewable(Duration requested) {
        return time.renewable(requested);
    }

    @Override
    public Runnable handling() {
        return time.handling();
    }

    @Override
    public Executor callbacks() {
        return callbacks;
    }

    @Override
    public CompletableFuture<List<Partition>> writable(String topic) {
        return topics.writable(topic);
    }

    @Override
    public CompletableFuture<List<Partition>> readable(String topic) {
        return AsyncCalls.of(() -> CompletableFuture.completedFuture(topics.readable(topic)));
    }

    @Override
    public CompletableFuture<SendReceipt> send(Partition partition, OutgoingMessage message) {
        return AsyncCalls.of(() -> sends.send(partition, message));
    }

    @Override
    public CompletableFuture<List<SendReceipt>> send(Partition partition, List<OutgoingMessage> messages) {
        return AsyncCalls.of(() -> sends.send(List.of(partition), messages));
    }

    @Override
    public CompletableFuture<Optional<List<SendReceipt>>> sendAcross(
            List<Partition> partitions, List<OutgoingMessage> messages) {
        return AsyncCalls.of(() -> sends.send(partitions, messages)).thenApply(Optional::of);
    }

    @Override
    public CompletableFuture<HalfMessageHandle> prepare(Partition partition, OutgoingMessage message) {
        return AsyncCalls.of(() -> transactions.prepare(partition, message));
    }

    @Override
    public CompletableFuture<StoredMessage> request(Partition partition, OutgoingMessage message, Duration timeout) {
        if (message.message().isDelayed()) {
            return CompletableFuture.failedFuture(
                    new InvalidRequestException("message: delayed (expected: a request is sent at once)"));
        }
        return requests.request(
                message,
                timeout,
                properties -> AsyncCalls.of(() -> sends.send(partition, message, properties, "", stored -> true)));
    }

    @Override
    public CompletableFuture<Void> reply(StoredMessage request, byte[] body) {
        return AsyncCalls.of(() -> {
            requests.respond(request, body, clock().instant());
            return CompletableFuture.completedFuture(null);
        });
    }

    @Override
    public RequestState requestState(StoredMessage message) {
        return requests.state(message);
    }

    @Override
    public CompletableFuture<Void> replyFailure(StoredMessage request, String reason) {
        requests.fail(request, reason);
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public Optional<String> recallHandle(String topic, String id, Instant deliverAt) {
        return Optional.of(RecallHandles.of(id, EpochMillis.ms(deliverAt)));
    }

    @Override
    public void checkRecallHandle(String handle) {
        var _ = RecallHandles.parse("", handle);
    }

    @Override
    public CompletableFuture<RecallResult> recall(String topic, String handle) {
        return AsyncCalls.of(() -> {
            RecallFuture result = new RecallFuture();
            node.messaging().recall(node.client(), shard(), RecallHandles.parse(topic, handle), result);
            return result;
        });
    }

    @Override
    public CompletableFuture<GroupMember> join(MemberOptions memberOptions, Runnable events) {
        return AsyncCalls.of(() -> joinGroup(memberOptions, events));
    }

    private CompletableFuture<GroupMember> joinGroup(MemberOptions memberOptions, Runnable events) {
        if (closed.get()) {
            throw new ClosedException("cannot join '" + memberOptions.group() + "': the queue is closed");
        }
        if (memberOptions.mode() == MemberOptions.Mode.PARTITIONED) {
            throw new UnsupportedException("group '" + memberOptions.group()
                    + "': partition assignment is not supported (expected: leased messages, so no allocate(); "
                    + "use ordered() if messages depend on one another)");
        }
        String instance = options.instance().isEmpty() ? FIRST_INSTANCE : options.instance();
        EmbeddedMember member = new EmbeddedMember(
                instance + '-' + memberNumber.incrementAndGet(),
                memberOptions,
                new EmbeddedMember.Dependencies(access, node.client(), members, decoder));
        List<CompletableFuture<?>> creations = new ArrayList<>();
        node.onGroup(memberOptions.group());
        creations.add(topics.getOrCreateGroup(memberOptions.group()));
        memberOptions.topics().keySet().forEach(topic -> creations.add(topics.getOrCreate(topic)));
        return Futures.all(creations)
                .thenCompose(created -> LatestStart.skipExisting(this, memberOptions, Duration.ZERO))
                .thenApply(begun -> {
                    if (memberOptions.mode() != MemberOptions.Mode.BROADCAST) {
                        access.subscribe(
                                memberOptions.group(), memberOptions.topics().keySet());
                    }
                    members.add(memberOptions.group(), member, events);
                    return member;
                });
    }

    @Override
    public CompletableFuture<ReadResponse> read(ReadRequest request) {
        return AsyncCalls.of(() -> reads.read(request));
    }

    @Override
    public CompletableFuture<Integer> epoch(Partition partition) {
        return AsyncCalls.of(() -> CompletableFuture.completedFuture(node.messaging()
                .epochs(node.client(), shard(), partition.topic(), partition.id())
                .current()));
    }

    @Override
    public CompletableFuture<OffsetRange> range(Partition partition) {
        return AsyncCalls.of(() -> {
            long begin = node.messaging().firstOffset(node.client(), shard(), partition.topic(), partition.id());
            long end = node.messaging().endOffset(node.client(), shard(), partition.topic(), partition.id());
            return CompletableFuture.completedFuture(new OffsetRange(begin, end));
        });
    }

    @Override
    public CompletableFuture<Long> offsetAt(Partition partition, Instant at) {
        long timeMs = EpochMillis.ms(at);
        return AsyncCalls.call(result ->
                node.messaging().offsetAt(node.client(), shard(), partition.topic(), partition.id(), timeMs, result));
    }

    @Override
    public CompletableFuture<Boolean> startedBeforeTopic(String group, String topic, List<Partition> partitions) {
        return AsyncCalls.call(result ->
                node.messaging().startBeforeTopic(node.client(), shard(), group, topic, partitions.isEmpty(), result));
    }

    @Override
    public CompletableFuture<OptionalLong> committed(String group, Partition partition) {
        return AsyncCalls.<Long>call(result -> node.messaging()
                        .committed(node.client(), shard(), group, partition.topic(), partition.id(), result))
                .thenApply(offset -> offset == Messaging.NONE ? OptionalLong.empty() : OptionalLong.of(offset));
    }

    @Override
    public CompletableFuture<Void> commit(String group, Map<Partition, Long> next) {
        return commit(group, next, Map.of());
    }

    @Override
    public CompletableFuture<Void> commit(String group, Map<Partition, Long> next, Map<Partition, Integer> epochs) {
        List<CompletableFuture<?>> all = new ArrayList<>();
        all.add(topics.getOrCreateGroup(group));
        next.forEach((partition, offset) -> all.add(AsyncCalls.<Long>call(result -> {
            int epoch = epochs.getOrDefault(partition, ReaderState.NO_EPOCH);
            long valid = node.messaging()
                    .validOffset(node.client(), shard(), partition.topic(), partition.id(), offset, epoch);
            node.messaging().commit(node.client(), shard(), group, partition.topic(), partition.id(), valid, result);
        })));
        return Futures.all(all);
    }

    @Override
    public CompletableFuture<Lag> lag(String group, String topic) {
        return AsyncCalls.of(() -> status.lag(group, topic));
    }

    @Override
    public ServerAdmin serverAdmin() {
        return new EmbeddedServerAdmin(node);
    }

    EmbeddedNode node() {
        return node;
    }

    private LocalShard shard() {
        return node.client().shard();
    }

    @Override
    public CompletableFuture<Health> health() {
        return CompletableFuture.completedFuture(status.health());
    }

    /**
     * Closes the engine and waits for running work to finish. When called on an engine thread, this method does not
     * wait, and the engine closes asynchronously.
     */
    @Override
    public void close() {
        if (!closed.compareAndSet(false, true)) {
            return;
        }
        if (access.mustNotWait()) {
            new Thread(this::closeAll, "ternmq-closing").start();
        } else {
            closeAll();
        }
    }

    /** Closes the components in reverse order, and continues if one of them fails. */
    private void closeAll() {
        try (creationThread;
                access;
                readers;
                transactions;
                requests) {
            time.close();
            node.close();
        }
    }
}
