package io.ternmq.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.log.CommitLog;
import io.ternmq.log.LogSettings;
import io.ternmq.log.ReadLimits;
import io.ternmq.log.ReadScratch;
import io.ternmq.log.TagFilter;
import io.ternmq.log.TestBatches;
import io.ternmq.log.fault.LogFailedException;
import io.ternmq.log.storage.FaultyDisk;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.PropertyNames;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;

/**
 * A seeded simulation of a compacted partition on two replicas, which crash, lose their indexes and swap roles. After
 * each step, every message that has disappeared must have been allowed to, and none may come back.
 */
final class CleanerSimulation {
    private static final String TOPIC = "state";
    private static final int KEYS = 30;
    private static final LogSettings SETTINGS = LogSettings.defaults()
            .withSizes(32_768, 16_384, 4_096)
            .withSpace(new LogSettings.RetentionPolicy(3_600_000, Long.MAX_VALUE), 1 << 20)
            .withCheckpoint(new LogSettings.CheckpointInterval(20_000, 3_600_000))
            .withKeyRunEntries(255)
            .withoutBackgroundThread(77);

    private final Random random;
    private final long lagMs;
    private final long tombstoneMs;
    private final ShardFixture shard;
    private final ReadScratch scratch = new ReadScratch();

    /** Everything that was committed, which stands in for the Raft log. */
    private final ByteArrayOutputStream committed = new ByteArrayOutputStream();

    private final TreeMap<Long, Message> present = new TreeMap<>();
    private final Map<String, Message> latest = new HashMap<>();

    /** By key, a time before which the last removed message was still there. */
    private final Map<String, Long> removedMs = new HashMap<>();

    private FaultyDisk leaderDisk;
    private FaultyDisk followerDisk;
    private ShardLog follower;
    private long checkedMs;

    private record Message(long offset, String key, String value, long storedMs) {
        static Message of(MessageRecord record) {
            return new Message(
                    record.queueOffset(),
                    String.valueOf(record.property(PropertyNames.KEYS)),
                    new String(record.body(), StandardCharsets.UTF_8),
                    record.storeTimestamp());
        }
    }

    CleanerSimulation(long seed) throws IOException {
        random = new Random(seed);
        lagMs = random.nextInt(3) * 20_000L;
        tombstoneMs = random.nextInt(3) * 40_000L;
        leaderDisk = new FaultyDisk(seed);
        followerDisk = new FaultyDisk(~seed);
        shard = new ShardFixture(() -> leaderDisk.root(), SETTINGS);
        follower = openFollower();
    }

    void run() throws IOException {
        try (shard;
                scratch) {
            shard.ask(ShardFixture.put("filler", 1, Map.of("retention.time", "5s")));
            shard.ask(ShardFixture.put(
                    TOPIC,
                    1,
                    Map.of(
                            "cleanup.policy",
                            "compact",
                            "segment.ms",
                            "1000",
                            "max.compaction.lag.ms",
                            "100000",
                            "min.cleanable.dirty.ratio",
                            "0." + random.nextInt(10),
                            "min.compaction.lag.ms",
                            Long.toString(lagMs),
                            "delete.retention.ms",
                            Long.toString(tombstoneMs))));
            check();
            for (int i = 0; i < 400; i++) {
                step();
                check();
            }
            for (int i = 0; i < 40; i++) {
                shard.run(10_000);
                check();
            }
            assertThat(present.values())
                    .containsExactlyInAnyOrderElementsOf(latest.values().stream()
                            .filter(message -> !message.value.isEmpty())
                            .toList());
            assertThat(shard.log().startPosition()).isPositive();
            assertThat(shard.events).noneMatch(event -> event.startsWith("failed"));
            compareReplicas();
            follower.close();
        }
    }

    private void step() throws IOException {
        int kind = random.nextInt(100);
        if (kind < 30) {
            put();
        } else if (kind < 40) {
            shard.send("filler", "x".repeat(4_000));
        } else if (kind < 90) {
            shard.advance(kind < 60 ? 5_000 : 10);
            for (int i = 0; i == 0 || (i < 200 && shard.log().isCheckpointing()); i++) {
                shard.maintain();
                shard.work();
            }
        } else if (kind < 97) {
            catchUp();
        } else if (kind == 97) {
            shard.clock.advance(10);
            var _ = shard.shard().doWork();
            crash(leaderDisk);
            shard.recoverWithinBound();
        } else if (kind == 98) {
            crash(followerDisk);
            reopenFollower();
        } else {
            failOver();
        }
    }

    private void put() {
        List<TestBatches.Item> items = new ArrayList<>();
        for (int i = random.nextInt(6); i >= 0; i--) {
            String key = "key" + random.ints(2, 0, KEYS).min().orElseThrow();
            String value = random.nextInt(6) == 0 ? "" : random.nextInt() + "v".repeat(random.nextInt(600));
            items.add(new TestBatches.Item(key, value, ""));
        }
        if (random.nextBoolean()) {
            expect(shard.sendBatch(TOPIC, 0, random.nextBoolean(), items), items);
        } else {
            for (TestBatches.Item item : items) {
                expect(shard.send(TOPIC, 0, item.body(), Map.of(PropertyNames.KEYS, item.key())), List.of(item));
            }
        }
    }

    private void expect(ShardFixture.Sent sent, List<TestBatches.Item> items) {
        shard.work();
        assertThat(sent.stored).isTrue();
        long offset = sent.message(0).queueOffset();
        for (TestBatches.Item item : items) {
            var message = new Message(offset++, item.key(), item.body(), sent.storeTimeMs());
            present.put(message.offset, message);
            latest.put(message.key, message);
        }
    }

    private void check() throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(1 << 15);
        while (shard.log().copyBytes(committed.size(), bytes.clear()) >= 0) {
            committed.write(bytes.array(), 0, bytes.limit());
        }
        Set<Message> found = new HashSet<>(read(shard.log()));
        found.forEach(message -> assertThat(present.get(message.offset)).isEqualTo(message));
        for (Message message : List.copyOf(present.values())) {
            if (!found.contains(message)) {
                present.remove(message.offset);
                checkRemoval(message);
                removedMs.put(message.key, checkedMs);
            }
        }
        checkedMs = shard.clock.time();
    }

    private void checkRemoval(Message message) {
        long nowMs = shard.clock.time();
        assertThat(nowMs - message.storedMs).as("the age of %s", message).isGreaterThanOrEqualTo(lagMs);
        if (message.equals(latest.get(message.key))) {
            assertThat(message.value).as("the latest value of %s", message.key).isEmpty();
            assertThat(present.values()).noneMatch(other -> other.key.equals(message.key));
            assertThat(nowMs - removedMs.getOrDefault(message.key, message.storedMs))
                    .as("how long %s outlived its value", message)
                    .isGreaterThanOrEqualTo(tombstoneMs);
        }
    }

    private List<Message> read(CommitLog log) {
        int queueNo =
                Objects.requireNonNull(shard.shard().catalog().topic(TOPIC)).queueNo(0);
        List<Message> messages = new ArrayList<>();
        log.reader()
                .read(
                        queueNo,
                        log.queues().minOffset(queueNo),
                        new ReadLimits(1 << 20, 1 << 30, 1 << 20),
                        TagFilter.ALL,
                        (buffer, index, length, offset) ->
                                messages.add(Message.of(new MessageRecord().wrap(buffer, index, length))),
                        scratch);
        return messages;
    }

    private void catchUp() {
        CommitLog log = follower.log();
        assertThat(log.appendReplicated(ByteBuffer.wrap(committed.toByteArray()).position((int) log.endPosition())))
                .isTrue();
        for (int i = random.nextBoolean() ? 0 : random.nextInt(200); i > 0; i--) {
            log.workOnCheckpoint(shard.clock.time());
            log.maintain();
        }
    }

    private void compareReplicas() {
        catchUp();
        follower.log().settleMovesNow();
        shard.log().settleMovesNow();
        assertThat(read(follower.log())).isEqualTo(read(shard.log()));
    }

    private void failOver() throws IOException {
        compareReplicas();
        FaultyDisk failed = leaderDisk;
        crash(failed);
        follower.close();
        leaderDisk = followerDisk;
        followerDisk = failed;
        shard.reopenAfterCrash();
        follower = openFollower();
    }

    private void crash(FaultyDisk disk) {
        if (random.nextBoolean()) {
            disk.crash();
        } else {
            disk.kill();
        }
        if (random.nextBoolean()) {
            disk.paths().stream().filter(path -> path.startsWith("index/")).forEach(disk::lose);
        }
    }

    private void reopenFollower() throws IOException {
        try {
            follower.close();
        } catch (IOException | UncheckedIOException | LogFailedException e) {
            shard.events.add("follower died: " + e.getMessage());
        }
        follower = openFollower();
    }

    private ShardLog openFollower() throws IOException {
        return ShardLog.open(
                ShardSettings.of(SETTINGS, ShardSettings.Flush.SYNC),
                followerDisk.root(),
                shard.clock,
                new ShardListener() {});
    }
}
