package io.ternmq.log;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.log.TestBatches.Item;
import io.ternmq.log.index.IndexEntries;
import io.ternmq.log.index.Removal;
import io.ternmq.protocol.batch.BatchExpander;
import io.ternmq.protocol.batch.BatchValidator;
import io.ternmq.protocol.batch.DecompressedBatch;
import io.ternmq.protocol.batch.StoredBatch;
import io.ternmq.protocol.message.KeyHash;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.message.RecordSink;
import io.ternmq.protocol.message.TagHash;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.agrona.DirectBuffer;
import org.agrona.collections.LongArrayList;
import org.agrona.concurrent.UnsafeBuffer;

/** A seeded simulation of one queue with stored batches on a leader and a follower, which must both match a model. */
final class StoredBatchSimulation {
    private static final String TOPIC = "t";
    private static final int QUEUE = 3;

    private final Random random;
    private final LogFixture leader;
    private final LogFixture follower;
    private final ReadScratch scratch = new ReadScratch();
    private final NavigableMap<Long, Stored> model = new TreeMap<>();
    private long firstOffset;

    private record Stored(Item item, long position, long timeMs) {
        Stored at(long newPosition) {
            return new Stored(item, newPosition, timeMs);
        }
    }

    StoredBatchSimulation(long seed) {
        random = new Random(new SplittableRandom(seed).nextLong());
        leader = open(seed);
        follower = open(~seed);
    }

    private static LogFixture open(long seed) {
        var fixture = new LogFixture(seed);
        fixture.settings = fixture.settings.withKeyRunEntries(4_096);
        return fixture.open();
    }

    void run() throws IOException {
        try (scratch) {
            for (int i = 1; i <= 60; i++) {
                step();
                replicate();
                if (i % 6 == 0) {
                    check(anyReplica().log);
                }
            }
            for (LogFixture replica : List.of(leader, follower)) {
                restart(replica);
                replicate();
                check(replica.log);
                assertThat(replica.reports).allMatch(report -> report.startsWith("deleted"));
            }
            leader.close();
            follower.close();
        }
    }

    private LogFixture anyReplica() {
        return random.nextBoolean() ? leader : follower;
    }

    private long anyOffset() {
        return model.ceilingKey(random.nextLong(model.firstKey(), model.lastKey() + 1));
    }

    private void step() throws IOException {
        leader.clock.advance(1_000);
        switch (model.isEmpty() ? 0 : random.nextInt(20)) {
            case 0, 1, 2 -> command(() -> appendBatch(1 + random.nextInt(random.nextInt(4) == 0 ? 6_000 : 1_500)));
            case 3, 4 ->
                command(() -> {
                    for (int i = random.nextInt(90); i >= 0; i--) {
                        if (random.nextBoolean()) {
                            appendBatch(1 + random.nextInt(8));
                        } else {
                            appendSingle();
                        }
                    }
                });
            case 5 -> command(this::appendSingle);
            case 6, 7 -> command(this::remove);
            case 8, 9, 10 -> command(() -> move(anyOffset(), true));
            case 11 -> command(() -> move(anyOffset(), false));
            case 12 -> {
                firstOffset = Math.min(anyOffset(), model.firstKey() + 500);
                model.headMap(firstOffset).clear();
            }
            case 13 -> trim();
            case 14, 15, 16 -> assertThat(anyReplica().checkpoint()).isTrue();
            case 17 -> cutPowerDuringAppend();
            default -> restart(anyReplica());
        }
    }

    private void command(Runnable appends) {
        stage(appends);
        leader.commit();
    }

    private void stage(Runnable appends) {
        leader.log.beginBatch(leader.clock.time());
        leader.log.beginCommand();
        appends.run();
        leader.log.endCommand();
    }

    private Item item(long offset, String tag) {
        return new Item("k" + offset, "v" + random.nextInt(1_000), tag);
    }

    private void appendBatch(int count) {
        long base = leader.log.nextOffset(QUEUE);
        int runLength = List.of(1, 40, 400, count, count, count).get(random.nextInt(6));
        int firstTag = random.nextInt(2);
        List<Item> items = IntStream.range(0, count)
                .mapToObj(i -> item(base + i, (firstTag + i / runLength) % 2 == 0 ? "" : "red"))
                .toList();
        var batch = TestBatches.whole(TOPIC, 0, random.nextBoolean(), items);
        long position = leader.log.appendBatch(batch.buffer(), 0, batch.buffer().capacity(), QUEUE, batch.summary());
        for (int i = 0; i < count; i++) {
            model.put(base + i, new Stored(items.get(i), position + i, leader.log.lastTimeMs()));
        }
    }

    private void appendSingle() {
        long offset = leader.log.nextOffset(QUEUE);
        Item item = item(offset, "");
        UnsafeBuffer record = TestBatches.single(TOPIC, item).buffer();
        long[] keys = keyHashes(new MessageRecord().wrap(record, 0, record.capacity()));
        long position = leader.log.appendMessage(record, 0, record.capacity(), QUEUE, 0, keys, keys.length);
        model.put(offset, new Stored(item, position, leader.log.lastTimeMs()));
    }

    private static List<String> keys(MessageRecord record) {
        return List.of(record.property(PropertyNames.KEYS), record.property(PropertyNames.UNIQUE_KEY));
    }

    private static long[] keyHashes(MessageRecord record) {
        return keys(record).stream().mapToLong(key -> KeyHash.of(TOPIC, key)).toArray();
    }

    private void remove() {
        long first = anyOffset();
        var offsets = new BitSet();
        int stride = 1 + random.nextInt(3);
        for (int i = stride * random.nextInt(100); i >= 0; i -= stride) {
            offsets.set(i, model.remove(first + i) != null);
        }
        leader.log.appendRemoval(new Removal(QUEUE, first, offsets));
    }

    private void move(long offset, boolean prefersWhole) {
        CommitLog log = leader.log;
        var entry = new IndexEntries(1);
        assertThat(log.queues().copyOne(QUEUE, offset, entry)).isTrue();
        if (prefersWhole && entry.isBatched(0) && log.queues().isBatchWhole(QUEUE, entry, 0, new IndexEntries(64))) {
            long base = offset - entry.indexInRecord(0);
            long position = log.reader()
                    .readBatch(
                            entry,
                            0,
                            scratch,
                            batch -> log.appendMovedBatch(
                                    batch, QUEUE, BatchValidator.ofThread().summarize(batch), List.of()));
            model.subMap(base, base + entry.countInRecord(0)).replaceAll((at, old) -> old.at(position + at - base));
        } else {
            long position = log.reader()
                    .readOne(
                            QUEUE,
                            offset,
                            scratch,
                            record -> log.appendMoved(
                                    record.buffer(),
                                    record.recordIndex(),
                                    record.length(),
                                    QUEUE,
                                    entry.tagHash(0),
                                    keyHashes(record)));
            model.put(offset, model.get(offset).at(position));
        }
    }

    private void trim() throws IOException {
        long limit = Math.min(model.get(anyOffset()).position, leader.log.checkpointedPosition());
        long start = leader.log.copyBytes(limit, ByteBuffer.allocate(1));
        if (start > leader.log.startPosition()) {
            leader.trim(start);
            model.values().removeIf(stored -> stored.position < start);
        }
    }

    private void cutPowerDuringAppend() {
        long base = leader.log.nextOffset(QUEUE);
        stage(() -> appendBatch(1 + random.nextInt(1_000)));
        long end = leader.log.write();
        if (leader.crash().open().log.endPosition() < end) {
            model.tailMap(base).clear();
        }
    }

    private void restart(LogFixture replica) {
        replica.log.fsync();
        replica.crash();
        int fault = random.nextInt(4);
        for (String path : replica.disk.paths()) {
            if (fault == 0 && path.startsWith("index/")) {
                replica.disk.lose(path);
            } else if (fault == 1 && path.startsWith("index/blocks-128") && replica.disk.size(path) > 10_000) {
                for (int i = 0; i < 4; i++) {
                    replica.disk.flipBit(path, random.nextInt(10_000), random.nextInt(8));
                }
            }
        }
        replica.open();
    }

    /** Only the leader has a cache, so that both paths meet the model. */
    private void replicate() throws IOException {
        leader.log.cache().limitTo(() -> 256 << 10);
        var _ = leader.log.cache().offers(0);
        var bytes = ByteBuffer.allocate((int) (leader.log.endPosition() - follower.log.endPosition()));
        while (leader.log.copyBytes(follower.log.endPosition(), bytes.clear()) >= 0) {
            assertThat(follower.log.appendReplicated(bytes.flip())).isTrue();
        }
        for (LogFixture replica : List.of(leader, follower)) {
            replica.log.setFirstOffset(QUEUE, firstOffset);
            replica.log.settleMovesNow();
            replica.log.workOnCheckpoint(replica.clock.time());
            replica.maintain();
        }
    }

    private void check(CommitLog log) {
        boolean isFiltered = random.nextInt(4) == 0;
        TagFilter filter = isFiltered ? tag -> tag == TagHash.of("red") : TagFilter.ALL;
        var sink = new CheckingSink(random.nextBoolean());
        var result = new ReadResult(log.queues().minOffset(QUEUE), 0, 0, 0, ReadResult.End.LIMIT);
        while (result.end() == ReadResult.End.LIMIT) {
            var limits = new ReadLimits(1 + random.nextInt(2_000), 1 + random.nextInt(200_000), 2_000);
            result = log.reader().read(QUEUE, result.nextOffset(), limits, filter, sink, scratch);
        }
        assertThat(sink.offsets)
                .isEqualTo(model.keySet().stream()
                        .filter(offset ->
                                !isFiltered || !model.get(offset).item.tag().isEmpty())
                        .toList());
        for (int i = 0; i < 3 && !model.isEmpty(); i++) {
            checkLookups(log, anyOffset());
        }
    }

    private void checkLookups(CommitLog log, long offset) {
        LogReader reader = log.reader();
        Stored stored = model.get(offset);
        var sink = new CheckingSink(false);
        var locations = new LongArrayList();
        reader.tryReadAt(stored.position, sink, scratch);
        reader.tryReadAt(QUEUE, stored.position, sink, scratch);
        reader.tryReadAt(record -> QUEUE, stored.position, sink, scratch);
        leader.log.reader().locate(QUEUE, offset, ReadLimits.ONE, TagFilter.ALL, log.endPosition(), locations, scratch);
        reader.readLocated(locations.toLongArray(), sink, scratch);
        assertThat(sink.offsets).containsExactly(offset, offset, offset, offset);
        for (String key : reader.readOne(QUEUE, offset, scratch, StoredBatchSimulation::keys)) {
            assertThat(new KeySearch(log.keys(), reader, scratch).find(TOPIC, key, 0, Long.MAX_VALUE, 64))
                    .as(key)
                    .contains(stored.position);
        }
        long byTime = reader.offsetOfTime(QUEUE, stored.timeMs, scratch);
        assertThat(model.ceilingEntry(byTime).getValue().timeMs).isEqualTo(stored.timeMs);
        assertThat(model.headMap(byTime).values()).allMatch(earlier -> earlier.timeMs < stored.timeMs);
    }

    private final class CheckingSink implements RecordSink {
        final List<Long> offsets = new ArrayList<>();
        private final boolean takesBatches;

        CheckingSink(boolean takesBatches) {
            this.takesBatches = takesBatches;
        }

        @Override
        public boolean accept(DirectBuffer buffer, int index, int length, long offset) {
            verify(new MessageRecord().wrap(buffer, index, length), offset);
            return offsets.add(offset);
        }

        private void verify(MessageRecord record, long offset) {
            String tag = Objects.requireNonNullElse(record.property(PropertyNames.TAGS), "");
            var item = new Item(record.property(PropertyNames.KEYS), new String(record.body(), UTF_8), tag);
            assertThat(new Stored(item, record.position(), record.storeTimestamp()))
                    .isEqualTo(model.get(offset));
        }

        @Override
        public boolean takesBatches() {
            return takesBatches;
        }

        @Override
        public ByteBuffer spaceForBatch(int bytes) {
            return bytes % 2 == 0 ? ByteBuffer.allocateDirect(bytes) : null;
        }

        @Override
        public int acceptBatch(MessageRecord batch, long offset, int countLeft) {
            long end = StoredBatch.endOffset(batch);
            assertThat(model.subMap(batch.queueOffset(), end)).hasSize(StoredBatch.count(batch));
            verify(
                    new BatchExpander().expand(new DecompressedBatch(batch), (int) (offset - batch.queueOffset())),
                    offset);
            long taken =
                    List.of(0L, end - offset, Math.min(countLeft, end - offset)).get(random.nextInt(3));
            LongStream.range(offset, offset + taken).forEach(offsets::add);
            return (int) taken;
        }
    }
}
