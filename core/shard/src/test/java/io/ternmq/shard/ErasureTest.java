package io.ternmq.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.log.LogSettings;
import io.ternmq.log.storage.FaultyDisk;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.upgrade.FeatureLevel;
import io.ternmq.shard.state.ErasureState;
import io.ternmq.shard.transaction.TransactionEnd.Verdict;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The copies that internal topics have of a message are erased with it. */
class ErasureTest {
    private static final long MINUTE_MS = 60_000;
    private static final long ERASURE_MS = MINUTE_MS;
    private static final String SECRET = "<secret>";

    private final FaultyDisk disk = new FaultyDisk(1);
    private final ShardFixture shard = new ShardFixture(
            disk::root,
            RetentionSimulation.SETTINGS.withSpace(
                    new LogSettings.RetentionPolicy(1_000 * MINUTE_MS, Long.MAX_VALUE, 0, false, ERASURE_MS), 1 << 20));

    @BeforeEach
    void createTopics() {
        shard.topic("kept", 1);
        shard.topic("erased", 1);
    }

    @AfterEach
    void close() {
        shard.stopQuietly();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFiredTimerIsErased(boolean isAnotherPending) throws IOException {
        if (isAnotherPending) {
            shard.sendTimed("kept", 0, "later", shard.clock.time() + 100 * MINUTE_MS);
        }
        shard.sendTimed("erased", 0, SECRET, shard.clock.time() + 1_000);
        elapse(2_000);

        assertThat(shard.purge("erased").result).isOne();

        assertErasedWithin(ERASURE_MS);
    }

    @Test
    void finalizingFromALevelWithErasureDoesNotPostponeIt() {
        var older = new ShardFixture(new FaultyDisk(2)::root, RetentionSimulation.SETTINGS, FeatureLevel.OLDEST_SERVED);
        older.ask(ShardFixture.put("erased", 1, Map.of("retention.time", "1h")));
        older.send("erased", SECRET);
        older.purge("erased");
        older.run(1_000);
        ErasureState pending = older.erasure();

        older.finalizeUpgrade();

        assertThat(older.erasure()).isEqualTo(pending).isNotEqualTo(ErasureState.IDLE);
        older.stopQuietly();
    }

    @Test
    void aTimerThatFiresJustBeforeThePassOfAnEarlierPurgeIsErased() throws IOException {
        shard.sendTimed("erased", 0, SECRET, shard.clock.time() + ERASURE_MS);
        fillSegment();
        shard.send("erased", "earlier");
        assertThat(shard.purge("erased").result).isOne();
        shard.advance(ERASURE_MS / 2 - 1_000);
        shard.clock.advance(ERASURE_MS / 2 + 1_000); // a pause, after which both are due
        shard.work();
        assertThat(shard.isErasing()).isFalse();

        assertThat(shard.purge("erased").result).isOne();

        assertErasedWithin(ERASURE_MS);
    }

    @Test
    void aCommittedHalfMessageIsErased() throws IOException {
        assertThat(shard.end(shard.prepare("erased", SECRET), Verdict.COMMIT).errorCode)
                .isNull();

        assertThat(shard.purge("erased").result).isOne();

        assertErasedWithin(ERASURE_MS);
    }

    @Test
    void aDelayedMessageOfADeletedTopicIsErasedOnceThoseBeforeItAreDue() throws IOException {
        int twoMinutes = 6;
        shard.sendDelayed("kept", "before", twoMinutes);
        shard.sendDelayed("erased", SECRET, twoMinutes);

        shard.delete("erased");

        assertErasedWithin(2 * MINUTE_MS + ERASURE_MS);
        assertThat(shard.read("kept")).containsExactly("before");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "replacement"})
    void aFormerRetainedMessageIsErasedAndNeverReturns(String successor) throws IOException {
        shard.topic(Names.MQTT_RETAINED_TOPIC, 1, "COMPACTION");
        retain("/other", "current");
        fillSegment();
        retain("/erased", SECRET);
        fillSegment();
        shard.send("erased", SECRET);
        retain("/erased", successor);

        shard.delete("erased");

        assertErasedWithin(ERASURE_MS);
        disk.crash();
        disk.paths().stream().filter(path -> path.startsWith("index/")).forEach(disk::lose);
        shard.reopenAfterCrash();
        assertThat(shard.read(Names.MQTT_RETAINED_TOPIC)).containsExactly("current", successor);
    }

    /** As with Kafka Streams, which deletes the records of its repartition topics all day. */
    @Test
    void anArchiveIsCopiedOnceHoweverManyErasuresFollow() throws IOException {
        List<String> archive = fillArchiveBeside("erased");
        List<Long> original = positions("kept");

        purgeAndSendDuringErasure("erased");
        List<Long> copied = positions("kept");
        purgeAndSendDuringErasure("erased");
        purgeAndSendDuringErasure("erased");

        assertThat(copied).doesNotContainAnyElementsOf(original);
        // The few messages of the last, nearly empty segment were freed for their space, and mixed once more.
        assertThat(positions("kept").stream().filter(copied::contains)).hasSizeGreaterThan(archive.size() * 9 / 10);
        assertThat(shard.read("kept")).isEqualTo(archive);
        assertThat(RetentionSimulation.logText(disk).contains(SECRET)).isFalse();
    }

    @Test
    void aTopicThatOptsOutCausesNoCopiesEvenInThePassOfAnotherTopic() throws IOException {
        shard.ask(ShardFixture.put("stream", 1, Map.of("erasure.required", "false")));
        List<String> archive = fillArchiveBeside("stream");
        List<Long> original = positions("kept");
        assertThat(shard.purge("stream").result).isEqualTo(archive.size());
        assertThat(shard.erasure()).isEqualTo(ErasureState.IDLE);

        fillSegment();
        shard.send("erased", "<other>");
        assertThat(shard.purge("erased").result).isOne();
        elapse(ERASURE_MS);

        assertThat(RetentionSimulation.logText(disk).contains("<other>")).isFalse();
        assertThat(positions("kept")).startsWith(original.toArray(Long[]::new));
    }

    private List<String> fillArchiveBeside(String topic) {
        List<String> archive =
                IntStream.range(0, 40).mapToObj(i -> i + "x".repeat(4_000)).toList();
        for (String body : archive) {
            shard.send(topic, SECRET);
            shard.send("kept", body);
        }
        return archive;
    }

    private List<Long> positions(String topic) {
        return shard.read(topic, 0, MessageRecord::position);
    }

    /** Sends whenever the shard has written something, so that each copy has a new message behind it. */
    private void purgeAndSendDuringErasure(String topic) {
        assertThat(shard.purge(topic).result).isPositive();
        long end = 0;
        for (long ms = 0; ms < ERASURE_MS; ms += 20) {
            if (shard.log().endPosition() > end) {
                assertThat(shard.send(topic, "event").stored).isTrue();
                end = shard.log().endPosition();
            }
            elapse(20);
        }
    }

    private void retain(String name, String body) {
        shard.send(Names.MQTT_RETAINED_TOPIC, 0, body, Map.of(PropertyNames.KEYS, name));
        shard.work();
    }

    private void fillSegment() {
        shard.send("kept", "x".repeat(RetentionSimulation.SEGMENT_BYTES));
    }

    private void elapse(long millis) {
        for (long ms = 0; ms < millis; ms += 20) {
            shard.advance(20);
            shard.maintain();
        }
    }

    private void assertErasedWithin(long millis) throws IOException {
        assertThat(RetentionSimulation.logText(disk).contains(SECRET)).isTrue();
        elapse(millis);
        assertThat(RetentionSimulation.logText(disk).contains(SECRET))
                .as("a segment has the secret")
                .isFalse();
    }
}
