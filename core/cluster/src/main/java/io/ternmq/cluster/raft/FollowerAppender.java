package io.ternmq.cluster.raft;

import java.util.concurrent.atomic.AtomicLong;
import org.agrona.concurrent.NanoClock;
import org.apache.ratis.grpc.server.GrpcLogAppender;
import org.apache.ratis.grpc.server.GrpcServicesImpl;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.apache.ratis.util.AwaitForSignal;
import org.jspecify.annotations.Nullable;

/** Ratis' thread that sends entries to one follower, as {@link AppendPacing} allows. */
final class FollowerAppender extends GrpcLogAppender {
    private static final long NOTHING_TO_SEND_PAUSE_MS = 10;

    private final AwaitForSignal work = new KeptSignal("appender");
    private final AppendPacing pacing;
    private final ConfirmationOrder confirmations;
    private final AtomicLong seenMatchIndex = new AtomicLong(-1);
    private boolean hadNothingToSend;

    FollowerAppender(
            RaftServer.Division server,
            LeaderState leader,
            FollowerInfo follower,
            ConfirmationOrder confirmations,
            NanoClock clock) {
        super(server, leader, follower);
        this.confirmations = confirmations;
        this.pacing = new AppendPacing(clock);
    }

    /** Ratis expects its own transport here, and not the guard around it. */
    @Override
    public GrpcServicesImpl getServerRpc() {
        return GuardedRpc.of(getServer().getRaftServer()).grpc();
    }

    /**
     * Skips the wake-up if there is nothing to send. That is the usual case, because Ratis calls this for each response
     * and each change of a commit index.
     */
    @Override
    public void notifyLogAppender() {
        long matchIndex = getFollower().getMatchIndex();
        if (matchIndex > seenMatchIndex.getAndAccumulate(matchIndex, Math::max)) {
            int voters = getServer().getRaftConf().getCurrentPeers().size();
            pacing.onConfirmation(confirmations.isInQuorum(matchIndex, voters));
        }
        if (!getRaftLog().isOpened() || shouldSendAppendEntries()) {
            work.signal();
        }
    }

    @Override
    public boolean hasAppendEntries() {
        return !pacing.isDeferred() && super.hasAppendEntries();
    }

    @Override
    public long getWaitTimeMs() {
        long intervalMs = pacing.remainingMs();
        long waitMs = super.getWaitTimeMs();
        if (hadNothingToSend && waitMs <= 0) {
            // While it has no stream, Ratis would busy-loop until the next entry or heartbeat opens one.
            waitMs = Math.min(NOTHING_TO_SEND_PAUSE_MS, getHeartbeatWaitTimeMs());
        }
        // A deferred entry sends no signal, so the thread looks for one at the end of the interval.
        return intervalMs > 0 ? Math.min(intervalMs, waitMs) : waitMs;
    }

    @Override
    public long getHeartbeatWaitTimeMs() {
        boolean isDue = getRaftLog().isOpened()
                && pacing.needsHeartbeat(applicableIndex(getRaftLog().getLastCommittedIndex()))
                && getFollower().getMatchIndex()
                        == getRaftLog().getNextIndex() - 1; // or else a later request announces it
        return isDue ? 0 : super.getHeartbeatWaitTimeMs();
    }

    /** A follower applies only entries that were on its disk when it learned of their commit. */
    private long applicableIndex(long commitIndex) {
        return Math.min(commitIndex, getFollower().getMatchIndex());
    }

    @Override
    public AwaitForSignal getEventAwaitForSignal() {
        return work;
    }

    @Override
    public @Nullable AppendEntriesRequestProto newAppendEntriesRequest(long callId, boolean heartbeat)
            throws RaftLogIOException {
        if (!heartbeat && pacing.isDeferred() && !shouldSendAppendEntries()) {
            hadNothingToSend = false;
            return null;
        }
        long logEnd = getRaftLog().getNextIndex();
        AppendEntriesRequestProto request = super.newAppendEntriesRequest(callId, heartbeat);
        hadNothingToSend = request == null;
        if (request == null) {
            return null;
        }
        if (request.getEntriesCount() == 0) {
            pacing.onAnnounced(applicableIndex(request.getLeaderCommit()));
            return request;
        }
        long lastIndex = request.getEntries(request.getEntriesCount() - 1).getIndex();
        long commitIndex = pacing.onRequest(request.getLeaderCommit(), lastIndex >= logEnd - 1);
        pacing.onAnnounced(applicableIndex(commitIndex));
        return commitIndex == request.getLeaderCommit()
                ? request
                : request.toBuilder().setLeaderCommit(commitIndex).build();
    }
}
