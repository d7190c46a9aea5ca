package io.ternmq.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.admin.common.DiscardReason;
import io.ternmq.log.LogSettings;
import io.ternmq.log.storage.FaultyDisk;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.naming.Names;
import io.ternmq.shard.Consuming.Held;
import io.ternmq.shard.catalog.GroupConfig;
import io.ternmq.shard.command.Command;
import io.ternmq.shard.command.InternalCommand;
import io.ternmq.shard.command.StateCommand;
import io.ternmq.shard.command.StateCommands;
import io.ternmq.shard.copy.Relocator;
import io.ternmq.shard.delay.DelayLevels;
import io.ternmq.shard.delay.DelayRule;
import io.ternmq.shard.record.TopicDeleted;
import io.ternmq.shard.transaction.TransactionEnd.Verdict;
import io.ternmq.shard.transaction.TransactionSettings;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A message that cannot be copied where it belongs next harms no other, and is kept. */
class UncopiedMessagesTest {
    private static final int RECORD_BYTES_MAX = 65_536;
    private static final LogSettings SMALL_RECORDS = LogSettings.defaults().withLimits(RECORD_BYTES_MAX, 1 << 20);
    private static final String DEAD_LETTERS = Names.deadLetterTopic("billing");

    private static final String SEGMENT = "log/00000000000000000000.log";

    private final FaultyDisk disk = new FaultyDisk(1);
    private final ShardFixture shard = new ShardFixture(disk::root, SMALL_RECORDS);

    UncopiedMessagesTest() {
        shard.topic("orders", 1);
    }

    @AfterEach
    void close() {
        shard.close();
    }

    /** @return a body with which a message of the topic has the largest record there can be */
    private static String largest(String topic) {
        return "x".repeat(RECORD_BYTES_MAX - ShardFixture.encode(topic, 0, "").length());
    }

    @Test
    void aDeadLetterThatCannotBeCopiedStaysWithItsGroupAndTheOthersArrive() {
        Consuming billing = Consuming.of(shard, GroupConfig.of("billing"), "orders");
        String large = largest("orders");
        List.of("first", large, "last").forEach(body -> shard.send("orders", 0, body, Map.of()));
        shard.work();
        List<Held> held = billing.take(3);
        shard.events.clear();
        held.forEach(message -> assertThat(shard.shard()
                        .submit(shard.shard()
                                .leases()
                                .deadLetter(billing.handle(message), "", new ShardFixture.Answer<>())))
                .isTrue());
        shard.advance(2_000);

        assertThat(shard.read(DEAD_LETTERS)).containsExactlyInAnyOrder("first", "last");
        assertThat(shard.events).hasSize(1).allMatch(event -> event.contains("expected: at most " + RECORD_BYTES_MAX));
        assertThat(billing.committed(0)).isEqualTo(1);
        shard.advance(20_000);
        assertThat(Consuming.bodies(billing.take(3))).containsExactly(large);
    }

    @Test
    void delayedMessagesThatCannotBeDeliveredAreKeptForAnOperatorAndTheOthersArrive() {
        sendAllAndFailAtThoseOf("gone", (topic, body) -> {
            Map<String, String> properties = new HashMap<>();
            DelayRule.delay(properties, topic, 0, 1);
            shard.send(Names.SCHEDULE_TOPIC, DelayLevels.queueId(1), body, properties);
        });
        shard.advance(DelayLevels.delayMs(1));
        checkDelivered();
    }

    @Test
    void timersThatCannotBeDeliveredAreKeptForAnOperatorAndTheOthersArrive() {
        long dueMs = shard.clock.time() + 5_000;
        sendAllAndFailAtThoseOf("gone", (topic, body) -> shard.sendTimed(topic, 0, body, dueMs));
        shard.advance(5_000);
        checkDelivered();
        assertThat(shard.pendingTimers()).isEmpty();
    }

    @Test
    void aTimerThatIsTooLargeSinceARestartHoldsUpNoOthers() {
        long dueMs = shard.clock.time() + 3 * 3_600_000;
        List.of("first", "x".repeat(RECORD_BYTES_MAX / 3), "last")
                .forEach(body -> shard.sendTimed("orders", 0, body, dueMs));
        shard.work();
        shard.stop();
        LogSettings smaller = LogSettings.defaults().withLimits(RECORD_BYTES_MAX / 4, 1 << 20);
        try (ShardFixture later = new ShardFixture(disk::root, smaller)) {
            for (int hour = 0; hour < 3; hour++) {
                later.advance(3_600_000);
            }
            assertThat(later.read("orders")).containsExactly("first", "last");
            assertThat(later.pendingTimers()).isEmpty();
            assertThat(later.events).contains("undelivered orders, passed over");
            assertThat(later.discards()).isEqualTo(Map.of(DiscardReason.UNDELIVERABLE, 1L));
        }
        shard.reopenAfterCrash();
    }

    private void sendAllAndFailAtThoseOf(String gone, BiConsumer<String, String> sender) {
        shard.topic(gone, 1);
        shard.failingTopic = gone;
        List.of("orders m1", "gone m2", "orders m3", "gone m4", "orders m5").forEach(message -> {
            String[] parts = message.split(" ", -1);
            sender.accept(parts[0], parts[1]);
        });
        shard.work();
        // As an older version deletes a topic: its messages still come due, and reporting them fails.
        var deleted = new TopicDeleted(gone, shard.topic(gone, 1).queueNos());
        shard.shard().submit(new InternalCommand(decision -> decision.append(deleted)));
        shard.work();
    }

    private void checkDelivered() {
        assertThat(shard.read("orders")).containsExactly("m1", "m3", "m5");
        assertThat(shard.read(Names.UNDELIVERED_TOPIC)).containsExactly("m2", "m4");
        assertThat(shard.read(Names.UNDELIVERED_TOPIC, 0, record -> record.property(PropertyNames.REAL_TOPIC)))
                .containsOnly("gone");
        assertThat(shard.discards()).as("though commands ran twice").isEqualTo(Map.of(DiscardReason.UNDELIVERABLE, 2L));
        assertThat(shard.events).contains("undelivered gone, kept").noneMatch(event -> event.startsWith("stopped"));
    }

    @Test
    void anUndecidedMessageThatTheDiskDoesNotGiveForAWhileIsCarriedLater() {
        long id = shard.prepare("orders", "paid").message(0).position();
        long before = shard.shard().stats().committedPosition();
        Relocator relocator = shard.shard().transactions().relocatorFrom(0);
        disk.failReads(SEGMENT, id, id + 1);
        for (int second = 0; second < 30; second++) {
            assertThat(relocator.relocate(before, this::execute)).isFalse();
            shard.advance(1_000);
        }
        disk.failReads(SEGMENT, 0, 0);
        assertThat(relocator.relocate(before, this::execute)).isFalse();
        assertThat(relocator.relocate(before, this::execute)).isTrue();

        assertThat(shard.<Long>ask(outcome -> StateCommands.locateHalfMessage(id, outcome)))
                .isGreaterThanOrEqualTo(before);
        assertThat(shard.events).isEmpty();
    }

    @Test
    void anUndecidedMessageThatCannotBeGivenUpStaysAndHoldsUpNoOthers() {
        int checksMax = 2;
        shard.with(new TransactionSettings(1_000, 1_000, checksMax, 100, false));
        int headerBytes = shard.prepare("orders", "").message(0).length();
        ShardFixture.Sent large = shard.prepare("orders", "x".repeat(RECORD_BYTES_MAX - headerBytes));
        shard.prepare("orders", "small");
        for (int second = 0; second < 10; second++) {
            shard.advance(1_000);
        }

        assertThat(shard.questions).hasSize(3 * checksMax);
        assertThat(shard.read(Names.DISCARDED_HALF_TOPIC)).containsExactly("", "small");
        assertThat(shard.end(large, Verdict.COMMIT).errorCode).isNull();
        assertThat(shard.read("orders")).hasSize(1);
    }

    private void execute(Command command) {
        shard.<Boolean>ask(outcome -> StateCommand.write(outcome, decision -> {
            command.decide(decision);
            return true;
        }));
    }
}
