package io.ternmq.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.log.LogSettings;
import io.ternmq.log.storage.FaultyDisk;
import io.ternmq.protocol.limit.MemoryAccount;
import io.ternmq.protocol.limit.MemoryUse;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.send.BatchLink;
import io.ternmq.protocol.send.ProducerSequence;
import io.ternmq.protocol.send.ProducerTransaction;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.command.AppendRule;
import io.ternmq.shard.command.EncodedMessage;
import io.ternmq.shard.command.StateCommand;
import io.ternmq.shard.command.StateCommands;
import io.ternmq.shard.dedup.ProducerBatchRule;
import io.ternmq.shard.dedup.ProducerSequences;
import io.ternmq.shard.participant.Participant;
import io.ternmq.shard.record.ProducerBatchStored;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class IdempotentProducerTest {
    private static final String TOPIC = "orders";

    private final FaultyDisk disk = new FaultyDisk(1);
    private ShardFixture shard = new ShardFixture(disk::root, LogSettings.defaults());

    IdempotentProducerTest() {
        shard.topic(TOPIC, 2);
    }

    @AfterEach
    void close() {
        shard.close();
    }

    /** Returns the base offset or the error code. */
    private Object send(long producer, int epoch, int first, String... bodies) {
        return send(null, new ProducerSequence(producer, epoch, first), bodies);
    }

    private Object send(@Nullable BatchLink link, @Nullable ProducerSequence sequence, String... bodies) {
        Topic topic = Objects.requireNonNull(shard.shard().catalog().topic(TOPIC));
        var rule = new ProducerBatchRule(
                shard.shard().producerSequences(), AppendRule.NONE, topic, 0, sequence, bodies.length);
        rule.setLink(link);
        var sent = new ShardFixture.Sent(
                rule,
                topic.queueNo(0),
                Stream.of(bodies)
                        .map(body -> shard.message(TOPIC, 0, body, Map.of()))
                        .toArray(EncodedMessage[]::new));
        assertThat(shard.shard().submit(sent)).isTrue();
        shard.work();
        return sent.stored ? rule.baseOffset() : sent.errorCode;
    }

    private void letExpiryRun() {
        for (int minute = 0; minute < 13; minute++) {
            shard.advance(60_000);
            shard.work();
        }
    }

    @Test
    void lastFiveBatchesAreRecognized() {
        for (int i = 0; i < 6; i++) {
            assertThat(send(1, 0, 2 * i, "a", "b")).isEqualTo(2L * i);
        }

        assertThat(send(1, 0, 2, "a", "b")).isEqualTo(2L);
        assertThat(send(1, 0, 10, "a", "b")).isEqualTo(10L);
        assertThat(send(1, 0, 0, "a", "b")).isEqualTo(ErrorCode.OUT_OF_SEQUENCE);
        assertThat(send(1, 0, 10, "a")).isEqualTo(ErrorCode.OUT_OF_SEQUENCE);
        assertThat(send(1, 0, 13, "a")).isEqualTo(ErrorCode.OUT_OF_SEQUENCE);
        assertThat(shard.read(TOPIC)).hasSize(12);
    }

    @Test
    void newEpochStartsAtZeroAndFencesTheOldOne() {
        send(1, 0, 0, "a");

        assertThat(send(1, 1, 1, "x")).isEqualTo(ErrorCode.OUT_OF_SEQUENCE);
        assertThat(send(1, 1, 0, "b")).isEqualTo(1L);
        assertThat(send(1, 0, 1, "x")).isEqualTo(ErrorCode.STALE_EPOCH);
        assertThat(shard.read(TOPIC)).containsExactly("a", "b");
    }

    @Test
    void firstBatchIsNotOvertaken() {
        assertThat(send(1, 0, 1, "b")).isEqualTo(ErrorCode.UNKNOWN_PRODUCER);
        assertThat(send(1, 0, 1, "b")).isEqualTo(ErrorCode.UNKNOWN_PRODUCER);
        assertThat(send(1, 0, 2, "c")).isEqualTo(ErrorCode.UNKNOWN_PRODUCER);

        assertThat(List.of(send(1, 0, 0, "a"), send(1, 0, 1, "b"), send(1, 0, 2, "c")))
                .containsExactly(0L, 1L, 2L);
    }

    @Test
    void linkedBatchIsRejectedUnlessThePreviousOneWasAccepted() {
        assertThat(send(new BatchLink(1, BatchLink.NONE, false), null, "a")).isEqualTo(0L);
        assertThat(send(new BatchLink(2, 1, false), null, "b")).isEqualTo(1L);
        assertThat(send(new BatchLink(4, 3, false), null, "d")).isEqualTo(ErrorCode.BUSY);
        assertThat(send(new BatchLink(5, 4, false), null, "e")).isEqualTo(ErrorCode.BUSY);

        assertThat(shard.read(TOPIC)).containsExactly("a", "b");
    }

    @Test
    void sequenceNumbersWrap() {
        int queueNo =
                Objects.requireNonNull(shard.shard().catalog().topic(TOPIC)).queueNo(0);
        shard.<Boolean>ask(outcome -> StateCommand.write(outcome, decision -> {
            var sequence = new ProducerSequence(1, 0, Integer.MAX_VALUE - 2);
            decision.append(new ProducerBatchStored(TOPIC, queueNo, sequence, 1, -1, decision.nowMs()));
            return true;
        }));
        send(1, 0, Integer.MAX_VALUE - 1, "a", "b", "c");
        assertThat(send(1, 0, Integer.MAX_VALUE - 1, "a", "b", "c")).isEqualTo(0L);

        assertThat(send(1, 0, 1, "d")).isEqualTo(3L);
    }

    @Test
    void producerContinuesAfterItsStateHasExpired() {
        send(1, 0, 0, "a");
        send(2, 0, 0, "b");
        shard.advance(ProducerSequences.IDLE_MS_MAX);
        send(2, 0, 1, "c");
        letExpiryRun();
        send(3, 0, 0, "d");
        shard.restart();

        assertThat(send(2, 0, 1, "c")).isEqualTo(2L);
        assertThat(send(1, 0, 1, "e")).isEqualTo(ErrorCode.UNKNOWN_PRODUCER);
        assertThat(send(1, 1, 0, "e")).isEqualTo(4L);
    }

    @Test
    void stateExpiresByItselfAndARetryResumesTheSequence() {
        send(1, 0, 0, "a");
        shard.advance(ProducerSequences.IDLE_MS_MAX + 1);
        shard.work();
        assertThat(send(1, 0, 0, "a"))
                .as("a repeat just after a jump of the clock")
                .isEqualTo(0L);
        letExpiryRun();

        assertThat(send(1, 0, 1, "b")).isEqualTo(ErrorCode.UNKNOWN_PRODUCER);
        assertThat(send(new BatchLink(1, BatchLink.NONE, true), new ProducerSequence(1, 0, 1), "b"))
                .isEqualTo(1L);
        assertThat(send(1, 0, 2, "c")).isEqualTo(2L);
    }

    @Test
    void aFullTableRejectsOnlyTheBatchesThatNeedMoreMemory() {
        MemoryAccount memory = shard.withBudget(4_000_000).shard().memory();
        send(1, 0, 0, "a");
        send(1, 0, 1, "b");
        send(2, 0, 0, "c");
        LongStream.range(3, 1_000).forEach(producer -> send(producer, 0, 0, "other"));
        memory.charge(MemoryUse.TRANSACTIONS, memory.availableBytes(MemoryUse.TRANSACTIONS));

        assertThat(send(1, 0, 2, "d")).isEqualTo(1_000L);
        assertThat(send(2, 0, 0, "repeated")).isEqualTo(2L);
        assertThat(send(2, 0, 1, "e")).isEqualTo(ErrorCode.BUSY);
    }

    @Test
    void producersLeaveMemoryForDeduplicationAndTransactions() {
        MemoryAccount memory = shard.withBudget(4_000_000).shard().memory();
        memory.charge(MemoryUse.TRANSACTIONS, memory.availableBytes(MemoryUse.TRANSACTIONS) - 50_000);

        List<Object> results = LongStream.range(0, 1_200)
                .mapToObj(producer -> send(producer, 0, 0, "a"))
                .toList();

        assertThat(results).startsWith(0L).endsWith(ErrorCode.BUSY);
        assertThat(memory.availableBytes(MemoryUse.TRANSACTIONS)).isGreaterThan(10_000);
    }

    @Test
    void aSinkWithNewProducersForEachCheckpointHarmsNoOtherProducer() {
        runSink(Duration.ofMinutes(15));
    }

    @Test
    @Tag("soak")
    void aSinkRunsForAWeek() {
        runSink(Duration.ofDays(7));
    }

    /** Eight writers commit to 48 partitions every ten seconds, with the memory that a heap of 128 MB has for that. */
    private void runSink(Duration duration) {
        shard.close();
        shard = new ShardFixture(
                new FaultyDisk(1)::root,
                LogSettings.defaults()
                        .withSizes(1 << 22, 262_144, 65_536)
                        .withSpace(new LogSettings.RetentionPolicy(600_000, 1L << 40), 0));
        shard.topic(TOPIC, 1);
        Topic sink = shard.topic("sink", 48);
        MemoryAccount memory = shard.shard().memory();
        memory.charge(MemoryUse.TRANSACTIONS, memory.availableBytes(MemoryUse.TRANSACTIONS) - 28_000_000);
        long producerId = 1;
        shard.<Boolean>ask(outcome -> StateCommand.write(outcome, decision -> {
            Participant.begin(decision, new ProducerTransaction("open", 0, 0, 1, 0));
            return true;
        }));
        for (int period = 0; period < duration.toMinutes() / 15; period++) {
            List<Object> offsets = sendQuietly(period);
            for (int checkpoint = 0; checkpoint < 90; checkpoint++) {
                for (int writer = 0; writer < 8; writer++) {
                    commit(++producerId, sink);
                }
                shard.advance(10_000);
                shard.work();
                assertThat(memory.availableBytes(MemoryUse.TRANSACTIONS)).isGreaterThan(18_000_000);
            }
            shard.run(1);
            assertThat(send(++producerId, 0, 0, "new")).isInstanceOf(Long.class);
            if (period + 1 == duration.toMinutes() / 15) {
                shard.restart();
            }
            assertThat(sendQuietly(period)).as("repeated").isEqualTo(offsets).hasOnlyElementsOfType(Long.class);
        }
    }

    /** Sends five batches each by a producer with an open transaction, and by a plain one. */
    private List<Object> sendQuietly(int period) {
        return IntStream.range(0, 10)
                .mapToObj(i -> send(i % 2, 0, 5 * period + i / 2, "quiet"))
                .toList();
    }

    /** Stores a transaction's producer state, without its messages. */
    private void commit(long producerId, Topic topic) {
        shard.<Boolean>ask(outcome -> StateCommand.write(outcome, decision -> {
            Participant.begin(decision, new ProducerTransaction("sink", producerId, 0, 1, 0));
            for (int queueNo : topic.queueNos()) {
                decision.append(new ProducerBatchStored(
                        topic.name(), queueNo, new ProducerSequence(producerId, 0, 0), 1, 0, decision.nowMs()));
            }
            return true;
        }));
        shard.<Boolean>ask(outcome -> StateCommand.write(outcome, d -> Participant.end(d, producerId, 1, true, 0)));
    }

    @Test
    void deletingTheTopicDropsItsProducers() {
        send(1, 0, 0, "a");
        shard.<Boolean>ask(outcome -> StateCommands.deleteTopic(TOPIC, outcome));
        assertThat(shard.<Boolean>ask(outcome ->
                        StateCommand.read(outcome, d -> d.state().producers().isEmpty())))
                .isTrue();
        shard.topic(TOPIC, 1);

        assertThat(send(1, 0, 1, "b")).isEqualTo(ErrorCode.UNKNOWN_PRODUCER);
        assertThat(send(1, 1, 0, "b")).isEqualTo(0L);
    }

    @Test
    void stateSurvivesCrashesAndCheckpoints() {
        Random random = new Random(7);
        shard.send(TOPIC, 1, "purged", Map.of());
        shard.work();
        shard.purge(TOPIC);
        shard.run(5_000);
        for (int i = 0; i < 20; i++) {
            assertThat(send(i % 3, 0, i / 3, "m" + i)).isEqualTo((long) i);
            if (random.nextBoolean()) {
                shard.maintain();
            }
            shard.restartRandomly(random, disk);
            for (int earlier = Math.max(0, i - 14); earlier <= i; earlier++) {
                assertThat(send(earlier % 3, 0, earlier / 3, "again")).isEqualTo((long) earlier);
            }
        }
        assertThat(shard.read(TOPIC, 0)).hasSize(20).doesNotContain("again");
    }
}
