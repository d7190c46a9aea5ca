package io.ternmq.shard;

import io.ternmq.log.LogSettings;
import io.ternmq.log.storage.FaultyDisk;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.receive.ChangedLease;
import io.ternmq.protocol.receive.LeaseStatus;
import io.ternmq.protocol.receive.RetryPolicy;
import io.ternmq.protocol.receive.Settlement;
import io.ternmq.shard.Consuming.Held;
import io.ternmq.shard.catalog.GroupConfig;
import java.util.List;
import java.util.Map;
import java.util.Random;

/**
 * A seeded simulation of a group that receives by lease on a faulty disk. Through kills, power losses, failed writes
 * and fsyncs and a full disk, no message is leased twice at a time, none is lost, and only acknowledgements of the last
 * second are undone.
 */
final class LeaseSimulation {
    private static final String TOPIC = "orders";
    private static final int QUEUES = 2;
    private static final int KEYS = 3;
    private static final int RETRY_MAX = 3;
    private static final long LEASE_MS = 10_000;

    private static final LogSettings SETTINGS = LogSettings.defaults()
            .withSizes(65_536, 16_384, 4_096)
            .withCheckpoint(new LogSettings.CheckpointInterval(30_000, 3_600_000));

    private final Random random;
    private final FaultyDisk disk;
    private final ShardFixture shard;
    private final DiskFaults troubles;
    private final Consuming group;
    private final LeaseModel book;
    private int nextBody;
    private long beginMs;

    LeaseSimulation(long seed) {
        random = new Random(seed);
        disk = new FaultyDisk(seed);
        shard = new ShardFixture(disk::root, SETTINGS);
        troubles = new DiskFaults(random, disk, shard);
        shard.topic(TOPIC, QUEUES);
        GroupConfig config =
                new GroupConfig("billing", true, true, false, 1, RETRY_MAX, true, Map.of(), RetryPolicy.CLASSIC);
        group = Consuming.of(shard, config, TOPIC);
        group.ordered = random.nextBoolean();
        book = new LeaseModel(shard, "billing", RETRY_MAX + 1, group.ordered);
    }

    void run() {
        try (shard) {
            int runs = 2 + random.nextInt(4);
            for (int i = 0; i < runs; i++) {
                live();
                end();
            }
            book.drainAndCheck(group, 6);
        }
    }

    private void live() {
        beginMs = shard.clock.time();
        int steps = 10 + random.nextInt(80);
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
        if (random.nextInt(3) == 0) {
            catchUp();
        }
    }

    /** Closes the last open leases of idle queues, which ends their stored state. */
    private void catchUp() {
        shard.advance(1_000);
        shard.advance(1_000);
        shard.advance(LEASE_MS);
        take(1 + random.nextInt(8));
        book.held().forEach(this::acknowledge);
    }

    private void step() {
        switch (random.nextInt(8)) {
            case 0, 1 -> send();
            case 2, 3 -> take(1 + random.nextInt(8));
            case 4 -> acknowledge();
            case 5 -> change();
            case 6 -> shard.maintain();
            default -> shard.advance(random.nextInt(4_000));
        }
    }

    private void send() {
        for (int i = random.nextInt(6); i >= 0; i--) {
            String body = "m" + nextBody++;
            int queueId = random.nextInt(QUEUES);
            String key = "k" + random.nextInt(KEYS);
            ShardFixture.Sent sent = shard.send(TOPIC, queueId, body, Map.of(PropertyNames.SHARDING_KEY, key));
            shard.work();
            if (sent.stored) {
                book.stored(queueId, key, body);
            } else {
                book.possiblyStored(queueId, key, body);
            }
        }
    }

    private void take(int countMax) {
        group.perKeyMax = random.nextInt(4);
        Consuming.Take take = group.ask(countMax, LEASE_MS, 0);
        if (take.answered) { // on a full disk the lease may be granted but unwritten, and a stop loses it
            book.handedOut(take.held(), LEASE_MS);
        }
    }

    private void acknowledge() {
        for (String body : book.held()) {
            if (random.nextBoolean()) {
                acknowledge(body);
            }
        }
    }

    private void acknowledge(String body) {
        Held held = book.held(body);
        ShardFixture.Answer<LeaseStatus> answer =
                shard.tell(outcome -> shard.shard().leases().acknowledge(group.handle(held), outcome));
        if (answer.result == LeaseStatus.DONE) {
            book.acknowledged(body);
        } else if (answer.result == null) {
            book.uncertain(body);
        }
    }

    private void change() {
        List<String> bodies = book.held();
        if (bodies.isEmpty()) {
            return;
        }
        String body = bodies.get(random.nextInt(bodies.size()));
        Held held = book.held(body);
        long forMs = 1L + random.nextInt(20_000);
        if (random.nextBoolean()) {
            long delayMs = forMs * 5; // long enough to move some to the retry topic
            shard.<ChangedLease>tell(outcome ->
                    shard.shard().leases().nack(group.handle(held), new Settlement.Retried(delayMs, 0), outcome));
            book.released(body);
            return;
        }
        ShardFixture.Answer<ChangedLease> answer =
                shard.tell(outcome -> shard.shard().leases().change(group.handle(held), forMs, outcome));
        if (answer.result != null && answer.result.status() == LeaseStatus.DONE && answer.result.popTimeMs() > 0) {
            book.renewed(body, answer.result.popTimeMs());
        }
    }

    private void end() {
        long persistedMs = troubles.persistedMs();
        boolean clean = false;
        switch (random.nextInt(3)) {
            case 0 -> disk.crash();
            case 1 -> disk.kill();
            default -> {
                shard.stopQuietly();
                clean = isWorking() && !troubles.isShort();
            }
        }
        book.restarted();
        if (!clean) {
            book.crashed(isWorking() ? persistedMs : beginMs);
        }
        troubles.end();
        shard.events.clear();
        shard.recoverWithinBound();
        shard.work();
    }

    /** A stopped shard persists nothing. */
    private boolean isWorking() {
        return shard.events.stream().noneMatch(event -> event.startsWith("stopped"));
    }
}
