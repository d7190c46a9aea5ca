package io.ternmq.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.admin.problem.LimitRules;
import io.ternmq.log.LogSettings;
import io.ternmq.log.storage.FaultyDisk;
import io.ternmq.protocol.attribute.TopicSetting;
import io.ternmq.protocol.limit.MemoryAccount;
import io.ternmq.protocol.limit.MemoryUse;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.send.ProducerSequence;
import io.ternmq.shard.catalog.Permission;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.catalog.TopicConfig;
import io.ternmq.shard.command.AppendRule;
import io.ternmq.shard.command.DeduplicationRule;
import io.ternmq.shard.command.StateCommands;
import io.ternmq.shard.dedup.ProducerBatchRule;
import io.ternmq.shard.record.MessageId;
import io.ternmq.shard.transaction.HalfRule;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Whatever fills the memory that producers share, it is rejected before the others are. */
class MemoryOwnersTest {
    private static final int FREE_BYTES = 100_000;

    private final ShardFixture shard =
            new ShardFixture(new FaultyDisk(1)::root, LogSettings.defaults()).withBudget(4_000_000);
    private final MemoryAccount memory = shard.shard().memory();
    private long nextId;

    enum State {
        PRODUCER,
        DEDUPLICATION_ID,
        HALF_MESSAGE
    }

    MemoryOwnersTest() {
        Map<String, String> window = Map.of(TopicSetting.DEDUPLICATION_WINDOW.key(), "60s");
        for (String name : List.of("greedy", "modest")) {
            var config = new TopicConfig(name, 1, 1, Permission.READ | Permission.WRITE, false, window);
            Topic _ = shard.ask(outcome -> StateCommands.putTopic(config, outcome));
        }
        memory.charge(MemoryUse.TRANSACTIONS, memory.availableBytes(MemoryUse.TRANSACTIONS) - FREE_BYTES);
    }

    @AfterEach
    void close() {
        shard.close();
    }

    private ShardFixture.Sent add(State state, String owner) {
        String name = state == State.HALF_MESSAGE ? Names.HALF_TOPIC : owner;
        Topic topic = Objects.requireNonNull(shard.shard().catalog().topic(name));
        Map<String, String> properties = new HashMap<>();
        long id = nextId++;
        AppendRule rule = switch (state) {
            case PRODUCER ->
                new ProducerBatchRule(
                        shard.shard().producerSequences(),
                        AppendRule.NONE,
                        topic,
                        0,
                        new ProducerSequence(id, 0, 0),
                        1);
            case DEDUPLICATION_ID -> new DeduplicationRule(AppendRule.NONE, topic, 0, MessageId.of(owner, "id" + id));
            case HALF_MESSAGE -> {
                properties.put(PropertyNames.TRANSACTION_PREPARED, "true");
                HalfRule.prepare(properties, owner, 0, owner);
                yield shard.shard().transactions().prepare(properties);
            }
        };
        var sent = new ShardFixture.Sent(rule, topic.queueNo(0), shard.message(name, 0, "body", properties));
        assertThat(shard.shard().submit(sent)).isTrue();
        shard.work();
        return sent;
    }

    /** Returns how many were accepted. */
    private int fill(State state, String owner) {
        for (int count = 0; ; count++) {
            ShardFixture.Sent sent = add(state, owner);
            if (!sent.stored) {
                assertThat(sent.errorCode).isEqualTo(ErrorCode.BUSY);
                return count;
            }
        }
    }

    @ParameterizedTest
    @EnumSource(State.class)
    void theLargestOwnerIsRejectedAndNamedWhileOthersGoOn(State flood) {
        assertThat(fill(flood, "greedy")).isGreaterThan(400);

        for (State state : State.values()) {
            for (int i = 0; i < 3; i++) {
                assertThat(add(state, "modest").stored).as("%s", state).isTrue();
            }
        }
        assertThat(add(flood, "greedy").stored).isFalse();
        assertThat(LimitRules.check(List.of(memory.limits())))
                .singleElement()
                .satisfies(problem -> assertThat(problem.detail()).contains("greedy"));
    }

    @ParameterizedTest
    @EnumSource(State.class)
    void smallOwnersGoOnWhenAnotherCategoryTakesWhatTheLargestHasLeft(State flood) {
        var _ = fill(flood, "greedy");
        memory.charge(MemoryUse.CONNECTIONS, memory.availableWithHeadroom(MemoryUse.CONNECTIONS));

        for (State state : State.values()) {
            assertThat(add(state, "modest").stored).as("%s", state).isTrue();
        }
        assertThat(add(flood, "greedy").stored).isFalse();
    }

    @Test
    void theExpiredIdsOfAnIdleTopicMakeRoomForProducers() {
        var _ = fill(State.DEDUPLICATION_ID, "greedy");

        shard.advance(2 * 60_000);

        assertThat(fill(State.PRODUCER, "modest")).isGreaterThan(400);
    }
}
