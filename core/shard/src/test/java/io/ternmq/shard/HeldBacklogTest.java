package io.ternmq.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.admin.problem.RetentionRules;
import io.ternmq.admin.problem.RetentionRules.OverdueBacklog;
import io.ternmq.log.storage.FaultyDisk;
import io.ternmq.protocol.limit.Owner;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.receive.RetryPolicy;
import io.ternmq.shard.catalog.GroupConfig;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.command.FirstStarts;
import io.ternmq.shard.command.Outcome;
import io.ternmq.shard.command.StateCommand;
import io.ternmq.shard.command.StateCommands;
import io.ternmq.shard.command.SubscribedTopics;
import io.ternmq.shard.record.CommittedOffset;
import io.ternmq.shard.retention.ExpiredCounts;
import io.ternmq.shard.retention.HeldTopics;
import io.ternmq.shard.state.GroupRows;
import io.ternmq.shard.state.RetentionHold;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Time deletes only what nobody is owed. */
class HeldBacklogTest {
    private static final long MINUTE_MS = 60_000;
    private static final Map<String, String> CONSUMED = Map.of("retention.time", "consumed");

    private final FaultyDisk disk = new FaultyDisk(1);
    private final ShardFixture shard = new ShardFixture(disk::root, RetentionSimulation.SETTINGS);

    @BeforeEach
    void createTopics() {
        shard.topic("orders", 1);
        shard.topic("clicks", 1);
        shard.<GroupConfig>ask(outcome -> StateCommands.putGroup(GroupConfig.of("billing"), outcome));
    }

    @AfterEach
    void close() {
        shard.close();
        assertThat(shard.events).noneMatch(event -> event.startsWith("failed"));
    }

    @Test
    void aStoppedGroupKeepsItsBacklogAndIsReportedUntilItHasConsumedIt() {
        fill("orders", 10);
        reset("billing", "orders", 4);
        reset("shipping", "orders", 10);

        outliveRetention();
        shard.restart();
        outliveRetention();

        assertThat(shard.read("orders")).hasSize(6);
        assertThat(shard.discards()).isEmpty();
        OverdueBacklog backlog = shard.shard().overdue().get(0);
        assertThat(backlog)
                .extracting(OverdueBacklog::group, OverdueBacklog::topic, OverdueBacklog::messages)
                .containsExactly("billing", "orders", 6L);
        assertThat(backlog.bytes()).isBetween(6_000L, 8_000L);
        assertThat(backlog.blocksSends()).isFalse();

        reset("billing", "orders", 10);
        shard.run(MINUTE_MS);
        assertThat(shard.read("orders")).isEmpty();
        assertThat(shard.shard().overdue()).isEmpty();
    }

    @Test
    void aGroupHoldsFromItsSubscriptionUntilItIsDeleted() {
        shard.<Boolean>ask(outcome -> SubscribedTopics.command("billing", List.of("orders", "later"), outcome));
        shard.topic("later", 1);
        fill("orders", 3);
        fill("later", 3);
        shard.restart();

        outliveRetention();
        assertThat(shard.read("orders")).hasSize(3);
        assertThat(shard.read("later")).hasSize(3);

        reset("billing", "orders", 1);
        assertThat(shard.shard().catalog().table().count(GroupRows.SUBSCRIPTION))
                .isOne();
        shard.<Boolean>ask(outcome -> StateCommands.deleteGroup("billing", true, outcome));
        shard.run(MINUTE_MS);
        assertThat(shard.read("orders")).isEmpty();
        assertThat(shard.read("later")).isEmpty();
    }

    @Test
    void aSubscriptionToAFullShardHoldsAndIsStoredLater() {
        fill("orders", 3);
        disk.capacity(disk.usedBytes());
        shard.run(MINUTE_MS);
        shard.<Boolean>ask(outcome -> SubscribedTopics.command("billing", List.of("orders"), outcome));
        assertThat(shard.shard().catalog().table().count(GroupRows.SUBSCRIPTION))
                .isZero();

        disk.capacity(Long.MAX_VALUE / 2);
        shard.run(MINUTE_MS);
        shard.restart();
        outliveRetention();

        assertThat(shard.read("orders")).hasSize(3);
    }

    @Test
    void aSubscriptionToABusyShardIsStoredLater() {
        for (boolean hasRoom = true; hasRoom; ) {
            hasRoom = shard.shard().submit(StateCommand.read(Outcome.<Boolean>ignored(), _ -> true));
        }

        shard.shard().subscribe(Owner.SERVER, "billing", List.of("orders"));
        shard.run(MINUTE_MS);

        assertThat(shard.shard().catalog().table().count(GroupRows.SUBSCRIPTION))
                .isOne();
    }

    @Test
    void aDeclaredGroupHasAnOffsetInEveryQueueFromItsCreationOn() {
        var group = new GroupConfig(
                "audit", true, true, false, 1, 16, true, Map.of("topics", "orders, later"), RetryPolicy.CLASSIC);
        shard.<GroupConfig>ask(outcome -> StateCommands.putGroup(group, outcome));
        reset("audit", "orders", 1);
        shard.topic("later", 1);
        shard.topic("orders", 2);
        shard.restart();

        assertThat(shard.<List<Long>>ask(outcome -> StateCommands.readProgress(
                        all -> List.of(
                                all.get("audit", "orders", 0),
                                all.get("audit", "orders", 1),
                                all.get("audit", "later", 0)),
                        outcome)))
                .containsExactly(1L, 0L, 0L);
    }

    @Test
    void theServersOwnGroupsHoldNothing() {
        fill("orders", 3);
        reset(Names.MQTT_GROUP, "orders", 0);
        reset(Names.TOOLS_GROUP, "orders", 0);

        outliveRetention();

        assertThat(shard.read("orders")).isEmpty();
    }

    @Test
    void aGroupOfAnotherShardHoldsAndIsNamed() {
        shard.shard()
                .setPeerGroups(known -> CompletableFuture.completedFuture(
                        known.containsKey("orders") ? Map.of("orders", "remote") : Map.of()));
        fill("orders", 3);

        outliveRetention();
        fill("orders", 1);
        shard.run(MINUTE_MS);

        assertThat(shard.read("orders")).hasSize(4);
        assertThat(shard.shard().overdue()).extracting(OverdueBacklog::group).containsExactly("remote");
    }

    /** A consumer that starts at the end may commit only after a new message, which its topic must therefore accept. */
    @Test
    void aGroupWithoutAnOffsetBlocksNothingUntilItHasMissedAMessage() {
        shard.<Boolean>ask(outcome -> SubscribedTopics.command("billing", List.of("orders"), outcome));
        fill("orders", 200);
        shard.<Long>ask(outcome ->
                StateCommand.read(outcome, decision -> FirstStarts.askForOffset(decision, "billing", "orders", 0)));
        outliveRetention();
        shard.leaveHeadroom(disk, 200_000);
        shard.run(MINUTE_MS);
        assertThat(shard.read("orders")).hasSize(200);
        assertThat(shard.shard().overdue()).isEmpty();

        disk.capacity(Long.MAX_VALUE / 2);
        shard.run(MINUTE_MS);
        fill("orders", 1);
        shard.run(MINUTE_MS);
        assertThat(shard.shard().overdue()).extracting(OverdueBacklog::group).containsExactly("billing");
    }

    @Test
    void retriesWaitForTheirGroupEvenBeforeItsFirstOffset() {
        String retries = Names.retryTopic("billing");
        shard.topic(retries, 1);
        fill(retries, 3);

        outliveRetention();
        assertThat(shard.read(retries)).hasSize(3);

        reset("billing", retries, 2);
        shard.run(MINUTE_MS);
        assertThat(shard.read(retries)).hasSize(1);
    }

    @Test
    void deadLettersStayUntilTheyAreResolvedOrConsumed() {
        String letters = Names.deadLetterTopic("billing");
        Topic topic = shard.topic(letters, 1);
        fill(letters, 5);
        outliveRetention();
        assertThat(shard.read(letters)).hasSize(5);

        shard.shard().setResolvedLetters((any, scratch) -> 2);
        shard.run(MINUTE_MS);
        assertThat(shard.read(letters)).hasSize(3);

        shard.<Boolean>ask(outcome -> StateCommands.startAtEnd("alerts", topic, outcome));
        shard.run(MINUTE_MS);
        assertThat(shard.read(letters)).as("after a start behind them").hasSize(3);

        reset("alerts", letters, 2);
        reset("alerts", letters, 4);
        shard.run(MINUTE_MS);
        assertThat(shard.read(letters)).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void startingBehindMessagesDoesNotConsumeThem(boolean isConsumedAtFirst) {
        Topic topic = shard.ask(ShardFixture.put("jobs", 1, isConsumedAtFirst ? CONSUMED : Map.of()));
        fill("jobs", 5);
        shard.<Boolean>ask(outcome -> StateCommands.startAtEnd("billing", topic, outcome));
        commit("shipping", "jobs", 5);
        shard.ask(ShardFixture.put("jobs", 1, CONSUMED));
        shard.restart();

        outliveRetention();
        assertThat(shard.read("jobs")).hasSize(5);
        assertThat(shard.shard().overdue()).extracting(OverdueBacklog::group).containsOnlyNulls();

        reset("billing", "jobs", 0);
        commit("billing", "jobs", 5);
        shard.run(MINUTE_MS);
        assertThat(shard.read("jobs")).isEmpty();
        assertThat(shard.shard().catalog().table().count(FirstStarts.TYPE)).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFirstCommitIsConsumptionOnlyIfTheFirstMessageWasReadAfterTheGroupAsked(boolean isReadAfterwards) {
        Topic topic = shard.ask(ShardFixture.put("jobs", 1, CONSUMED));
        fill("jobs", 5);
        shard.shard().firstReads().onRead(topic.queueNo(0), true, shard.clock.time()); // an operator looks
        shard.<Long>ask(outcome ->
                StateCommand.read(outcome, decision -> FirstStarts.askForOffset(decision, "billing", "jobs", 0)));
        shard.shard().firstReads().onRead(topic.queueNo(0), isReadAfterwards, shard.clock.time());
        shard.run(5 * MINUTE_MS);
        shard.shard().firstReads().onRead(topic.queueNo(0), true, shard.clock.time()); // and looks again

        commit("billing", "jobs", 5);
        shard.run(MINUTE_MS);

        assertThat(shard.read("jobs")).hasSize(isReadAfterwards ? 0 : 5);
    }

    @Test
    void aSessionHoldsWhatTheGroupsOfATopicHaveConsumed() {
        shard.ask(ShardFixture.put("commands", 1, CONSUMED));
        shard.shard()
                .setHolds(nowMs -> new HeldTopics(Long.MAX_VALUE, topic -> Long.MAX_VALUE, topic -> "device", true));
        long sentMs = shard.clock.time();
        fill("commands", 5);
        reset("billing", "commands", 5);
        shard.run(MINUTE_MS / 2);
        assertThat(shard.read("commands"))
                .as("before the session's hold is stored")
                .hasSize(5);

        shard.shard()
                .setHolds(nowMs -> new HeldTopics(
                        sentMs, topic -> topic.equals("commands") ? 0 : Long.MAX_VALUE, topic -> "device", true));
        outliveRetention();
        assertThat(shard.read("commands")).hasSize(5);
        assertThat(shard.shard().overdue()).extracting(OverdueBacklog::group).containsExactly(RetentionRules.SESSIONS);
        assertThat(shard.shard().overdue()).extracting(OverdueBacklog::session).containsExactly("device");
    }

    @ParameterizedTest
    @ValueSource(strings = {Names.MQTT_PAGES_TOPIC, Names.MQTT_PARKED_TOPIC})
    void theTopicsThatStoreSessionsCannotBeDeleted(String topic) {
        shard.topic(topic, 1);

        var answer = shard.<Boolean>tell(outcome -> StateCommands.deleteTopic(topic, outcome));

        assertThat(answer.detail).contains(topic, "MQTT's sessions");
        assertThat(shard.shard().catalog().topic(topic)).isNotNull();
    }

    @Test
    void aLowDiskEndsNoHoldAndBlocksOnlyTheTopicAtFault() {
        shard.topic("small", 1);
        reset("billing", "orders", 0);
        reset("shipping", "small", 0);
        fill("orders", 200);
        fill("small", 2);
        outliveRetention();

        shard.leaveHeadroom(disk, 200_000);
        shard.run(3 * RetentionSimulation.SERVER_MS);

        assertThat(shard.read("orders")).hasSize(200);
        assertThat(shard.shard().overdue())
                .filteredOn(OverdueBacklog::blocksSends)
                .extracting(OverdueBacklog::topic)
                .containsExactly("orders");

        disk.capacity(Long.MAX_VALUE / 2);
        shard.run(MINUTE_MS);
        assertThat(shard.shard().overdue()).hasSize(2).noneMatch(OverdueBacklog::blocksSends);
    }

    @Test
    void aRestoresHoldDeletesNothingAndStillBeginsAndEndsABlock() {
        reset("billing", "orders", 0);
        reset("shipping", "clicks", 0);
        long untilMs = shard.clock.time() + 24 * 60 * MINUTE_MS;
        shard.<Long>ask(outcome -> StateCommands.put(RetentionHold.UNTIL_MS, untilMs, outcome));
        fill("clicks", 200);
        fill("orders", 200);
        shard.run(MINUTE_MS);
        fill("clicks", 50);
        reset("shipping", "clicks", 250);
        shard.run(2 * RetentionSimulation.SERVER_MS);

        shard.leaveHeadroom(disk, 200_000);
        shard.run(MINUTE_MS / 2);
        assertThat(shard.sendAsClient("orders", "new").detail).contains("'billing'");
        assertThat(shard.sendAsClient("clicks", "new").stored).isTrue();

        reset("billing", "orders", 200);
        shard.run(2_000);
        shard.run(1_000);
        assertThat(shard.sendAsClient("orders", "new").stored).isTrue();

        reset("billing", "orders", 0);
        shard.run(25 * 60 * MINUTE_MS);
        assertThat(shard.read("orders")).as("after a reset during the hold").hasSize(201);
        assertThat(shard.read("clicks")).hasSizeLessThan(100);
    }

    @Test
    void theQueuesOfSessionsOnDiskBlockTheTopicsThatMqttSubscribesTo() {
        long beganMs = shard.clock.time();
        shard.shard()
                .setHolds(nowMs -> new HeldTopics(
                        beganMs,
                        topic -> topic.equals(Names.MQTT_PARKED_TOPIC) ? 0 : Long.MAX_VALUE,
                        topic -> "retired",
                        true));
        shard.topic(Names.MQTT_PARKED_TOPIC, 1);
        reset(Names.MQTT_GROUP, "orders", 0);
        fill(Names.MQTT_PARKED_TOPIC, 200);
        outliveRetention();

        shard.leaveHeadroom(disk, 200_000);
        shard.run(MINUTE_MS);

        assertThat(shard.sendAsClient("orders", "new").detail).contains("'retired'");
        assertThat(shard.sendAsClient("clicks", "new").stored).isTrue();
    }

    @Test
    void aBlockOutlastsAShardThatDoesNotRespond() {
        fill("orders", 200);
        reset("billing", "orders", 1);
        outliveRetention();
        shard.leaveHeadroom(disk, 200_000);
        shard.run(MINUTE_MS);

        shard.shard().setPeerGroups(known -> CompletableFuture.failedFuture(new IllegalStateException("no leader")));
        reset("billing", "orders", 2);
        shard.run(MINUTE_MS);

        assertThat(shard.sendAsClient("orders", "new").detail).contains("'billing'");
    }

    @Test
    void whatALimitDeletesUnconsumedIsStoredWithItsGroup() {
        shard.ask(ShardFixture.put("short", 1, Map.of("retention.time", "5m")));
        fill("short", 3);
        reset("billing", "short", 1);
        shard.run(6 * MINUTE_MS);
        shard.restart();

        List<RetentionRules.Loss> losses =
                ExpiredCounts.recent(shard.shard().catalog().table());

        assertThat(RetentionRules.lost(losses, shard.clock.time() + 23 * 60 * MINUTE_MS))
                .singleElement()
                .satisfies(problem -> assertThat(problem.detail()).contains("2 messages", "billing", "short"));
        assertThat(RetentionRules.lost(losses, shard.clock.time() + 24 * 60 * MINUTE_MS))
                .isEmpty();
    }

    /** Prints the CPU time of a pass of retention, beside that for topics that keep their messages for ever. */
    @ParameterizedTest
    @Tag("soak")
    @CsvSource({"1000, false", "1000, true", "10000, false", "10000, true"})
    void manyHeldTopicsCauseNoWritesAndLetOtherMessagesExpire(int topicCount, boolean isHeld) {
        for (int i = 0; i < topicCount; i++) {
            shard.ask(ShardFixture.put("topic-" + i, 1, isHeld ? Map.of() : Map.of("retention.time", "forever")));
            reset("forgotten", "topic-" + i, 0);
            for (int sent = 0; sent < 10; sent++) {
                shard.send("topic-" + i, "order");
            }
        }
        outliveRetention();
        shard.run(60 * MINUTE_MS);
        long end = shard.log().endPosition();
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        long beganNanos = threads.getCurrentThreadCpuTime();

        int intervalCount = 100;
        for (int i = 0; i < intervalCount; i++) {
            shard.run(MINUTE_MS / 6);
        }

        double passMs = (threads.getCurrentThreadCpuTime() - beganNanos) / 1e6 / intervalCount;
        System.out.printf(Locale.ROOT, "%d topics, held: %b: %.1f ms in 10 s%n", topicCount, isHeld, passMs);
        assertThat(shard.log().endPosition()).isEqualTo(end);
        assertThat(shard.shard().overdue()).hasSize(isHeld ? topicCount : 0);
        assertThat(RetentionRules.overdue(shard.shard().overdue())).hasSize(isHeld ? 1 : 0);
    }

    /** Lets other traffic come and expire. */
    private void outliveRetention() {
        long end = shard.log().endPosition();
        for (int i = 0; i < 6; i++) {
            fill("clicks", 25);
            shard.run(RetentionSimulation.SERVER_MS / 2);
        }
        shard.run(RetentionSimulation.SERVER_MS);
        assertThat(shard.log().endPosition()).isGreaterThan(end);
        assertThat(shard.read("clicks")).hasSizeLessThan(100);
    }

    private void fill(String topic, int count) {
        IntStream.range(0, count)
                .forEach(i ->
                        assertThat(shard.send(topic, "x".repeat(1_000)).stored).isTrue());
    }

    private void reset(String group, String topic, long offset) {
        var offsets = List.of(new CommittedOffset(group, topic, 0, offset));
        shard.<List<CommittedOffset>>ask(outcome -> StateCommands.resetOffsets(offsets, outcome));
    }

    private void commit(String group, String topic, long offset) {
        shard.<CommittedOffset>ask(
                outcome -> StateCommands.commitOffset(new CommittedOffset(group, topic, 0, offset), outcome));
    }
}
