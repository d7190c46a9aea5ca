package io.ternmq.cluster.recovery;

import io.ternmq.cluster.config.ReplicaPlacement;
import io.ternmq.cluster.peer.NodeStatus;
import io.ternmq.cluster.peer.PeerRequest;
import io.ternmq.cluster.peer.PeerService;
import io.ternmq.cluster.proxy.LeaderProxy.ServingNode;
import io.ternmq.cluster.replica.ShardHost;
import io.ternmq.cluster.storage.AppliedIndex;
import io.ternmq.cluster.storage.AppliedIndexFile;
import io.ternmq.cluster.storage.AppliedIndexTracker;
import io.ternmq.log.CommitLog;
import io.ternmq.log.LogEnd;
import io.ternmq.log.LogSettings;
import io.ternmq.log.TurnedClock;
import io.ternmq.log.storage.DiskDirectory;
import io.ternmq.protocol.naming.SettingKey;
import io.ternmq.shard.OfflineSettings;
import io.ternmq.shard.ShardListener;
import io.ternmq.shard.ShardLog;
import io.ternmq.shard.ShardSettings;
import io.ternmq.shard.record.SettingPut;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.jspecify.annotations.Nullable;

/** A node's commit log and applied index in a real directory. */
final class StoredReplica implements ShardHost {
    private static final long LOG_ID = 7;
    private static final ShardSettings SETTINGS = ShardSettings.of(
                    LogSettings.defaults()
                            .withSizes(16 * 1024, 0, 4 * 1024)
                            .withSpace(new LogSettings.RetentionPolicy(Long.MAX_VALUE, Long.MAX_VALUE), 0)
                            .withScrub(0)
                            .withoutBackgroundThread(LOG_ID),
                    ShardSettings.Flush.SYNC)
            .withOpenMessagesMax(1_024);

    final Path data;
    long freeBytes = Long.MAX_VALUE / 2;
    boolean isServing;

    /** Runs before each step of a fetch that the test can see. */
    Step beforeOpen = () -> {};

    interface Step {
        void run() throws IOException;
    }

    StoredReplica(Path data) {
        this.data = data;
    }

    Path shard() {
        return data.resolve("shard-0");
    }

    AppliedIndexTracker tracker() throws IOException {
        return new AppliedIndexTracker(new AppliedIndexFile(DiskDirectory.open(data.resolve("cluster"))));
    }

    /** Applies Raft entries of about one KiB each. */
    StoredReplica apply(int count, String history) throws IOException {
        try (ShardLog log = open(LOG_ID)) {
            apply(log.log(), count, history);
        }
        return this;
    }

    void apply(CommitLog log, int count, String history) throws IOException {
        AppliedIndexTracker tracker = tracker();
        for (int i = 0; i < count; i++) {
            OfflineSettings.append(log, new SettingPut(new SettingKey("test-filler", "key"), history.repeat(1_000)));
        }
        tracker.persist(
                new AppliedIndex(1, tracker.flushed().index() + count, log.end().position()));
    }

    StoredReplica checkpoint() throws IOException {
        try (ShardLog log = open(LOG_ID)) {
            var _ = log.log().checkpointNow(0);
        }
        return this;
    }

    LogEnd end() throws IOException {
        try (ShardLog log = open(LOG_ID)) {
            return log.log().end();
        }
    }

    List<Path> segments() throws IOException {
        try (Stream<Path> files = Files.list(shard().resolve("log"))) {
            return files.filter(file -> file.toString().endsWith(".log"))
                    .sorted()
                    .toList();
        }
    }

    /** Returns the files as a kill would leave them now. */
    StoredReplica copyTo(Path target) throws IOException {
        try (Stream<Path> files = Files.walk(data)) {
            for (Path file : files.toList()) {
                Files.copy(file, target.resolve(data.relativize(file)));
            }
        }
        return new StoredReplica(target);
    }

    /** Responds as {@code PeerService} does. */
    LogSource serve(CommitLog log, Step beforeRequest) {
        return new LogSource() {
            @Override
            public String name() {
                return String.valueOf(data.getFileName());
            }

            @Override
            public RaftConfigurationProto configuration(long index) {
                return RaftConfigurationProto.getDefaultInstance();
            }

            @Override
            public NodeStatus status() throws IOException {
                AppliedIndex flushed = tracker().flushed();
                var end = new LogEnd(log.committedPosition(), 0, 0);
                return new NodeStatus(
                        name(),
                        isServing,
                        List.of(),
                        log.logId(),
                        log.startPosition(),
                        end,
                        flushed,
                        flushed,
                        1,
                        0,
                        0,
                        0,
                        List.of(),
                        NodeStatus.Phase.STARTED,
                        0,
                        "",
                        NodeStatus.Gaps.of(log.deleted()),
                        NodeStatus.Machine.UNKNOWN);
            }

            @Override
            public ByteBuffer request(PeerRequest request, long position) throws IOException {
                beforeRequest.run();
                ByteBuffer response = ByteBuffer.allocate(PeerRequest.BYTES_MAX);
                String checkpoint = log.newestCheckpoint();
                if (request == PeerRequest.STATUS) {
                    log.replicaDisks().requestSmallerLog(position);
                } else if (request == PeerRequest.LOG) {
                    return PeerService.logBytes(log, position);
                } else if (checkpoint != null) {
                    byte[] bytes = Files.readAllBytes(shard().resolve(checkpoint));
                    response.putLong(bytes.length).putInt(checkpoint.length());
                    response.put(checkpoint.getBytes(StandardCharsets.UTF_8)).put(bytes);
                }
                return response.flip();
            }
        };
    }

    @Override
    public ShardLog open(long newLogId) throws IOException {
        beforeOpen.run();
        var clock = new TurnedClock(1_700_000_000_000L);
        return ShardLog.open(SETTINGS, DiskDirectory.open(shard()), clock, ShardListener.NO_OP);
    }

    @Override
    public void lead(ShardLog log) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void resign(boolean isReplaced) {}

    @Override
    public void servedBy(@Nullable ServingNode node) {}

    @Override
    public ReplicaPlacement placement() {
        return ReplicaPlacement.UNKNOWN;
    }

    @Override
    public void replaced() {}

    @Override
    public void failed(String reason, Throwable cause) {}
}
