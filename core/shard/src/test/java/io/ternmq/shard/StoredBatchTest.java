package io.ternmq.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.log.ReadScratch;
import io.ternmq.log.TestBatches.Item;
import io.ternmq.log.index.IndexEntries;
import io.ternmq.log.storage.FaultyDisk;
import io.ternmq.protocol.receive.LeasedMessageSink;
import io.ternmq.protocol.receive.LeasedMessages;
import io.ternmq.shard.command.DeletedTopics;
import io.ternmq.shard.command.FormerPosition;
import io.ternmq.shard.command.StateCommands;
import io.ternmq.shard.compaction.MessageSizes;
import io.ternmq.shard.lease.DeliveryPlan;
import io.ternmq.shard.lease.LeasedMessageReader;
import io.ternmq.shard.record.CommittedOffset;
import io.ternmq.shard.tail.LogTail;
import io.ternmq.shard.tail.TailCursor;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StoredBatchTest {
    private static final String TOPIC = "events";
    private static final long MINUTE_MS = 60_000;

    private final FaultyDisk disk = new FaultyDisk(1);
    private final ShardFixture shard = new ShardFixture(disk::root, RetentionSimulation.SETTINGS);
    private final ReadScratch scratch = new ReadScratch();

    @AfterEach
    void close() {
        shard.close();
        scratch.close();
        assertThat(shard.events).noneMatch(event -> event.startsWith("failed"));
    }

    @Test
    void aMovedBatchStaysCompressedAndIsFoundByItsFormerPositions() {
        shard.ask(ShardFixture.put(TOPIC, 1, Map.of("retention.time", "forever")));
        long position = shard.sendBatch(TOPIC, 0, true, items(0, 100, 10_000))
                .message(0)
                .position();
        for (int moves = 0; moves < 3; moves++) {
            moveAll();

            assertThat(logFileBytes()).isLessThan(100_000);
            assertThat(offsetsAt(position - 20, 140))
                    .isEqualTo(LongStream.range(0, 100).boxed().toList());
        }
    }

    @Test
    void aCorruptBatchDoesNotKeepTheOthersFromBeingMoved() {
        shard.ask(ShardFixture.put(TOPIC, 1, Map.of("retention.time", "forever")));
        long position =
                shard.sendBatch(TOPIC, 0, true, items(0, 600, 1)).message(0).position();
        shard.sendBatch(TOPIC, 0, true, items(0, 7, 1));
        disk.flipBit("log/00000000000000000000.log", position + 200, 0);

        moveAll();

        assertThat(shard.read(TOPIC)).hasSize(7);
    }

    @Test
    void compactionFreesTheSpaceOfPartlyOverwrittenBatches() {
        shard.topic(TOPIC, 1, "compact");
        long position =
                shard.sendBatch(TOPIC, 0, false, items(0, 50, 200)).message(0).position();
        for (int i = 1; i < 40; i++) {
            shard.sendBatch(TOPIC, 0, false, items(i, 50, 200));
        }
        long before = logFileBytes();

        shard.run(10 * MINUTE_MS);

        assertThat(shard.read(TOPIC)).hasSize(39 + 50);
        assertThat(logFileBytes()).isLessThan(before / 4);
        assertThat(offsetsAt(position, 50)).containsExactly(0L);
    }

    @Test
    void aSizeLimitHoldsAfterMessagesWereMovedOutOfTheirBatch() {
        shard.ask(ShardFixture.put(TOPIC, 1, Map.of("cleanup.policy", "compact,delete", "retention.bytes", "5000")));
        shard.sendBatch(TOPIC, 0, true, items(0, 20, 1_000));
        shard.sendBatch(TOPIC, 0, true, items(10, 1, 1_000));
        shard.run(5 * MINUTE_MS);
        moveAll();

        for (int first = 100; first < 130; first += 3) {
            shard.sendBatch(TOPIC, 0, false, items(first, 3, 1_000));
        }
        shard.run(5 * MINUTE_MS);

        assertThat(shard.read(TOPIC)).as("two whole batches").hasSize(6);
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 20})
    void aCompactedBatchStaysCompressedAndBelowItsSizeLimit(int step) {
        shard.ask(ShardFixture.put(
                TOPIC,
                1,
                Map.of("cleanup.policy", "compact,delete", "retention.bytes", "20000", "retention.ms", "-1")));
        long position =
                shard.sendBatch(TOPIC, 0, true, items(0, 400, 300)).message(0).position();
        shard.sendBatch(
                TOPIC,
                0,
                true,
                IntStream.range(0, 400 / step)
                        .mapToObj(i -> new Item("k" + i * step, "new", ""))
                        .toList());
        shard.run(5 * MINUTE_MS);
        List<String> compacted = shard.read(TOPIC);

        for (int moves = 0; moves < 2; moves++) {
            moveAll();
            disk.kill();
            disk.paths().stream().filter(path -> path.startsWith("index/")).forEach(disk::lose);
            shard.reopenAfterCrash();

            assertThat(shard.read(TOPIC)).hasSize(400).isEqualTo(compacted);
            assertThat(offsetsAt(position, 400)).hasSize(400 - 400 / step).noneMatch(offset -> offset % step == 0);
        }
    }

    @Test
    void theSurvivorsOfAThinnedBatchShareItsWholeSize() {
        int queueNo = shard.topic(TOPIC, 1, "compact").queueNo(0);
        shard.sendBatch(TOPIC, 0, false, items(0, 100, 200));
        shard.sendBatch(TOPIC, 0, false, items(20, 80, 1));
        shard.run(5 * MINUTE_MS);

        moveAll();

        var entry = new IndexEntries(1);
        assertThat(shard.log().queues().copyOne(queueNo, 0, entry)).isTrue();
        assertThat(entry.storedBytes(0)).isBetween(4_000, 5_500);
        assertThat(new MessageSizes(shard.log().queues(), shard.log().reader(), scratch).recordBytes(queueNo, entry, 0))
                .isEqualTo(entry.storedBytes(0) / 20);
    }

    @Test
    void mostlyExpiredBatchesAreNotMovedEndlessly() {
        shard.ask(ShardFixture.put(TOPIC, 24, Map.of("retention.time", "consumed")));
        for (int queueId = 0; queueId < 24; queueId++) {
            shard.sendBatch(TOPIC, queueId, false, items(0, 40, 1_000));
            var offsets = List.of(new CommittedOffset("billing", TOPIC, queueId, 39));
            var _ = shard.<List<CommittedOffset>>tell(outcome -> StateCommands.resetOffsets(offsets, outcome));
        }
        shard.run(5 * MINUTE_MS);
        assertThat(shard.read(TOPIC)).hasSize(1);
        long end = shard.log().endPosition();

        shard.run(5 * MINUTE_MS);

        assertThat(shard.log().endPosition()).isEqualTo(end);
    }

    @Test
    void aTailsChunkIsBoundedByItsExpandedSize() {
        shard.topic(TOPIC, 2);
        List<Item> skewed = new ArrayList<>(items(0, 6, 1_000_000));
        skewed.addAll(items(6, 94, 1));
        List<Long> sent = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            long position =
                    shard.sendBatch(TOPIC, i % 2, true, skewed).message(0).position();
            LongStream.range(position, position + skewed.size()).forEach(sent::add);
        }
        LogTail tail = TopicRetentionTest.newTail();
        List<Long> received = new ArrayList<>();

        for (long from = 0; from < shard.log().committedPosition(); ) {
            Map<Long, Integer> sizes = new TreeMap<>();
            from = shard.shard()
                    .readTail(
                            tail, TailCursor.at(from), record -> sizes.put(record.position(), record.length()), scratch)
                    .position();
            assertThat(sizes.values().stream().reduce(0, Integer::sum)).isLessThanOrEqualTo(2 << 20);
            received.addAll(sizes.keySet());
        }

        assertThat(received).isEqualTo(sent);
    }

    @Test
    void noLeasedMessageOvertakesOneThatWasLargerThanEstimated() {
        int queueNo = shard.topic(TOPIC, 1).queueNo(0);
        List<Item> skewed = new ArrayList<>(items(0, 2, 10_000));
        skewed.addAll(items(2, 10, 1));
        shard.sendBatch(TOPIC, 0, true, skewed);
        var plan = DeliveryPlan.of(new LeasedMessages(
                TOPIC, 0, queueNo, new long[] {0, 1, 3}, new int[] {1, 1, 1}, new boolean[3], false));
        var wanted = new LeasedMessageReader.Wanted(
                TOPIC, null, 16, DeletedTopics.of(shard.shard().catalog()), 0);

        new LeasedMessageReader(plan, wanted, (record, lease) -> LeasedMessageSink.Result.TAKEN, 15_000)
                .read(shard.log().reader(), 0, scratch);

        assertThat(plan.overflow().toLongArray()).containsExactly(1, 3);
    }

    private static List<Item> items(int firstKey, int count, int bodyBytes) {
        String body = "x".repeat(bodyBytes);
        return IntStream.range(firstKey, firstKey + count)
                .mapToObj(key -> new Item("k" + key, body, ""))
                .toList();
    }

    private List<Long> offsetsAt(long firstPosition, int count) {
        List<Long> offsets = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            FormerPosition.read(
                    shard.log().reader(),
                    shard.log().keys(),
                    shard.shard().catalog(),
                    firstPosition + i,
                    (buffer, index, length, offset) -> offsets.add(offset),
                    scratch);
        }
        return offsets;
    }

    private void moveAll() {
        long end = shard.log().endPosition();
        shard.ask(ShardFixture.put("flood", 1, Map.of("retention.time", "1m")));
        for (int i = 0; i < 50; i++) {
            shard.send("flood", "x".repeat(4_000));
        }
        shard.run(10 * MINUTE_MS);
        assertThat(shard.log().startPosition()).isGreaterThan(end);
    }

    private long logFileBytes() {
        return RetentionSimulation.logFileBytes(disk, shard.log());
    }
}
