package io.ternmq.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.log.LogSettings;
import io.ternmq.log.storage.FaultyDisk;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.shard.transaction.TransactionEnd;
import io.ternmq.shard.transaction.TransactionEnd.Verdict;
import io.ternmq.shard.transaction.TransactionSettings;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;

/**
 * A seeded simulation of transactions with short retention on a faulty disk. Acknowledged decisions hold and pending
 * transactions stay pending through kills, power losses, failed writes and fsyncs, and a full disk.
 */
final class TransactionSimulation {
    private static final String TOPIC = "orders";
    private static final LogSettings SETTINGS = LogSettings.defaults()
            .withSizes(65_536, 16_384, 4_096)
            .withSpace(new LogSettings.RetentionPolicy(3_600_000, 200_000), 1 << 20)
            .withCheckpoint(new LogSettings.CheckpointInterval(30_000, 3_600_000));

    private final Random random;
    private final FaultyDisk disk;
    private final ShardFixture shard;
    private final DiskFaults troubles;
    private final TreeMap<String, ShardFixture.Sent> undecided = new TreeMap<>();
    /** Transactions whose outcome is unknown. */
    private final TreeMap<String, ShardFixture.Sent> uncertain = new TreeMap<>();

    private final Set<String> neverSeen = new HashSet<>();
    /** The end of the log when each message was committed. */
    private final Map<String, Long> committed = new HashMap<>();

    private int nextBody;
    private long firstPositionKept;

    TransactionSimulation(long seed) {
        random = new Random(seed);
        disk = new FaultyDisk(seed);
        shard = new ShardFixture(disk::root, SETTINGS)
                .with(new TransactionSettings(6_000, 30_000, 15, 200_000, seed % 2 == 0));
        troubles = new DiskFaults(random, disk, shard);
    }

    void run() {
        try (shard) {
            shard.topic(TOPIC, 1);
            shard.topic("filler", 1);
            int runs = 2 + random.nextInt(4);
            for (int i = 0; i < runs; i++) {
                live();
                troubles.restartRandomly();
                check();
            }
            decideAll();
            check();
        }
    }

    /** Returns the start position of the log at the end of the simulation. */
    long firstPositionKept() {
        return firstPositionKept;
    }

    private void live() {
        int steps = 10 + random.nextInt(60);
        int failingStep = random.nextInt(4) == 0 ? random.nextInt(steps + 1) : -1;
        boolean isFullAtTimes = random.nextInt(3) == 0;
        for (int i = 0; i < steps; i++) {
            if (i == failingStep) {
                troubles.fail();
            }
            if (isFullAtTimes && random.nextInt(6) == 0) {
                troubles.changeFreeSpace();
            }
            step();
        }
    }

    private void step() {
        switch (random.nextInt(8)) {
            case 0, 1 -> prepare();
            case 2 -> decide(random.nextBoolean() ? Verdict.COMMIT : Verdict.ROLL_BACK);
            case 3, 4 -> fill();
            case 5 -> shard.maintain();
            default -> shard.advance(random.nextInt(4_000));
        }
    }

    private void fill() {
        for (int i = random.nextInt(10); i >= 0; i--) {
            shard.send("filler", 0, "x".repeat(2_000), Map.of());
        }
        shard.work();
    }

    private void prepare() {
        String body = "m" + nextBody++ + "x".repeat(random.nextInt(300));
        ShardFixture.Sent half = shard.prepare(TOPIC, body);
        if (half.stored) {
            undecided.put(body, half);
        } else {
            neverSeen.add(body);
        }
    }

    private void decide(Verdict verdict) {
        List<String> bodies = new ArrayList<>(undecided.keySet());
        if (!bodies.isEmpty()) {
            String body = bodies.get(random.nextInt(bodies.size()));
            decide(body, undecided.remove(body), verdict);
        }
    }

    private void decide(String body, ShardFixture.Sent half, Verdict verdict) {
        long position = shard.shard().stats().committedPosition();
        ShardFixture.Answer<TransactionEnd> answer = shard.end(half, verdict);
        if (answer.errorCode == ErrorCode.STOPPED
                || answer.errorCode == ErrorCode.OUTCOME_UNKNOWN
                || (answer.errorCode == null && answer.result == null)) {
            uncertain.put(body, half);
        } else if (answer.errorCode == ErrorCode.DISK_FULL) {
            undecided.put(body, half);
        } else {
            assertThat(answer.errorCode)
                    .as("%s of %s: %s", verdict, body, answer.detail)
                    .isNull();
            if (verdict == Verdict.COMMIT) {
                committed.put(body, position);
            } else {
                neverSeen.add(body);
            }
        }
    }

    private void check() {
        List<String> seen = shard.read(TOPIC);
        long start = shard.shard().stats().startPosition();
        firstPositionKept = start;
        assertThat(seen).as("seen").doesNotHaveDuplicates();
        assertThat(seen).as("seen").noneMatch(body -> neverSeen.contains(body) || undecided.containsKey(body));
        committed.forEach((body, position) -> {
            if (position >= start) {
                assertThat(seen).as("committed").contains(body);
            }
        });
        assertThat(shard.events).noneMatch(event -> event.startsWith("lost"));
    }

    private void decideAll() {
        shard.advance(10_000);
        shard.maintain();
        Set<String> givenUp = new HashSet<>();
        if (shard.shard().catalog().topic(Names.DISCARDED_HALF_TOPIC) != null) {
            givenUp.addAll(shard.read(
                    Names.DISCARDED_HALF_TOPIC, 0, record -> new String(record.body(), StandardCharsets.UTF_8)));
        }
        Map<String, ShardFixture.Sent> left = new TreeMap<>(undecided);
        undecided.clear();
        left.forEach((body, half) -> {
            if (givenUp.contains(body)) {
                assertThat(shard.end(half, Verdict.COMMIT).errorCode).isEqualTo(ErrorCode.DECIDED_OTHERWISE);
            } else {
                decide(body, half, Verdict.COMMIT);
            }
        });
        assertThat(undecided).as("still undecided").isEmpty();
        uncertain.forEach((body, half) -> assertThat(shard.end(half, Verdict.ROLL_BACK).errorCode)
                .isIn(null, ErrorCode.UNKNOWN_TRANSACTION, ErrorCode.DECIDED_OTHERWISE));
    }
}
