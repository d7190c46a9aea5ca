package io.ternmq.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.log.LogSettings;
import io.ternmq.log.storage.FaultyDisk;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.message.TagHash;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.receive.ChangedLease;
import io.ternmq.protocol.receive.LeaseStatus;
import io.ternmq.protocol.receive.ReceiveOutcome;
import io.ternmq.protocol.receive.RetryPolicy;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.shard.Consuming.Held;
import io.ternmq.shard.catalog.GroupConfig;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.catalog.TopicConfig;
import io.ternmq.shard.command.StateCommands;
import io.ternmq.shard.lease.AcquireLeases;
import io.ternmq.shard.record.CommittedOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LeaseTest {
    private final FaultyDisk disk = new FaultyDisk(1);
    private final ShardFixture shard =
            new ShardFixture(disk::root, LogSettings.defaults().withSizes(262_144, 16_384, 4_096));
    private final Consuming billing;

    LeaseTest() {
        shard.topic("orders", 1);
        billing = Consuming.of(shard, retrying("billing", 2), "orders");
    }

    @AfterEach
    void close() {
        shard.close();
    }

    private static GroupConfig retrying(String group, int retryMax) {
        return new GroupConfig(group, true, true, false, 1, retryMax, true, Map.of(), RetryPolicy.CLASSIC);
    }

    private void send(int count) {
        for (int i = 0; i < count; i++) {
            shard.send("orders", "m" + shard.read("orders").size());
        }
    }

    private List<String> taken(int countMax) {
        return Consuming.bodies(billing.take(countMax));
    }

    @Test
    void aMessageIsGivenToOneMemberAtATime() {
        send(3);
        assertThat(taken(2)).containsExactly("m0", "m1");
        assertThat(taken(2)).containsExactly("m2");
        assertThat(taken(2)).isEmpty();
    }

    @Test
    void queuesWithMessagesTakeTurnsAmongIdleOnes() {
        shard.topic("wide", 10);
        Consuming wide = Consuming.of(shard, retrying("wide", 2), "wide");
        for (int i = 0; i < 4; i++) {
            shard.send("wide", 1, "a", Map.of());
            shard.send("wide", 2, "b", Map.of());
        }
        shard.work();

        assertThat(Stream.generate(() -> wide.take(1)).limit(6).flatMap(held -> Consuming.bodies(held).stream()))
                .containsExactly("a", "b", "a", "b", "a", "b");
    }

    @Test
    void aMessageThatDidNotFitComesFirstInTheNextReceive() {
        shard.topic("wide", 10);
        Consuming wide = Consuming.of(shard, retrying("wide", 2), "wide");
        String large = "x".repeat(2_000);
        shard.send("wide", 7, large, Map.of());
        List<List<String>> received = new ArrayList<>();

        for (int round = 0; round < 2; round++) {
            IntStream.range(0, 7).forEach(queue -> shard.send("wide", queue, "small", Map.of()));
            shard.work();
            received.add(Consuming.bodies(wide.take(new AcquireLeases.Options(32, 2_000, Consuming.INVISIBLE_MS))));
        }

        assertThat(received.get(0)).doesNotContain(large);
        assertThat(received.get(1)).containsExactly(large);
    }

    @Test
    void redeliversALeasedMessageOnceItsDeadlineHasPassed() {
        send(1);
        assertThat(taken(1)).containsExactly("m0");
        shard.advance(Consuming.INVISIBLE_MS - 1);
        assertThat(taken(1)).isEmpty();
        shard.advance(100);
        List<Held> again = billing.take(1);
        assertThat(Consuming.bodies(again)).containsExactly("m0");
        assertThat(again.get(0).attempts()).isEqualTo(2);
    }

    @Test
    void acknowledgementsComeInAnyOrderAndTheOffsetFollowsTheFirstThatIsMissing() {
        send(4);
        List<Held> held = billing.take(4);
        billing.acknowledge(held.get(1));
        billing.acknowledge(held.get(3));
        shard.advance(1_000);
        assertThat(billing.committed(0)).isZero();
        billing.acknowledge(held.get(0));
        shard.advance(1_000);
        assertThat(billing.committed(0)).isEqualTo(2);
        billing.acknowledge(held.get(2));
        shard.advance(1_000);
        assertThat(billing.committed(0)).isEqualTo(4);
        shard.advance(Consuming.INVISIBLE_MS * 2);
        assertThat(taken(4)).isEmpty();
    }

    @Test
    void anOldHandleIsTooLateOnceTheMessageWasGivenAgain() {
        send(1);
        Held first = billing.take(1).get(0);
        shard.advance(Consuming.INVISIBLE_MS + 100);
        Held second = billing.take(1).get(0);
        assertThat(billing.acknowledge(first)).isEqualTo(LeaseStatus.TOO_LATE);
        assertThat(billing.acknowledge(second)).isEqualTo(LeaseStatus.DONE);
        assertThat(billing.acknowledge(second)).isEqualTo(LeaseStatus.DONE);
    }

    @Test
    void lateAcknowledgementCountsUntilRedelivery() {
        send(1);
        Held held = billing.take(1).get(0);
        shard.advance(Consuming.INVISIBLE_MS + 100);
        assertThat(billing.acknowledge(held)).isEqualTo(LeaseStatus.DONE);
        assertThat(taken(1)).isEmpty();
    }

    @Test
    void aMessageThatWasNeverTakenCannotBeAcknowledged() {
        send(2);
        Held held = billing.take(1).get(0);
        assertThat(billing.acknowledge(new Held("orders", 0, 1, 1, held.popTimeMs(), "")))
                .isEqualTo(LeaseStatus.UNKNOWN);
    }

    @Test
    void renewingKeepsAMessageAndMakesTheOldHandleWorthless() {
        send(1);
        Held held = billing.take(1).get(0);
        shard.advance(Consuming.INVISIBLE_MS - 100);
        ChangedLease renewed = billing.change(held, Consuming.INVISIBLE_MS);
        assertThat(renewed.status()).isEqualTo(LeaseStatus.DONE);
        shard.advance(Consuming.INVISIBLE_MS - 100);
        assertThat(taken(1)).isEmpty();
        assertThat(billing.acknowledge(held)).isEqualTo(LeaseStatus.TOO_LATE);
        Held now = new Held("orders", 0, 0, 1, renewed.popTimeMs(), "");
        assertThat(billing.acknowledge(now)).isEqualTo(LeaseStatus.DONE);
    }

    @Test
    void aMessageThatWasRenewedLateIsGivenOnce() {
        send(1);
        Held held = billing.take(1).get(0);
        shard.advance(Consuming.INVISIBLE_MS + 100);
        billing.change(held, 1_000);
        shard.advance(1_100);
        assertThat(taken(8)).containsExactly("m0");
    }

    @Test
    void afterTheGroupsMostRetriesAMessageIsADeadLetter() {
        send(1);
        for (int attempt = 1; attempt <= 3; attempt++) {
            List<Held> held = billing.take(1);
            assertThat(held)
                    .singleElement()
                    .satisfies(one -> assertThat(one.body()).isEqualTo("m0"));
            assertThat(held.get(0).attempts()).isEqualTo(attempt);
            shard.advance(Consuming.INVISIBLE_MS + 100);
        }
        assertThat(taken(1)).isEmpty();
        shard.advance(1_000);
        assertThat(billing.committed(0)).isEqualTo(1);
        String deadLetters = Names.deadLetterTopic("billing");
        assertThat(shard.read(deadLetters)).containsExactly("m0");
        assertThat(shard.read(deadLetters, 0, record -> record.reconsumeTimes()))
                .containsExactly(2);
    }

    @Test
    void consumersHigherRetryLimitSurvivesRestarts() {
        send(1);
        for (int attempt = 1; attempt <= 5; attempt++) {
            List<Held> held = billing.take(1);
            assertThat(held)
                    .singleElement()
                    .satisfies(one -> assertThat(one.body()).isEqualTo("m0"));
            billing.tryAgain(held.get(0), 1_000, 4);
            if (attempt == 4) {
                shard.restart();
            }
            shard.advance(1_100);
        }
        assertThat(taken(1)).isEmpty();
        shard.advance(1_000);
        assertThat(shard.read(Names.deadLetterTopic("billing"))).containsExactly("m0");
    }

    @Test
    void aLeaseThatEndsWithARestartDoesNotLowerTheConsumersRetryLimit() {
        send(1);
        for (int attempt = 1; attempt <= 4; attempt++) {
            billing.tryAgain(billing.take(1).get(0), 1_000, 100);
            shard.advance(1_100);
        }
        assertThat(billing.take(1)).hasSize(1);

        shard.restart();
        shard.advance(Consuming.INVISIBLE_MS + 5_000);

        assertThat(Consuming.bodies(billing.take(1))).containsExactly("m0");
    }

    @Test
    void longPollReceivesANewMessage() {
        Consuming.Take first = billing.ask(8, Consuming.INVISIBLE_MS, 10_000);
        Consuming.Take second = billing.ask(8, Consuming.INVISIBLE_MS, 10_000);
        assertThat(first.answered).isFalse();
        send(1);
        assertThat(Consuming.bodies(first.held())).containsExactly("m0");
        assertThat(second.answered).isFalse();
        shard.advance(10_100);
        assertThat(second.answered).isTrue();
        assertThat(second.result()).isEqualTo(ReceiveOutcome.Kind.NOTHING);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 10, 63, 64, 65, 500, 20_000})
    void anIdleShardWakesWhenALongPollEndsAndRarelyBefore(long waitMs) {
        ShardFixture.Waiting read = shard.await("orders", 0, waitMs);
        assertEndsAfter(waitMs, () -> read.wakeUps > 0);

        Consuming.Take receive = billing.ask(8, Consuming.INVISIBLE_MS, waitMs);
        assertEndsAfter(waitMs, () -> receive.answered);
    }

    /** Advances the clock as far as the shard's thread would sleep, until the poll has ended. */
    private void assertEndsAfter(long waitMs, BooleanSupplier hasEnded) {
        long startMs = shard.clock.time();
        int wakeUps = 0;
        for (; !hasEnded.getAsBoolean(); wakeUps++) {
            shard.advance(TimeUnit.NANOSECONDS.toMillis(shard.shard().idleNanos()));
        }
        assertThat(shard.clock.time() - startMs).isBetween(waitMs, waitMs + 1);
        assertThat(wakeUps).isLessThanOrEqualTo((int) (3 + waitMs / 50));
    }

    @Test
    void longPollReceivesARedeliveredMessage() {
        send(1);
        Held held = billing.take(1).get(0);
        Consuming.Take waiting = billing.ask(1, Consuming.INVISIBLE_MS, 600_000);
        billing.change(held, 1_000);
        shard.advance(1_100);
        assertThat(Consuming.bodies(waiting.held())).containsExactly("m0");
    }

    @Test
    void disconnectedConsumerReceivesNothing() {
        Consuming.Take gone = billing.ask(1, Consuming.INVISIBLE_MS, 10_000);
        Consuming.Take there = billing.ask(1, Consuming.INVISIBLE_MS, 10_000);
        gone.abandoned = true;
        send(1);
        assertThat(gone.command.leased()).isEmpty();
        assertThat(Consuming.bodies(there.held())).containsExactly("m0");
    }

    @Test
    void messagesSkippedByATagFilterCountAsConsumed() {
        shard.send("orders", 0, "red", Map.of(PropertyNames.TAGS, "red"));
        shard.send("orders", 0, "blue", Map.of(PropertyNames.TAGS, "blue"));
        shard.work();
        billing.tagFilter = tagHash -> tagHash == TagHash.of("blue");
        List<Held> held = billing.take(8);
        assertThat(Consuming.bodies(held)).containsExactly("blue");
        billing.acknowledge(held);
        shard.advance(1_000);
        assertThat(billing.committed(0)).isEqualTo(2);
    }

    @Test
    void undeliveredMessageIsRedeliveredWithoutCountingAnAttempt() {
        send(1);
        billing.takeBack(billing.take(1).get(0), 0);
        shard.advance(100);
        assertThat(billing.take(1))
                .singleElement()
                .satisfies(held -> assertThat(held.attempts()).isEqualTo(1));
    }

    @Test
    void theGroupsRetryTopicIsTakenFromToo() {
        shard.<Topic>ask(outcome -> StateCommands.putTopic(TopicConfig.of(Names.retryTopic("billing"), 1), outcome));
        Consuming.Take waiting = billing.ask(8, Consuming.INVISIBLE_MS, 10_000);
        shard.send(Names.retryTopic("billing"), "again");
        assertThat(Consuming.bodies(waiting.held())).containsExactly("again");
        assertThat(waiting.held().get(0).topic()).isEqualTo(Names.retryTopic("billing"));
        assertThat(billing.acknowledge(waiting.held().get(0))).isEqualTo(LeaseStatus.DONE);
    }

    @Test
    void retryOfAnotherTopicGoesToThatTopicsConsumers() {
        shard.topic("others", 1);
        Consuming others = new Consuming(shard, "billing", "others");
        shard.<Topic>ask(outcome -> StateCommands.putTopic(TopicConfig.of(Names.retryTopic("billing"), 1), outcome));
        shard.send(Names.retryTopic("billing"), "of others");
        Held foreign = billing.take(8).get(0);
        Consuming.Take waiting = others.ask(8, Consuming.INVISIBLE_MS, 600_000);

        billing.handOver(foreign, "others");
        shard.advance(100);

        assertThat(taken(8)).isEmpty();
        assertThat(Consuming.bodies(waiting.held())).containsExactly("of others");
        assertThat(waiting.held().get(0).attempts()).isEqualTo(1);
        shard.advance(Consuming.INVISIBLE_MS + 100);
        assertThat(taken(8)).isEmpty();
        assertThat(Consuming.bodies(others.take(8))).containsExactly("of others");
    }

    @Test
    void retriesAreLeftToOthersWhereTheyAreNotWanted() {
        shard.<Topic>ask(outcome -> StateCommands.putTopic(TopicConfig.of(Names.retryTopic("billing"), 1), outcome));
        shard.send(Names.retryTopic("billing"), "again");
        send(1);
        billing.withRetries = false;
        assertThat(taken(8)).containsExactly("m0");
        assertThat(taken(8)).isEmpty();
    }

    @Test
    void longPollThatStartsAsAMessageArrivesReceivesIt() {
        shard.send("orders", 0, "m0", Map.of());
        Consuming.Take waiting = billing.ask(8, Consuming.INVISIBLE_MS, 600_000);
        shard.work();
        assertThat(Consuming.bodies(waiting.held())).containsExactly("m0");
        billing.acknowledge(waiting.held());
        shard.send("orders", 0, "m1", Map.of());
        Consuming.Take again = billing.ask(8, Consuming.INVISIBLE_MS, 600_000);
        shard.work();
        assertThat(Consuming.bodies(again.held())).containsExactly("m1");
    }

    @Test
    void longPollOnTheRetryTopicReceivesItsMessages() {
        String retryTopic = Names.retryTopic("billing");
        shard.<Topic>ask(outcome -> StateCommands.putTopic(TopicConfig.of(retryTopic, 1), outcome));
        Consuming retries = new Consuming(shard, "billing", retryTopic);
        Consuming.Take waiting = retries.ask(8, Consuming.INVISIBLE_MS, 600_000);
        shard.send(retryTopic, "again");
        assertThat(Consuming.bodies(waiting.held())).containsExactly("again");
    }

    @Test
    void abandonedMessageBecomesADeadLetter() {
        send(2);
        billing.giveUp(billing.take(1).get(0));
        shard.advance(1_000);
        assertThat(shard.read(Names.deadLetterTopic("billing"))).containsExactly("m0");
        assertThat(billing.committed(0)).isEqualTo(1);
        assertThat(taken(8)).containsExactly("m1");
    }

    @Test
    void aCleanRestartForgetsNothing() {
        send(4);
        List<Held> held = billing.take(3);
        billing.acknowledge(held.get(1));
        shard.restart();
        assertThat(taken(8)).containsExactly("m3");
        assertThat(billing.acknowledge(held.get(0))).isEqualTo(LeaseStatus.DONE);
        shard.advance(Consuming.INVISIBLE_MS + 100);
        List<Held> again = billing.take(8);
        assertThat(Consuming.bodies(again)).containsExactlyInAnyOrder("m2", "m3");
        assertThat(again).allSatisfy(one -> assertThat(one.attempts()).isEqualTo(2));
    }

    @Test
    void cleanRestartHidesNoUndeliveredMessages() {
        send(4);
        assertThat(taken(1)).containsExactly("m0");
        shard.advance(100);
        assertThat(taken(1)).containsExactly("m1");
        shard.restart();
        List<Held> left = billing.take(8);
        assertThat(Consuming.bodies(left)).containsExactly("m2", "m3");
        assertThat(left).allSatisfy(one -> assertThat(one.attempts()).isEqualTo(1));
    }

    @Test
    void noMessagesAreLeasedOnceTheServerIsStopping() {
        Consuming.Take waiting = billing.ask(8, Consuming.INVISIBLE_MS, 600_000);
        shard.work();
        shard.<Boolean>ask(outcome -> shard.shard().leases().stopDelivery(outcome));
        send(2);
        assertThat(waiting.held()).isEmpty();
        assertThat(taken(8)).isEmpty();
        shard.restart();
        assertThat(taken(8)).containsExactly("m0", "m1");
    }

    @Test
    void crashHidesNothingAfterOneIdleSecond() {
        send(4);
        assertThat(taken(1)).containsExactly("m0");
        shard.advance(100);
        assertThat(taken(1)).containsExactly("m1");
        shard.advance(1_000);
        shard.advance(1_000);
        disk.crash();
        shard.reopenAfterCrash();
        assertThat(taken(8)).containsExactly("m2", "m3");
    }

    @Test
    void acknowledgingARedeliveryJustBeforeACrashKeepsTheEarlierAcknowledgements() {
        send(3);
        billing.acknowledge(billing.take(3).subList(1, 3));
        shard.advance(1_000);
        shard.advance(1_000);
        shard.advance(Consuming.INVISIBLE_MS);
        billing.acknowledge(billing.take(1));
        disk.crash();
        shard.reopenAfterCrash();

        shard.advance(Consuming.INVISIBLE_MS + 100);
        assertThat(taken(8)).isEmpty();
    }

    @Test
    void messagesLeasedByADeadProcessAreRedeliveredImmediately() {
        send(4);
        List<Held> held = billing.take(3);
        billing.change(held.get(1), 120_000);
        billing.tryAgain(held.get(2), 30_000, 0);
        shard.advance(1_000);
        disk.crash();
        shard.reopenAfterCrash();
        assertThat(taken(8)).containsExactly("m3");
        shard.<Boolean>ask(outcome -> shard.shard().leases().releaseHeld(outcome));
        assertThat(taken(8)).as("m2 waits for its retry").containsExactly("m0", "m1");
    }

    @Test
    void afterACrashNothingIsLostAndRunningWorkIsNotDoubled() {
        send(6);
        List<Held> held = billing.take(3);
        billing.acknowledge(held.get(0));
        shard.advance(1_000);
        billing.acknowledge(held.get(1));
        disk.crash();
        shard.reopenAfterCrash();
        assertThat(taken(8)).as("what nobody had").containsExactly("m3", "m4", "m5");
        assertThat(billing.acknowledge(held.get(2))).isEqualTo(LeaseStatus.DONE);
        shard.advance(Consuming.INVISIBLE_MS + 100);
        assertThat(taken(1)).as("acknowledged within the last second").containsExactly("m1");
    }

    @Test
    void messageDeliveredJustBeforeACrashStaysInvisibleForOneLease() {
        send(4);
        assertThat(taken(1)).containsExactly("m0");
        shard.advance(100);
        List<Held> held = billing.take(2);
        disk.crash();
        shard.reopenAfterCrash();
        assertThat(taken(8)).isEmpty();
        assertThat(billing.acknowledge(held.get(0))).isEqualTo(LeaseStatus.DONE);
        shard.advance(Consuming.INVISIBLE_MS + 100);
        assertThat(taken(8)).containsExactlyInAnyOrder("m0", "m2", "m3");
    }

    /** More is out of sight then than was handed out. */
    @Test
    void crashCountsNoAttemptForUndeliveredMessages() {
        Consuming once = Consuming.of(shard, retrying("once", 0), "orders");
        send(3);
        assertThat(Consuming.bodies(once.take(1))).containsExactly("m0");
        disk.crash();
        shard.reopenAfterCrash();
        shard.advance(Consuming.INVISIBLE_MS + 100);
        List<Held> again = once.take(8);
        assertThat(Consuming.bodies(again)).containsExactlyInAnyOrder("m1", "m2");
        assertThat(again).extracting(Held::attempts).containsOnly(1);
        assertThat(shard.read(Names.deadLetterTopic("once"))).containsExactly("m0");
    }

    @Test
    void aLongLeaseThatIsOverHidesNothingAfterACrash() {
        send(3);
        List<Held> held = billing.take(new AcquireLeases.Options(1, 1 << 20, 100 * Consuming.INVISIBLE_MS));
        assertThat(taken(1)).containsExactly("m1");
        billing.acknowledge(held.get(0));
        shard.advance(1_000);
        assertThat(taken(1)).containsExactly("m2");
        shard.advance(1_000);
        disk.crash();
        shard.reopenAfterCrash();
        shard.advance(Consuming.INVISIBLE_MS + 100);
        assertThat(taken(8)).containsExactlyInAnyOrder("m1", "m2");
    }

    @Test
    void aChosenDeadlineIsKeptOverACrash() {
        send(1);
        billing.change(billing.take(1).get(0), 120_000);
        shard.advance(1_000);
        disk.crash();
        shard.reopenAfterCrash();
        shard.advance(118_000);
        assertThat(taken(1)).isEmpty();
        shard.advance(1_200);
        assertThat(taken(1)).containsExactly("m0");
    }

    @Test
    void aResetEndsAllLeasesOfTheQueue() {
        send(3);
        billing.acknowledge(billing.take(3));
        shard.advance(1_000);
        send(1);
        Held held = billing.take(1).get(0);
        shard.<List<CommittedOffset>>ask(outcome ->
                StateCommands.resetOffsets(List.of(new CommittedOffset("billing", "orders", 0, 1)), outcome));
        assertThat(taken(8)).containsExactly("m1", "m2", "m3");
        assertThat(billing.acknowledge(held)).isEqualTo(LeaseStatus.TOO_LATE);
    }

    @Test
    void anOperatorsCommitSaysWhereAGroupGoesOnThoughItHoldsMessages() {
        send(5);
        List<Held> held = billing.take(2);
        shard.<CommittedOffset>ask(
                outcome -> StateCommands.commitOffset(new CommittedOffset("billing", "orders", 0, 3), outcome));
        assertThat(billing.committed(0)).isEqualTo(3);
        assertThat(billing.acknowledge(held.get(0))).isEqualTo(LeaseStatus.DONE);
        assertThat(taken(8)).containsExactly("m3", "m4");
    }

    @Test
    void aGroupBeginsAtTheFirstMessageWhileItIsThere() {
        send(2);
        billing.fromLatest = true;
        assertThat(taken(8)).containsExactly("m0", "m1");
    }

    @Test
    void aLateGroupBeginsAtTheLastMessageWhereTheFirstIsNotRecent() {
        send(3);
        shard.shard().leases().setRecencyTest(position -> false);
        billing.fromLatest = true;
        assertThat(taken(8)).containsExactly("m2");
        send(1);
        assertThat(taken(8)).hasSize(1);
    }

    @Test
    void aLateGroupThatBeginsDuringItsPauseGetsTheMessagesOfThatPause() {
        send(3);
        shard.shard().leases().setRecencyTest(position -> false);
        Consuming paused = Consuming.of(shard, audit(false), "orders");
        paused.fromLatest = true;
        assertThat(paused.take(8)).isEmpty();
        sendOrdered("a1", "b1");

        Consuming.of(shard, audit(true), "orders");

        assertThat(Consuming.bodies(paused.take(8))).containsExactly("m2", "a1", "b1");
    }

    private static GroupConfig audit(boolean isConsuming) {
        return new GroupConfig("audit", isConsuming, true, false, 1, 2, true, Map.of(), RetryPolicy.CLASSIC);
    }

    private void sendOrdered(String... bodies) {
        for (String body : bodies) { // its key is its first letter
            shard.send("orders", 0, body, Map.of(PropertyNames.SHARDING_KEY, body.substring(0, 1)));
            shard.work();
        }
    }

    @Test
    void inOrderAMemberIsGivenTheMessagesOfOneKeyAndTheNextMemberThoseOfAnother() {
        billing.ordered = true;
        sendOrdered("a1", "b1", "a2", "c1", "a3", "b2");
        List<Held> a = billing.take(2);
        assertThat(Consuming.bodies(a)).containsExactly("a1", "a2");
        assertThat(taken(8)).containsExactly("b1", "b2");
        assertThat(taken(8)).containsExactly("c1");
        assertThat(taken(8)).isEmpty();
        billing.acknowledge(a.get(0));
        assertThat(taken(8)).as("a2 is not done").isEmpty();
        billing.acknowledge(a.get(1));
        assertThat(taken(8)).containsExactly("a3");
    }

    @Test
    void anOrderedRequestWithALimitPerKeyGetsSeveralKeys() {
        billing.ordered = true;
        billing.perKeyMax = 2;
        sendOrdered("a1", "b1", "a2", "c1", "a3", "b2", "d1");
        List<Held> first = billing.take(5);
        assertThat(Consuming.bodies(first)).containsExactly("a1", "b1", "a2", "c1", "b2");
        assertThat(taken(8)).containsExactly("d1");
        billing.acknowledge(first.get(0));
        assertThat(taken(8)).as("a2 is leased").isEmpty();
        billing.acknowledge(first.get(2));
        assertThat(taken(8)).containsExactly("a3");
    }

    @Test
    void anOrderingKeyThatExceedsTheResponseSizeGoesToTheNextRequest() {
        billing.ordered = true;
        billing.perKeyMax = 8;
        sendOrdered("a1", "b1", "c1");
        int messageBytes =
                (int) billing.ask(1, Consuming.INVISIBLE_MS, 0).command.leasedBytes();

        var oneAndAHalf = new AcquireLeases.Options(8, messageBytes * 3 / 2, 1_000, null, null, null, 8);
        assertThat(Consuming.bodies(billing.take(oneAndAHalf))).containsExactly("b1");
        assertThat(taken(8)).containsExactly("c1");
    }

    @Test
    void theSuccessorOfAFilteredOutMessageIsLeasedOnce() {
        billing.ordered = true;
        billing.perKeyMax = 8;
        sendOrdered("b1");
        shard.send("orders", 0, "a1", Map.of(PropertyNames.SHARDING_KEY, "a", PropertyNames.TAGS, "old"));
        sendOrdered("a2", "a3");
        assertThat(Consuming.bodies(billing.take(1))).containsExactly("b1");

        billing.tagFilter = tagHash -> tagHash != "old".hashCode();

        assertThat(taken(8)).containsExactly("a2", "a3");
    }

    @Test
    void inOrderAMessageThatFailsHoldsUpItsOwnKeyOnly() {
        billing.ordered = true;
        sendOrdered("a1", "a2", "b1", "b2");
        Held failing = billing.take(1).get(0);
        billing.change(failing, 5_000);
        List<Held> b = billing.take(8);
        assertThat(Consuming.bodies(b)).containsExactly("b1", "b2");
        billing.acknowledge(b);
        assertThat(taken(8)).isEmpty();
        shard.advance(5_100);
        List<Held> again = billing.take(8);
        assertThat(Consuming.bodies(again)).containsExactly("a1", "a2");
        assertThat(again.get(0).attempts()).isEqualTo(2);
    }

    @Test
    void orderedMessagesAcknowledgedAfterAnOpenOneAreRedeliveredWithIt() {
        billing.ordered = true;
        sendOrdered("a1", "a2", "a3", "a4", "a5");
        for (int round = 1; round <= 2; round++) {
            List<Held> held = billing.take(3);
            assertThat(Consuming.bodies(held)).as("round %s", round).containsExactly("a1", "a2", "a3");
            billing.acknowledge(held.get(1));
            billing.acknowledge(held.get(2));
            assertThat(taken(3)).isEmpty();
            shard.advance(Consuming.INVISIBLE_MS + 100);
        }
        List<Held> held = billing.take(3);
        billing.acknowledge(held.get(2));
        billing.acknowledge(held.get(1));
        billing.acknowledge(held.get(0));
        assertThat(taken(3)).containsExactly("a4", "a5");
    }

    @Test
    void inOrderADeadLetterGivesWayToTheNextOfItsKey() {
        billing.ordered = true;
        sendOrdered("a1", "a2");
        for (int attempt = 1; attempt <= 3; attempt++) {
            assertThat(taken(1)).containsExactly("a1");
            shard.advance(Consuming.INVISIBLE_MS + 100);
        }
        assertThat(taken(8)).containsExactly("a2");
        assertThat(shard.read(Names.deadLetterTopic("billing"))).containsExactly("a1");
    }

    @Test
    void theOrderIsKeptOverACrash() {
        billing.ordered = true;
        sendOrdered("a1", "b1", "a2");
        assertThat(taken(1)).containsExactly("a1");
        shard.advance(1_000);
        disk.crash();
        shard.reopenAfterCrash();
        assertThat(taken(8)).as("a1 may be in somebody's hands").containsExactly("b1");
        assertThat(taken(8)).isEmpty();
        shard.advance(Consuming.INVISIBLE_MS + 100);
        List<Held> again = billing.take(8);
        assertThat(Consuming.bodies(again)).containsExactly("a1", "a2");
    }

    @Test
    void messagesWithoutAKeyAreOneOrder() {
        billing.ordered = true;
        send(3);
        List<Held> held = billing.take(2);
        assertThat(Consuming.bodies(held)).containsExactly("m0", "m1");
        assertThat(taken(8)).isEmpty();
        billing.acknowledge(held);
        assertThat(taken(8)).containsExactly("m2");
    }

    @Test
    void orderedLongPollReceivesTheNextMessageOnceTheFirstIsAcknowledged() {
        billing.ordered = true;
        sendOrdered("a1", "a2");
        Held first = billing.take(1).get(0);
        Consuming.Take waiting = billing.ask(8, Consuming.INVISIBLE_MS, 10_000);
        assertThat(waiting.answered).isFalse();
        billing.acknowledge(first);
        assertThat(Consuming.bodies(waiting.held())).containsExactly("a2");
    }

    @Test
    void unorderedLeasesAfterAnOrderedRequestAreAlsoRedelivered() {
        billing.ordered = true;
        sendOrdered("a1", "b1");
        billing.acknowledge(billing.take(8));
        billing.acknowledge(billing.take(8));
        billing.ordered = false;
        sendOrdered("a2", "a3");
        assertThat(taken(8)).containsExactly("a2", "a3");
        shard.advance(Consuming.INVISIBLE_MS + 100);
        assertThat(taken(8)).containsExactly("a2", "a3");
    }

    @Test
    void filteredMessagesAreNotDeliveredAfterACrash() {
        billing.tagFilter = tagHash -> tagHash == TagHash.of("blue");
        for (String tag : List.of("red", "blue", "red", "blue")) {
            shard.send("orders", 0, tag, Map.of(PropertyNames.TAGS, tag));
        }
        shard.work();
        shard.advance(1_000);
        assertThat(taken(8)).containsExactly("blue", "blue");
        disk.crash();
        shard.reopenAfterCrash();
        shard.advance(Consuming.INVISIBLE_MS + 100);
        assertThat(taken(8)).containsExactly("blue", "blue");
    }

    @Test
    void aMessageWithAllThePropertiesThereCanBeBecomesADeadLetterAsItIs() {
        shard.send("orders", 0, "full", Map.of("p", "x".repeat(32_760)));
        shard.work();
        for (int attempt = 1; attempt <= 3; attempt++) {
            assertThat(taken(1)).containsExactly("full");
            shard.advance(Consuming.INVISIBLE_MS + 100);
        }
        assertThat(shard.events).isEmpty();
        assertThat(shard.read(Names.deadLetterTopic("billing"))).containsExactly("full");
    }

    @Test
    void openMessagesOfAQueueAreBounded() {
        shard.topic("many", 1);
        Consuming group = Consuming.of(shard, retrying("many", 2), "many");
        int max = 8_192;
        for (int i = 0; i < max + 10; i++) {
            shard.send("many", 0, "m" + i, Map.of());
            if (i % 256 == 0) {
                shard.work();
            }
        }
        shard.work();
        List<Held> held = new ArrayList<>();
        for (List<Held> some = group.take(1_000); !some.isEmpty(); some = group.take(1_000)) {
            held.addAll(some);
        }
        assertThat(held).hasSize(max);
        group.acknowledge(held.get(0));
        assertThat(group.take(8)).hasSize(1);
    }

    @Test
    void longPollOnADeletedTopicFails() {
        Consuming.Take waiting = billing.ask(1, Consuming.INVISIBLE_MS, 10_000);
        shard.<Boolean>ask(outcome -> StateCommands.deleteTopic("orders", outcome));
        shard.work();
        assertThat(waiting.errorCode).isEqualTo(ErrorCode.UNKNOWN_TOPIC);
    }
}
