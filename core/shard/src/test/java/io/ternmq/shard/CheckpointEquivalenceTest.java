package io.ternmq.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.fixtures.Seeds;
import io.ternmq.log.storage.FaultyDisk;
import io.ternmq.protocol.attribute.TopicSetting;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.send.ProducerSequence;
import io.ternmq.shard.catalog.Catalog;
import io.ternmq.shard.catalog.GroupConfig;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.command.AppendRule;
import io.ternmq.shard.command.DeduplicationRule;
import io.ternmq.shard.command.StateCommands;
import io.ternmq.shard.dedup.ProducerBatchRule;
import io.ternmq.shard.record.CommittedOffset;
import io.ternmq.shard.record.MessageId;
import io.ternmq.shard.timer.RecallTimer;
import io.ternmq.shard.timer.TimerKey;
import io.ternmq.shard.transaction.TransactionEnd.Verdict;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A shard that is loaded from a checkpoint decides like one that never stopped. Two shards run the same random program,
 * and only one of them restarts. Each seed leaves out some of the operations.
 */
class CheckpointEquivalenceTest {
    private static final int STEPS = 200;
    private static final int SETTLING_SECONDS = 3;
    private static final List<String> TOPICS = List.of("orders", "returns");
    private static final String GROUP = "billing";

    private enum Operation {
        CONFIGURE,
        DELETE_TOPIC,
        DELETE_GROUP,
        PURGE,
        SEND,
        SEND_WITH_ID,
        SEND_IN_SEQUENCE,
        SEND_TIMED,
        RECALL,
        PREPARE,
        END_TRANSACTION,
        COMMIT_OFFSET,
        CONSUME,
        WAIT
    }

    static LongStream seeds() {
        return Seeds.range(8);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aShardLoadedFromACheckpointDecidesLikeOneThatNeverStopped(long seed) {
        var random = new Random(seed);
        List<Operation> operations = Stream.of(Operation.values())
                .filter(operation -> operation == Operation.SEND || random.nextInt(3) > 0)
                .toList();
        try (var running = new Program(seed);
                var restarted = new Program(seed)) {
            for (int step = 0; step < STEPS; step++) {
                if (random.nextInt(15) == 0) {
                    restarted.shard.restart();
                    restarted.shard.work();
                }
                Operation operation = operations.get(random.nextInt(operations.size()));
                String where = "seed " + seed + ", step " + step + ", " + operation;
                assertThat(restarted.run(operation, "m" + step))
                        .as(where)
                        .isEqualTo(running.run(operation, "m" + step));
                assertThat(restarted.state()).as(where).isEqualTo(running.state());
            }
        }
    }

    private static final class Program implements AutoCloseable {
        private final ShardFixture shard;
        private final Random random;
        private final List<TimerKey> timers = new ArrayList<>();
        private final List<ShardFixture.Sent> halves = new ArrayList<>();
        private final Map<Integer, Integer> nextSequences = new HashMap<>();

        Program(long seed) {
            this.shard = new ShardFixture(new FaultyDisk(seed)::root);
            this.random = new Random(~seed);
            TOPICS.forEach(this::configure);
        }

        /** Returns what the client learns. */
        @Nullable
        Object run(Operation operation, String body) {
            String name = any(TOPICS);
            Topic topic = shard.shard().catalog().topic(name);
            if (topic == null) {
                return configure(name);
            }
            return switch (operation) {
                case CONFIGURE -> configure(name);
                case DELETE_TOPIC -> shard.<Boolean>ask(outcome -> StateCommands.deleteTopic(name, outcome));
                case DELETE_GROUP ->
                    shard.<Boolean>ask(outcome -> StateCommands.deleteGroup(GROUP, random.nextBoolean(), outcome));
                case PURGE -> shard.purge(name).result;
                case SEND -> send(AppendRule.NONE, topic, body);
                case SEND_WITH_ID -> sendWithId(topic, "id" + random.nextInt(4));
                case SEND_IN_SEQUENCE -> sendInSequence(topic, body);
                case SEND_TIMED -> sendTimed(name, body);
                case RECALL -> timers.isEmpty() ? null : recall(any(timers));
                case PREPARE -> halves.add(shard.prepare(name, body));
                case END_TRANSACTION ->
                    halves.isEmpty() ? null : shard.end(any(halves), any(List.of(Verdict.values()))).errorCode;
                case COMMIT_OFFSET -> commitOffset(topic);
                case CONSUME -> consume(name);
                case WAIT -> advance();
            };
        }

        private int configure(String name) {
            Map<String, String> attributes =
                    random.nextInt(4) == 0 ? Map.of() : Map.of(TopicSetting.DEDUPLICATION_WINDOW.key(), "60s");
            return shard.ask(ShardFixture.put(name, 1, attributes)).queueNo(0);
        }

        private @Nullable Object send(AppendRule rule, Topic topic, String body) {
            var sent = new ShardFixture.Sent(
                    rule,
                    topic.queueNo(0),
                    shard.message(topic.name(), 0, body, Map.of(PropertyNames.UNIQUE_KEY, body)));
            assertThat(shard.shard().submit(sent)).isTrue();
            shard.work();
            return sent.stored ? sent.message(0).queueOffset() : sent.errorCode;
        }

        private @Nullable Object sendWithId(Topic topic, String id) {
            MessageId[] ids = {MessageId.of(topic.name(), id)};
            return send(new DeduplicationRule(AppendRule.NONE, topic, 0, ids), topic, id);
        }

        /** Sends the producer's next batch, or repeats an earlier one. */
        private @Nullable Object sendInSequence(Topic topic, String body) {
            int next = nextSequences.getOrDefault(topic.queueNo(0), 0);
            int first = random.nextBoolean() ? next : random.nextInt(next + 1);
            nextSequences.put(topic.queueNo(0), Math.max(next, first + 1));
            var sequence = new ProducerSequence(1, 0, first);
            return send(
                    new ProducerBatchRule(shard.shard().producerSequences(), AppendRule.NONE, topic, 0, sequence, 1),
                    topic,
                    body);
        }

        private boolean sendTimed(String topic, String body) {
            long dueMs = shard.clock.time() + 1_000 + random.nextInt(60_000);
            timers.add(new TimerKey(topic, body, dueMs));
            ShardFixture.Sent sent = shard.sendTimed(topic, 0, body, dueMs);
            shard.work();
            return sent.stored;
        }

        private @Nullable Integer recall(TimerKey timer) {
            return shard.<Integer>tell(outcome -> new RecallTimer(
                            shard.shard().reader(), shard.shard().queues(), timer, outcome))
                    .result;
        }

        private CommittedOffset commitOffset(Topic topic) {
            long offset = random.nextLong(shard.shard().queues().maxOffset(topic.queueNo(0)) + 1);
            return shard.ask(outcome ->
                    StateCommands.commitOffset(new CommittedOffset(GROUP, topic.name(), 0, offset), outcome));
        }

        private List<String> consume(String topic) {
            Consuming consumer = Consuming.of(shard, GroupConfig.of(GROUP), topic);
            List<Consuming.Held> taken = consumer.take(1 + random.nextInt(3));
            for (Consuming.Held held : taken) {
                switch (random.nextInt(5)) {
                    case 0 -> consumer.bury(held);
                    case 1 -> consumer.tryAgain(held, 1_000 + random.nextInt(20_000), 3);
                    case 2 -> {} // its lease expires
                    default -> consumer.acknowledge(held);
                }
            }
            return taken.stream()
                    .map(held -> held.body() + ", attempt " + held.attempts())
                    .toList();
        }

        private long advance() {
            for (int seconds = random.nextInt(20); seconds >= 0; seconds--) {
                shard.advance(1_000);
            }
            return shard.shard().timeMs();
        }

        /** First lets the background work finish, because a restart may bring it forward. */
        List<Object> state() {
            for (int round = 0; round < SETTLING_SECONDS; round++) {
                shard.advance(1_000);
            }
            Catalog catalog = shard.shard().catalog();
            List<Object> state = new ArrayList<>(List.of(shard.pendingTimers(), Set.copyOf(catalog.groups())));
            for (String topic : List.of(TOPICS.get(0), TOPICS.get(1), Names.deadLetterTopic(GROUP))) {
                state.add(catalog.topicDeletedAt(topic) >= 0);
                if (catalog.topic(topic) != null) {
                    state.add(shard.read(topic));
                    state.add(new Consuming(shard, GROUP, topic).committed(0));
                }
            }
            return state;
        }

        private <T> T any(List<T> choices) {
            return choices.get(random.nextInt(choices.size()));
        }

        @Override
        public void close() {
            shard.close();
        }
    }
}
