package io.ternmq.embedded;

import io.ternmq.ClosedException;
import io.ternmq.InvalidRequestException;
import io.ternmq.Lag;
import io.ternmq.Partition;
import io.ternmq.RecallResult;
import io.ternmq.RequestFailedException;
import io.ternmq.SendReceipt;
import io.ternmq.UnsupportedException;
import io.ternmq.broker.access.Broker;
import io.ternmq.broker.access.ConsumerRules;
import io.ternmq.broker.access.CreationRules;
import io.ternmq.broker.command.StateCommands;
import io.ternmq.broker.member.Membership;
import io.ternmq.broker.receive.Offsets;
import io.ternmq.broker.receive.Receiving;
import io.ternmq.broker.record.CommittedOffset;
import io.ternmq.broker.request.CommittedReplies;
import io.ternmq.broker.send.Recalls;
import io.ternmq.broker.timer.TimerKey;
import io.ternmq.embedded.message.StoredMessages;
import io.ternmq.engine.Engine;
import io.ternmq.engine.EngineAdmin;
import io.ternmq.engine.GroupMember;
import io.ternmq.engine.HalfMessage;
import io.ternmq.engine.MemberTerms;
import io.ternmq.engine.OffsetRange;
import io.ternmq.engine.OutgoingMessage;
import io.ternmq.engine.ReadAnswer;
import io.ternmq.engine.ReadRequest;
import io.ternmq.engine.RequestState;
import io.ternmq.engine.StoredMessage;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.runtime.CallbackThread;
import io.ternmq.runtime.message.Moments;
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
import java.util.function.BooleanSupplier;

/** The engine that runs a shard in this process. Thread-safe. */
final class EmbeddedEngine implements Engine {

    private static final String FIRST_INSTANCE = "member";

    private final ShardAccess access;
    private final EmbeddedTime time;
    private final OpenOptions options;
    private final ReaderThreads readers = new ReaderThreads();
    private final Executor callbacks;

    /**
     * Runs continuations after a topic or group is created. Separate from the callback thread, because a callback may
     * wait for a creation.
     */
    private final CallbackThread made = new CallbackThread("ternmq-made");

    private final PresentMembers present = new PresentMembers();
    private final StoredMessages stored = new StoredMessages(Topics.BROKER);
    private final AtomicInteger memberNumber = new AtomicInteger();
    private final Topics topics;
    private final Application application;
    private final Receiving receiving;
    private final EmbeddedAdmin admin;
    private final Sends sends;
    private final Recalls recalls;
    private final EmbeddedSchedules schedules;
    private final Reads reads;
    private final Requests requests;
    private final EmbeddedTransactions transactions;
    private final AtomicBoolean closed = new AtomicBoolean();

    EmbeddedEngine(
            ShardAccess access,
            EmbeddedSettings settings,
            OpenOptions options,
            EmbeddedTime time,
            CommittedReplies replies,
            BooleanSupplier isDiskFull) {
        this.access = access;
        this.callbacks = access::callBack;
        this.time = time;
        this.options = options;
        this.topics = new Topics(access, settings.partitions(), made);
        this.application = new Application(options.instance(), access, time, replies);
        this.sends = new Sends(access.shard(), application);
        Broker broker = new Broker(access.shard(), new Membership(time), replies, time.clock(), readers);
        this.receiving = new Receiving(broker, new ConsumerRules(broker, new CreationRules(true, true)));
        this.schedules = new EmbeddedSchedules(broker, time);
        this.admin = new EmbeddedAdmin(access, broker, application, topics, isDiskFull, schedules);
        this.recalls = new Recalls(broker, Topics.BROKER);
        this.reads = new Reads(access, receiving, application, stored);
        this.requests = new Requests(time);
        this.transactions = new EmbeddedTransactions(access, sends, readers, stored, options);
        access.shard().start();
        access.tell(access.shard().leases().releaseHeld(new Asked<>())); // leases do not outlive the process, since neither do its consumers
        time.attach(this::lookAtTheClock);
        schedules.start();
    }

    /** Blocks until the shard has processed everything that is due and the resulting deliveries have been read. */
    private void lookAtTheClock() {
        schedules.settle();
        awaitRound(); // the first round may have started before the clock advanced
        awaitRound();
        readers.settle();
    }

    private void awaitRound() {
        access.<Boolean>ask(outcome -> StateCommands.readProgress(progress -> true, outcome))
                .join();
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
    public Duration renewable(Duration usual) {
        return time.renewable(usual);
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
        return Promised.of(() -> CompletableFuture.completedFuture(topics.readable(topic)));
    }

    @Override
    public CompletableFuture<SendReceipt> send(Partition partition, OutgoingMessage message) {
        return Promised.of(() -> sends.send(partition, message));
    }

    @Override
    public CompletableFuture<List<SendReceipt>> send(Partition partition, List<OutgoingMessage> messages) {
        return Promised.of(() -> sends.send(partition, messages));
    }

    @Override
    public void sendOneWay(Partition partition, OutgoingMessage message) {
        CompletableFuture<SendReceipt> unused = send(partition, message);
    }

    @Override
    public CompletableFuture<HalfMessage> prepare(Partition partition, OutgoingMessage message) {
        return Promised.of(() -> transactions.prepare(partition, message));
    }

    @Override
    public CompletableFuture<StoredMessage> request(Partition partition, OutgoingMessage message, Duration timeout) {
        return Promised.of(() -> requested(partition, message, timeout));
    }

    private CompletableFuture<StoredMessage> requested(Partition partition, OutgoingMessage message, Duration timeout) {
        if (message.message().isDelayed()) {
            throw new InvalidRequestException("message: delayed (expected: a request is sent at once)");
        }
        CompletableFuture<StoredMessage> answer = requests.waitFor(message.id(), timeout);
        Map<String, String> paired = Map.of(PropertyNames.CORRELATION_ID, message.id());
        CompletableFuture<Boolean> unused = sends.send(partition, message, paired, "", done -> true)
                .whenComplete((done, failure) -> {
                    if (failure != null) {
                        requests.fail(message.id(), failure);
                    }
                });
        return answer;
    }

    @Override
    public CompletableFuture<Void> reply(StoredMessage request, byte[] body) {
        return Promised.of(() -> {
            requests.answer(request, body, clock().instant());
            return CompletableFuture.completedFuture(null);
        });
    }

    @Override
    public RequestState requestState(StoredMessage message) {
        return requests.state(message);
    }

    @Override
    public CompletableFuture<Void> replyFailure(StoredMessage request, String reason) {
        requests.fail(request.id(), new RequestFailedException(reason));
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public Optional<String> recallHandle(String topic, String id, Instant deliverAt) {
        return Optional.of(RecallHandles.of(new TimerKey(topic, id, Moments.ms(deliverAt))));
    }

    @Override
    public CompletableFuture<RecallResult> recall(String topic, String handle) {
        return Promised.of(() -> {
            Recalled result = new Recalled();
            recalls.recall(application, RecallHandles.parse(topic, handle), result);
            return result;
        });
    }

    @Override
    public CompletableFuture<GroupMember> join(MemberTerms terms, Runnable events) {
        return Promised.of(() -> joined(terms, events));
    }

    private CompletableFuture<GroupMember> joined(MemberTerms terms, Runnable events) {
        if (closed.get()) {
            throw new ClosedException("cannot join '" + terms.group() + "': the queue is closed");
        }
        if (terms.mode() == MemberTerms.Mode.PARTITIONED) {
            throw new UnsupportedException(
                    "group '" + terms.group() + "': partition assignment is not supported (expected: leased messages, so no allocate(); " + "use ordered() if messages depend on one another)");
        }
        String instance = options.instance().isEmpty() ? FIRST_INSTANCE : options.instance();
        EmbeddedMember member = new EmbeddedMember(
                instance + '-' + memberNumber.incrementAndGet(),
                terms,
                new EmbeddedMember.Parts(access, receiving, application, present, stored));
        List<CompletableFuture<?>> making = new ArrayList<>();
        making.add(topics.madeGroup(terms.group()));
        terms.topics().keySet().forEach(topic -> making.add(topics.made(topic)));
        return CompletableFuture.allOf(making.toArray(CompletableFuture<?>[]::new))
                .thenCompose(made -> LatestStart.passOver(this, terms, Duration.ZERO))
                .thenApply(begun -> {
                    present.joined(terms.group(), member, events);
                    return member;
                });
    }

    @Override
    public CompletableFuture<ReadAnswer> read(ReadRequest request) {
        return Promised.of(() -> reads.read(request));
    }

    @Override
    public CompletableFuture<OffsetRange> range(Partition partition) {
        return Promised.of(() -> {
            Offsets.Range range = receiving.offsets().range(application, partition.topic(), partition.id());
            return CompletableFuture.completedFuture(new OffsetRange(range.begin(), range.end()));
        });
    }

    @Override
    public CompletableFuture<Long> offsetAt(Partition partition, Instant at) {
        return Promised.of(() -> {
            Asked<Long> offset = new Asked<>();
            receiving.offsets().ofTime(application, partition.topic(), partition.id(), Moments.ms(at), offset);
            return offset;
        });
    }

    @Override
    public CompletableFuture<OptionalLong> committed(String group, Partition partition) {
        return Promised.of(() -> {
                    Asked<Long> offset = new Asked<>();
                    receiving.offsets().committed(application, group, partition.topic(), partition.id(), offset);
                    return offset;
                })
                .thenApply(offset -> offset == Offsets.NONE ? OptionalLong.empty() : OptionalLong.of(offset));
    }

    @Override
    public CompletableFuture<Void> commit(String group, Map<Partition, Long> offsets) {
        List<CompletableFuture<?>> all = new ArrayList<>();
        all.add(topics.madeGroup(group));
        offsets.forEach((partition, offset) -> all.add(Promised.of(() -> {
            Asked<CommittedOffset> noted = new Asked<>();
            receiving
                    .offsets()
                    .commit(application, new CommittedOffset(group, partition.topic(), partition.id(), offset), noted);
            return noted;
        })));
        return CompletableFuture.allOf(all.toArray(CompletableFuture<?>[]::new));
    }

    @Override
    public CompletableFuture<Lag> lag(String group, String topic) {
        return admin.lag(group, topic);
    }

    @Override
    public EngineAdmin admin() {
        return admin;
    }

    /** Waits for running work to finish. When called on an engine thread, it closes asynchronously instead. */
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

    /** Closes in reverse order, continuing after failures. */
    private void closeAll() {
        try (made;
                access;
                readers;
                admin;
                transactions;
                requests;
                schedules) {
            time.close();
        }
    }
}
