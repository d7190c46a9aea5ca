package io.ternmq.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.log.LogSettings;
import io.ternmq.log.storage.FaultyDisk;
import io.ternmq.protocol.attribute.TopicSetting;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.shard.catalog.Permission;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.catalog.TopicConfig;
import io.ternmq.shard.command.AppendRule;
import io.ternmq.shard.command.DeduplicationRule;
import io.ternmq.shard.command.EncodedMessage;
import io.ternmq.shard.command.StateCommands;
import io.ternmq.shard.record.MessageId;
import io.ternmq.shard.transaction.TransactionEnd.Verdict;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A message that is sent again within its topic's window is stored once, and its sender is told where. */
class DeduplicationTest {
    private static final long WINDOW_MS = 60_000;

    private final FaultyDisk disk = new FaultyDisk(1);
    private final ShardFixture shard = new ShardFixture(disk::root, LogSettings.defaults());

    DeduplicationTest() {
        declare("60s");
    }

    @AfterEach
    void close() {
        shard.close();
    }

    private Topic declare(String window) {
        Map<String, String> attributes =
                window.isEmpty() ? Map.of() : Map.of(TopicSetting.DEDUPLICATION_WINDOW.key(), window);
        TopicConfig config = new TopicConfig("orders", 2, 2, Permission.READ | Permission.WRITE, false, attributes);
        return shard.ask(outcome -> StateCommands.putTopic(config, outcome));
    }

    private ShardFixture.Sent send(int queueId, String... ids) {
        Topic topic = Objects.requireNonNull(shard.shard().catalog().topic("orders"));
        MessageId[] messageIds = IntStream.range(0, ids.length)
                .mapToObj(i -> MessageId.of("orders", ids[i]))
                .toArray(MessageId[]::new);
        var messages = IntStream.range(0, ids.length)
                .mapToObj(i -> shard.message("orders", queueId, ids[i], Map.of(PropertyNames.UNIQUE_KEY, ids[i])))
                .toArray(EncodedMessage[]::new);
        var sent = new ShardFixture.Sent(
                new DeduplicationRule(AppendRule.NONE, topic, queueId, messageIds), topic.queueNo(queueId), messages);
        assertThat(shard.shard().submit(sent)).isTrue();
        shard.work();
        assertThat(sent.stored).isTrue();
        return sent;
    }

    @Test
    void aMessageThatIsSentAgainIsWhereTheFirstOneIs() {
        ShardFixture.Sent other = send(0, "other");
        ShardFixture.Sent first = send(0, "m");
        ShardFixture.Sent again = send(1, "m");
        assertThat(again.message(0).queueOffset())
                .isEqualTo(first.message(0).queueOffset())
                .isEqualTo(other.message(0).queueOffset() + 1);
        assertThat(again.message(0).position()).isEqualTo(first.message(0).position());
        assertThat(shard.read("orders", 0)).containsExactly("other", "m");
        assertThat(shard.read("orders", 1)).isEmpty();
    }

    @Test
    void aBatchStoresWhatIsNewAndEachIdOnce() {
        send(0, "a");
        ShardFixture.Sent batch = send(0, "b", "a", "b", "c");
        assertThat(IntStream.range(0, 4).mapToLong(i -> batch.message(i).queueOffset()))
                .containsExactly(1L, 0L, 1L, 2L);
        assertThat(shard.read("orders")).containsExactly("a", "b", "c");
    }

    @Test
    void afterItsWindowAnIdIsNew() {
        send(0, "m");
        shard.advance(WINDOW_MS);
        send(0, "m");
        shard.advance(1);
        send(0, "m");
        assertThat(shard.read("orders")).containsExactly("m", "m");
    }

    @Test
    void aTopicThatNoLongerDeclaresAWindowForgets() {
        send(0, "m");
        declare("");
        declare("1h");
        send(0, "m");
        assertThat(shard.read("orders")).containsExactly("m", "m");
    }

    @Test
    void idsOutliveCrashesAndCheckpoints() {
        Random random = new Random(7);
        for (int life = 0; life < 6; life++) {
            send(life % 2, "m" + life);
            if (random.nextBoolean()) {
                shard.maintain();
            }
            shard.restartRandomly(random, disk);
            for (int earlier = 0; earlier <= life; earlier++) {
                send(0, "m" + earlier);
            }
        }
        assertThat(shard.read("orders", 0)).containsExactly("m0", "m2", "m4");
        assertThat(shard.read("orders", 1)).containsExactly("m1", "m3", "m5");
    }

    @Test
    void aCommittedTransactionCountsAsSent() {
        Map<String, String> id = Map.of(PropertyNames.UNIQUE_KEY, "m");
        ShardFixture.Sent rolledBack = shard.prepare("orders", 0, "m", id);
        shard.end(rolledBack, Verdict.ROLL_BACK);
        ShardFixture.Sent first = shard.prepare("orders", 0, "m", id);
        ShardFixture.Sent again = shard.prepare("orders", 0, "m", id);
        shard.end(first, Verdict.COMMIT);
        shard.end(again, Verdict.COMMIT);
        assertThat(shard.read("orders")).containsExactly("m");
    }
}
