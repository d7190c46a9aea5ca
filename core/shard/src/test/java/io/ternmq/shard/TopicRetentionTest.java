package io.ternmq.shard;

import static io.ternmq.shard.RetentionSimulation.SEGMENT_BYTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.ternmq.admin.common.DiscardReason;
import io.ternmq.fixtures.Seeds;
import io.ternmq.log.LogSettings;
import io.ternmq.log.ReadScratch;
import io.ternmq.log.storage.FaultyDisk;
import io.ternmq.protocol.attribute.TopicRetention;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.receive.LeaseStatus;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.shard.catalog.GroupConfig;
import io.ternmq.shard.command.FormerPosition;
import io.ternmq.shard.command.StateCommands;
import io.ternmq.shard.command.TopicDeletion;
import io.ternmq.shard.record.CommittedOffset;
import io.ternmq.shard.retention.ExpiredCounts;
import io.ternmq.shard.retention.HeldTopics;
import io.ternmq.shard.tail.LogTail;
import io.ternmq.shard.tail.TailCursor;
import io.ternmq.shard.tail.TopicSelection;
import io.ternmq.shard.transaction.TransactionEnd.Verdict;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TopicRetentionTest {
    private static final long MINUTE_MS = 60_000;
    private static final long HOUR_MS = 60 * MINUTE_MS;
    private static final Map<String, String> FOREVER = Map.of("retention.time", "forever");

    private final FaultyDisk disk = new FaultyDisk(1);
    private final ShardFixture shard = new ShardFixture(disk::root, RetentionSimulation.SETTINGS);

    @AfterEach
    void close() {
        shard.close();
        assertThat(shard.events).noneMatch(event -> event.startsWith("failed"));
    }

    @Test
    @Tag("slow")
    void keepsWhatTheModelRequiresThroughFaultsAndStaysWithinTheDiskBound() throws IOException {
        assertThat(simulate(LongStream.of(0, 1, 2, 3, 98_875_999)))
                .as("moved, deleted, copied whole")
                .allMatch(seen -> seen > 0);
    }

    @Test
    @Tag("soak")
    void survivesManyMoreSeeds() throws IOException {
        simulate(Seeds.range(500));
    }

    private static List<Integer> simulate(LongStream seeds) throws IOException {
        int moved = 0;
        int gone = 0;
        int copies = 0;
        for (long seed : seeds.toArray()) {
            RetentionSimulation simulation = new RetentionSimulation(seed);
            try {
                simulation.run();
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("seed " + seed + ": " + e, e);
            }
            moved += simulation.movedCount();
            gone += simulation.goneCount();
            copies += simulation.followerCopies();
        }
        return List.of(moved, gone, copies);
    }

    @Test
    void auditEntriesOutliveTheirSegmentsUntilTheirOwnTimeOrSize() {
        shard.auditRetention = new TopicRetention(10 * RetentionSimulation.SERVER_MS, false, 20_000);
        shard.restart();
        shard.topic(Names.AUDIT_TOPIC, 1);
        shard.topic("plain", 1);
        shard.send(Names.AUDIT_TOPIC, "first");

        for (int i = 0; i < 8; i++) {
            fill("plain", 100);
            shard.run(RetentionSimulation.SERVER_MS / 2);
            if (i == 4) {
                shard.restart();
            }
        }
        shard.send(Names.AUDIT_TOPIC, "second");
        assertThat(shard.log().startPosition()).isPositive();
        assertThat(shard.read("plain")).hasSizeLessThan(400);
        assertThat(shard.read(Names.AUDIT_TOPIC)).containsExactly("first", "second");

        shard.run(7 * RetentionSimulation.SERVER_MS);
        assertThat(shard.read(Names.AUDIT_TOPIC)).containsExactly("second");

        fill(Names.AUDIT_TOPIC, 50);
        shard.run(MINUTE_MS);
        assertThat(shard.read(Names.AUDIT_TOPIC)).hasSizeBetween(10, 20);
    }

    @Test
    void aLogWithoutTheAttributesGetsNoNewRecordsAndKeepsItsLastSegment() {
        shard.topic("plain", 1);
        fill("plain", 3);
        long end = shard.log().endPosition();

        shard.run(10 * HOUR_MS);

        assertThat(shard.log().endPosition()).isEqualTo(end);
        assertThat(shard.read("plain")).hasSize(3);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anOrderedMessageOutlivesItsTopicsTimeWhileItIsRetried(boolean isAbandoned) {
        shard.ask(ShardFixture.put("orders", 1, Map.of("retention.time", "10m")));
        shard.topic("plain", 1);
        List.of("done", "failing", "behind").forEach(body -> shard.send("orders", body));
        shard.work();
        var billing = Consuming.of(shard, GroupConfig.of("billing"), "orders");
        billing.ordered = true;
        billing.acknowledge(billing.take(1));
        billing.tryAgain(billing.take(1).get(0), 3 * RetentionSimulation.SERVER_MS, 16);

        for (int i = 0; i < 7; i++) {
            fill("plain", 100);
            shard.run(RetentionSimulation.SERVER_MS / 2);
        }
        shard.restart();
        shard.run(MINUTE_MS);
        assertThat(shard.log().startPosition()).isPositive();
        assertThat(shard.read("orders")).containsExactly("failing", "behind");

        if (isAbandoned) {
            shard.run(24 * HOUR_MS);
        } else {
            billing.acknowledge(billing.take(1));
        }
        shard.run(10 * MINUTE_MS);
        assertThat(shard.read("orders")).isEmpty();
    }

    @Test
    void aHeldTopicOutlivesItsSegmentsAndExpiresOnceItIsReleased() {
        shard.topic("commands", 1);
        shard.topic("plain", 1);
        shard.shard()
                .setHolds(nowMs -> new HeldTopics(
                        0, topic -> topic.equals("commands") ? 0 : Long.MAX_VALUE, topic -> "device", true));
        fill("commands", 3);

        for (int i = 0; i < 6; i++) {
            fill("plain", 100);
            shard.run(RetentionSimulation.SERVER_MS / 2);
        }
        assertThat(shard.log().startPosition()).isPositive();
        assertThat(shard.read("plain")).hasSizeLessThan(600);
        assertThat(shard.read("commands")).hasSize(3);

        shard.shard().setHolds(nowMs -> HeldTopics.NONE);
        shard.run(10 * MINUTE_MS);
        assertThat(shard.read("commands")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "retention.time=5m"})
    void nothingExpiresWhileTheHoldsAreUnknown(String attribute) {
        shard.ask(ShardFixture.put("commands", 1, attribute.isEmpty() ? Map.of() : Map.of("retention.time", "5m")));
        shard.shard().setHolds(nowMs -> HeldTopics.UNKNOWN);

        for (int i = 0; i < 4; i++) {
            fill("commands", 100);
            shard.run(RetentionSimulation.SERVER_MS / 2);
        }
        assertThat(shard.log().startPosition()).isZero();
        assertThat(shard.read("commands")).hasSize(400);

        shard.shard().setHolds(nowMs -> HeldTopics.NONE);
        shard.run(MINUTE_MS);
        assertThat(shard.read("commands")).hasSizeLessThan(400);
    }

    @Test
    void aQuietTopicExpiresOnTimeAndItsNeighbourKeepsWhatItWouldHaveKept() {
        shard.topic("plain", 1);
        shard.ask(ShardFixture.put("short", 1, Map.of("retention.time", "5m")));
        fill("plain", 3);
        fill("short", 3);
        commit("billing", "short", 1);

        shard.run(4 * MINUTE_MS);
        assertThat(shard.read("short")).hasSize(3);
        shard.run(2 * MINUTE_MS);
        assertThat(shard.read("short")).isEmpty();
        assertThat(shard.shard().expired()).isEqualTo(Map.of(new ExpiredCounts.Pair("billing", "short"), 2L));
        assertThat(shard.discards()).isEqualTo(Map.of(DiscardReason.RETENTION, 2L));

        shard.run(10 * HOUR_MS);
        assertThat(shard.read("plain")).hasSize(3);
    }

    @Test
    void countsWhatTheServersSizeLimitDeletesUnconsumed() {
        shard.log().setRetention(new LogSettings.RetentionPolicy(HOUR_MS, 150_000));
        shard.topic("plain", 1);
        commit("billing", "plain", 0);
        for (int i = 0; i < 6; i++) {
            fill("plain", 60);
            shard.run(HOUR_MS / 2);
        }

        assertThat(shard.shard().expired())
                .isEqualTo(Map.of(
                        new ExpiredCounts.Pair("billing", "plain"),
                        360L - shard.read("plain").size()));
    }

    @Test
    void aSizeLimitThatNoUserHasChosenDeletesOnlyWhatNobodyIsOwed() {
        shard.log().setRetention(new LogSettings.RetentionPolicy(100 * HOUR_MS, 150_000).sparingBacklogs());
        shard.topic("plain", 1);
        shard.topic("orders", 1);
        commit("billing", "orders", 0);
        fill("orders", 20);
        for (int i = 0; i < 6; i++) {
            fill("plain", 60);
            shard.run(HOUR_MS / 2);
        }

        assertThat(shard.read("orders")).hasSize(20);
        assertThat(shard.read("plain")).hasSizeLessThan(200);
    }

    @Test
    void countsTheDeadLettersThatRetentionDeletes() {
        String letters = Names.deadLetterTopic("billing");
        shard.ask(ShardFixture.put(letters, 1, Map.of("retention.time", "5m")));
        fill(letters, 3);

        shard.run(6 * MINUTE_MS);

        assertThat(shard.discards()).isEqualTo(Map.of(DiscardReason.DEAD_LETTER_RETENTION, 3L));
    }

    @Test
    void aTopicKeptForeverIsNotCopiedWhileNothingElseIsDeleted() {
        shard.ask(ShardFixture.put("archive", 1, FOREVER));
        fill("archive", 300);

        shard.run(50 * HOUR_MS);

        assertThat(shard.log().startPosition()).isLessThanOrEqualTo(SEGMENT_BYTES);
        assertThat(shard.read("archive")).hasSize(300);
    }

    @Test
    void aSegmentStaysWhileARetainedMessageInItCannotBeRead() {
        shard.ask(ShardFixture.put("archive", 1, FOREVER));
        shard.ask(ShardFixture.put("short", 1, Map.of("retention.time", "1m")));
        fill("archive", 3);
        long position = shard.log().endPosition() - 100;
        String segment = "log/00000000000000000000.log";
        disk.failReads(segment, position, position + 1);
        for (int i = 0; i < 3; i++) {
            fill("short", 100);
            shard.run(2 * MINUTE_MS);
        }
        assertThat(shard.log().startPosition()).isZero();
        assertThat(shard.events).containsOnlyOnce("retention blocked");

        disk.failReads(segment, 0, 0);
        shard.run(12 * MINUTE_MS);

        assertThat(shard.log().startPosition()).isGreaterThan(position);
        assertThat(shard.read("archive")).hasSize(3);
    }

    @Test
    void anArchiveIsNotCopiedWhileAShortTopicStreamsPastIt() {
        shard.ask(ShardFixture.put("archive", 1, FOREVER));
        shard.ask(ShardFixture.put("short", 1, Map.of("retention.time", "1m")));
        fill("archive", 200);
        long archiveBytes = shard.log().endPosition();
        long sentBytes = archiveBytes;
        for (int i = 0; i < 40; i++) {
            long before = shard.log().endPosition();
            fill("short", 40);
            sentBytes += shard.log().endPosition() - before;
            shard.run(3 * MINUTE_MS);
            assertThat(logFileBytes()).isLessThanOrEqualTo(2 * archiveBytes + SEGMENT_BYTES);
        }

        assertThat(shard.log().endPosition()).isLessThan(sentBytes + archiveBytes / 2);
        assertThat(shard.read("archive")).hasSize(200);
    }

    @Test
    void stopsCopyingALogFullOfWhatTheSurveyDoesNotCount() {
        shard.ask(ShardFixture.put("archive", 1, FOREVER));
        shard.topic("state", 1, "COMPACTION");
        for (int i = 0; i < 200; i++) {
            shard.send("state", 0, "x".repeat(1_000), Map.of(PropertyNames.KEYS, "key" + i));
            shard.work();
        }
        shard.run(3 * HOUR_MS);
        long end = shard.log().endPosition();

        shard.run(3 * HOUR_MS);

        assertThat(shard.log().endPosition() - end).isZero();
        assertThat(shard.read("state")).hasSize(200);
    }

    @Test
    void keepsMessagesUntilEveryGroupHasConsumedThemAndAllWhileThereIsNone() {
        shard.ask(ShardFixture.put("jobs", 1, Map.of("retention.time", "consumed")));
        fill("jobs", 100);
        shard.run(5 * HOUR_MS);
        assertThat(shard.read("jobs")).hasSize(100);

        commit("shipping", "jobs", 30);
        commit("billing", "jobs", 100);
        shard.run(5 * HOUR_MS);
        assertThat(shard.read("jobs")).hasSize(70);

        shard.<Boolean>ask(outcome -> StateCommands.deleteGroup("shipping", true, outcome));
        shard.run(MINUTE_MS);
        assertThat(shard.read("jobs")).isEmpty();
        assertThat(shard.shard().expired()).isEmpty();
    }

    @Test
    void consumedMessagesStayUnlessAllOtherShardsHaveNoFurtherGroup() {
        shard.shard().setPeerGroups(known -> new CompletableFuture<>());
        shard.ask(ShardFixture.put("jobs", 1, Map.of("retention.time", "consumed")));
        shard.ask(ShardFixture.put("short", 1, Map.of("retention.time", "1s")));
        fill("jobs", 5);
        commit("billing", "jobs", 5);
        fill("short", 5);
        shard.run(MINUTE_MS);
        assertThat(shard.read("short")).isEmpty();
        shard.shard().setPeerGroups(known -> CompletableFuture.failedFuture(new IllegalStateException("no leader")));
        shard.run(MINUTE_MS);
        shard.shard().setPeerGroups(known -> CompletableFuture.completedFuture(Map.of("jobs", "")));
        shard.run(MINUTE_MS);
        assertThat(shard.read("jobs")).hasSize(5);

        shard.shard().setPeerGroups(known -> CompletableFuture.completedFuture(Map.of()));
        shard.run(MINUTE_MS);

        assertThat(shard.read("jobs")).isEmpty();
    }

    @Test
    void aChangeThatArrivesDuringASurveyWins() {
        shard.ask(ShardFixture.put("orders", 1, FOREVER));
        fill("orders", 5);
        shard.run(HOUR_MS);
        shard.ask(ShardFixture.put("orders", 1, Map.of("retention.time", "1s")));
        shard.maintain();

        shard.ask(ShardFixture.put("orders", 1, FOREVER));
        shard.run(MINUTE_MS);

        assertThat(shard.read("orders")).hasSize(5);
    }

    @Test
    void aJumpOfTheClockExpiresNothingEvenAfterTheServersRetentionTime() {
        shard.ask(ShardFixture.put("orders", 1, Map.of("retention.time", "30d")));
        fill("orders", 5);
        for (int i = 0; i < 2; i++) {
            shard.clock.step(1_000 * 24 * HOUR_MS);
            shard.run(5 * HOUR_MS);
        }

        assertThat(shard.read("orders")).hasSize(5);
    }

    @Test
    void aJumpThatIsShortForTheServerExpiresNothingOfATopicWithAShorterTime() {
        shard.log().setRetention(new LogSettings.RetentionPolicy(72 * HOUR_MS, Long.MAX_VALUE));
        shard.ask(ShardFixture.put("orders", 1, Map.of("retention.time", "1h")));
        fill("orders", 5);

        shard.clock.step(2 * HOUR_MS);
        shard.run(30 * MINUTE_MS);
        assertThat(shard.read("orders")).hasSize(5);
        shard.run(40 * MINUTE_MS);
        assertThat(shard.read("orders")).isEmpty();
    }

    @Test
    void theServersSizeLimitDeletesTheOldestOfOtherTopicsAndIgnoresThoseWithTheirOwn() {
        long limit = 200_000;
        shard.log().setRetention(new LogSettings.RetentionPolicy(1_000 * HOUR_MS, limit));
        shard.ask(ShardFixture.put("archive", 1, FOREVER));
        shard.topic("first", 1);
        shard.topic("second", 1);
        fill("archive", 400);
        for (int i = 0; i < 60; i++) {
            fill(i < 30 ? "first" : "second", 4);
            shard.run(MINUTE_MS);
        }

        assertThat(shard.read("archive")).hasSize(400);
        assertThat(shard.read("second")).hasSize(120);
        long kept = 1_150L * (120 + shard.read("first").size());
        assertThat(kept).isBetween(limit - 2_000, limit + SEGMENT_BYTES / 2);
    }

    @Test
    void aPurgeEndsLeasesAndLeavesDelayedMessagesAndDeadLetters() {
        shard.topic("orders", 1);
        Consuming billing = Consuming.of(shard, GroupConfig.of("billing"), "orders");
        List.of("buried", "held", "failed", "waiting").forEach(body -> shard.send("orders", body));
        long position = shard.send("orders", "last").message(0).position();
        shard.sendTimed("orders", 0, "delayed", shard.clock.time() + 5 * MINUTE_MS);
        List<Consuming.Held> held = billing.take(3);
        billing.bury(held.get(0));
        billing.tryAgain(held.get(2), 1_000, 16);

        assertThat(shard.purge("orders").result).isEqualTo(5);

        assertThat(billing.acknowledge(held.get(1))).isEqualTo(LeaseStatus.DONE);
        shard.run(MINUTE_MS);
        assertThat(billing.take(10)).isEmpty();
        try (ReadScratch scratch = new ReadScratch()) {
            assertThat(shard.shard().reader().readAt(position, (buffer, index, length, offset) -> true, scratch))
                    .isFalse();
        }
        disk.crash();
        shard.reopenAfterCrash();
        shard.run(10 * MINUTE_MS);
        assertThat(billing.take(10))
                .extracting(Consuming.Held::body, Consuming.Held::offset)
                .containsExactly(tuple("delayed", 5L));
        assertThat(shard.read(Names.deadLetterTopic("billing"))).containsExactly("buried");
        assertThat(shard.shard().expired()).isEmpty();
    }

    @Test
    void aPurgeFreesAFullDiskAndTheLogThenReturnsToTheServersRetention() {
        shard.topic("plain", 1);
        shard.topic("flood", 1);
        fill("plain", 20);
        fill("flood", 1);
        shard.run(HOUR_MS / 2);
        disk.capacity(disk.usedBytes() + (12 << 20));
        while (shard.send("flood", "x".repeat(20_000)).stored) {
            shard.maintain();
        }

        assertThat(shard.purge("flood").result).isPositive();
        shard.run(5 * MINUTE_MS);

        assertThat(logFileBytes()).isLessThan(2 * 24_000 + SEGMENT_BYTES);
        assertThat(shard.send("flood", "again").stored).isTrue();
        assertThat(shard.read("plain")).hasSize(20);
        for (int i = 0; i < 4; i++) {
            fill("plain", 100);
            shard.run(4 * HOUR_MS);
        }
        assertThat(shard.shard().catalog().table().get(TopicDeletion.RETENTION_UNTIL))
                .isNull();
    }

    @Test
    void aTailThatFellBehindStillGetsMessagesThatWereMovedMeanwhile() {
        shard.ask(ShardFixture.put("events", 1, FOREVER));
        shard.topic("flood", 1);
        fill("events", 3);
        long from = shard.log().endPosition();
        fill("events", 4);
        fill("flood", 200);
        shard.purge("flood");
        shard.run(13 * HOUR_MS); // the erasure frees the segment that the topics share
        fill("events", 1);
        assertThat(shard.log().startPosition()).isGreaterThan(from);

        List<Long> offsets = new ArrayList<>();
        List<Long> positions = new ArrayList<>();
        tail(newTail(), from, record -> {
            offsets.add(record.queueOffset());
            positions.add(record.position());
        });

        assertThat(offsets).containsExactly(3L, 4L, 5L, 6L, 7L);
        assertThat(positions.subList(0, 4))
                .as("where they were first stored")
                .allMatch(position -> position < shard.log().startPosition());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 300})
    void aCommittedMessageIsFoundByItsCommitPositionHoweverOftenItIsMoved(int keyCount) {
        shard.ask(ShardFixture.put("events", 1, FOREVER));
        String keys = IntStream.range(0, keyCount).mapToObj(i -> "k" + i).collect(Collectors.joining(" "));
        var half = shard.prepare("events", 0, "paid", Map.of(PropertyNames.KEYS, keys));
        shard.end(half, Verdict.COMMIT);
        long halfPosition = half.message(0).position();
        long committed = shard.read("events", 0, MessageRecord::position).get(0);

        for (int moves = 1; moves <= 8; moves++) {
            // A copy that fills up a segment of expired messages is moved again.
            var positions = new TreeSet<Long>();
            moveAll(() -> positions.addAll(shard.read("events", 0, MessageRecord::position)));
            if (moves % 2 == 0) {
                disk.kill();
                if (moves % 4 == 0) {
                    disk.paths().stream()
                            .filter(path -> path.startsWith("index/"))
                            .forEach(disk::lose);
                }
                shard.reopenAfterCrash();
                shard.work();
            }

            long current = shard.read("events", 0, MessageRecord::position).get(0);
            assertThat(List.of(halfPosition, committed, positions.lower(current)))
                    .as("after %d moves", moves)
                    .allMatch(former -> FormerPosition.follow(shard.shard().keys(), former) == current);
            assertThat(shard.read("events", 0, MessageRecord::preparedTransactionOffset))
                    .containsExactly(halfPosition);
            try (ReadScratch scratch = new ReadScratch()) {
                assertThat(shard.shard().reader().movedKeyHashes(current, scratch))
                        .hasSize(Math.min(keyCount, 250) + 4);
            }
        }
    }

    @Test
    void aTailGetsMovedMessagesAtTheirCommitPositionsInTheOrderOfTheCommits() {
        shard.ask(ShardFixture.put("events", 1, FOREVER));
        var first = shard.prepare("events", "first");
        var second = shard.prepare("events", "second");
        long from = shard.log().endPosition();
        shard.end(second, Verdict.COMMIT);
        fill("events", 1);
        shard.end(first, Verdict.COMMIT);
        List<Long> committed = shard.read("events", 0, MessageRecord::position);

        for (int moves = 1; moves <= 3; moves++) {
            moveAll();
            List<Long> positions = new ArrayList<>();
            tail(newTail(), from, record -> positions.add(record.position()));
            assertThat(positions).as("after %d moves", moves).hasSize(3).isEqualTo(committed);
        }
    }

    @Test
    void aTailThatFellBehindGetsACompactedMessageAtItsFirstPosition() {
        shard.topic("events", 1, "COMPACTION");
        moveAll();
        LogTail tail = newTail();
        long from = tail(tail, 0, record -> {});
        var sent = shard.send("events", 0, "on", Map.of(PropertyNames.KEYS, "lamp"));
        shard.work();
        moveAll();

        List<Long> positions = new ArrayList<>();
        tail(tail, from, record -> positions.add(record.position()));

        assertThat(positions).containsExactly(sent.message(0).position());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "orders | retention.time | 0s | retention.time: 0s (expected: a time",
                "orders | retention.time | 7 | retention.time: 7 (expected: a time",
                "orders | retention.time | 9999999999999999d | retention.time: 9999999999999999d (expected",
                "orders | retention.size | -1 | retention.size: -1 (expected: a size",
                "orders | retention.size | 10 | retention.size: 10 (expected: a size",
                "%RETRY%billing | retention.time | 1h | expected: an application's topic",
                "TERN_AUDIT | retention.time | 1s | expected: an application's topic"
            })
    void rejectsAnInvalidRetention(String topic, String name, String value, String problem) {
        var answer = shard.tell(ShardFixture.put(topic, 1, Map.of(name, value)));

        assertThat(answer.errorCode).isEqualTo(ErrorCode.ILLEGAL);
        assertThat(answer.detail).contains(problem);
    }

    @Test
    void rejectsRetentionWithCompactionAndThePurgeOfInternalTopics() {
        var both = Map.of("retention.time", "1h", "cleanup.policy", "COMPACTION");

        assertThat(shard.tell(ShardFixture.put("state", 1, both)).detail).contains("either retention or compaction");
        assertThat(shard.purge(Names.TIMER_TOPIC).errorCode).isEqualTo(ErrorCode.ILLEGAL);
        assertThat(shard.purge("missing").errorCode).isEqualTo(ErrorCode.UNKNOWN_TOPIC);
    }

    /** Makes retention delete all present segments. */
    private void moveAll() {
        moveAll(() -> {});
    }

    private void moveAll(Runnable afterStep) {
        long end = shard.log().endPosition();
        if (shard.shard().catalog().topic("flood") == null) {
            shard.ask(ShardFixture.put("flood", 1, Map.of("retention.time", "1m")));
        }
        fill("flood", 100);
        for (int step = 0; step < 30; step++) {
            shard.run(MINUTE_MS / 6);
            afterStep.run();
        }
        assertThat(shard.log().startPosition()).isGreaterThan(end);
    }

    static LogTail newTail() {
        return new LogTail(new TopicSelection() {
            @Override
            public boolean include(String topic) {
                return topic.equals("events");
            }

            @Override
            public Set<String> names() {
                return Set.of("events");
            }

            @Override
            public long version() {
                return 0;
            }
        });
    }

    private long tail(LogTail tail, long from, Consumer<MessageRecord> consumer) {
        try (ReadScratch scratch = new ReadScratch()) {
            while (from < shard.log().committedPosition()) {
                from = shard.shard()
                        .readTail(tail, TailCursor.at(from), consumer, scratch)
                        .position();
            }
        }
        return from;
    }

    private long logFileBytes() {
        return RetentionSimulation.logFileBytes(disk, shard.log());
    }

    private void fill(String topic, int count) {
        IntStream.range(0, count)
                .forEach(i ->
                        assertThat(shard.send(topic, "x".repeat(1_000)).stored).isTrue());
    }

    private void commit(String group, String topic, long offset) {
        var offsets = List.of(new CommittedOffset(group, topic, 0, offset));
        shard.<List<CommittedOffset>>ask(outcome -> StateCommands.resetOffsets(offsets, outcome));
    }
}
