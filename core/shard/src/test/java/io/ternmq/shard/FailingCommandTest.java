package io.ternmq.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.admin.NameEscaping;
import io.ternmq.fixtures.Seeds;
import io.ternmq.log.append.CommandLimits;
import io.ternmq.log.storage.FaultyDisk;
import io.ternmq.protocol.naming.SettingKey;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.shard.catalog.GroupConfig;
import io.ternmq.shard.catalog.TopicConfig;
import io.ternmq.shard.command.Command;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.command.StateCommand;
import io.ternmq.shard.command.StateCommands;
import io.ternmq.shard.record.CommittedOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A command that fails while it is decided fails alone, whatever it has appended by then. */
class FailingCommandTest {
    private static final int QUEUES = 3;
    private static final SettingKey COUNTER = new SettingKey("test", "counter");

    private final FaultyDisk disk = new FaultyDisk(1);

    @Test
    void whereverCommandsFailTheOthersOfTheirBatchAreStoredAndNothingOfThemIsSeen() {
        for (long seed : Seeds.range(40).toArray()) {
            live(new Random(seed), new FaultyDisk(seed), "seed " + seed);
        }
    }

    private static void live(Random random, FaultyDisk disk, String name) {
        try (ShardFixture shard = ShardFaultTest.fixture(disk)) {
            shard.topic("orders", QUEUES);
            Map<Integer, List<String>> stored = new HashMap<>();
            IntStream.range(0, QUEUES).forEach(queueId -> stored.put(queueId, new ArrayList<>()));
            String counter = "";
            for (int batch = 0; batch < 8; batch++) {
                List<ShardFixture.Answer<Integer>> failing = new ArrayList<>();
                for (int i = random.nextInt(12); i >= 0; i--) {
                    String body = batch + "/" + i;
                    switch (random.nextInt(4)) {
                        case 0 -> {
                            counter = body;
                            assertThat(shard.shard()
                                            .submit(StateCommands.putSetting(
                                                    COUNTER, body, new ShardFixture.Answer<>())))
                                    .isTrue();
                        }
                        case 1, 2 -> failing.add(submitFailing(shard, random));
                        default -> {
                            int queueId = random.nextInt(QUEUES);
                            shard.send("orders", queueId, body, Map.of());
                            stored.get(queueId).add(body);
                        }
                    }
                }
                shard.work();
                assertThat(failing).as(name).allMatch(answer -> answer.errorCode != null);
                check(shard, stored, counter, name);
            }
            assertThat(shard.events).as(name).noneMatch(event -> event.startsWith("stopped"));
            disk.crash();
            shard.reopenAfterCrash();
            check(shard, stored, counter, name + " after a crash");
        }
    }

    private static void check(ShardFixture shard, Map<Integer, List<String>> stored, String counter, String name) {
        stored.forEach((queueId, bodies) ->
                assertThat(shard.read("orders", queueId)).as(name).isEqualTo(bodies));
        assertThat(Objects.requireNonNullElse(shard.shard().catalog().setting(COUNTER), ""))
                .as(name)
                .isEqualTo(counter);
        assertThat(shard.shard().catalog().topic("unseen")).as(name).isNull();
        assertThat(shard.shard().catalog().group("unseen")).as(name).isNull();
    }

    /** Appends a few messages and changes of state, then throws. */
    private static ShardFixture.Answer<Integer> submitFailing(ShardFixture shard, Random random) {
        int steps = random.nextInt(5);
        long seed = random.nextLong();
        ShardFixture.Answer<Integer> answer = new ShardFixture.Answer<>();
        Command command = StateCommand.write(answer, decision -> fail(decision, steps, new Random(seed)));
        assertThat(shard.shard().submit(command)).isTrue();
        return answer;
    }

    private static int fail(Decision decision, int steps, Random random) {
        for (int i = 0; i < steps; i++) {
            switch (random.nextInt(4)) {
                case 0 -> StateCommands.putTopic(decision, TopicConfig.of("unseen", 1 + i));
                case 1 ->
                    decision.state()
                            .groups()
                            .decidePut(GroupConfig.of("unseen"))
                            .ifPresent(decision::append);
                case 2 ->
                    decision.state().settings().decidePut(COUNTER, "unseen").ifPresent(decision::append);
                default -> {
                    int queueNo = Objects.requireNonNull(
                                    decision.state().topics().get("orders"))
                            .queueNo(random.nextInt(QUEUES));
                    long expected = decision.nextOffset(queueNo);
                    var message = ShardFixture.encode("orders", 0, "unseen" + "x".repeat(random.nextInt(9_000)));
                    decision.append(message, queueNo);
                    assertThat(message.queueOffset()).isEqualTo(expected);
                    assertThat(decision.nextOffset(queueNo)).isEqualTo(expected + 1);
                }
            }
        }
        switch (random.nextInt(4)) {
            case 0 -> throw new RejectedException(ErrorCode.ILLEGAL, "refused after it had appended");
            case 1 -> throw new StackOverflowError("as deep as that");
            case 2 -> throw new AssertionError("what cannot be");
            default -> throw new IllegalStateException("a fault");
        }
    }

    @Test
    void recordTooLargeForTheLogIsRejectedWithItsSizeAndTheShardContinues() {
        try (ShardFixture shard = ShardFaultTest.fixture(disk)) {
            shard.topic("orders", 1);
            CommandLimits limits = shard.shard().limits();
            String large = "x".repeat(limits.recordBytesMax());

            ShardFixture.Answer<String> setting =
                    shard.tell(outcome -> StateCommands.putSetting(new SettingKey("notes", "large"), large, outcome));
            ShardFixture.Sent keys = new ShardFixture.Sent(0, ShardFixture.withKeys("orders", 300));
            assertThat(shard.shard().submit(keys)).isTrue();

            assertThat(shard.send("orders", "next").stored).isTrue();
            assertThat(setting.errorCode).isEqualTo(ErrorCode.TOO_LARGE);
            assertThat(setting.detail).contains("expected: at most " + limits.recordBytesMax());
            assertThat(keys.errorCode).isEqualTo(ErrorCode.TOO_LARGE);
            assertThat(shard.events).isEmpty();
        }
    }

    @Test
    void anOffsetResetAndCommitsOfVeryManyQueuesWithLongNamesAreStored() {
        int queues = 12_000;
        String topic = "t".repeat(127);
        String group = "g".repeat(240);
        try (ShardFixture shard = ShardFaultTest.fixture(disk)) {
            shard.topic(topic, queues);
            List<CommittedOffset> offsets = IntStream.range(0, queues)
                    .mapToObj(queueId -> new CommittedOffset(group, topic, queueId, 0))
                    .toList();
            for (CommittedOffset offset : offsets) {
                assertThat(shard.shard().submit(StateCommands.commitOffset(offset, new ShardFixture.Answer<>())))
                        .isTrue();
            }
            shard.advance(2_000);
            assertThat(shard.<List<CommittedOffset>>ask(outcome -> StateCommands.resetOffsets(offsets, outcome)))
                    .hasSize(queues);
            assertThat(shard.events).isEmpty();
            shard.restart();
            assertThat(shard.<Long>ask(outcome ->
                            StateCommands.readProgress(progress -> progress.get(group, topic, queues - 1), outcome)))
                    .isZero();
        }
    }

    @Test
    void commitsOfVeryManyQueuesWithTheLongestNamesAreStored() {
        int queues = 12_000;
        String topic = NameEscaping.escape(".".repeat(249));
        String group = "g".repeat(NameEscaping.GROUP_CHARS_MAX);
        try (ShardFixture shard = ShardFaultTest.fixture(disk)) {
            shard.topic(topic, queues);
            for (int queueId = 0; queueId < queues; queueId++) {
                var offset = new CommittedOffset(group, topic, queueId, 0);
                assertThat(shard.shard().submit(StateCommands.commitOffset(offset, new ShardFixture.Answer<>())))
                        .isTrue();
            }
            shard.advance(2_000);
            shard.restart();

            assertThat(shard.events).isEmpty();
            assertThat(shard.<Boolean>ask(outcome -> StateCommands.readProgress(
                            progress -> IntStream.range(0, queues).allMatch(id -> progress.get(group, topic, id) == 0),
                            outcome)))
                    .isTrue();
        }
    }
}
