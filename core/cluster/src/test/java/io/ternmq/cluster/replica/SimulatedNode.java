package io.ternmq.cluster.replica;

import io.ternmq.cluster.config.ReplicaPlacement;
import io.ternmq.cluster.proxy.LeaderProxy.ServingNode;
import io.ternmq.cluster.storage.AppliedIndexFile;
import io.ternmq.cluster.storage.AppliedIndexTracker;
import io.ternmq.log.CommitLog;
import io.ternmq.log.LogSettings;
import io.ternmq.log.TurnedClock;
import io.ternmq.log.storage.FaultyDisk;
import io.ternmq.shard.Shard;
import io.ternmq.shard.ShardListener;
import io.ternmq.shard.ShardLog;
import io.ternmq.shard.ShardSettings;
import io.ternmq.shard.ShardSettings.Flush;
import io.ternmq.shard.SteppedShard;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.jspecify.annotations.Nullable;

/** A node on a disk in memory; it does something only when it is told to. */
final class SimulatedNode implements ShardHost {
    /** Others lead only after a leader's silence of so long. */
    static final long ELECTION_MS_MIN = 500;

    private static final int KIB = 1024;
    /** So small that many batches have parts. */
    static final int PART_BYTES_MAX = 512;

    private static final ShardListener SILENT = new ShardListener() {};

    private final int number;
    private final FaultyDisk disk;
    private final SimulatedOrder order;
    private final TurnedClock clock;
    private final ShardSettings settings;
    private final int partBytesMax;
    private Replica replica;
    private AppliedIndexTracker appliedIndexTracker;
    private long toldIndex;
    private boolean isUp;
    private boolean hasLeft;
    private @Nullable Shard shard;
    private @Nullable Throwable failure;

    SimulatedNode(int number, long seed, SimulatedOrder order, TurnedClock clock) {
        this(number, seed, order, clock, PART_BYTES_MAX);
    }

    SimulatedNode(int number, long seed, SimulatedOrder order, TurnedClock clock, int partBytesMax) {
        this.partBytesMax = partBytesMax;
        this.number = number;
        this.disk = new FaultyDisk(seed + number);
        this.order = order;
        this.clock = clock;
        LogSettings log = LogSettings.defaults()
                .withSizes(64 * KIB, 0, 4 * KIB)
                .withCheckpoint(new LogSettings.CheckpointInterval(32 * KIB, 5_000))
                .withSpace(new LogSettings.RetentionPolicy(Long.MAX_VALUE, Long.MAX_VALUE), 0)
                .withoutBackgroundThread(7);
        this.settings = ShardSettings.of(log, Flush.SYNC).withOpenMessagesMax(1_024);
        start();
    }

    void start() {
        try {
            appliedIndexTracker =
                    new AppliedIndexTracker(new AppliedIndexFile(disk.root().child("cluster")));
            replica = new Replica(
                    this,
                    clock,
                    appliedIndexTracker,
                    LeaderLease.below(ELECTION_MS_MIN, clock),
                    () -> true,
                    partBytesMax);
            toldIndex = appliedIndexTracker.flushed().index();
            shard = null;
            isUp = true;
            replica.open(
                    new Consensus() {
                        @Override
                        public void propose(byte[] frame, boolean isUrgent) {
                            decide(frame);
                        }

                        @Override
                        public void stepDown() {
                            order.depose();
                        }

                        @Override
                        public void leave() {
                            hasLeft = true;
                            order.depose();
                        }

                        @Override
                        public boolean declinesLeadership(long logTimeMs) {
                            return false;
                        }
                    },
                    7);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void decide(byte[] frame) {
        if (order.propose(number, frame)) {
            toldIndex = order.tell(replica, toldIndex, order.lastIndex());
        } else {
            replica.lost();
        }
    }

    FaultyDisk disk() {
        return disk;
    }

    boolean isUp() {
        return isUp;
    }

    boolean hasLeft() {
        return hasLeft;
    }

    @Nullable
    Shard shard() {
        return shard;
    }

    Replica replica() {
        return replica;
    }

    /** Tells of some of the batches that it does not know, and works on them. */
    void follow(long lastIndex) {
        if (replica.isLeading() && order.leader() != number) {
            replica.lost();
        }
        toldIndex = order.tell(replica, toldIndex, lastIndex);
        work();
    }

    /** Comes to lead, once it knows everything. */
    void lead() {
        follow(order.lastIndex());
        order.elect(number);
        replica.ready(order.term());
        work();
    }

    /** Until it rests. */
    void work() {
        for (int round = 0; round < 50; round++) {
            replica.doWork(0);
        }
        Shard current = shard;
        if (current != null) {
            for (int round = 0; round < 50 && SteppedShard.work(current) > 0; round++) {
                replica.doWork(0);
            }
        }
        maintain();
        if (replica.hasDiverged()) {
            throw new AssertionError("node " + number + " has another state than the one that leads");
        }
        if (failure != null) {
            throw new AssertionError("node " + number + " failed", failure);
        }
    }

    private void maintain() {
        CommitLog log = replica.log();
        for (int round = 0; log != null && round < 100 && log.maintain(); round++) {
            replica.doWork(0);
        }
    }

    /** The process dies, or the whole machine loses its power. */
    void die(boolean withPower) {
        if (withPower) {
            disk.crash();
        } else {
            disk.kill();
        }
        isUp = false;
        if (order.leader() == number) {
            order.depose();
        }
    }

    @Override
    public ShardLog open(long newLogId) throws IOException {
        return ShardLog.open(settings, disk.root().child("shard"), clock, SILENT);
    }

    @Override
    public void lead(ShardLog log) {
        try {
            shard = Shard.lead(settings, log, clock, clock, SILENT);
        } catch (RuntimeException e) {
            try {
                log.close();
            } catch (IOException alsoFailed) {
                e.addSuppressed(alsoFailed);
            }
            throw e;
        }
    }

    @Override
    public void resign(boolean isReplaced) {
        Shard current = shard;
        shard = null;
        if (current != null) {
            current.close();
        }
    }

    @Override
    public void servedBy(@Nullable ServingNode node) {}

    @Override
    public ReplicaPlacement placement() {
        return ReplicaPlacement.UNKNOWN;
    }

    @Override
    public void replaced() {}

    @Override
    public void failed(String reason, Throwable cause) {
        failure = cause;
    }
}
