package io.ternmq.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.admin.problem.LimitKind;
import io.ternmq.log.LogSettings;
import io.ternmq.log.storage.FaultyDisk;
import io.ternmq.protocol.message.KeyHash;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.shard.Sender.Heard;
import io.ternmq.shard.catalog.Catalog;
import io.ternmq.shard.catalog.GroupConfig;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.catalog.TopicConfig;
import io.ternmq.shard.command.KeyHashes;
import io.ternmq.shard.command.StateCommand;
import io.ternmq.shard.command.StateCommands;
import io.ternmq.shard.record.TopicPut;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.agrona.collections.LongArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What is true of messages whoever sends them. */
class SendingTest {
    private final ShardFixture shard = new ShardFixture(new FaultyDisk(7)::root, LogSettings.defaults());
    private final Sender sender = new Sender(shard, true);

    @AfterEach
    void close() {
        shard.close();
    }

    @Test
    void aTopicComesIntoBeingWhereThatIsAllowed() {
        assertThat(sender.send("orders", "one", Map.of()).offsets).containsExactly(0L);
        assertThat(shard.read("orders")).containsExactly("one");

        Heard refused = new Sender(shard, false).send("unknown", "one", Map.of());

        assertThat(refused.refused).isNotNull();
        assertThat(refused.refused.errorCode()).isEqualTo(ErrorCode.UNKNOWN_TOPIC);
    }

    @Test
    void onlyTopicsCreatedAfterAnUpgradeGetTheUnifiedPartitioner() {
        shard.<Boolean>ask(outcome -> StateCommand.write(outcome, decision -> {
            decision.append(new TopicPut(
                    TopicConfig.of("old", 4), decision.state().topics().queueNosFor("old", 4)));
            return true;
        }));
        sender.send("auto-created", "one", Map.of());
        shard.topic("old", 8);
        shard.topic("created", 4);
        shard.restart();

        Catalog catalog = shard.shard().catalog();
        assertThat(catalog.topics())
                .filteredOn(topic -> !topic.partitioning().isUnified())
                .extracting(Topic::name)
                .containsExactly("old");
    }

    @Test
    void aMessageThatIsSentOnIsANewOne() {
        sender.send("orders", "one", Map.of("POP_CK", "0 1 2", "own", "x"));

        String popCheck = shard.read("orders", 0, record -> String.valueOf(record.property("POP_CK")))
                .get(0);
        String own = shard.read("orders", 0, record -> String.valueOf(record.property("own")))
                .get(0);

        assertThat(popCheck).isEqualTo("null");
        assertThat(own).isEqualTo("x");
    }

    @Test
    void eachMessageHasAUniqueKeyByWhichItIsFound() throws IOException {
        sender.send("orders", "one", Map.of(), Map.of("UNIQ_KEY", "own"));

        String given = shard.read("orders", 0, record -> String.valueOf(record.property("UNIQ_KEY")))
                .get(0);

        assertThat(given).matches("[0-9A-F]{32}");
        assertThat(found("orders", given)).isEqualTo(1);
        assertThat(found("orders", "own")).isEqualTo(1);
    }

    @Test
    void aMessageIsFoundByAsManyKeysAsTheLogHolds() throws IOException {
        String keys = IntStream.range(0, 400).mapToObj(i -> "k" + i).collect(Collectors.joining(" "));

        sender.send("orders", "one", Map.of("UNIQ_KEY", "u", "KEYS", keys));

        assertThat(found("orders", "k" + (KeyHashes.COUNT_MAX - 2))).isEqualTo(1);
        assertThat(found("orders", "k" + KeyHashes.COUNT_MAX)).isZero();
        assertThat(shard.read("orders", 0, record -> record.property("KEYS"))).containsExactly(keys);
    }

    private int found(String topic, String key) throws IOException {
        LongArrayList positions = new LongArrayList();
        return shard.shard().keys().find(KeyHash.of(topic, key), 0, Long.MAX_VALUE, 10, positions);
    }

    @Test
    void sendLargerThanAnEntryIsRejectedAndTheShardContinues() {
        List<Map<String, String>> tiny = Collections.nCopies(200_000, Map.of());
        List<Map<String, String>> large = Collections.nCopies(12, Map.of());

        Heard many = sender.send("orders", "x", tiny);
        Heard much = sender.send("orders", "x".repeat(1 << 20), large);

        assertThat(many.refused).isNotNull();
        assertThat(many.refused.errorCode()).isEqualTo(ErrorCode.TOO_LARGE);
        assertThat(much.refused).isNotNull();
        assertThat(much.refused.errorCode()).isEqualTo(ErrorCode.TOO_LARGE);
        assertThat(shard.shard().memory().limits().get(LimitKind.MESSAGE_SIZE).hits())
                .isEqualTo(2);
        assertThat(sender.send("orders", "one", Map.of()).offsets).containsExactly(0L);
    }

    @Test
    void rejectedSendGetsExactlyOneResponse() {
        shard.topic("orders", 1);
        sender.shardIsBusy = true;

        Heard heard = sender.send("orders", "one", Map.of());
        Heard unmade = sender.send("unknown", "one", Map.of());

        assertThat(heard.answers).isOne();
        assertThat(heard.refused).hasMessageContaining("try again later");
        assertThat(unmade.answers).isOne();
        assertThat(unmade.refused).hasMessageContaining("try again later");
    }

    @Test
    void aMessageKeepsTheDelayLevelThatItWasSentWith() {
        sender.send("orders", "one", Map.of("DELAY", "2"));
        assertThat(shard.read("orders")).isEmpty();

        shard.advance(5_000);

        assertThat(shard.read("orders", 0, record -> record.property("DELAY"))).containsExactly("2");
    }

    @Test
    void aTimedMessageIsCancelledByOneThatNamesIt() {
        String dueMs = Long.toString(shard.clock.time() + 10_000);
        sender.send("orders", "original", Map.of("UNIQ_KEY", "u1", "TIMER_DELIVER_MS", dueMs));
        sender.send("orders", "other", Map.of("UNIQ_KEY", "u2", "TIMER_DELIVER_MS", dueMs));

        Heard cancelled = sender.send("orders", "marker", Map.of("TIMER_DEL_UNIQKEY", "u1", "TIMER_DELIVER_MS", dueMs));
        shard.advance(15_000);

        assertThat(cancelled.refused).isNull();
        assertThat(shard.read("orders")).containsExactly("other");
    }

    @Test
    void aTransactionalMessageWaitsForNoTime() {
        Heard heard = sender.send("orders", "one", Map.of("TRAN_MSG", "true", "DELAY", "2"));

        assertThat(heard.refused).isNotNull();
        assertThat(heard.refused.errorCode()).isEqualTo(ErrorCode.WRONG_KIND);
    }

    @Test
    void delayedMessageInABatchIsRejected() {
        Heard heard = sender.send("orders", "one", Map.of(), Map.of("TIMER_DELAY_MS", "1000"));

        assertThat(heard.refused).isNotNull();
        assertThat(heard.refused.errorCode()).isEqualTo(ErrorCode.WRONG_KIND);
        assertThat(shard.read("orders")).isEmpty();
    }

    @Test
    void messageWithExhaustedRetriesIsFoundInTheDeadLetterTopic() throws IOException {
        shard.<GroupConfig>ask(outcome -> StateCommands.putGroup(GroupConfig.of("billing"), outcome));

        sender.resend("%RETRY%billing", "once", 1, Map.of("UNIQ_KEY", "u1"));
        sender.resend("%RETRY%billing", "often", 100, Map.of("UNIQ_KEY", "u2"));

        assertThat(shard.read("%RETRY%billing")).containsExactly("once");
        assertThat(shard.read("%DLQ%billing")).containsExactly("often");
        assertThat(found("%DLQ%billing", "u2")).isOne();
    }

    @Test
    void aCompactedTopicTakesMessagesWithAKey() {
        shard.topic("latest", 1, "COMPACTION");

        Heard heard = sender.send("latest", "one", Map.of("KEYS", "k"), Map.of());

        assertThat(heard.refused).isNotNull();
        assertThat(heard.refused.errorCode()).isEqualTo(ErrorCode.KEY_MISSING);
        assertThat(sender.send("latest", "two", Map.of("KEYS", "k")).offsets).containsExactly(0L);
    }
}
