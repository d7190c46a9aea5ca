package io.ternmq.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.log.storage.FaultyDisk;
import io.ternmq.protocol.attribute.Priority;
import io.ternmq.protocol.attribute.TopicSetting;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.receive.RetryPolicy;
import io.ternmq.shard.Consuming.Held;
import io.ternmq.shard.catalog.GroupConfig;
import io.ternmq.shard.catalog.Permission;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.catalog.TopicConfig;
import io.ternmq.shard.command.StateCommands;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Consumers by lease get the highest priority first; each priority is a queue. */
class PriorityTest {
    private static final int LEVELS = 4;
    private static final long HOUR_MS = 3_600_000;

    private final FaultyDisk disk = new FaultyDisk(1);
    private final ShardFixture shard = new ShardFixture(disk::root);
    private final Consuming billing;

    PriorityTest() {
        Map<String, String> attributes = Map.of(TopicSetting.MESSAGE_TYPE.key(), "PRIORITY");
        TopicConfig urgent =
                new TopicConfig("urgent", LEVELS, LEVELS, Permission.READ | Permission.WRITE, false, attributes);
        shard.<Topic>ask(outcome -> StateCommands.putTopic(urgent, outcome));
        billing = group("billing", Map.of());
    }

    @AfterEach
    void close() {
        shard.close();
    }

    private Consuming group(String name, Map<String, String> attributes) {
        return Consuming.of(
                shard,
                new GroupConfig(name, true, true, false, 1, 16, true, attributes, RetryPolicy.CLASSIC),
                "urgent");
    }

    private void send(int priority, String body) {
        shard.send("urgent", priority, body, Map.of());
        shard.work();
    }

    @Test
    void theHighestPriorityComesFirstWhicheverCameLast() {
        for (int priority = 0; priority < LEVELS; priority++) {
            send(priority, priority + "a");
            send(priority, priority + "b");
        }
        assertThat(Consuming.bodies(billing.take(3))).containsExactly("3a", "3b", "2a");
        send(3, "3c");
        assertThat(Consuming.bodies(billing.take(1))).containsExactly("3c");
        assertThat(Consuming.bodies(billing.take(9))).containsExactly("2b", "1a", "1b", "0a", "0b");
    }

    @Test
    void aRetriedMessageKeepsItsPriorityHoweverLateItIs() {
        send(3, "soon");
        send(2, "late");
        List<Held> first = billing.take(2);
        billing.tryAgain(first.get(0), 1_000, 0);
        billing.tryAgain(first.get(1), HOUR_MS, 0);
        send(1, "low");
        shard.advance(1_000);
        List<Held> soon = billing.take(1);
        assertThat(Consuming.bodies(soon)).containsExactly("soon");
        billing.acknowledge(soon);
        shard.advance(HOUR_MS);
        assertThat(Consuming.bodies(billing.take(1))).containsExactly("late");
        assertThat(Consuming.bodies(billing.take(1))).containsExactly("low");
    }

    @Test
    void afterARestartARetryStillHasItsPriority() {
        send(2, "late");
        billing.tryAgain(billing.take(1).get(0), HOUR_MS, 0);
        shard.advance(1_000);
        shard.restart();
        send(1, "low");
        shard.advance(HOUR_MS);
        assertThat(Consuming.bodies(billing.take(2))).containsExactly("late", "low");
    }

    @Tag("slow")
    @Test
    void manyLateRetriesMakeRoomForNewMessages() {
        int count = 8_192;
        for (int i = 0; i < count; i++) {
            shard.send("urgent", 3, "m" + i, Map.of());
        }
        shard.work();
        for (List<Held> held = billing.take(256); !held.isEmpty(); held = billing.take(256)) {
            held.forEach(message -> billing.tryAgain(message, HOUR_MS, 0));
        }
        send(3, "new");
        assertThat(Consuming.bodies(billing.take(1))).containsExactly("new");
        assertThat(shard.shard().catalog().topic(Names.retryTopic("billing"))).isNotNull();
    }

    @Test
    void aGroupsFactorLeavesSomeRequestsToTheOtherQueues() {
        Consuming fair = group("fair", Map.of(Priority.FACTOR, "50"));
        for (int i = 0; i < 100; i++) {
            shard.send("urgent", 0, "low", Map.of());
            shard.send("urgent", 3, "high", Map.of());
        }
        shard.work();
        List<String> got = new ArrayList<>();
        for (int i = 0; i < 40; i++) {
            got.addAll(Consuming.bodies(fair.take(1)));
        }
        assertThat(got.stream().filter("low"::equals).count()).isBetween(5L, 15L);
        assertThat(Consuming.bodies(billing.take(40))).containsOnly("high");
    }

    @Test
    void aPriorityBeyondTheTopicsQueuesIsTheHighest() {
        assertThat(Priority.queueId("", 4)).isZero();
        assertThat(Priority.queueId("2", 4)).isEqualTo(2);
        assertThat(Priority.queueId("4", 4)).isEqualTo(3);
        assertThat(Priority.queueId("99999999999999999999", 4)).isEqualTo(3);
        assertThat(Priority.queueId("-1", 4)).isZero();
    }
}
