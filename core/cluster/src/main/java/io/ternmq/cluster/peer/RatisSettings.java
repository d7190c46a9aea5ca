package io.ternmq.cluster.peer;

import io.ternmq.cluster.config.NodeAddress;
import io.ternmq.cluster.rpc.PeerSocket;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;

/** The Ratis configuration. The Ratis defaults are tuned for many groups and large heaps. */
public final class RatisSettings {
    /**
     * Maximum batch payload per Raft entry. Most batches are smaller; Ratis allocates three buffers of the largest
     * entry size.
     */
    public static final int PART_BYTES_MAX = 2 * 1024 * 1024;

    private static final SizeInBytes ENTRY_MAX = SizeInBytes.valueOf(PART_BYTES_MAX + 64 * 1024);

    private static final long SEGMENT_BYTES_MIN = ENTRY_MAX.getSize() + 64 * 1024;
    /** No node of any version has larger segments. */
    public static final int SEGMENT_BYTES_MAX = 4 << 20;

    private static final int HEAP_PER_SEGMENT = 24;

    /**
     * How much of the Raft log is preallocated with zeros at a time. Preallocation avoids an fsync of the file's
     * metadata for small entries, but writes each byte twice. An entry of this size or more is written only once.
     */
    private static final SizeInBytes PREALLOCATED = SizeInBytes.valueOf("16KB");

    private static final SizeInBytes MESSAGE_MAX = SizeInBytes.valueOf(PeerSocket.MESSAGE_BYTES_MAX);

    /** Large enough that the largest Raft entry is sent without waiting for an HTTP/2 window update. */
    private static final SizeInBytes FLOW_CONTROL_WINDOW = SizeInBytes.valueOf(2 * ENTRY_MAX.getSize());

    private static final String NETTY = "org.apache.ratis.thirdparty.io.netty.";
    private static final int CORES_PER_EVENT_LOOP = 2;
    private static final int DIRECT_ARENAS_MAX = 4;

    private static final TimeUnit MS = TimeUnit.MILLISECONDS;
    /**
     * The least distance between a Ratis snapshot and the applied index at which the next is taken. Each snapshot
     * purges Raft entries as far as {@code RaftLogRetention} allows, which on a full disk may be all but a few.
     */
    private static final long SNAPSHOT_EVERY_BATCHES = 2;

    /**
     * Held in a field so that the logger is not garbage collected, which would reset its level. Without that level,
     * gRPC would print startup messages to standard error, bypassing our log.
     */
    private static final Logger GRPC = Logger.getLogger("org.apache.ratis.thirdparty");

    static {
        GRPC.setLevel(Level.SEVERE);
        int eventLoops = Math.max(1, Runtime.getRuntime().availableProcessors() / CORES_PER_EVENT_LOOP);
        int arenas = Math.min(eventLoops, DIRECT_ARENAS_MAX);
        // Lower Netty's defaults, which give each core an event loop and two arenas of at least 2 MiB.
        System.getProperties().putIfAbsent(NETTY + "eventLoopThreads", Integer.toString(eventLoops));
        System.getProperties().putIfAbsent(NETTY + "allocator.numDirectArenas", Integer.toString(arenas));
    }

    private RatisSettings() {}

    public static RaftProperties server(
            Path directory, NodeAddress listen, long electionTimeoutMs, long heapBytes, int shards) {
        RaftProperties properties = client();
        RaftServerConfigKeys.setStorageDir(properties, List.of(directory.toFile()));
        GrpcConfigKeys.Server.setHost(properties, listen.host());
        GrpcConfigKeys.Server.setPort(properties, listen.port());
        elections(properties, electionTimeoutMs);
        log(properties, SizeInBytes.valueOf(segmentBytes(heapBytes, shards)));
        GrpcConfigKeys.setFlowControlWindow(properties, FLOW_CONTROL_WINDOW);
        return properties;
    }

    static RaftProperties client() {
        var properties = new RaftProperties();
        GrpcConfigKeys.setMessageSizeMax(properties, MESSAGE_MAX);
        return properties;
    }

    private static void elections(RaftProperties properties, long timeoutMs) {
        RaftServerConfigKeys.Rpc.setTimeoutMin(properties, TimeDuration.valueOf(timeoutMs / 2, MS));
        RaftServerConfigKeys.Rpc.setTimeoutMax(properties, TimeDuration.valueOf(timeoutMs, MS));
        RaftServerConfigKeys.Rpc.setRequestTimeout(properties, TimeDuration.valueOf(2 * timeoutMs, MS));
        // with the default, a leader that briefly lost its followers could not be a candidate for 10 s
        RaftServerConfigKeys.LeaderElection.setLeaderStepDownWaitTime(properties, TimeDuration.valueOf(timeoutMs, MS));
        // the time for a joining node to catch up; it copies the log first, so it lacks only the latest batches
        RaftServerConfigKeys.setStagingTimeout(properties, TimeDuration.valueOf(60, TimeUnit.SECONDS));
        // pauses are normal on a busy machine and do not each deserve a warning
        RaftServerConfigKeys.setSleepDeviationThreshold(properties, TimeDuration.valueOf(timeoutMs, MS));
        // by default Ratis shuts down after a pause of 60 s; a paused node only has to step down and catch up
        RaftServerConfigKeys.setCloseThreshold(properties, TimeDuration.valueOf(365, TimeUnit.DAYS));
    }

    /**
     * Returns the Raft log's segment size. For each shard, Ratis keeps the open segment and about one closed segment
     * on the heap, outside the memory budget.
     */
    private static long segmentBytes(long heapBytes, int shards) {
        return Math.max(SEGMENT_BYTES_MIN, Math.min(SEGMENT_BYTES_MAX, heapBytes / HEAP_PER_SEGMENT) / shards);
    }

    private static void log(RaftProperties properties, SizeInBytes segment) {
        // A torn tail must not prevent startup. Corruption is detected earlier, by RaftSegmentCheck.
        RaftServerConfigKeys.Log.setCorruptionPolicy(
                properties, RaftServerConfigKeys.Log.CorruptionPolicy.WARN_AND_RETURN);
        RaftServerConfigKeys.Log.setSegmentSizeMax(properties, segment);
        RaftServerConfigKeys.Log.setPreallocatedSize(properties, PREALLOCATED);
        RaftServerConfigKeys.Log.setSegmentCacheNumMax(properties, 2);
        RaftServerConfigKeys.Log.setSegmentCacheSizeMax(properties, segment);
        RaftServerConfigKeys.Log.setWriteBufferSize(properties, SizeInBytes.valueOf(ENTRY_MAX.getSize() + Long.BYTES));
        RaftServerConfigKeys.Log.setLogMetadataEnabled(
                properties,
                // With log metadata enabled, a metadata entry would follow each batch.
                false);
        // Composed appends keep accepted entries out of the log, where a vote does not see them. They also confirm
        // the additional entries of a resent request without storing them.
        RaftServerConfigKeys.Log.setAppendEntriesComposeEnabled(properties, false);
        RaftServerConfigKeys.Log.setPurgeUptoSnapshotIndex(properties, true);
        RaftServerConfigKeys.Log.setPurgeGap(properties, 1);
        RaftServerConfigKeys.Log.Appender.setBufferByteLimit(properties, ENTRY_MAX);
        RaftServerConfigKeys.Log.Appender.setInstallSnapshotEnabled(
                properties, false); // the shard's log is the snapshot
        RaftServerConfigKeys.Snapshot.setAutoTriggerEnabled(properties, true);
        RaftServerConfigKeys.Snapshot.setAutoTriggerThreshold(properties, SNAPSHOT_EVERY_BATCHES);
        RaftServerConfigKeys.Snapshot.setCreationGap(properties, 1);
        // A batch is never proposed twice. Cached replies would only hold memory and lengthen garbage collections.
        RaftServerConfigKeys.RetryCache.setExpiryTime(properties, TimeDuration.valueOf(10, MS));
    }
}
