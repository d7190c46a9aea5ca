package io.ternmq.shard;

import static io.ternmq.shard.RetentionSimulation.SEGMENT_BYTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ternmq.log.LogSettings;
import io.ternmq.log.ReadScratch;
import io.ternmq.log.checkpoint.KeptIndexes;
import io.ternmq.log.storage.FaultyDisk;
import io.ternmq.protocol.message.MessageRecord;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SegmentCleanerTest {
    private static final long MINUTE_MS = 60_000;
    private static final long DAY_MS = 1_440 * MINUTE_MS;
    private static final String BODY = "x".repeat(1_000);

    private final FaultyDisk disk = new FaultyDisk(1);
    private final ShardFixture shard = new ShardFixture(disk::root, RetentionSimulation.SETTINGS);

    @AfterEach
    void close() {
        shard.stopQuietly();
    }

    @Test
    void waitingTimersHoldOnlyTheirOwnSegments() {
        shard.topic("reminders", 1);
        shard.topic("clicks", 1);
        long dueMs = shard.clock.time() + 30 * DAY_MS;
        List<String> bodies = IntStream.range(0, 100).mapToObj(i -> i + BODY).toList();
        bodies.forEach(body -> shard.sendTimed("reminders", 0, body, dueMs));
        shard.work();
        long timersEnd = shard.log().endPosition();
        IntStream.range(0, 500).forEach(i -> shard.send("clicks", BODY));

        shard.run(180 * MINUTE_MS);

        assertThat(RetentionSimulation.logFileBytes(disk, shard.log())).isLessThan(timersEnd + 2 * SEGMENT_BYTES);
        shard.advance(30 * DAY_MS);
        shard.run(MINUTE_MS);
        assertThat(shard.read("reminders")).isEqualTo(bodies);
    }

    @Test
    void theKeyIndexShrinksBehindAnArchive() {
        keepArchiveBesideClicks();
        long early = streamClicks(3);

        long late = streamClicks(12);

        assertThat(late).isLessThan(2 * early);
    }

    /** All messages are in the active segment, so no freeing causes a checkpoint. */
    @Test
    void theQueueIndexShrinksOnAnIdleLeaderAndItsFollower() throws IOException {
        var ownDisk = new FaultyDisk(2);
        LogSettings settings = RetentionSimulation.SETTINGS.withSizes(4 << 20, 0, 4_096);
        var random = new Random(1);
        try (var own = new ShardFixture(ownDisk::root, settings)) {
            var follower = new SimulatedFollower(2, settings, own, ownDisk);
            WideTopic.create(own);
            WideTopic.fill(own, own.ask(ShardFixture.put("archive", 1, Map.of("retention.time", "forever"))), 0);
            follower.catchUp(random);
            assertThat(WideTopic.indexFileCount(follower.disk())).isGreaterThan(5);

            own.delete(WideTopic.NAME);
            for (int i = 0; i < 18; i++) {
                own.run(MINUTE_MS / 6);
                follower.catchUp(random);
            }

            assertThat(List.of(WideTopic.indexFileCount(ownDisk), WideTopic.indexFileCount(follower.disk())))
                    .allMatch(count -> count <= WideTopic.INDEX_FILES_AT_REST_MAX);
            assertThat(own.read("archive")).hasSize(WideTopic.MESSAGES_PER_QUEUE);
            follower.close();
        }
    }

    @Test
    void aLogWithFreedRangesDoesNotOpenWithoutItsCheckpoints() {
        keepArchiveBesideClicks();
        var _ = streamClicks(1);
        assertThat(shard.log().deleted().end()).isGreaterThan(shard.log().startPosition());
        disk.crash();
        disk.paths().stream().filter(path -> path.contains("checkpoint-")).forEach(disk::lose);
        List<String> segments = segmentFiles();

        assertThatThrownBy(shard::reopenAfterCrash).hasStackTraceContaining("checkpoint");

        assertThat(segmentFiles()).isEqualTo(segments);
    }

    @ParameterizedTest
    @CsvSource({"60000, 0", "60000, 5000", "300000, 0"})
    void aShortErasureTimeHoldsForTheNewestSegment(long erasureMs, long graceMs) {
        var ownDisk = new FaultyDisk(2);
        var policy = new LogSettings.RetentionPolicy(DAY_MS, Long.MAX_VALUE, graceMs, false, erasureMs);
        try (var own = new ShardFixture(ownDisk::root, RetentionSimulation.SETTINGS.withSpace(policy, 1 << 20))) {
            own.topic("kept", 1);
            own.topic("secret", 1);
            IntStream.range(0, 40).forEach(i -> own.send(i % 10 == 9 ? "secret" : "kept", BODY));
            List<String> files = ownDisk.paths().stream()
                    .filter(path -> path.endsWith(".log"))
                    .toList();

            assertThat(own.purge("secret").result).isEqualTo(4);
            for (long ms = 0; ms < erasureMs + graceMs; ms += 20) {
                own.advance(20);
                own.maintain();
            }

            assertThat(ownDisk.paths()).doesNotContainAnyElementsOf(files.subList(1, files.size()));
            assertThat(own.read("kept")).hasSize(36);
        }
    }

    /** As in a busy cluster, where each round waits for a quorum, and clients fill the next one meanwhile. */
    @Test
    void freeingKeepsUpWithRoundsThatEachWriteHalfASegment() throws IOException {
        int segmentBytes = 512 * 1024;
        var ownDisk = new FaultyDisk(2);
        ownDisk.capacity(48 << 20);
        LogSettings settings = RetentionSimulation.SETTINGS.withSizes(segmentBytes, 0, 4_096);
        try (var own = new ShardFixture(ownDisk::root, settings)) {
            var follower = new SimulatedFollower(2, settings, own, ownDisk);
            follower.disk().capacity(48 << 20);
            own.ask(ShardFixture.put("archive", 1, Map.of("retention.time", "forever")));
            own.ask(ShardFixture.put("clicks", 1, Map.of("retention.time", "1s")));

            for (int round = 0; round < 400; round++) {
                var sent = own.send("clicks", 0, "x".repeat(segmentBytes / 2 - 8_000), Map.of());
                own.send("archive", 0, "kept", Map.of());
                own.clock.advance(200);
                var _ = own.shard().doWork();
                own.maintain();
                assertThat(sent.stored).as("the send of round %d", round).isTrue();
                follower.catchUpWithoutBackgroundWork();
            }

            assertThat(own.read("archive")).hasSize(400);
            follower.close();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theSegmentsThatAReplicaCopiesStayUnlessSpaceIsShort(boolean isShort) {
        keepArchiveBesideClicks();
        long position = shard.log().endPosition();
        shard.log().holdForCopy(position);
        IntStream.range(0, 500).forEach(i -> shard.send("clicks", BODY));
        if (isShort) {
            disk.capacity(disk.usedBytes() + RetentionSimulation.SETTINGS.reserveBytes());
        }

        for (int i = 0; i < 10; i++) {
            shard.log().holdForCopy(position);
            shard.run(MINUTE_MS / 2);
        }

        assertThat(shard.log().deleted().end() > position).isEqualTo(isShort);
        shard.run(3 * MINUTE_MS);
        assertThat(shard.log().sizeBytes()).isLessThan(position + 3 * SEGMENT_BYTES);
    }

    @Test
    void aFollowerThatMissedAFreedSegmentDoesNotReadItsArchiveAgain() throws IOException {
        var random = new Random(1);
        var follower = new SimulatedFollower(2, RetentionSimulation.SETTINGS, shard, disk);
        keepArchiveBesideClicks();
        follower.catchUp(random);
        assertThat(follower.log().checkpointNow(shard.clock.time())).isTrue();
        shard.send("archive", "moved");
        var _ = streamClicks(2);

        follower.catchUp(random);

        assertThat(follower.copyCount()).isOne();
        assertThat(follower.log().recoveryReport().indexRebuilt()).isFalse();
        int queueNo = shard.shard().catalog().topic("archive").queueNo(0);
        try (var scratch = new ReadScratch()) {
            assertThat(Stream.of(0, 99, 100)
                            .map(offset ->
                                    follower.log().reader().readOne(queueNo, offset, scratch, MessageRecord::body))
                            .map(body -> new String(body, StandardCharsets.UTF_8)))
                    .containsExactly(BODY, BODY, "moved");
        }
        assertThat(follower.log().checkpointNow(shard.clock.time())).isTrue();
        assertThat(follower.disk().paths())
                .doesNotContain(KeptIndexes.CHECKPOINT)
                .filteredOn(path -> path.startsWith("checkpoint-"))
                .hasSize(1);
        follower.close();
    }

    private void keepArchiveBesideClicks() {
        shard.ask(ShardFixture.put("archive", 1, Map.of("retention.time", "forever")));
        shard.ask(ShardFixture.put("clicks", 1, Map.of("retention.time", "1s")));
        IntStream.range(0, 100).forEach(i -> shard.send("archive", BODY));
    }

    /** Returns the size of the key index afterwards. */
    private long streamClicks(int roundCount) {
        for (int round = 0; round < roundCount; round++) {
            for (int i = 0; i < 300; i++) {
                shard.send("clicks", 0, BODY, Map.of("KEYS", shard.clock.time() + "-" + i));
            }
            shard.run(5 * MINUTE_MS);
        }
        return disk.paths().stream()
                .filter(path -> path.startsWith("index/keys"))
                .mapToLong(disk::size)
                .sum();
    }

    private List<String> segmentFiles() {
        return disk.paths().stream().filter(path -> path.endsWith(".log")).toList();
    }
}
