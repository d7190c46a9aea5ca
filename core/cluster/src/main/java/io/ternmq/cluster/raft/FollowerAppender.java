package io.ternmq.cluster.raft;

import io.ternmq.cluster.peer.KeptSignal;
import io.ternmq.cluster.replica.CompactBatch;
import java.io.IOException;
import org.apache.ratis.grpc.server.GrpcLogAppender;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.apache.ratis.util.AwaitForSignal;
import org.jspecify.annotations.Nullable;

/** Ratis' thread that sends entries to one follower. It owns one {@link AppendCall} at a time. */
final class FollowerAppender extends GrpcLogAppender {
    /**
     * The limit on a request's size once its compact entries are expanded. An older follower receives them expanded,
     * and accepts requests of at most 15 MB.
     */
    static final int EXPANDED_REQUEST_BYTES_MAX = 8 * 1024 * 1024;

    private static final long NOTHING_TO_SEND_PAUSE_MS = 10;

    private static final ThreadLocal<FollowerAppender> CURRENT = new ThreadLocal<>();

    private final AwaitForSignal work = new KeptSignal("appender");
    private @Nullable AppendCall call;
    private boolean hadNothingToSend;

    FollowerAppender(RaftServer.Division server, LeaderState leader, FollowerInfo follower) {
        super(server, leader, follower);
    }

    /**
     * Makes {@code next} the call of this thread's appender, and ends the previous call. After an error, Ratis opens a
     * new call without closing the old one.
     */
    static void adopt(AppendCall next) {
        CURRENT.get().replaceCall(next);
    }

    private void replaceCall(@Nullable AppendCall next) {
        if (call != null) {
            call.abandon();
        }
        call = next;
    }

    @Override
    public void run() throws IOException {
        CURRENT.set(this);
        try {
            super.run();
        } finally {
            CURRENT.remove();
            replaceCall(null);
        }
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
        return request == null || request.getEntriesCount() <= 1 ? request : limited(request);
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
