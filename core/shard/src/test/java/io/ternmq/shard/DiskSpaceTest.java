package io.ternmq.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.log.LogSettings;
import io.ternmq.log.storage.FaultyDisk;
import io.ternmq.protocol.upgrade.FeatureLevel;
import io.ternmq.shard.command.EncodedMessage;
import java.util.Arrays;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Size limits, and the space of a small disk, where topics with different retention share the log. */
class DiskSpaceTest {
    private static final long MINUTE_MS = 60_000;

    private final FaultyDisk disk = new FaultyDisk(1);
    private ShardFixture shard;

    @AfterEach
    void close() {
        shard.close();
        assertThat(shard.events).noneMatch(event -> event.startsWith("failed"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"finalize", "purge", "retention of another topic", "limit of the topic"})
    void nothingIsDeletedFromALogBelowItsSizeLimit(String trigger) {
        shard = new ShardFixture(disk::root, RetentionSimulation.SETTINGS, FeatureLevel.V0_1);
        shard.topic("readings", 1);
        shard.topic("settings", 1, "COMPACTION");
        shard.topic("other", 1);
        shard.send("other", "x");
        sendSmall("readings", 20);
        long limit = shard.log().endPosition() + 4_096;
        shard.log().setRetention(new LogSettings.RetentionPolicy(RetentionSimulation.SERVER_MS, limit));

        switch (trigger) {
            case "finalize" -> shard.finalizeUpgrade();
            case "purge" -> shard.purge("other");
            case "limit of the topic" ->
                shard.ask(ShardFixture.put("readings", 1, Map.of("retention.size", "" + limit)));
            default -> shard.ask(ShardFixture.put("other", 1, Map.of("retention.time", "1h")));
        }
        shard.run(5 * MINUTE_MS);

        assertThat(shard.read("readings").size()).isEqualTo(2_000);
    }

    @Test
    void aSizeLimitFollowsMessagesThatShrinkWhenTheyAreMoved() {
        shard = new ShardFixture(disk::root, RetentionSimulation.SETTINGS);
        shard.ask(ShardFixture.put("readings", 1, Map.of("retention.time", "forever", "retention.size", "12000")));
        shard.ask(ShardFixture.put("clicks", 1, Map.of("retention.time", "1s")));
        for (int round = 0; round < 8; round++) {
            IntStream.range(0, 50).forEach(i -> shard.send("readings", "x".repeat(20)));
            IntStream.range(0, 10).forEach(i -> shard.send("clicks", "x".repeat(10_000)));
            shard.run(3 * MINUTE_MS);
        }

        assertThat(shard.read("readings").size()).isBetween(150, 300);
    }

    /** Sends requests of 100 messages, which are stored as deltas. */
    private void sendSmall(String topic, int requestCount) {
        for (int i = 0; i < requestCount; i++) {
            var messages = new EncodedMessage[100];
            Arrays.setAll(messages, any -> ShardFixture.encode(topic, 0, "x".repeat(100)));
            shard.shard()
                    .submit(new ShardFixture.Sent(
                            shard.shard().catalog().topic(topic).queueNo(0), messages));
            shard.advance(100);
        }
    }
}
