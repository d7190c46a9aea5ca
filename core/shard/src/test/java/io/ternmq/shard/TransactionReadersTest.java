package io.ternmq.shard;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.log.LogSettings;
import io.ternmq.log.ReadScratch;
import io.ternmq.log.TestBatches;
import io.ternmq.log.index.Holes;
import io.ternmq.log.index.IndexEntries;
import io.ternmq.log.index.QueueIndex;
import io.ternmq.log.storage.FaultyDisk;
import io.ternmq.protocol.send.ProducerSequence;
import io.ternmq.protocol.send.ProducerTransaction;
import io.ternmq.shard.catalog.GroupConfig;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.command.AppendRule;
import io.ternmq.shard.command.EncodedMessage;
import io.ternmq.shard.command.StateCommand;
import io.ternmq.shard.dedup.ProducerBatchRule;
import io.ternmq.shard.delivery.ReadableQueues;
import io.ternmq.shard.participant.Participant;
import io.ternmq.shard.tail.LogTail;
import io.ternmq.shard.tail.TailCursor;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tails and leases in queues with open and aborted transactions. */
class TransactionReadersTest {
    private static final String TOPIC = "events";

    private static final LogSettings SETTINGS = LogSettings.defaults().withSizes(1 << 20, 262_144, 65_536);

    private FaultyDisk disk = new FaultyDisk(1);
    private ShardFixture shard = new ShardFixture(disk::root, SETTINGS);
    private final ReadScratch scratch = new ReadScratch();
    private final LogTail tail = TopicRetentionTest.newTail();
    private final List<String> tailed = new ArrayList<>();
    private TailCursor cursor = TailCursor.at(0);
    private Topic topic = shard.topic(TOPIC, 3);
    private long lastProducerId;

    @AfterEach
    void close() {
        shard.close();
        scratch.close();
        assertThat(shard.events).noneMatch(event -> event.startsWith("failed"));
    }

    private final class Transaction {
        final long producerId = ++lastProducerId;
        final Map<Integer, Integer> sequences = new HashMap<>();
        final List<String> bodies = new ArrayList<>();

        Transaction() {
            shard.<Boolean>ask(outcome -> StateCommand.write(outcome, decision -> {
                Participant.begin(decision, new ProducerTransaction("id", producerId, 0, 1, 0));
                return true;
            }));
        }

        Transaction send(int queueId, String body, int count) {
            int sequence = sequences.merge(queueId, count, Integer::sum) - count;
            var rule = new ProducerBatchRule(
                    shard.shard().producerSequences(),
                    AppendRule.NONE,
                    topic,
                    queueId,
                    new ProducerSequence(producerId, 0, sequence),
                    count);
            rule.setTransactional(true);
            var sent = new ShardFixture.Sent(rule, topic.queueNo(queueId), encode(queueId, body, count));
            assertThat(shard.shard().submit(sent)).isTrue();
            shard.work();
            assertThat(sent.errorCode).isNull();
            bodies.add(body);
            return this;
        }

        void end(boolean isCommit) {
            shard.<Boolean>ask(
                    outcome -> StateCommand.write(outcome, d -> Participant.end(d, producerId, 1, isCommit, 0)));
        }
    }

    private EncodedMessage encode(int queueId, String body, int count) {
        if (count == 1) {
            return shard.message(TOPIC, queueId, body, Map.of());
        }
        var batch = TestBatches.whole(
                TOPIC, queueId, false, Collections.nCopies(count, new TestBatches.Item("key", body, "")));
        return EncodedMessage.ofBatch(batch.buffer(), 0, batch.buffer().capacity(), batch.summary());
    }

    private void send(int queueId, String body) {
        shard.send(TOPIC, queueId, body, Map.of());
        shard.work();
    }

    /** Processes only the messages before the cut, as with little memory or before a crash. */
    private void tailOnce(long cut) {
        TailCursor next = shard.shard()
                .readTail(
                        tail,
                        cursor,
                        record -> {
                            if (record.position() < cut) {
                                tailed.add(new String(record.body(), UTF_8));
                            }
                        },
                        scratch);
        cursor = cursor.towards(next, cut);
    }

    private List<String> tailAll() {
        for (TailCursor before = null; !cursor.equals(before); ) {
            before = cursor;
            tailOnce(Long.MAX_VALUE);
        }
        return tailed;
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4})
    void aTailGetsEachCommittedMessageOnceAndInOrder(int seed) {
        var random = new Random(seed);
        List<Transaction> open = new ArrayList<>(List.of(new Transaction(), new Transaction()));
        List<String> expected = new ArrayList<>();
        for (int step = 0; step < 300; step++) {
            int queueId = random.nextInt(3);
            String body = queueId + ":" + step;
            switch (random.nextInt(6)) {
                case 0 -> {
                    send(queueId, body);
                    expected.add(body);
                }
                case 1, 2 -> {
                    int count = 1 + random.nextInt(3);
                    open.get(random.nextInt(2)).send(queueId, body, count);
                    expected.addAll(Collections.nCopies(count, body));
                }
                case 3 -> {
                    Transaction ended = open.set(random.nextInt(2), new Transaction());
                    boolean isCommit = random.nextBoolean();
                    ended.end(isCommit);
                    expected.removeAll(isCommit ? List.of() : ended.bodies);
                }
                default -> tailOnce(shard.log().committedPosition() + 1_000 - random.nextInt(4_000));
            }
            if (step == 150) {
                shard.restart();
            }
        }
        open.forEach(transaction -> transaction.end(true));

        for (String queue : List.of("0:", "1:", "2:")) {
            assertThat(tailAll())
                    .filteredOn(body -> body.startsWith(queue))
                    .isEqualTo(expected.stream()
                            .filter(body -> body.startsWith(queue))
                            .toList());
        }
        assertThat(cursor).isEqualTo(TailCursor.at(shard.log().committedPosition()));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aTailGetsAMovedTransactionOnlyIfItBeganBeforeIt(boolean beginsLater) {
        shard.ask(ShardFixture.put("clicks", 1, Map.of("retention.time", "1s")));
        var open = new Transaction().send(0, "open", 2);
        send(0, "behind");
        cursor = TailCursor.at(beginsLater ? shard.log().committedPosition() : 0);
        for (int i = 0; i < 30; i++) {
            shard.send("clicks", "x".repeat(100_000));
        }
        shard.run(180_000);
        assertThat(shard.log().startPosition()).isPositive();
        assertThat(tailAll()).isEmpty();

        open.end(true);
        send(0, "last");

        assertThat(tailAll()).isEqualTo(beginsLater ? List.of("last") : List.of("open", "open", "behind", "last"));
    }

    @Test
    void aFollowerHidesAnAbortedMessageWhoseMoveItAppliesAfterTheTrim() throws IOException {
        shard.close();
        disk = new FaultyDisk(1);
        shard = new ShardFixture(disk::root, SETTINGS);
        topic = shard.topic(TOPIC, 3);
        var random = new Random(1);

        shard.ask(ShardFixture.put("clicks", 1, Map.of("retention.time", "1s")));
        new Transaction().send(1, "aborted", 1).end(false);
        var open = new Transaction().send(0, "aborted", 2);
        for (int i = 0; i < 15; i++) {
            shard.send("clicks", "x".repeat(100_000));
        }
        var follower = new SimulatedFollower(1, SETTINGS, shard, disk);
        follower.catchUp(random);
        shard.run(180_000);
        assertThat(shard.log().startPosition()).isPositive();

        open.end(false);
        follower.catchUp(random);

        var entry = new IndexEntries(1);
        assertThat(follower.log().queues().copyOne(topic.queueNo(0), 0, entry)).isFalse();
        follower.close();
        shard.run(20_000);
        assertThat(shard.log().queues().firstAborted(topic.queueNo(0))).isZero();
    }

    @Test
    void abortedMessagesCountTowardsASizeLimit() {
        topic = shard.ask(ShardFixture.put(TOPIC, 3, Map.of("retention.time", "forever", "retention.size", "300000")));
        for (int i = 0; i < 60; i++) {
            new Transaction().send(0, "x".repeat(100_000), 1).end(false);
        }

        shard.run(300_000);

        assertThat(shard.log().sizeBytes()).isLessThan(2L * SETTINGS.segmentBytes());
    }

    @Test
    void compactionRemovesTheMarkersOfOverwrittenTransactions() {
        shard.delete(TOPIC);
        topic = shard.ask(ShardFixture.put(TOPIC, 1, Map.of("cleanup.policy", "compact", "segment.ms", "1000")));
        for (int i = 0; i < 1_000; i++) {
            new Transaction().send(0, "value " + i, 2).end(i % 10 != 0);
        }

        shard.run(60_000);

        var entries = new IndexEntries(3_000);
        int count = shard.log().queues().copyUncommitted(topic.queueNo(0), 0, entries.capacity(), entries);
        assertThat(IntStream.range(0, count).filter(entries::isMarker).mapToLong(entries::offset))
                .containsExactly(2_996L, 2_999L);
    }

    @Test
    void aTailHoldsBackOtherQueuesOnlyIfTooManyAreBehind() {
        int max = TailCursor.BEHIND_MAX;
        topic = shard.topic(TOPIC, max + 2);
        var open = new Transaction();
        for (int queueId = 1; queueId <= max; queueId++) {
            open.send(queueId, "open", 1);
        }
        send(0, "first");
        open.send(max + 1, "open", 1);
        send(0, "second");
        assertThat(tailAll()).containsExactly("first");
        assertThat(cursor.behind()).hasSize(max);

        open.end(true);
        assertThat(tailAll()).hasSize(max + 3).containsOnlyOnce("first", "second");
    }

    @Test
    void readersPassALongRunOfAbortedMessages() {
        var aborted = new Transaction();
        for (int i = 0; i < 200; i++) {
            aborted.send(0, "x", 500);
        }
        aborted.end(false);
        new Transaction().send(0, "committed", 1).end(true);
        new Transaction().send(0, "x", 2).end(false);

        assertThat(tailAll()).containsExactly("committed");
        for (boolean isOrdered : List.of(false, true)) {
            Consuming group = Consuming.of(shard, GroupConfig.of("ordered-" + isOrdered), TOPIC);
            group.ordered = isOrdered;
            assertThat(Consuming.bodies(group.take(10))).containsExactly("committed");
        }
        QueueIndex queues = shard.log().queues();
        int queueNo = topic.queueNo(0);
        assertThat(Holes.skip(queues, queueNo, 0)).isEqualTo(100_001);
        assertThat(Holes.skip(queues, queueNo, 100_002)).isEqualTo(100_006);
        assertThat(Holes.lastMessage(queues, queueNo)).isEqualTo(100_001);
        assertThat(Holes.countRemoved(queues, queueNo, 0, Long.MAX_VALUE)).isEqualTo(100_005);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRemovedQueueIsReadUnlessItsTransactionAborts(boolean isCommit) {
        var open = new Transaction().send(2, "open", 1);
        topic = shard.topic(TOPIC, 1);
        var readable = new ReadableQueues(shard.log().queues());
        assertThat(readable.count(topic)).isEqualTo(3);

        open.end(isCommit);
        assertThat(readable.count(topic)).isEqualTo(isCommit ? 3 : 1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anOrderFenceWaitsForAnOpenTransaction(boolean isCommit) {
        Consuming group = Consuming.of(shard, GroupConfig.of("billing"), TOPIC);
        group.ordered = true;
        var open = new Transaction().send(0, "before", 1);
        topic = shard.topic(TOPIC, 4);
        send(3, "after");
        assertThat(group.take(10)).isEmpty();

        open.end(isCommit);
        List<String> bodies = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            List<Consuming.Held> held = group.take(10);
            bodies.addAll(Consuming.bodies(held));
            group.acknowledge(held);
        }
        assertThat(bodies).isEqualTo(isCommit ? List.of("before", "after") : List.of("after"));
    }
}
