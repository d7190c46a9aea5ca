package io.ternmq.cluster.raft;

import io.ternmq.cluster.replica.CompactBatch;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.ratis.grpc.server.GrpcLogAppender;
import org.apache.ratis.grpc.server.GrpcServicesImpl;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.apache.ratis.util.AwaitForSignal;
import org.apache.ratis.util.Timestamp;
import org.jspecify.annotations.Nullable;

/** Ratis' thread that sends entries to one follower. It expands compact entries for an older follower. */
final class FollowerAppender extends GrpcLogAppender {
    /** The limit on a request's size once its compact entries are expanded. A follower accepts at most 15 MB. */
    static final int EXPANDED_REQUEST_BYTES_MAX = 8 * 1024 * 1024;

    private static final long NOTHING_TO_SEND_PAUSE_MS = 10;

    private final AwaitForSignal work = new KeptSignal("appender");
    private final Supplier<CompletableFuture<Boolean>> probe;
    private boolean hadNothingToSend;

    /** The follower's last response before the current stream; null once its version was asked on this stream. */
    private volatile @Nullable Timestamp beforeStream;

    private volatile CompletableFuture<Boolean> readsCompactBatches = CompletableFuture.completedFuture(false);

    /** @param probe asks the follower whether it reads compact batches */
    FollowerAppender(
            RaftServer.Division server,
            LeaderState leader,
            FollowerInfo follower,
            Supplier<CompletableFuture<Boolean>> probe) {
        super(server, leader, follower);
        this.probe = probe;
    }

    /**
     * Ratis calls this whenever it drops or opens a stream. The follower may have restarted with another version, so it
     * gets plain entries until it has been asked again.
     */
    @Override
    public GrpcServicesImpl getServerRpc() {
        forgetVersion();
        return GuardedRpc.of(getServer().getRaftServer()).grpc();
    }

    private void forgetVersion() {
        readsCompactBatches = CompletableFuture.completedFuture(false);
        beforeStream = getFollower().getLastRpcResponseTime();
    }

    /** Asks only a follower that has responded on the current stream, since each question opens a connection. */
    private boolean readsCompactBatches() {
        CompletableFuture<Boolean> known = readsCompactBatches;
        if (known.isCompletedExceptionally()) {
            forgetVersion();
            return false;
        }
        Timestamp before = beforeStream;
        if (before != null && getFollower().getLastRpcResponseTime().compareTo(before) > 0) {
            beforeStream = null;
            readsCompactBatches = probe.get();
        }
        return known.isDone() && !known.isCompletedExceptionally() && known.join();
    }

    /**
     * Skips the wake-up if there is nothing to send. That is the usual case, because Ratis calls this for each response
     * and each change of a commit index.
     */
    @Override
    public void notifyLogAppender() {
        if (!getRaftLog().isOpened() || shouldSendAppendEntries()) {
            work.signal();
        }
    }

    /** While it has no stream to the follower, Ratis would busy-loop until the next entry or heartbeat opens one. */
    @Override
    public long getWaitTimeMs() {
        long waitMs = super.getWaitTimeMs();
        return hadNothingToSend && waitMs <= 0 ? Math.min(NOTHING_TO_SEND_PAUSE_MS, getHeartbeatWaitTimeMs()) : waitMs;
    }

    @Override
    public AwaitForSignal getEventAwaitForSignal() {
        return work;
    }

    @Override
    public @Nullable AppendEntriesRequestProto newAppendEntriesRequest(long callId, boolean heartbeat)
            throws RaftLogIOException {
        AppendEntriesRequestProto request = super.newAppendEntriesRequest(callId, heartbeat);
        hadNothingToSend = request == null;
        return readsCompactBatches() || request == null ? request : expanded(limited(request));
    }

    private static AppendEntriesRequestProto expanded(AppendEntriesRequestProto request) {
        AppendEntriesRequestProto.Builder plain = request.toBuilder();
        for (int i = 0; i < request.getEntriesCount(); i++) {
            byte[] data = BackingArray.of(
                    request.getEntries(i).getStateMachineLogEntry().getLogData());
            if (CompactBatch.isCompact(data)) {
                plain.getEntriesBuilder(i)
                        .getStateMachineLogEntryBuilder()
                        .setLogData(UnsafeByteOperations.unsafeWrap(new CompactBatch().expand(data)));
            }
        }
        return plain.build();
    }

    /** Truncates the request to {@link #EXPANDED_REQUEST_BYTES_MAX}. The remaining entries go into the next request. */
    static AppendEntriesRequestProto limited(AppendEntriesRequestProto request) {
        long bytes = 0;
        for (int i = 0; i < request.getEntriesCount(); i++) {
            bytes += CompactBatch.expandedBytes(BackingArray.of(
                    request.getEntries(i).getStateMachineLogEntry().getLogData()));
            if (i > 0 && bytes > EXPANDED_REQUEST_BYTES_MAX) {
                return request.toBuilder()
                        .clearEntries()
                        .addAllEntries(request.getEntriesList().subList(0, i))
                        .setLeaderCommit(Math.min(
                                request.getLeaderCommit(),
                                request.getEntries(i - 1).getIndex()))
                        .build();
            }
        }
        return request;
    }
}
