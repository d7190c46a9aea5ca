package io.ternmq.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.log.LogSettings;
import io.ternmq.log.ReadScratch;
import io.ternmq.log.storage.FaultyDisk;
import io.ternmq.shard.catalog.TopicConfig;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class LogCleanerTest {
    private static final String TOPIC = "prices";
    private static final long MINUTE_MS = 60_000;
    private static final long HOUR_MS = 60 * MINUTE_MS;

    private final FaultyDisk disk = new FaultyDisk(1);
    private ShardFixture shard =
            new ShardFixture(disk::root, LogSettings.defaults().withSizes(1 << 20, 16_384, 4_096));

    @AfterEach
    void close() {
        shard.close();
    }

    /** @param settings names and values in turn */
    private void declare(String policy, String... settings) {
        Map<String, String> attributes = new HashMap<>(Map.of("cleanup.policy", policy));
        for (int i = 0; i < settings.length; i += 2) {
            attributes.put(settings[i], settings[i + 1]);
        }
        shard.ask(ShardFixture.put(TOPIC, 1, attributes));
    }

    /** Sends messages of the form key=value, and returns the position of the last. */
    private long put(String... messages) {
        ShardFixture.Sent sent = null;
        for (String message : messages) {
            String[] parts = message.split("=", -1);
            sent = shard.send(TOPIC, 0, parts[1], Map.of("KEYS", parts[0]));
        }
        shard.work();
        return Objects.requireNonNull(sent).message(0).position();
    }

    private List<String> after(long ms) {
        shard.run(ms);
        return shard.read(
                TOPIC, 0, record -> record.property("KEYS") + "=" + new String(record.body(), StandardCharsets.UTF_8));
    }

    @Test
    void waitsForTheDirtyRatioOrTheMaximumLag() {
        declare("compact", "max.compaction.lag.ms", "3600000");
        put("a=1", "a=2", "b=1", "c=1");
        assertThat(after(MINUTE_MS / 2)).hasSize(4);
        assertThat(after(2 * MINUTE_MS)).containsExactly("a=2", "b=1", "c=1");

        put("a=3", "a=4");
        assertThat(after(10 * MINUTE_MS)).hasSize(5);
        put("a=5");
        assertThat(after(2 * MINUTE_MS)).containsExactly("b=1", "c=1", "a=5");

        put("b=2");
        assertThat(after(50 * MINUTE_MS)).hasSize(4);
        assertThat(after(20 * MINUTE_MS)).containsExactly("c=1", "a=5", "b=2");
    }

    @Test
    void aTombstonesTimeBeginsWhenItsValueIsRemovedAndOutlastsARestart() {
        declare("compact", "min.compaction.lag.ms", "7200000", "delete.retention.ms", "3600000");
        long position = put("a=1");
        put("a=");
        assertThat(after(115 * MINUTE_MS)).containsExactly("a=1", "a=");
        assertThat(after(55 * MINUTE_MS)).containsExactly("a=");
        try (var scratch = new ReadScratch()) {
            assertThat(shard.log().reader().readAt(position, (buffer, index, length, offset) -> true, scratch))
                    .isFalse();
        }
        shard.restart();
        assertThat(after(25 * MINUTE_MS)).isEmpty();
    }

    @Test
    void aTombstoneStaysWhileAnEarlierMessageIsUnreadable() {
        declare("compact", "delete.retention.ms", "0");
        long position = put("a=1");
        put("a=");
        disk.failReads("log/00000000000000000000.log", position, position + 1);
        shard.run(HOUR_MS);
        disk.failReads("log/00000000000000000000.log", 0, 0);

        assertThat(after(0)).containsExactly("a=1", "a=");
        assertThat(after(HOUR_MS)).isEmpty();
    }

    @Test
    void retentionAppliesOnlyWithThePolicyDelete() {
        declare("compact", "retention.ms", "600000");
        put("a=1");
        assertThat(after(100 * HOUR_MS)).containsExactly("a=1");

        declare("compact,delete", "retention.ms", "600000");
        put("b=1", "b=2");
        assertThat(after(5 * MINUTE_MS)).containsExactly("b=2");
        assertThat(after(10 * MINUTE_MS)).isEmpty();
    }

    @Test
    void removedMessagesDoNotCountTowardsTheSizeLimit() {
        declare("compact,delete", "retention.bytes", "4000");
        put("first=1");
        for (int i = 0; i < 5; i++) {
            put(IntStream.range(0, 20).mapToObj(value -> "a=" + value).toArray(String[]::new));
            assertThat(after(3 * MINUTE_MS)).containsExactly("first=1", "a=19");
        }
    }

    @Test
    void theSpaceReturnsAlthoughAnotherTopicSharesTheSegments() {
        declare("compact");
        shard.topic("orders", 1);
        put("first=1");
        for (int i = 0; i < 100; i++) {
            put(IntStream.range(0, 800).mapToObj(value -> "a=" + value).toArray(String[]::new));
            shard.send("orders", "order" + i);
        }

        assertThat(after(10 * MINUTE_MS)).containsExactly("first=1", "a=799");
        assertThat(shard.read("orders")).hasSize(100);
        assertThat(shard.log().startPosition()).isGreaterThan(shard.log().endPosition() - (2 << 20));
    }

    @Test
    void aMigratedTopicKeepsTheServersRetentionTimeAsItsLag() throws IOException {
        shard.close();
        var older = new FaultyDisk(2);
        ShardFixture.writeOldestLog(
                older::root,
                LogSettings.defaults(),
                TopicConfig.of(TOPIC, 1).withAttributes(Map.of("cleanup.policy", "COMPACTION")));
        shard = new ShardFixture(older::root, LogSettings.defaults());
        put("a=1", "a=2");
        assertThat(after(HOUR_MS)).hasSize(2);
        assertThat(after(HOUR_MS)).hasSize(2);
        shard.restart();

        assertThat(after(165 * HOUR_MS)).hasSize(2);
        assertThat(after(2 * HOUR_MS)).containsExactly("a=2");
    }
}
