package io.ternmq.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.log.LogSettings;
import io.ternmq.log.storage.FaultyDisk;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.shard.ShardSettings.Flush;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A seeded simulation of a compacted topic with short retention on a faulty disk. The newest message of each key must
 * survive at its offset through kills, power losses, failed writes and fsyncs, a full disk and lost index files.
 */
final class CompactionSimulation {
    private static final String TOPIC = "state";
    private static final int QUEUES = 2;
    private static final int KEYS = 25;
    private static final String NOTHING = "";
    private static final LogSettings SETTINGS = LogSettings.defaults()
            .withSizes(32_768, 16_384, 4_096)
            .withSpace(new LogSettings.RetentionPolicy(3_600_000, 130_000), 1 << 20)
            .withCheckpoint(new LogSettings.CheckpointInterval(20_000, 3_600_000))
            .withKeyRunEntries(255);

    private final Random random;
    private final FaultyDisk disk;
    private final ShardFixture shard;
    private final DiskFaults troubles;
    /** With asynchronous flush a power loss may drop acknowledged messages, so none is simulated. */
    private final boolean asyncFlush;
    /**
     * The candidates for each key's newest value: the last acknowledged one, and later ones with an unknown outcome.
     */
    private final Map<String, Set<String>> newest = new TreeMap<>();

    private final List<Map<Long, String>> valueAt = new ArrayList<>();
    private int nextValue;
    private int movedCount;
    private int goneCount;

    CompactionSimulation(long seed) {
        random = new Random(seed);
        disk = new FaultyDisk(seed);
        shard = new ShardFixture(disk::root, SETTINGS);
        troubles = new DiskFaults(random, disk, shard);
        asyncFlush = random.nextInt(3) == 0;
    }

    void run() {
        try (shard) {
            if (asyncFlush) {
                shard.flushing(Flush.ASYNC);
            }
            shard.topic(TOPIC, QUEUES, random.nextBoolean() ? "COMPACTION" : "compact");
            shard.topic("filler", 1);
            for (int queueId = 0; queueId < QUEUES; queueId++) {
                valueAt.add(new HashMap<>());
            }
            int runs = 2 + random.nextInt(4);
            for (int i = 0; i < runs; i++) {
                live();
                end();
                check();
            }
        }
    }

    /** Returns how many messages were found after a later message of their queue. */
    int movedCount() {
        return movedCount;
    }

    /** Returns how many messages compaction has removed. */
    int goneCount() {
        return goneCount;
    }

    private void live() {
        int steps = 20 + random.nextInt(200);
        int failingStep = random.nextInt(4) == 0 ? random.nextInt(steps + 1) : -1;
        boolean isFullAtTimes = random.nextInt(3) == 0;
        for (int i = 0; i < steps; i++) {
            if (i == failingStep) {
                troubles.fail();
            }
            if (isFullAtTimes && random.nextInt(10) == 0) {
                troubles.changeFreeSpace();
            }
            step();
        }
    }

    private void step() {
        switch (random.nextInt(9)) {
            case 0, 1, 2 -> put();
            case 3, 4 -> fill();
            case 5 -> shard.maintain();
            case 6 -> readOn();
            default -> advance();
        }
    }

    /** Advances the clock to the next retention check, or by one step of it. */
    private void advance() {
        shard.advance(random.nextInt(3) == 0 ? 10_000 : random.nextInt(30));
        for (int i = random.nextInt(40); i > 0; i--) {
            shard.maintain(); // a checkpoint takes many steps
            shard.work();
        }
    }

    private void fill() {
        for (int i = random.nextInt(10); i >= 0; i--) {
            shard.send("filler", 0, "x".repeat(2_000), Map.of());
        }
        shard.work();
    }

    private void put() {
        for (int i = random.nextInt(6); i >= 0; i--) {
            int queueId = random.nextInt(QUEUES);
            // some keys are written often, some once
            String key = "key " + random.ints(2, 0, KEYS).min().orElseThrow() + "@" + queueId;
            String value = random.nextInt(12) == 0 ? NOTHING : nextValue++ + "v".repeat(random.nextInt(600));
            ShardFixture.Sent sent = shard.send(TOPIC, queueId, value, Map.of(PropertyNames.KEYS, key));
            shard.work();
            Set<String> values = newest.computeIfAbsent(key, _ -> new TreeSet<>(Set.of(NOTHING)));
            if (sent.stored) {
                values.clear();
                valueAt.get(queueId).put(sent.message(0).queueOffset(), value);
            }
            values.add(value);
        }
    }

    private void readOn() {
        for (int queueId = 0; queueId < QUEUES; queueId++) {
            assertThat(shard.read(TOPIC, queueId, record -> checked(record, TOPIC)))
                    .as("each message at its offset")
                    .doesNotContain("");
        }
    }

    private void end() {
        switch (random.nextInt(3)) {
            case 0 -> cut();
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

    private void cut() {
        if (asyncFlush) {
            disk.kill();
        } else {
            disk.crash();
        }
    }

    private void check() {
        Map<String, String> found = new TreeMap<>();
        for (int queueId = 0; queueId < QUEUES; queueId++) {
            Set<Long> offsets = new TreeSet<>();
            List<Long> positions = shard.read(TOPIC, queueId, record -> {
                offsets.add(record.queueOffset());
                found.put(checked(record, TOPIC), body(record));
                return record.position();
            });
            for (int i = 1; i < positions.size(); i++) {
                movedCount += positions.get(i) < positions.get(i - 1) ? 1 : 0;
            }
            goneCount += (int) valueAt.get(queueId).keySet().stream()
                    .filter(offset -> !offsets.contains(offset))
                    .count();
        }
        newest.forEach((key, values) -> {
            String value = found.getOrDefault(key, NOTHING);
            assertThat(values).as("newest value of %s", key).contains(value);
            values.clear();
            values.add(value); // what survived this recovery must survive the next
        });
    }

    /** Checks that the record is the one stored at its offset, and returns its key. */
    private String checked(MessageRecord record, String topic) {
        assertThat(record.topic()).isEqualTo(topic);
        String known = valueAt.get(record.queueId()).putIfAbsent(record.queueOffset(), body(record));
        assertThat(known).isIn(null, body(record));
        return String.valueOf(record.property(PropertyNames.KEYS));
    }

    private static String body(MessageRecord record) {
        return new String(record.body(), StandardCharsets.UTF_8);
    }
}
