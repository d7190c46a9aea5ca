package io.ternmq.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.log.LogSettings;
import io.ternmq.log.storage.FaultyDisk;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.upgrade.FeatureLevel;
import io.ternmq.shard.command.AppendRule;
import io.ternmq.shard.command.EncodedMessage;
import java.util.Arrays;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Size limits, and the space of a small disk, where topics with different retention share the log. */
class DiskSpaceTest {
    private static final long MINUTE_MS = 60_000;
    private static final int SEGMENT_BYTES = 256 * 1024;
    private static final String LARGE = "x".repeat(64_000);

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
        shard = new ShardFixture(disk::root, RetentionSimulation.SETTINGS, FeatureLevel.OLDEST_SERVED);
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

        assertThat(shard.read("readings").size()).as("101 fit before a move").isBetween(120, 300);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("slow")
    void deletingATopicFreesAFullDisk(boolean isInterleaved) {
        openSmallDisk(60);
        shard.topic("orders", 1);
        shard.topic("debug", 1);
        int count = 0;
        while (shard.send((isInterleaved ? count % 6 == 0 : count > 190) ? "debug" : "orders", LARGE).stored) {
            count++;
            tick();
        }
        int kept = shard.read("orders").size();
        assertThat(shard.shard().space().isFull()).isTrue();

        shard.delete("debug");
        shard.run(2 * MINUTE_MS);

        assertThat(shard.shard().space().isFull()).isFalse();
        assertThat(shard.shard().space().reclaimableBytes()).isLessThan((long) (count - kept) * LARGE.length() / 2);
        assertThat(shard.read("orders").size()).isEqualTo(kept);
        for (int i = 0; i < (count - kept) / 2; i++) {
            assertThat(shard.send("orders", LARGE).stored).isTrue();
            tick();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {33, 75})
    @Tag("slow")
    void noSendIsRejectedWhileAnArchiveIsCopied(int percent) {
        openSmallDisk(100);
        shard.ask(ShardFixture.put("archive", 1, Map.of("retention.time", "forever")));
        shard.ask(ShardFixture.put("clicks", 1, Map.of("retention.time", "1s")));

        for (int i = 0; i < 700; i++) {
            assertThat(shard.send(i < 4 * percent ? "archive" : "clicks", LARGE).stored)
                    .as("send %d", i)
                    .isTrue();
            for (int k = i < 4 * percent ? 1 : 20; k > 0; k--) {
                tick();
            }
        }

        assertThat(shard.read("archive").size()).isEqualTo(4 * percent);
    }

    @ParameterizedTest
    @CsvSource({"false, false", "true, false", "true, true"})
    void aRemovedValueLeavesTheDiskOnlyByADeadline(boolean hasDeadline, boolean restarts) {
        shard = new ShardFixture(disk::root, RetentionSimulation.SETTINGS);
        shard.ask(ShardFixture.put(
                "customers",
                1,
                Map.of("cleanup.policy", "compact", hasDeadline ? "max.compaction.lag.ms" : "segment.ms", "300000")));
        shard.ask(ShardFixture.put("ledger", 1, Map.of("retention.time", "forever")));
        shard.send("customers", 0, "private", Map.of("KEYS", "leaver"));
        shard.send("customers", 0, "", Map.of("KEYS", "leaver"));
        IntStream.range(0, 30).forEach(i -> shard.send("ledger", "x".repeat(4_000)));
        shard.run(4 * MINUTE_MS);
        if (restarts) {
            shard.restart();
        }

        shard.run(2 * MINUTE_MS);

        assertThat(disk.paths().contains("log/00000000000000000000.log")).isEqualTo(!hasDeadline);
        shard.run(30 * MINUTE_MS);
        long end = shard.log().endPosition();
        shard.run(30 * MINUTE_MS);
        assertThat(shard.log().endPosition()).isEqualTo(end);
        assertThat(shard.read("ledger").size()).isEqualTo(30);
    }

    @Test
    void aFullDiskStillStoresAuditEntries() {
        openSmallDisk(8);
        shard.topic("orders", 1);
        int queueNo = shard.topic(Names.AUDIT_TOPIC, 1).queueNo(0);
        while (shard.send("orders", "x".repeat(1_000)).stored) {
            shard.maintain();
        }

        var entry = new ShardFixture.Sent(
                AppendRule.FROM_RESERVE, queueNo, ShardFixture.encode(Names.AUDIT_TOPIC, 0, "x".repeat(1_000)));
        assertThat(shard.shard().submit(entry)).isTrue();
        shard.work();

        assertThat(entry.stored).isTrue();
        assertThat(shard.send("orders", "x".repeat(1_000)).stored).isFalse();
    }

    /** Like the defaults, the reserve is smaller than a segment. */
    private void openSmallDisk(int segmentCount) {
        shard = new ShardFixture(
                disk::root,
                RetentionSimulation.SETTINGS
                        .withSizes(SEGMENT_BYTES, 4_096, 4_096)
                        .withSpace(RetentionSimulation.SETTINGS.retention(), SEGMENT_BYTES / 4)
                        .withCheckpoint(new LogSettings.CheckpointInterval(2L * SEGMENT_BYTES, 600_000)));
        assertThat(shard.log().queues().reserveBlocks()).isTrue();
        shard.run(MINUTE_MS);
        disk.capacity(disk.usedBytes() + (long) segmentCount * SEGMENT_BYTES);
        shard.advance(1_000);
    }

    private void tick() {
        do {
            shard.maintain();
            shard.work();
        } while (shard.log().isCheckpointing());
        shard.advance(20);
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
