package io.ternmq.shard;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.fixtures.Seeds;
import io.ternmq.log.LogReader;
import io.ternmq.log.LogSettings;
import io.ternmq.log.ReadLimits;
import io.ternmq.log.ReadScratch;
import io.ternmq.log.TestBatches;
import io.ternmq.log.storage.FaultyDisk;
import io.ternmq.protocol.attribute.ShareGroupAttributes;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.RecordSink;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.receive.LeaseStatus;
import io.ternmq.protocol.receive.RetryPolicy;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.send.ProducerSequence;
import io.ternmq.protocol.send.ProducerTransaction;
import io.ternmq.shard.catalog.GroupConfig;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.command.AppendRule;
import io.ternmq.shard.command.EncodedMessage;
import io.ternmq.shard.command.StateCommand;
import io.ternmq.shard.command.StateCommands;
import io.ternmq.shard.dedup.ProducerBatchRule;
import io.ternmq.shard.participant.Participant;
import io.ternmq.shard.state.ProducerTransactions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class ProducerTransactionsTest {
    private static final String TOPIC = "payments";
    private static final long HOUR_MS = 3_600_000;

    private final FaultyDisk disk = new FaultyDisk(1);
    private final ShardFixture shard =
            new ShardFixture(disk::root, LogSettings.defaults().withSizes(1 << 20, 16_384, 4_096));
    private final Topic topic = shard.topic(TOPIC, 1);
    private final int queueNo = topic.queueNo(0);
    private int lastNumber;

    @AfterEach
    void close() {
        shard.close();
        assertThat(shard.events).noneMatch(event -> event.startsWith("failed"));
    }

    /** Each transaction has its own epoch, as with current clients. */
    private final class Transaction {
        final long producerId;
        final int number = ++lastNumber;
        int sequence;
        boolean isOpen = true;
        boolean isCommitted;

        Transaction(long producerId) {
            this.producerId = producerId;
            assertThat(begin()).isNull();
        }

        ErrorCode begin() {
            return shard.<Boolean>tell(outcome -> StateCommand.write(outcome, decision -> {
                        Participant.begin(decision, new ProducerTransaction("id", producerId, number, number, 0));
                        return true;
                    }))
                    .errorCode;
        }

        ShardFixture.Sent submit(EncodedMessage message) {
            var rule = new ProducerBatchRule(
                    shard.shard().producerSequences(),
                    AppendRule.NONE,
                    topic,
                    0,
                    new ProducerSequence(producerId, number, sequence),
                    message.count());
            rule.setTransactional(true);
            sequence += message.count();
            var sent = new ShardFixture.Sent(rule, queueNo, message);
            assertThat(shard.shard().submit(sent)).isTrue();
            return sent;
        }

        ShardFixture.Sent send(String... bodies) {
            var batch = TestBatches.whole(
                    TOPIC,
                    0,
                    false,
                    Arrays.stream(bodies)
                            .map(body -> new TestBatches.Item("key", body, ""))
                            .toList());
            var sent = submit(
                    bodies.length == 1
                            ? shard.message(TOPIC, 0, bodies[0], Map.of("KEYS", "key"))
                            : EncodedMessage.ofBatch(
                                    batch.buffer(), 0, batch.buffer().capacity(), batch.summary()));
            shard.work();
            return sent;
        }

        boolean end(boolean isCommit) {
            isOpen = false;
            isCommitted = isCommit;
            return shard.<Boolean>ask(
                    outcome -> StateCommand.write(outcome, d -> Participant.end(d, producerId, number, isCommit, 0)));
        }
    }

    private List<String> readUncommitted() {
        List<String> bodies = new ArrayList<>();
        RecordSink sink = (buffer, index, length, offset) -> bodies.add(
                new String(new MessageRecord().wrap(buffer, index, length).body(), UTF_8));
        try (var scratch = new ReadScratch()) {
            shard.log()
                    .reader()
                    .readUncommitted(
                            queueNo,
                            shard.log().queues().minOffset(queueNo),
                            new ReadLimits(1 << 20, 1 << 30, 1 << 20),
                            sink,
                            scratch);
        }
        return bodies;
    }

    private boolean isReadableAt(long position) {
        try (var scratch = new ReadScratch()) {
            return shard.log().reader().tryReadAt(queueNo, position, (buffer, index, length, offset) -> true, scratch)
                    == LogReader.ReadStatus.READ;
        }
    }

    /** An offset of the model. A marker has no body, and a plain message no transaction. */
    private record Slot(String body, long position, Transaction owner) {
        boolean isOpen() {
            return owner != null && owner.isOpen;
        }

        boolean isCommitted() {
            return body != null && (owner == null || owner.isCommitted);
        }
    }

    static IntStream seeds() {
        return IntStream.rangeClosed(1, 6);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void interleavedTransactionsMatchTheModelAcrossCrashes(int seed) {
        var random = new Random(seed);
        List<Slot> model = new ArrayList<>();
        Map<Integer, Transaction> open = new HashMap<>();
        for (int step = 0; step < 150; step++) {
            int producer = random.nextInt(3);
            Transaction transaction = open.computeIfAbsent(producer, id -> new Transaction(id));
            switch (random.nextInt(12)) {
                case 0 -> shard.restartRandomly(random, disk);
                case 1 ->
                    model.add(new Slot(
                            "plain", shard.send(TOPIC, "plain").message(0).position(), null));
                case 2, 3, 4 -> {
                    assertThat(open.remove(producer).end(random.nextBoolean())).isTrue();
                    if (transaction.sequence > 0) {
                        model.add(new Slot(null, 0, null));
                    }
                }
                default -> {
                    String[] bodies = IntStream.rangeClosed(0, random.nextInt(3))
                            .mapToObj(i -> "m" + (model.size() + i))
                            .toArray(String[]::new);
                    EncodedMessage stored = transaction.send(bodies).message(0);
                    assertThat(stored.queueOffset()).isEqualTo(model.size());
                    for (int i = 0; i < bodies.length; i++) {
                        model.add(new Slot(bodies[i], stored.position() + i, transaction));
                    }
                }
            }
            assertMatches(model);
        }
    }

    private static GroupConfig group(String name, boolean readsUncommitted) {
        var attributes =
                Map.of(ShareGroupAttributes.ISOLATION, readsUncommitted ? "read_uncommitted" : "read_committed");
        return new GroupConfig(name, true, true, false, 1, 1_000, true, attributes, RetryPolicy.CLASSIC);
    }

    /** A group that acknowledges or dead-letters some of its messages, and lets the others' leases expire. */
    private final class Worker {
        final Set<Long> received = new HashSet<>();
        final Set<Long> settled = new HashSet<>();
        final Consuming consuming;

        Worker(GroupConfig group, boolean isOrdered) {
            consuming = Consuming.of(shard, group, TOPIC);
            consuming.ordered = isOrdered;
        }

        void receive(int countMax, BooleanSupplier settles) {
            var leases = consuming.ask(countMax, Consuming.INVISIBLE_MS, 0).command;
            for (long offset : leases.leased().isEmpty()
                    ? new long[0]
                    : leases.leased().get(0).offsets()) {
                received.add(offset);
                if (settles.getAsBoolean()) {
                    var held = new Consuming.Held(TOPIC, 0, offset, 1, leases.popTimeMs(), "");
                    assertThat(offset % 5 == 0 ? consuming.bury(held) : consuming.acknowledge(held))
                            .isEqualTo(LeaseStatus.DONE);
                    settled.add(offset);
                }
            }
        }

        void drain() {
            for (int round = 0; round < 20; round++) {
                shard.advance(2 * Consuming.INVISIBLE_MS);
                receive(1_000, () -> true);
            }
        }
    }

    static LongStream leaseSeeds() {
        return Seeds.range(10);
    }

    @ParameterizedTest
    @MethodSource("leaseSeeds")
    void leasesFollowTheGroupsIsolationLevelAcrossChangesAndCrashes(long seed) {
        var random = new Random(seed);
        var committed = new Worker(group("committed", false), seed % 2 == 0);
        var uncommitted = new Worker(group("uncommitted", true), seed % 2 == 0);
        var changing = new Worker(group("changing", true), seed % 2 == 0);
        List<Worker> workers = List.of(committed, uncommitted, changing);
        Map<Long, Transaction> sent = new HashMap<>();
        Map<Integer, Transaction> open = new HashMap<>();
        for (int step = 0; step < 150; step++) {
            int producer = random.nextInt(2);
            Transaction transaction = open.computeIfAbsent(producer, id -> new Transaction(id));
            switch (random.nextInt(14)) {
                case 0 -> shard.restartRandomly(random, disk);
                case 1 ->
                    assertThat(open.remove(producer).end(random.nextBoolean())).isTrue();
                case 2, 3 -> Consuming.of(shard, group("changing", random.nextBoolean()), TOPIC);
                case 4, 5 -> shard.advance(Consuming.INVISIBLE_MS + 100);
                case 6, 7, 8 -> {
                    long offset = shard.log().queues().highWatermark(queueNo);
                    transaction.send("m" + offset, "m" + (offset + 1));
                    sent.putAll(Map.of(offset, transaction, offset + 1, transaction));
                }
                default -> workers.forEach(worker -> worker.receive(8, () -> random.nextInt(3) > 0));
            }
            assertThat(committed.received).allMatch(offset -> sent.get(offset).isCommitted);
        }
        uncommitted.drain();
        assertThat(uncommitted.settled).isEqualTo(sent.keySet());
        assertThat(shard.read(Names.deadLetterTopic("uncommitted")))
                .hasSameElementsAs(sent.keySet().stream()
                        .filter(offset -> offset % 5 == 0)
                        .map(offset -> "m" + offset)
                        .toList());

        open.values().forEach(transaction -> transaction.end(true));
        workers.forEach(Worker::drain);
        sent.values().removeIf(transaction -> !transaction.isCommitted);
        assertThat(committed.settled).isEqualTo(sent.keySet());
        assertThat(changing.settled).containsAll(sent.keySet());
        shard.advance(1_000);
        assertThat(workers)
                .map(worker -> worker.consuming.committed(0))
                .containsOnly(shard.log().queues().highWatermark(queueNo));
    }

    private void assertMatches(List<Slot> model) {
        List<Slot> stable = model.stream().takeWhile(slot -> !slot.isOpen()).toList();
        assertThat(shard.log().queues().maxOffset(queueNo)).isEqualTo(stable.size());
        assertThat(shard.log().queues().highWatermark(queueNo)).isEqualTo(model.size());
        assertThat(shard.read(TOPIC))
                .isEqualTo(stable.stream()
                        .filter(Slot::isCommitted)
                        .map(Slot::body)
                        .toList());
        assertThat(readUncommitted())
                .isEqualTo(
                        model.stream().map(Slot::body).filter(Objects::nonNull).toList());
        for (Slot slot : model.subList(Math.max(0, model.size() - 4), model.size())) {
            assertThat(isReadableAt(slot.position)).isEqualTo(slot.isCommitted());
        }
    }

    @Test
    void delayedRequestsDoNotAffectTheNextTransaction() {
        var first = new Transaction(1);
        first.send("a");
        first.end(true);
        assertThat(first.send("late").errorCode).isEqualTo(ErrorCode.NO_TRANSACTION);
        assertThat(first.begin()).isNull();
        first.sequence = 1;
        assertThat(first.send("orphan").stored).isTrue();

        var second = new Transaction(1);
        second.send("b");
        assertThat(first.send("late").errorCode).isEqualTo(ErrorCode.STALE_EPOCH);
        assertThat(first.begin()).isEqualTo(ErrorCode.STALE_EPOCH);
        assertThat(first.end(true)).isFalse();
        assertThat(shard.read(TOPIC)).containsExactly("a");

        second.end(true);
        assertThat(shard.read(TOPIC)).containsExactly("a", "b");
    }

    @Test
    void groupThatStartsAtTheEndGetsAnOpenTransactionWhole() {
        shard.send(TOPIC, "plain");
        new Transaction(1).send("a", "b");

        shard.<Boolean>ask(outcome -> StateCommands.startAtEnd("group", topic, outcome));

        long offset = shard.<Long>ask(
                outcome -> StateCommands.readProgress(progress -> progress.get("group", TOPIC, 0), outcome));
        assertThat(offset).isEqualTo(1);
    }

    @Test
    void longPollWakesOnlyWhenTheTransactionEnds() {
        var before = shard.await(TOPIC, 0, HOUR_MS);
        var transaction = new Transaction(1);
        transaction.send("a");
        var during = shard.await(TOPIC, 0, HOUR_MS);
        shard.send(TOPIC, "b");
        assertThat(List.of(before.wakeUps, during.wakeUps)).containsOnly(0);

        transaction.end(false);
        assertThat(List.of(before.wakeUps, during.wakeUps)).containsOnly(1);
        assertThat(shard.read(TOPIC)).containsExactly("b");
    }

    @Test
    void compactionIgnoresOpenValuesAndRemovesAbortedOnes() {
        shard.ask(ShardFixture.put(TOPIC, 1, Map.of("cleanup.policy", "compact", "min.cleanable.dirty.ratio", "0.01")));
        var committed = new Transaction(1);
        committed.send("old", "committed");
        committed.end(true);
        var aborted = new Transaction(1);
        aborted.send("aborted");
        aborted.end(false);
        var open = new Transaction(1);
        open.send("open");
        shard.run(HOUR_MS);
        assertThat(shard.read(TOPIC)).containsExactly("committed");

        open.end(true);
        shard.run(HOUR_MS);
        assertThat(readUncommitted()).containsExactly("open");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void retentionMovesAnOpenTransaction(boolean isKeptForever) {
        shard.ask(ShardFixture.put(TOPIC, 1, isKeptForever ? Map.of("retention.time", "forever") : Map.of()));
        shard.topic("filler", 1);
        var committed = new Transaction(1);
        var aborted = new Transaction(2);
        committed.send("a", "b");
        aborted.send("x", "y");
        shard.send(TOPIC, "c");
        for (int i = 0; i < 1_500; i++) {
            shard.send("filler", "f".repeat(3_000));
            shard.advance(1);
        }
        shard.run(400 * HOUR_MS);
        assertThat(readUncommitted()).containsExactly("a", "b", "x", "y", "c");
        assertThat(shard.log().startPosition()).isGreaterThan(3 << 20);
        assertThat(shard.read(TOPIC)).isEmpty();

        committed.end(true);
        aborted.end(false);
        assertThat(shard.read(TOPIC)).containsExactly("a", "b", "c");
        for (int i = 0; i < 100; i++) {
            shard.send("filler", "f".repeat(30_000));
            shard.advance(1);
        }
        shard.run(400 * HOUR_MS);
        shard.restart();
        assertThat(shard.log().startPosition()).isPositive();
        assertThat(readUncommitted()).isEqualTo(isKeptForever ? List.of("a", "b", "x", "y", "c") : List.of());
        assertThat(shard.read(TOPIC)).doesNotContain("x", "y");
        assertThat(abortedRangeCount()).isEqualTo(isKeptForever ? 1 : 0);
    }

    @Test
    void abortedMessagesAndMarkersAtTheEndExpire() {
        shard.ask(ShardFixture.put(TOPIC, 1, Map.of("retention.time", "2h")));
        var aborted = new Transaction(1);
        aborted.send("x", "y");
        aborted.end(false);
        shard.run(HOUR_MS);
        assertThat(readUncommitted()).containsExactly("x", "y");

        shard.run(2 * HOUR_MS);
        assertThat(readUncommitted()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLastMarkerExpiresAfterItsMessages(boolean commits) {
        Topic topic = shard.ask(ShardFixture.put(TOPIC, 1, Map.of("retention.time", "2h")));
        var transaction = new Transaction(1);
        transaction.send("x", "y");
        shard.run(HOUR_MS);
        transaction.end(commits);

        shard.run(HOUR_MS + HOUR_MS / 2);
        assertThat(shard.log().queues().minOffset(topic.queueNo(0))).isEqualTo(2);

        shard.run(HOUR_MS);
        assertThat(shard.log().queues().minOffset(topic.queueNo(0))).isEqualTo(3);
    }

    @Test
    void abortedRangesBeyondTheLimitStayHidden() {
        int count = ProducerTransactions.ABORTED_RANGES_MAX + 100;
        var aborted = new Transaction(1);
        for (int i = 1; i <= count; i++) {
            aborted.submit(shard.message(TOPIC, 0, "aborted", Map.of()));
            shard.send(TOPIC, 0, "plain", Map.of());
            if (i % 200 == 0) {
                shard.work();
            }
        }
        aborted.end(false);
        shard.run(60_000);
        assertThat(abortedRangeCount()).isBetween(1, ProducerTransactions.ABORTED_RANGES_MAX);

        disk.crash();
        shard.reopenAfterCrash();
        assertThat(shard.read(TOPIC)).hasSize(count).doesNotContain("aborted");
    }

    private int abortedRangeCount() {
        return shard.<Integer>ask(outcome ->
                StateCommand.read(outcome, d -> d.state().producerTransactions().abortedRangeCount()));
    }
}
