package io.ternmq.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.log.CommitLog;
import io.ternmq.log.LogSettings;
import io.ternmq.log.checkpoint.KeptIndexes;
import io.ternmq.log.segment.ReplicaDisks;
import io.ternmq.log.storage.FaultyDisk;
import io.ternmq.log.storage.LogDirectory;
import io.ternmq.log.storage.OpenMode;
import io.ternmq.log.storage.StorageFile;
import io.ternmq.protocol.upgrade.Feature;
import io.ternmq.shard.ShardSettings.Flush;
import io.ternmq.shard.catalog.Catalog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Random;

/** A replica of a simulated shard, on a disk of its own. */
final class SimulatedFollower {
    private final long seed;
    private final LogSettings logSettings;
    private final ShardFixture shard;
    private final FaultyDisk disk;
    private FaultyDisk followerDisk;
    private ShardLog follower;
    private int copyCount;

    SimulatedFollower(long seed, LogSettings logSettings, ShardFixture shard, FaultyDisk disk) throws IOException {
        this.seed = seed;
        this.logSettings = logSettings;
        this.shard = shard;
        this.disk = disk;
        followerDisk = new FaultyDisk(seed + 1);
        follower = openFollower();
    }

    CommitLog log() {
        return follower.log();
    }

    FaultyDisk disk() {
        return followerDisk;
    }

    Catalog catalog() {
        return follower.catalog();
    }

    /** Returns how often it has copied the leader's files. */
    int copyCount() {
        return copyCount;
    }

    void close() throws IOException {
        follower.close();
    }

    private ShardLog openFollower() throws IOException {
        ShardSettings settings = ShardSettings.of(logSettings.withoutBackgroundThread(77), Flush.SYNC);
        return ShardLog.open(settings, followerDisk.root(), shard.clock, ShardListener.NO_OP);
    }

    /** Catches up as a cluster's follower does: by entries, or from a checkpoint if the leader has deleted them. */
    void catchUp(Random random) throws IOException {
        CommitLog leader = shard.log();
        if (shard.shard().stats().stoppedReason() != null) {
            return;
        }
        if (follower.log().endPosition() < leader.deleted().end()) {
            boolean keepsIndexes =
                    ++copyCount % 4 != 0 && follower.featureLevel().has(Feature.KEPT_INDEXES);
            long ownCheckpoint = follower.log().checkpointedPosition();
            follower.close();
            if (keepsIndexes) {
                KeptIndexes.keep(followerDisk.root());
                followerDisk.paths().stream()
                        .filter(path -> !path.startsWith(KeptIndexes.DIRECTORY) && !path.equals(KeptIndexes.CHECKPOINT))
                        .forEach(followerDisk::lose);
            } else {
                followerDisk = new FaultyDisk(seed + copyCount);
            }
            copyFiles(leader);
            follower = openFollower();
            if (keepsIndexes && ownCheckpoint > leader.startPosition()) {
                assertThat(follower.log().recoveryReport().indexRebuilt())
                        .as("the follower has rebuilt its indexes")
                        .isFalse();
            }
            if (copyCount % 3 == 0) { // before it has a checkpoint of its own
                followerDisk.kill();
                follower = openFollower();
            }
        } else if (random.nextInt(20) == 0) {
            followerDisk.kill();
            follower = openFollower();
        }
        CommitLog log = follower.log();
        ByteBuffer bytes = ByteBuffer.allocate(1 << 19);
        while (leader.copyBytes(log.endPosition(), bytes.clear()) >= 0) {
            assertThat(log.appendReplicated(bytes.flip())).isTrue();
        }
        follower.publishAll(); // before the index has the moves
        log.fsync();
        while (log.workOnCheckpoint(shard.clock.time()) > 0 || log.isCheckpointing()) {
            log.maintain();
        }
        while (log.maintain()) {
            log.fsync();
        }
        follower.publishAll();
    }

    /** Appends the leader's entries faster than the log's background thread works, which runs only on a full disk. */
    void catchUpWithoutBackgroundWork() throws IOException {
        CommitLog log = follower.log();
        ByteBuffer bytes = ByteBuffer.allocate(1 << 20);
        while (shard.log().copyBytes(log.endPosition(), bytes.clear()) >= 0) {
            bytes.flip();
            while (!log.appendReplicated(bytes)) {
                assertThat(log.maintain()).as("the follower can free space").isTrue();
            }
            log.fsync();
            var _ = log.workOnCheckpoint(shard.clock.time());
        }
    }

    /** Keeps up, and tells the leader about this disk, as the only follower of its quorum. */
    void followAndReportDisk() throws IOException {
        catchUpWithoutBackgroundWork();
        CommitLog log = follower.log();
        while (log.workOnCheckpoint(shard.clock.time()) > 0 || log.maintain()) {
            log.fsync();
        }
        follower.publish();
        long fullPosition = log.endPosition() + log.diskSpace().usableBytes();
        shard.log().replicaDisks().setQuorum(new ReplicaDisks.Follower(fullPosition, log.trimmedBytes(), ""));
    }

    private void copyFiles(CommitLog leader) throws IOException {
        LogDirectory from = disk.root();
        LogDirectory to = followerDisk.root();
        try (StorageFile source = from.open(leader.newestCheckpoint(), OpenMode.READ);
                StorageFile target = to.open(leader.newestCheckpoint(), OpenMode.CREATE)) {
            ByteBuffer bytes = ByteBuffer.allocate((int) disk.size(leader.newestCheckpoint()));
            var _ = source.read(bytes, 0);
            target.write(bytes.flip(), 0);
        }
        ByteBuffer bytes = ByteBuffer.allocate(1 << 19);
        for (long at = leader.skipDeleted(0);
                leader.copyBytes(at, bytes.clear()) >= 0;
                at = leader.skipDeleted(at + bytes.limit())) {
            try (StorageFile target = to.child("log").open("%020d.log".formatted(at), OpenMode.CREATE)) {
                target.write(bytes.flip(), 0);
            }
        }
    }
}
