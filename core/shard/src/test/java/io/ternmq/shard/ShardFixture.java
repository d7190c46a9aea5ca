package io.ternmq.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.admin.common.DiscardReason;
import io.ternmq.admin.problem.LimitRules;
import io.ternmq.log.CommitLog;
import io.ternmq.log.LogSettings;
import io.ternmq.log.ReadLimits;
import io.ternmq.log.ReadResult;
import io.ternmq.log.ReadScratch;
import io.ternmq.log.TagFilter;
import io.ternmq.log.TestBatches;
import io.ternmq.log.TurnedClock;
import io.ternmq.log.checkpoint.KeptIndexes;
import io.ternmq.log.fault.LogFailedException;
import io.ternmq.log.recovery.RecoveryReport;
import io.ternmq.log.storage.FaultyDisk;
import io.ternmq.log.storage.LogDirectory;
import io.ternmq.protocol.attribute.TopicRetention;
import io.ternmq.protocol.limit.MemoryBudget;
import io.ternmq.protocol.message.HostAddress;
import io.ternmq.protocol.message.KeyHash;
import io.ternmq.protocol.message.MessageFields;
import io.ternmq.protocol.message.MessageProperties;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.MessageRecordEncoder;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.message.TagHash;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.upgrade.FeatureLevel;
import io.ternmq.shard.ShardSettings.Flush;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.catalog.TopicConfig;
import io.ternmq.shard.command.AppendCommand;
import io.ternmq.shard.command.AppendRule;
import io.ternmq.shard.command.AwaitMessages;
import io.ternmq.shard.command.Command;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.command.EncodedMessage;
import io.ternmq.shard.command.Outcome;
import io.ternmq.shard.command.PollOutcome;
import io.ternmq.shard.command.StateCommand;
import io.ternmq.shard.command.StateCommands;
import io.ternmq.shard.command.TopicDeletion;
import io.ternmq.shard.dedup.RecentSends;
import io.ternmq.shard.record.HalfMessage;
import io.ternmq.shard.record.TopicPut;
import io.ternmq.shard.retention.Purge;
import io.ternmq.shard.state.ErasureState;
import io.ternmq.shard.timer.MovedTimers;
import io.ternmq.shard.timer.NextTimers;
import io.ternmq.shard.timer.PlaceTimer;
import io.ternmq.shard.timer.RecallTimer;
import io.ternmq.shard.timer.ReplaceTimer;
import io.ternmq.shard.timer.TimerKey;
import io.ternmq.shard.timer.TimerRule;
import io.ternmq.shard.transaction.CommitGuard;
import io.ternmq.shard.transaction.HalfRule;
import io.ternmq.shard.transaction.TransactionEnd;
import io.ternmq.shard.transaction.TransactionEnd.Verdict;
import io.ternmq.shard.transaction.TransactionSettings;
import io.ternmq.shard.upgrade.Upgrade;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Random;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** A shard with a manual clock, which runs on the test's thread one round at a time. */
final class ShardFixture implements AutoCloseable {
    static final HostAddress HOST = HostAddress.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), 10911));

    final TurnedClock clock = new TurnedClock(1_700_000_000_000L);
    final List<String> events = new ArrayList<>();
    /** The listener throws when a delayed message of this topic is dropped. */
    String failingTopic = "";

    private final Folder directory;
    private final LogSettings settings;
    TopicRetention auditRetention = TopicRetention.NONE;
    private final FeatureLevel initialLevel;
    private final ReadScratch scratch = new ReadScratch();
    private final MessageRecordEncoder encoder = new MessageRecordEncoder();
    final List<HalfMessage> questions = new ArrayList<>();
    private Flush flush = Flush.SYNC;
    private TransactionSettings transactions = TransactionSettings.DEFAULT;
    private int openMessagesMax = 100_000;
    private long budgetBytes;
    private @Nullable RecentSends recentSends;
    private Shard shard;
    private CommitLog commitLog;

    /** The end of the log when the background work had last caught up. */
    private long restedPosition;

    private boolean hasCheckpointFailed;

    /** Whether the last start has rebuilt the indexes, and no checkpoint describes them yet. */
    private boolean isRebuilt;

    /** @param directory reopens the same directory for each start */
    ShardFixture(Folder directory) {
        this(directory, LogSettings.defaults());
    }

    /** @param logSettings the log's sizes and limits; the log gets no background thread */
    ShardFixture(Folder directory, LogSettings logSettings) {
        this(directory, logSettings, FeatureLevel.NEWEST);
    }

    ShardFixture(Folder directory, LogSettings logSettings, FeatureLevel initialLevel) {
        this.initialLevel = initialLevel;
        this.directory = directory;
        this.settings = logSettings.withoutBackgroundThread(77);
        shard = open();
    }

    Shard shard() {
        return shard;
    }

    /** Returns the details of the problems that the shard's limits report. */
    List<String> limitProblems() {
        return LimitRules.check(List.of(shard.memory().limits())).stream()
                .map(problem -> problem.subject() + ": " + problem.detail())
                .toList();
    }

    Map<DiscardReason, Long> discards() {
        return shard.discards().snapshot();
    }

    CommitLog log() {
        return commitLog;
    }

    /** Returns the command that creates or replaces a topic with these attributes. */
    static Function<Outcome<Topic>, Command> put(String name, int queues, Map<String, String> attributes) {
        int permission = TopicConfig.of(name, queues).permission();
        return outcome ->
                StateCommands.putTopic(new TopicConfig(name, queues, queues, permission, false, attributes), outcome);
    }

    Answer<Long> purge(String topic) {
        return tell(outcome -> Purge.within(topic, _ -> Long.MAX_VALUE, shard.queues(), outcome));
    }

    void delete(String topic) {
        this.<OptionalLong>ask(
                outcome -> StateCommand.write(outcome, decision -> TopicDeletion.decide(decision, topic)));
    }

    /** Returns whether a pass of the erasure is running. */
    boolean isErasing() {
        return erasure().end() > 0;
    }

    ErasureState erasure() {
        return this.<ErasureState>ask(
                outcome -> StateCommand.read(outcome, decision -> ErasureState.of(decision.state())));
    }

    /** Writes a log as version 0.1 left it: without a level, and with a topic's record in that version's form. */
    static void writeOldestLog(Folder directory, LogSettings settings, TopicConfig topic) throws IOException {
        var shard = ShardSettings.of(settings.withoutBackgroundThread(77), Flush.SYNC);
        try (ShardLog log = ShardLog.open(shard, directory.open(), () -> 0, ShardListener.NO_OP)) {
            OfflineSettings.append(
                    log.log(),
                    new TopicPut(topic, IntStream.range(0, topic.queueCount()).toArray()));
        }
    }

    /** Leaves this much for sends. A low disk first makes the log preallocate its indexes. */
    void leaveHeadroom(FaultyDisk disk, long bytes) {
        disk.capacity(disk.usedBytes() + commitLog.reservedBytes() + (12 << 20));
        topic("preallocating", 1);
        run(1_000);
        delete("preallocating");
        disk.capacity(disk.usedBytes() + commitLog.reservedBytes() + bytes);
    }

    void finalizeUpgrade() {
        this.<Boolean>ask(
                outcome -> StateCommand.write(outcome, decision -> Upgrade.raise(decision, FeatureLevel.NEWEST)));
    }

    /** Lets time pass, waking the shard whenever a task is due, with its background work in between. */
    void run(long millis) {
        for (long end = clock.time() + millis; clock.time() < end; ) {
            long position = commitLog.endPosition();
            for (int quiet = 0; quiet < 4; quiet++) {
                advance(10);
                for (int i = 0; i == 0 || (i < 500 && commitLog.isCheckpointing()); i++) {
                    maintain();
                    work();
                }
                quiet = commitLog.endPosition() == position ? quiet : -1;
                position = commitLog.endPosition();
                assertThat(clock.time()).as("the time by which the log rests").isLessThan(end + 600_000);
            }
            if (!hasCheckpointFailed && shard.stats().stoppedReason() == null && commitLog.readOnlyReason() == null) {
                restedPosition = position;
            }
            advance(Math.max(0, Math.min(end - clock.time(), Math.max(10_000, millis / 20))));
        }
    }

    ShardFixture flushing(Flush newFlush) {
        flush = newFlush;
        restart();
        return this;
    }

    ShardFixture with(TransactionSettings newTransactions) {
        transactions = newTransactions;
        restart();
        return this;
    }

    /** Restarts the shard with this limit on in-flight messages. */
    void reopenAfterCrash(int newOpenMessagesMax) {
        openMessagesMax = newOpenMessagesMax;
        reopenAfterCrash();
    }

    ShardFixture withOpenMessagesMax(int countMax) {
        openMessagesMax = countMax;
        restart();
        return this;
    }

    /** Enables send deduplication as on a cluster node. Each restart then acts like a leader change. */
    ShardFixture inCluster() {
        recentSends = RecentSends.forHeap(1 << 20);
        restart();
        return this;
    }

    private Shard open() {
        ShardSettings shardSettings = ShardSettings.of(settings, flush)
                .withTransactions(transactions)
                .withOpenMessagesMax(openMessagesMax)
                .withMemory(budgetBytes == 0 ? MemoryBudget.ofHeap() : new MemoryBudget(budgetBytes))
                .withInitialLevel(initialLevel);
        try {
            Events listener = new Events();
            ShardLog log = ShardLog.open(shardSettings, directory.open(), clock, listener, recentSends);
            commitLog = log.log();
            isRebuilt = commitLog.recoveryReport().indexRebuilt();
            restedPosition = 0;
            Shard opened = Shard.lead(shardSettings, log, clock, clock, listener);
            opened.setAuditRetention(auditRetention);
            opened.transactions().setCheckHook(questions::add);
            return opened;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Restarts the shard with a memory budget of this size. */
    ShardFixture withBudget(long bytes) {
        budgetBytes = bytes;
        restart();
        return this;
    }

    void restart() {
        shard.close();
        shard = open();
    }

    /** Reopens the shard after a simulated crash or kill. */
    void reopenAfterCrash() {
        try {
            shard.close();
        } catch (UncheckedIOException | LogFailedException e) {
            events.add("died: " + e.getMessage());
        }
        shard = open();
    }

    /**
     * Like {@link #reopenAfterCrash}, and checks how much of the log that reads: at most the checkpoint size, and what
     * was written since the background work last had time to catch up.
     */
    void recoverWithinBound() {
        long checkpointedMin = restedPosition - settings.checkpoint().bytes();
        boolean isIndexLost;
        try {
            isIndexLost = isRebuilt
                    || directory.open().child(KeptIndexes.DIRECTORY).list().isEmpty();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        reopenAfterCrash();
        RecoveryReport report = commitLog.recoveryReport();
        assertThat(report.indexRebuilt() && !isIndexLost)
                .as("has indexed the whole log again: %s", report)
                .isFalse();
        assertThat(report.checkpointPosition()).as("where the replay began").isGreaterThanOrEqualTo(checkpointedMin);
    }

    /** Stops the shard cleanly. */
    void stop() {
        shard.close();
    }

    /** Stops the shard cleanly, unless a disk fault is pending. */
    void stop(FaultyDisk disk) {
        if (disk.hasPendingFailure()) {
            disk.kill();
        } else {
            stop();
        }
    }

    /** Restarts the shard after a power loss, a kill or a clean stop. */
    void restartRandomly(Random random, FaultyDisk disk) {
        switch (random.nextInt(3)) {
            case 0 -> disk.crash();
            case 1 -> disk.kill();
            default -> stop(disk);
        }
        recoverWithinBound();
        work();
    }

    /** Stops the shard, cleanly if the disk allows it. */
    void stopQuietly() {
        try {
            shard.close();
        } catch (UncheckedIOException | LogFailedException e) {
            events.add("stopped: " + e.getMessage());
        }
    }

    /** Returns whether everything is written and fsynced, after {@link #maintain}. */
    boolean isForced() {
        Answer<Long> answer = tell(outcome -> StateCommands.locateHalfMessage(0, outcome));
        return answer.errorCode == null;
    }

    /** Runs all of the log's background work. */
    void maintain() {
        for (int rounds = 0; shard.maintain(); rounds++) {
            assertThat(rounds).as("rounds of background work").isLessThan(10_000);
        }
    }

    /** Runs rounds until the shard is idle. */
    void work() {
        for (int rounds = 0; shard.doWork() > 0; rounds++) {
            assertThat(rounds).as("rounds until the shard rests").isLessThan(10_000);
        }
    }

    void advance(long millis) {
        clock.advance(millis);
        work();
    }

    Topic topic(String name, int queues) {
        return ask(outcome -> StateCommands.putTopic(TopicConfig.of(name, queues), outcome));
    }

    /** Creates or updates a topic with a cleanup policy. */
    Topic topic(String name, int queues, String cleanupPolicy) {
        Map<String, String> attributes = Map.of("cleanup.policy", cleanupPolicy);
        int permission = TopicConfig.of(name, queues).permission();
        return ask(outcome ->
                StateCommands.putTopic(new TopicConfig(name, queues, queues, permission, false, attributes), outcome));
    }

    /** Returns the command's result, and fails if it is rejected. */
    <T> T ask(Function<Outcome<T>, Command> command) {
        Answer<T> answer = tell(command);
        assertThat(answer.errorCode).as(answer.detail).isNull();
        return Objects.requireNonNull(answer.result);
    }

    <T> Answer<T> tell(Function<Outcome<T>, Command> command) {
        Answer<T> answer = new Answer<>();
        assertThat(shard.submit(command.apply(answer))).isTrue();
        work();
        return answer;
    }

    Sent send(String topic, int queueId, String body, Map<String, String> properties) {
        Topic known = Objects.requireNonNull(shard.catalog().topic(topic), topic);
        Sent sent = new Sent(known.queueNo(queueId), message(topic, queueId, body, properties));
        assertThat(shard.submit(sent)).isTrue();
        return sent;
    }

    /** Sends as a client does, whom a blocked topic rejects. */
    Sent sendAsClient(String topic, String body) {
        Topic known = Objects.requireNonNull(shard.catalog().topic(topic), topic);
        Sent sent = new Sent(known.queueNo(0), message(topic, 0, body, Map.of())) {
            @Override
            protected boolean isAdmitted(Decision decision) {
                decision.forbidMessagesIfBlocked(topic);
                return true;
            }
        };
        assertThat(shard.submit(sent)).isTrue();
        work();
        return sent;
    }

    Sent sendBatch(String topic, int queueId, boolean isCompressed, List<TestBatches.Item> items) {
        var batch = TestBatches.whole(topic, queueId, isCompressed, items);
        Sent sent = new Sent(
                Objects.requireNonNull(shard.catalog().topic(topic), topic).queueNo(queueId),
                EncodedMessage.ofBatch(batch.buffer(), 0, batch.buffer().capacity(), batch.summary()));
        assertThat(shard.submit(sent)).isTrue();
        work();
        return sent;
    }

    /** Sends a half message of the producer group 'producers'. */
    Sent prepare(String topic, int queueId, String body, Map<String, String> properties) {
        Map<String, String> noted = new LinkedHashMap<>(properties);
        noted.put(PropertyNames.TRANSACTION_PREPARED, "true");
        HalfRule.prepare(noted, topic, queueId, "producers");
        Topic half = Objects.requireNonNull(shard.catalog().topic(Names.HALF_TOPIC));
        Sent sent = new Sent(
                shard.transactions().prepare(noted), half.queueNo(0), message(Names.HALF_TOPIC, 0, body, noted));
        assertThat(shard.submit(sent)).isTrue();
        work();
        return sent;
    }

    Sent prepare(String topic, String body) {
        return prepare(topic, 0, body, Map.of());
    }

    Answer<TransactionEnd> end(Sent half, Verdict verdict) {
        return endAs(null, half, verdict);
    }

    /** Ends a transaction as a caller with rights on some topics only. */
    Answer<TransactionEnd> endAs(@Nullable Predicate<String> mayDecide, Sent half, Verdict verdict) {
        EncodedMessage message = half.message(0);
        TransactionEnd end = new TransactionEnd(message.position(), message.queueOffset(), "producers", verdict);
        return tell(outcome -> shard.transactions().end(end, mayDecide, CommitGuard.NONE, outcome));
    }

    /** Sends a timed message whose unique key is its body. */
    Sent sendTimed(String topic, int queueId, String body, long dueMs) {
        return sendTimed(topic, queueId, body, dueMs, Map.of());
    }

    Sent sendTimed(String topic, int queueId, String body, long dueMs, Map<String, String> more) {
        Topic known = Objects.requireNonNull(shard.catalog().topic(topic), topic);
        Map<String, String> properties = new HashMap<>(more);
        properties.put(PropertyNames.UNIQUE_KEY, body);
        TimerRule.addDestination(properties, topic, queueId, dueMs);
        Sent sent = new Sent(
                new PlaceTimer(new TimerKey(topic, body, dueMs)),
                known.queueNo(queueId),
                message(Names.TIMER_TOPIC, 0, body, properties));
        assertThat(shard.submit(sent)).isTrue();
        return sent;
    }

    Sent reschedule(MovedTimers moves, TimerKey timer, long dueMs) {
        Map<String, String> properties = new HashMap<>(Map.of(PropertyNames.UNIQUE_KEY, timer.uniqueKey()));
        TimerRule.addDestination(properties, timer.topic(), 0, dueMs);
        Sent sent = new Sent(
                new ReplaceTimer(shard.reader(), shard.queues(), moves, timer),
                Objects.requireNonNull(shard.catalog().topic(Names.TIMER_TOPIC)).queueNo(0),
                message(Names.TIMER_TOPIC, 0, timer.uniqueKey(), properties));
        assertThat(shard.submit(sent)).isTrue();
        work();
        return sent;
    }

    Sent sendDelayed(String topic, String body, int level) {
        Map<String, String> properties = Map.of(PropertyNames.REAL_TOPIC, topic, PropertyNames.REAL_QUEUE_ID, "0");
        Sent sent = send(Names.SCHEDULE_TOPIC, level - 1, body, properties);
        work();
        return sent;
    }

    /** Returns a message for queue 0 whose key enters the key index. */
    EncodedMessage indexedMessage(String topic, String body, String key) {
        EncodedMessage plain = message(topic, 0, body, Map.of(PropertyNames.KEYS, key));
        return new EncodedMessage(
                plain.buffer(), plain.index(), plain.length(), 0, new long[] {KeyHash.of(topic, key)});
    }

    /** Returns how many timers were cancelled. */
    int recall(String topic, String body, long dueMs) {
        return this.<Integer>ask(outcome -> recallCommand(topic, body, dueMs, outcome));
    }

    Command recallCommand(String topic, String body, long dueMs, Outcome<Integer> outcome) {
        return new RecallTimer(shard.reader(), shard.queues(), new TimerKey(topic, body, dueMs), outcome);
    }

    /** Returns the bodies of the next timers, in order. */
    List<String> nextTimers(String topic, int countMax) {
        NextTimers.Found found = this.<NextTimers.Found>ask(outcome ->
                new NextTimers(shard.reader(), shard.queues(), new NextTimers.Wanted(topic, "", countMax), outcome));
        return found.timers().stream()
                .map(timer -> timer.key().uniqueKey()) // the unique key is the body
                .toList();
    }

    /** Returns the number of pending timers by topic. */
    Map<String, Long> pendingTimers() {
        return ask(StateCommands::countTimers);
    }

    Sent send(String topic, String body) {
        Sent sent = send(topic, 0, body, Map.of());
        work();
        return sent;
    }

    /** Returns a message without properties and with a born time of 0. */
    static EncodedMessage encode(String topic, int queueId, String body) {
        return encode(new MessageRecordEncoder(), topic, queueId, body, Map.of());
    }

    /** Returns a message with this many keys. */
    static EncodedMessage withKeys(String topic, int keyCount) {
        EncodedMessage plain = encode(topic, 0, "keys");
        return new EncodedMessage(plain.buffer(), plain.index(), plain.length(), 0, new long[keyCount]);
    }

    EncodedMessage message(String topic, int queueId, String body, Map<String, String> properties) {
        return encode(encoder, topic, queueId, body, properties);
    }

    private static EncodedMessage encode(
            MessageRecordEncoder encoder, String topic, int queueId, String body, Map<String, String> properties) {
        byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
        MessageFields fields = new MessageFields()
                .clear()
                .topic(topic.getBytes(StandardCharsets.UTF_8))
                .queueId(queueId)
                .bornHost(HOST)
                .storeHost(HOST)
                .body(new UnsafeBuffer(bytes), 0, bytes.length)
                .properties(MessageProperties.format(properties));
        UnsafeBuffer buffer = new UnsafeBuffer(new byte[encoder.encodedLength(fields)]);
        encoder.encode(fields, buffer, 0);
        return new EncodedMessage(buffer, 0, buffer.capacity(), TagHash.of(properties.get(PropertyNames.TAGS)));
    }

    List<String> read(String topic, int queueId) {
        return read(topic, queueId, record -> new String(record.body(), StandardCharsets.UTF_8));
    }

    <T> List<T> read(String topic, int queueId, Function<MessageRecord, T> part) {
        return readFrom(topic, queueId, 0, part);
    }

    /** Returns the body of the message at the offset. */
    String readOne(String topic, int queueId, long offset) {
        String[] body = {""};
        MessageRecord record = new MessageRecord();
        int queueNo =
                Objects.requireNonNull(shard.catalog().topic(topic), topic).queueNo(queueId);
        ReadResult _ = shard.reader()
                .read(
                        queueNo,
                        offset,
                        new ReadLimits(1, 1 << 20, 1),
                        TagFilter.ALL,
                        (buffer, index, length, at) -> {
                            assertThat(at).isEqualTo(offset);
                            body[0] = new String(
                                    record.wrap(buffer, index, length).body(), StandardCharsets.UTF_8);
                            return true;
                        },
                        scratch);
        return body[0];
    }

    /** Returns the bodies of all retained messages from an offset on. */
    List<String> readFrom(String topic, int queueId, long fromOffset) {
        return readFrom(topic, queueId, fromOffset, record -> new String(record.body(), StandardCharsets.UTF_8));
    }

    private <T> List<T> readFrom(String topic, int queueId, long fromOffset, Function<MessageRecord, T> part) {
        List<T> parts = new ArrayList<>();
        MessageRecord record = new MessageRecord();
        int queueNo =
                Objects.requireNonNull(shard.catalog().topic(topic), topic).queueNo(queueId);
        ReadLimits limits = new ReadLimits(1000, 1 << 20, 1000);
        ReadResult result =
                new ReadResult(Math.max(fromOffset, shard.queues().minOffset(queueNo)), 0, 0, 0, ReadResult.End.LIMIT);
        while (result.end() == ReadResult.End.LIMIT) {
            result = shard.reader()
                    .read(
                            queueNo,
                            result.nextOffset(),
                            limits,
                            TagFilter.ALL,
                            (buffer, index, length, offset) -> {
                                record.wrap(buffer, index, length);
                                assertThat(record.queueOffset()).isEqualTo(offset);
                                assertThat(record.topic()).isEqualTo(topic);
                                parts.add(part.apply(record));
                                return true;
                            },
                            scratch);
        }
        return parts;
    }

    List<String> read(String topic) {
        return read(topic, 0);
    }

    Waiting await(String topic, long offset, long forMs) {
        int queueNo =
                Objects.requireNonNull(shard.catalog().topic(topic), topic).queueNo(0);
        Waiting waiting = new Waiting();
        assertThat(shard.submit(new AwaitMessages(queueNo, offset, null, clock.time() + forMs, waiting)))
                .isTrue();
        work();
        return waiting;
    }

    @Override
    public void close() {
        shard.close();
        scratch.close();
    }

    /** Opens the shard's directory. */
    @FunctionalInterface
    interface Folder {
        LogDirectory open() throws IOException;
    }

    private final class Events implements ShardListener {
        @Override
        public void onCheckpointCompleted(long position, long bytes) {
            hasCheckpointFailed = false;
            isRebuilt = false;
        }

        @Override
        public void onCheckpointFailed(Throwable cause) {
            hasCheckpointFailed = true;
        }

        @Override
        public void delayedMessageDropped(String topic, int queueId) {
            if (topic.equals(failingTopic)) {
                throw new IllegalStateException("dropping a message of " + topic);
            }
            events.add("dropped " + topic + "/" + queueId);
        }

        @Override
        public void delayedMessageUndelivered(String topic, boolean isKept) {
            events.add("undelivered " + topic + (isKept ? ", kept" : ", passed over"));
        }

        @Override
        public void halfMessageLost(long position, String producerGroup) {
            events.add("lost half message of " + producerGroup);
        }

        @Override
        public void commandFailed(Throwable cause) {
            events.add("failed: " + cause);
        }

        @Override
        public void timeAhead(long aheadMs) {
            events.add("time is ahead by " + aheadMs);
        }

        @Override
        public void clockJumped(long unseenMs) {
            events.add("unseen time: " + unseenMs);
        }

        @Override
        public void retentionBlocked(long position) {
            events.add("retention blocked");
        }

        @Override
        public void shardStopped(Throwable cause) {
            events.add("stopped: " + cause.getMessage());
        }
    }

    static final class Answer<T> implements Outcome<T> {
        @Nullable
        T result;

        @Nullable
        ErrorCode errorCode;

        String detail = "";

        @Override
        public void onCommitted(T committed) {
            result = committed;
        }

        @Override
        public void onRejected(ErrorCode why, String what) {
            errorCode = why;
            detail = what;
        }
    }

    static class Sent extends AppendCommand {
        boolean stored;

        @Nullable
        ErrorCode errorCode;

        String detail = "";

        Sent(int queueNo, EncodedMessage... messages) {
            super(queueNo, messages);
        }

        Sent(AppendRule rule, int queueNo, EncodedMessage... messages) {
            super(rule, queueNo, messages);
        }

        @Override
        protected void onCommitted() {
            stored = true;
        }

        @Override
        protected void onRejected(ErrorCode reason, String why) {
            errorCode = reason;
            detail = why;
        }
    }

    static final class Waiting implements PollOutcome<Boolean> {
        int wakeUps;

        @Override
        public void onCommitted(Boolean isDone) {
            wakeUps++;
        }

        @Override
        public void onRejected(ErrorCode reason, String detail) {}
    }
}
