package io.ternmq.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.admin.common.DiscardReason;
import io.ternmq.log.LogSettings;
import io.ternmq.log.storage.FaultyDisk;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.shard.catalog.Deletion;
import io.ternmq.shard.catalog.GroupConfig;
import io.ternmq.shard.command.StateCommand;
import io.ternmq.shard.command.StateCommands;
import io.ternmq.shard.command.TopicDeletion;
import io.ternmq.shard.delay.DelayLevels;
import io.ternmq.shard.delay.DelayRule;
import io.ternmq.shard.record.CommittedOffset;
import io.ternmq.shard.record.OffsetsCommitted;
import io.ternmq.shard.transaction.TransactionEnd.Verdict;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A deleted topic frees its space, and leaves nothing to a later topic of its name. */
class TopicDeletionTest {
    private static final long HOUR_MS = 3_600_000;
    private static final String RETRIES = Names.retryTopic("billing");
    private static final LogSettings SETTINGS = LogSettings.defaults()
            .withSizes(16_384, 0, 4_096)
            .withSpace(new LogSettings.RetentionPolicy(1_000 * HOUR_MS, Long.MAX_VALUE), 0)
            .withScrub(0);

    private final FaultyDisk disk = new FaultyDisk(1);
    private final ShardFixture shard = new ShardFixture(disk::root, SETTINGS);

    TopicDeletionTest() {
        shard.topic("orders", 1);
        shard.topic("other", 1);
    }

    @AfterEach
    void close() {
        shard.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void delayedMessagesDoNotReachTheSuccessor(boolean restarts) {
        long nowMs = shard.clock.time();
        List<Long> dueTimes = LongStream.of(1, 5_000, HOUR_MS, 50 * HOUR_MS)
                .mapToObj(delayMs -> nowMs + delayMs)
                .toList();
        for (long dueMs : dueTimes) {
            shard.sendTimed("orders", 0, "old first", dueMs);
            shard.sendTimed("other", 0, "kept", dueMs);
            shard.sendTimed("orders", 0, "old last", dueMs);
        }
        sendDelayed("other", "kept", 3);
        sendDelayed("orders", "old", 3);
        recreate();
        dueTimes.forEach(dueMs -> shard.sendTimed("orders", 0, "new", dueMs));
        sendDelayed("orders", "new", 3);
        shard.work();
        assertThat(shard.nextTimers("orders", 100)).hasSize(5);
        if (restarts) {
            shard.restart();
        }

        shard.run(60_000);
        assertThat(shard.pendingTimers()).isEqualTo(Map.of("orders", 2L, "other", 2L));
        assertThat(shard.shard().catalog().table().get(TopicDeletion.SWEEP_BEFORE))
                .isNull();
        shard.run(51 * HOUR_MS);
        assertThat(shard.read("orders")).hasSize(5).containsOnly("new");
        assertThat(shard.read("other")).hasSize(5).containsOnly("kept");
        if (!restarts) {
            assertThat(shard.discards()).isEqualTo(Map.of(DiscardReason.TOPIC_DELETED, 9L));
        }
        assertThat(shard.pendingTimers()).isEmpty();
    }

    @Test
    void openTransactionsAreRolledBack() {
        ShardFixture.Sent old = shard.prepare("orders", "old");
        ShardFixture.Sent kept = shard.prepare("other", "kept");
        recreate();
        ShardFixture.Sent fresh = shard.prepare("orders", "new");
        shard.run(1_000);

        assertThat(shard.end(old, Verdict.COMMIT).errorCode).isEqualTo(ErrorCode.DECIDED_OTHERWISE);
        assertThat(shard.end(kept, Verdict.COMMIT).errorCode).isNull();
        assertThat(shard.end(fresh, Verdict.COMMIT).errorCode).isNull();
        assertThat(shard.read("orders")).containsExactly("new");
        assertThat(shard.discards()).isEqualTo(Map.of(DiscardReason.TOPIC_DELETED, 1L));
    }

    @Test
    void aPurgeAndADeletionCountWhatEachGroupHasNotConsumed() {
        String letters = Names.deadLetterTopic("billing");
        shard.topic(letters, 1);
        for (String topic : List.of("orders", "other", letters)) {
            List.of("1", "2", "3").forEach(body -> shard.send(topic, body));
        }
        shard.work();
        Map.of("billing", 1, "audit", 2, "shipping", 3)
                .forEach((group, offset) -> shard.<Boolean>ask(outcome -> StateCommand.write(outcome, decision -> {
                    decision.append(new OffsetsCommitted(List.of(
                            new CommittedOffset(group, "orders", 0, offset),
                            new CommittedOffset(group, "other", 0, offset))));
                    return true;
                })));

        shard.purge("other");
        shard.purge("other");
        List.of("orders", "other", letters).forEach(shard::delete);

        assertThat(shard.discards()).isEqualTo(Map.of(DiscardReason.PURGED, 3L + 3, DiscardReason.TOPIC_DELETED, 3L));
    }

    @Test
    void aRetryIsNeitherRetriedAgainNorDeadLettered() {
        Consuming billing = Consuming.of(shard, GroupConfig.of("billing"), "orders");
        shard.topic(RETRIES, 1);
        shard.send(RETRIES, 0, "old", Map.of(PropertyNames.RETRY_TOPIC, "other"));
        shard.send(RETRIES, 0, "kept", Map.of(PropertyNames.RETRY_TOPIC, "orders"));
        shard.work();
        List<Consuming.Held> held = billing.take(2);
        shard.<Boolean>ask(outcome -> StateCommands.deleteTopic("other", outcome));

        held.forEach(billing::bury);
        shard.run(1_000);
        assertThat(shard.read(Names.deadLetterTopic("billing"))).containsExactly("kept");
    }

    @ParameterizedTest
    @ValueSource(strings = {"plain", "timed", "delayed", "transactional"})
    void itsSpaceIsFreedAndThenItsDeletionIsForgotten(String kind) {
        shard.send("other", "kept");
        String body = "x".repeat(1_000);
        for (int i = 0; i < 200; i++) {
            switch (kind) {
                case "plain" -> shard.send("orders", body);
                case "timed" -> shard.sendTimed("orders", 0, body, shard.clock.time() + 500 * HOUR_MS);
                case "delayed" -> sendDelayed("orders", body, DelayLevels.LEVEL_MAX);
                default -> shard.prepare("orders", body);
            }
            shard.work();
        }
        long full = shard.log().endPosition();
        recreate();
        shard.run(HOUR_MS / 6);

        assertThat(shard.log().startPosition()).isGreaterThan(full * 3 / 4);
        assertThat(disk.paths()).noneMatch(path -> path.endsWith("00000000000000000000.log"));
        assertThat(shard.read("other")).containsExactly("kept");

        for (int i = 0; i < 200; i++) {
            shard.send("other", body);
        }
        shard.purge("other");
        shard.run(HOUR_MS / 6);
        assertThat(shard.shard().catalog().table().get(Deletion.TOPIC_POSITIONS.key("orders")))
                .isNull();
    }

    private void recreate() {
        shard.<Boolean>ask(outcome -> StateCommands.deleteTopic("orders", outcome));
        shard.topic("orders", 1);
    }

    private void sendDelayed(String topic, String body, int level) {
        Map<String, String> properties = new HashMap<>();
        DelayRule.delay(properties, topic, 0, level);
        shard.send(Names.SCHEDULE_TOPIC, DelayLevels.queueId(level), body, properties);
    }
}
