package io.ternmq.shard;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.log.CommitLog;
import io.ternmq.log.KeySearch;
import io.ternmq.log.LogSettings;
import io.ternmq.log.ReadLimits;
import io.ternmq.log.ReadResult;
import io.ternmq.log.ReadScratch;
import io.ternmq.log.TagFilter;
import io.ternmq.log.TestBatches;
import io.ternmq.log.storage.FaultyDisk;
import io.ternmq.log.storage.OpenMode;
import io.ternmq.log.storage.StorageFile;
import io.ternmq.protocol.attribute.TopicRetention;
import io.ternmq.protocol.attribute.TopicSetting;
import io.ternmq.protocol.message.KeyHash;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.MessageRecordLayout;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.message.SysFlag;
import io.ternmq.shard.catalog.Catalog;
import io.ternmq.shard.command.EncodedMessage;
import io.ternmq.shard.command.FormerPosition;
import io.ternmq.shard.command.StateCommands;
import io.ternmq.shard.record.CommittedOffset;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A seeded simulation of topics with all kinds of retention on a faulty disk, with a follower. A model says which
 * messages must still be there, through kills, power losses, failed writes, a full disk and lost index files. At the
 * end the shard is left alone: what has expired must go, the disk must shrink to its bound, and copying must stop.
 */
final class RetentionSimulation {
    static final int SEGMENT_BYTES = 32_768;
    static final long SERVER_MS = 3_600_000;
    private static final int QUEUES = 2;
    private static final String COMPACTED = "state";
    private static final String TIMED = "timed";
    private static final List<String> GROUPS = List.of("billing", "shipping");
    private static final List<Map<String, String>> POLICIES = List.of(
            Map.of(TopicSetting.RETENTION_TIME.key(), "forever"),
            Map.of(TopicSetting.RETENTION_TIME.key(), "2m"),
            Map.of(TopicSetting.RETENTION_TIME.key(), "5h"),
            Map.of(TopicSetting.RETENTION_TIME.key(), "consumed"),
            Map.of(TopicSetting.RETENTION_SIZE.key(), "12k"),
            Map.of(TopicSetting.RETENTION_TIME.key(), "forever", TopicSetting.RETENTION_SIZE.key(), "20k"),
            Map.of());

    static final LogSettings SETTINGS = LogSettings.defaults()
            .withSizes(SEGMENT_BYTES, 16_384, 4_096)
            .withSpace(new LogSettings.RetentionPolicy(SERVER_MS, Long.MAX_VALUE), 1 << 20)
            .withCheckpoint(new LogSettings.CheckpointInterval(100_000, 600_000))
            .withKeyRunEntries(255)
            .withScrub(0);

    private final Random random;
    private final FaultyDisk disk;
    private final ShardFixture shard;
    private final DiskFaults troubles;
    private final ReadScratch scratch = new ReadScratch();
    private final List<Queue> queues = new ArrayList<>();
    private final Map<String, String> newestByKey = new HashMap<>();
    private final Map<String, Long> timers = new HashMap<>();
    private final SimulatedFollower follower;
    private long sentBytes;
    private int nextValue;
    private int movedCount;
    private int goneCount;

    private record Stored(String body, String key, long firstPosition, long storedMs, int size) {}

    /** The model of one queue. */
    private static final class Queue {
        final String topic;
        final int id;
        final NavigableMap<Long, Stored> acknowledged = new TreeMap<>();
        /** More than one after a change with an unknown outcome. */
        final List<TopicRetention> policies = new ArrayList<>();

        final Map<String, Long> committed = new HashMap<>();
        long mayGoBefore;
        long mustGoBefore;

        Queue(String topic, int id) {
            this.topic = topic;
            this.id = id;
        }
    }

    RetentionSimulation(long seed) throws IOException {

        random = new Random(seed);
        disk = new FaultyDisk(seed);
        shard = new ShardFixture(disk::root, SETTINGS);
        troubles = new DiskFaults(random, disk, shard);
        follower = new SimulatedFollower(seed, SETTINGS, shard, disk);
    }

    int movedCount() {
        return movedCount;
    }

    int goneCount() {
        return goneCount;
    }

    int followerCopies() {
        return follower.copyCount();
    }

    void run() throws IOException {
        try (shard;
                scratch) {
            shard.topic(COMPACTED, 1, "COMPACTION");
            shard.ask(ShardFixture.put(TIMED, 1, POLICIES.get(0)));
            for (int i = 0; i < POLICIES.size(); i++) {
                for (int id = 0; id < QUEUES; id++) {
                    queues.add(new Queue("topic" + i, id));
                }
                configure("topic" + i, POLICIES.get(i));
            }
            queues.forEach(queue -> GROUPS.forEach(group -> commit(queue, group, 0)));
            for (int runs = 2 + random.nextInt(3); runs > 0; runs--) {
                live();
                restart();
                check(shard.log(), shard.shard().catalog());
            }
            settle();
        } finally {
            follower.close();
        }
    }

    private void live() throws IOException {
        int steps = 20 + random.nextInt(150);
        int failingStep = random.nextInt(4) == 0 ? random.nextInt(steps + 1) : -1;
        boolean isFullAtTimes = random.nextInt(3) == 0;
        boolean isFollowed = random.nextInt(3) > 0;
        for (int i = 0; i < steps; i++) {
            if (i == failingStep) {
                troubles.fail();
            }
            if (isFullAtTimes && random.nextInt(10) == 0) {
                troubles.changeFreeSpace();
            }
            step();
            queues.forEach(this::updateModel);
            if (isFollowed && random.nextInt(4) == 0) {
                follower.catchUp(random);
            }
        }
    }

    private void step() {
        Queue queue = queues.get(random.nextInt(queues.size()));
        switch (random.nextInt(40)) {
            case 0 -> purge(queue.topic);
            case 1 -> configure(queue.topic, POLICIES.get(random.nextInt(POLICIES.size())));
            case 2, 3 -> check(shard.log(), shard.shard().catalog());
            case 4, 5 -> putState();
            case 6 -> sendTimed();
            case 7, 8, 9, 10, 11 -> consume(queues.get(random.nextBoolean() ? 3 * QUEUES : queues.indexOf(queue)));
            case 12, 13, 14 -> sendBatch(queue);
            case 15, 16, 17, 18, 19 -> send(queue);
            case 20, 21, 22, 23, 24, 25 -> send(queues.get(QUEUES)); // short-lived, unless it was changed
            default -> advance();
        }
    }

    /** Often ends in the middle of a survey, of copying or of a checkpoint. */
    private void advance() {
        shard.advance(random.nextInt(12) == 0 ? 1_200_000 : random.nextBoolean() ? 70_000 : 10_000);
        for (int i = random.nextInt(60); i > 0; i--) {
            for (int k = 0; k == 0 || (k < 8 && shard.log().isCheckpointing()); k++) {
                shard.maintain();
                shard.work();
            }
            shard.advance(10);
        }
    }

    private void send(Queue queue) {
        for (int i = random.nextInt(25); i >= 0; i--) {
            String key = "key" + nextValue++;
            String body = key + "v".repeat(random.nextInt(random.nextInt(5) == 0 ? 6_000 : 600));
            EncodedMessage plain = shard.message(queue.topic, queue.id, body, Map.of(PropertyNames.KEYS, key));
            if (nextValue % 3 == 0) {
                new UnsafeBuffer(plain.buffer())
                        .putInt(MessageRecordLayout.SYS_FLAG, SysFlag.TRANSACTION_COMMIT, ByteOrder.BIG_ENDIAN);
            }
            long[] hashes = {KeyHash.of(queue.topic, key)};
            var message = new EncodedMessage(plain.buffer(), 0, plain.length(), 0, hashes);
            var sent = new ShardFixture.Sent(queueNo(shard.shard().catalog(), queue), message);
            assertThat(shard.shard().submit(sent)).isTrue();
            shard.work();
            sentBytes += message.length();
            if (sent.stored) {
                queue.acknowledged.put(
                        message.queueOffset(),
                        new Stored(body, key, message.position(), shard.log().lastTimeMs(), message.length()));
            } else {
                queue.acknowledged.put(-1L - nextValue, new Stored("", "", 0, 0, message.length())); // may be stored
            }
        }
    }

    private void sendBatch(Queue queue) {
        List<TestBatches.Item> items = new ArrayList<>();
        for (int i = random.nextInt(80); i >= 0; i--) {
            String key = "key" + nextValue++;
            items.add(new TestBatches.Item(key, key + "v".repeat(random.nextInt(200)), i % 30 == 29 ? "red" : ""));
        }
        ShardFixture.Sent sent = shard.sendBatch(queue.topic, queue.id, random.nextBoolean(), items);
        EncodedMessage batch = sent.message(0);
        sentBytes += batch.logBytes();
        if (!sent.stored) {
            queue.acknowledged.put(-1L - nextValue, new Stored("", "", 0, 0, batch.length())); // may be stored
            return;
        }
        for (int i = 0; i < items.size(); i++) {
            int share = (batch.length() + i) / items.size();
            queue.acknowledged.put(
                    batch.queueOffset() + i,
                    new Stored(
                            items.get(i).body(), items.get(i).key(), batch.position() + i, sent.storeTimeMs(), share));
        }
    }

    private void putState() {
        for (int i = random.nextInt(10); i >= 0; i--) {
            String key = "key " + random.nextInt(12);
            String value = nextValue++ + "v".repeat(random.nextInt(600));
            ShardFixture.Sent sent = shard.send(COMPACTED, 0, value, Map.of(PropertyNames.KEYS, key));
            shard.work();
            sentBytes += sent.message(0).length();
            newestByKey.compute(key, (any, before) -> sent.stored ? value : null);
        }
    }

    private void sendTimed() {
        String body = "timer" + nextValue++;
        long dueMs = shard.clock.time() + 1_000 + random.nextInt(7_200_000);
        ShardFixture.Sent sent = shard.sendTimed(TIMED, 0, body, dueMs);
        shard.work();
        if (sent.stored) {
            timers.put(body, dueMs);
        }
    }

    private void consume(Queue queue) {
        String group = GROUPS.get(random.nextInt(GROUPS.size()));
        long end = shard.shard().queues().maxOffset(queueNo(shard.shard().catalog(), queue));
        commit(queue, group, Math.max(queue.committed.get(group), end - random.nextInt(10)));
    }

    private void commit(Queue queue, String group, long offset) {
        queue.committed.put(group, offset);
        var offsets = List.of(new CommittedOffset(group, queue.topic, queue.id, offset));
        var _ = shard.<List<CommittedOffset>>tell(outcome -> StateCommands.resetOffsets(offsets, outcome));
    }

    private void configure(String topic, Map<String, String> attributes) {
        boolean isStored = shard.tell(ShardFixture.put(topic, QUEUES, attributes)).result != null;
        for (Queue queue : of(topic)) {
            queue.policies.add(TopicRetention.of(attributes));
            updateModel(queue);
            if (isStored) {
                queue.policies.subList(0, queue.policies.size() - 1).clear();
            }
        }
    }

    private void purge(String topic) {
        boolean isStored = shard.purge(topic).result != null;
        for (Queue queue : of(topic)) {
            long end = queue.acknowledged.isEmpty() ? 0 : queue.acknowledged.lastKey() + 1;
            queue.mayGoBefore = Math.max(queue.mayGoBefore, end);
            queue.mustGoBefore = isStored ? Math.max(queue.mustGoBefore, end) : queue.mustGoBefore;
        }
    }

    private List<Queue> of(String topic) {
        return queues.stream().filter(queue -> queue.topic.equals(topic)).toList();
    }

    private void updateModel(Queue queue) {
        for (TopicRetention policy : queue.policies) {
            long laterBytes = queue.acknowledged.headMap(0L).values().stream()
                    .mapToLong(Stored::size)
                    .sum();
            long consumed = queue.committed.values().stream().min(Long::compare).orElse(0L);
            for (var each : queue.acknowledged
                    .tailMap(queue.mayGoBefore, true)
                    .descendingMap()
                    .entrySet()) {
                long ageMs = shard.clock.time() - each.getValue().storedMs();
                boolean isDue =
                        policy.untilConsumed() || (policy.timeMs() == TopicRetention.DEFAULT && ageMs > SERVER_MS);
                if (ageMs > policy.timeMsOr(TopicRetention.UNLIMITED)
                        || laterBytes >= policy.bytes()
                        || (isDue && each.getKey() < consumed)) {
                    queue.mayGoBefore = each.getKey() + 1;
                    break;
                }
                laterBytes += each.getValue().size();
            }
        }
    }

    private void restart() {
        switch (random.nextInt(3)) {
            case 0 -> disk.crash();
            case 1 -> disk.kill();
            default -> shard.stop(disk);
        }
        troubles.end();
        if (random.nextInt(3) == 0) {
            disk.paths().stream().filter(path -> path.startsWith("index/")).forEach(disk::lose);
        }
        shard.recoverWithinBound();
        shard.work();
    }

    private static int queueNo(Catalog catalog, Queue queue) {
        return catalog.topic(queue.topic).queueNo(queue.id);
    }

    /** Returns the size of all readable messages of the modelled queues. */
    private long check(CommitLog log, Catalog catalog) {
        long bytes = 0;
        for (Queue queue : queues) {
            updateModel(queue);
            NavigableMap<Long, Long> positions = new TreeMap<>();
            bytes += read(log, queueNo(catalog, queue), queue, positions);
            String name = queue.topic + "/" + queue.id + " " + queue.policies;
            assertThat(positions.keySet())
                    .as("what must still be in %s", name)
                    .containsAll(queue.acknowledged.tailMap(queue.mayGoBefore).keySet());
            assertThat(positions.headMap(queue.mustGoBefore))
                    .as("what was deleted from %s", name)
                    .isEmpty();
            if (!positions.isEmpty()) {
                assertThat(positions.lastKey() - positions.firstKey() + 1)
                        .as("a range without holes in %s", name)
                        .isEqualTo(positions.size());
                checkLookups(log, catalog, queue, positions.firstEntry());
            }
        }
        return bytes;
    }

    private long read(CommitLog log, int queueNo, Queue queue, Map<Long, Long> positions) {
        MessageRecord record = new MessageRecord();
        ReadResult result = log.reader()
                .read(
                        queueNo,
                        log.queues().minOffset(queueNo),
                        new ReadLimits(1 << 20, 1 << 30, 1 << 20),
                        TagFilter.ALL,
                        (buffer, index, length, offset) -> {
                            record.wrap(buffer, index, length);
                            positions.put(offset, record.position());
                            Stored known = queue.acknowledged.get(offset);
                            if (known != null) {
                                assertThat(new String(record.body(), StandardCharsets.UTF_8))
                                        .isEqualTo(known.body());
                                assertThat(record.storeTimestamp()).isEqualTo(known.storedMs());
                                assertThat(FormerPosition.origin(log.reader(), log.queues(), queueNo, record))
                                        .isEqualTo(known.firstPosition());
                                movedCount += record.position() == known.firstPosition() ? 0 : 1;
                            }
                            return record.queueOffset() == offset;
                        },
                        scratch);
        assertThat(result.end()).isEqualTo(ReadResult.End.QUEUE_END);
        assertThat(result.corruptCount()).isZero();
        return result.bytes() + 52L * result.count();
    }

    /** A message is found by its key, and by the position in the id that its sender got. */
    private void checkLookups(CommitLog log, Catalog catalog, Queue queue, Map.Entry<Long, Long> message) {
        Stored known = queue.acknowledged.get(message.getKey());
        if (known == null) {
            return;
        }
        long[] byKey =
                new KeySearch(log.keys(), log.reader(), scratch).find(queue.topic, known.key(), 0, Long.MAX_VALUE, 16);
        assertThat(byKey).as("positions of %s", known.key()).contains(message.getValue());
        assertThat(FormerPosition.read(
                        log.reader(),
                        log.keys(),
                        catalog,
                        known.firstPosition(),
                        (buffer, index, length, offset) -> offset == message.getKey(),
                        scratch))
                .as("found by its first position: %s", known.key())
                .isTrue();
    }

    private void settle() throws IOException {
        for (int i = 0; i < 8; i++) { // longer than any timer
            shard.run(1_200_000);
            follower.catchUp(random);
        }
        for (Queue queue : queues) {
            TopicRetention policy = shard.shard().catalog().topic(queue.topic).retention();
            if (policy.timeMs() == 120_000 && !queue.acknowledged.isEmpty()) {
                queue.mustGoBefore = Math.max(queue.mustGoBefore, queue.acknowledged.lastKey() + 1);
            }
            goneCount +=
                    (int) shard.shard().queues().minOffset(queueNo(shard.shard().catalog(), queue));
        }
        long retainedBytes = check(shard.log(), shard.shard().catalog());
        assertThat(check(follower.log(), follower.catalog())).isEqualTo(retainedBytes);
        assertThat(shard.read(TIMED)).containsAll(timers.keySet()).doesNotHaveDuplicates();
        Map<String, String> state = new HashMap<>();
        shard.read(
                COMPACTED,
                0,
                record -> String.valueOf(state.put(
                        record.property(PropertyNames.KEYS), new String(record.body(), StandardCharsets.UTF_8))));
        assertThat(state).containsAllEntriesOf(newestByKey);

        for (String topic : List.of(TIMED, COMPACTED)) {
            retainedBytes += shard.read(topic, 0, record -> record.body().length + 250L).stream()
                    .reduce(0L, Long::sum);
        }
        assertThat(logFileBytes(disk, shard.log()))
                .as("the log, with %d bytes retained", retainedBytes)
                .isLessThanOrEqualTo(2 * retainedBytes + SEGMENT_BYTES);
        assertThat(shard.log().endPosition()).as("all that was ever written").isLessThan(4 * sentBytes + 400_000);
        shard.run(12 * SERVER_MS); // until all that can expire has expired
        long end = shard.log().endPosition();
        shard.run(3 * SERVER_MS);
        assertThat(shard.log().endPosition() - end)
                .as("written by a quiet shard")
                .isZero();
        check(shard.log(), shard.shard().catalog());
        assertThat(shard.events).noneMatch(event -> event.startsWith("failed"));
    }

    /** Returns the bytes of all segments, one character each. */
    static String logText(FaultyDisk disk) throws IOException {
        var text = new StringBuilder();
        for (String name : disk.root().child("log").list()) {
            try (StorageFile file = disk.root().child("log").open(name, OpenMode.READ)) {
                ByteBuffer bytes = ByteBuffer.allocate((int) file.size());
                var _ = file.read(bytes, 0);
                text.append(new String(bytes.array(), ISO_8859_1));
            }
        }
        return text.toString();
    }

    /** Returns the size of the segments on the disk, without the zeros ahead of the writer. */
    static long logFileBytes(FaultyDisk disk, CommitLog log) {
        long bytes = 0;
        for (String path : disk.paths()) {
            if (path.startsWith("log/") && path.endsWith(".log")) {
                bytes += Math.min(disk.size(path), log.endPosition() - Long.parseLong(path.replaceAll("\\D", "")));
            }
        }
        return bytes;
    }
}
