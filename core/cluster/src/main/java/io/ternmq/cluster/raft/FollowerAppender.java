package io.ternmq.cluster.raft;

import io.ternmq.cluster.config.NodeAddress;
import io.ternmq.cluster.config.NodeMembership;
import io.ternmq.cluster.rpc.PeerSocket;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.util.Comparator;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppenderBase;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.Timestamp;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends a leader's entries to one follower, as {@link AppendPacing} allows. Ratis decides what is committed.
 *
 * <p>The thread that proposes a small entry sends it too, if that cannot block. Ratis' thread for this follower does the
 * rest: it connects, and sends backlogs, heartbeats and snapshot notifications. The link's thread handles the replies,
 * and never takes the senders' lock, because it must be able to end a blocked write.
 */
final class FollowerAppender extends LogAppenderBase {
    private static final Logger LOGGER = LoggerFactory.getLogger(FollowerAppender.class);

    private static final int OPEN_REQUESTS_MAX = 8;
    /** More than a request adds to its entry, with the commit indexes of all members. */
    private static final int REQUEST_BYTES = 4_096;

    private static final int QUICK_RETRIES = 10;
    private static final long RETRY_PAUSE_MS = 200;
    private static final long NOTIFICATION_PAUSE_MS = 20;

    private final Appenders shared;
    private final AppendPacing pacing;
    private final AtomicLong callIds = new AtomicLong();
    private final AtomicInteger failureCount = new AtomicInteger();
    /** Held to build and send a request, and to change the follower's next index. */
    private final ReentrantLock sending = new ReentrantLock();

    private volatile @Nullable Thread thread;
    private volatile @Nullable Connection connection;
    private volatile boolean needsSnapshot = true;
    /** Whether the thread waits for longer than the pacing's interval, and so would miss its end. */
    private volatile boolean isIdle = true;

    private record Sent(long firstIndex, Timestamp time) {}

    private record Mismatch(long firstIndex, long followerNextIndex) {}

    FollowerAppender(RaftServer.Division server, LeaderState leader, FollowerInfo follower, Appenders shared) {
        super(server, leader, follower);
        this.shared = shared;
        this.pacing = new AppendPacing(shared.clock());
    }

    @Override
    public long getCallId() {
        return callIds.get();
    }

    @Override
    public Comparator<Long> getCallIdComparator() {
        return Comparator.naturalOrder();
    }

    @Override
    public boolean hasPendingDataRequests() {
        Connection current = connection;
        return current != null && !current.entries.isEmpty();
    }

    /** Ratis calls this for each proposal, and for each change of a commit index. Most calls need no other thread. */
    @Override
    public void notifyLogAppender() {
        Connection current = connection;
        if (current == null || !getRaftLog().isOpened()) {
            return;
        }
        if (shared.isProposing()) {
            pacing.onProposal(shared.isProposalUrgent());
        }
        if (shared.isProposing() && sending.tryLock()) {
            try {
                sendProposed(current);
            } catch (IOException | RuntimeException e) {
                current.onEnd(e);
            } finally {
                sending.unlock();
            }
        }
        if (isIdle || hasEntriesToSend(current) || needsHeartbeat(current)) {
            LockSupport.unpark(thread);
        }
    }

    @SuppressWarnings("ReferenceEquality")
    private void sendProposed(Connection current) throws IOException {
        long next = getFollower().getNextIndex();
        if (current == connection
                && current.mismatch.get() == null
                && hasEntriesToSend(current)
                && next == getRaftLog().getNextIndex() - 1) {
            LogEntryProto entry = getRaftLog().get(next);
            if (entry != null && entry.getSerializedSize() + REQUEST_BYTES <= current.link.unblockedBytes()) {
                AppendEntriesRequestProto request = newAppendEntriesRequest(callIds.getAndIncrement(), false);
                if (request != null && request.getEntriesCount() == 1) {
                    send(current, request);
                }
            }
        }
    }

    private boolean hasEntriesToSend(Connection current) {
        return !needsSnapshot
                && !pacing.isDeferred()
                && current.entries.size() < OPEN_REQUESTS_MAX
                && hasAppendEntries();
    }

    /** A heartbeat also announces the last commit, unless a later request will. */
    private boolean needsHeartbeat(Connection current) {
        return getHeartbeatWaitTimeMs() <= 0
                || (pacing.needsHeartbeat(applicableIndex(getRaftLog().getLastCommittedIndex()))
                        && current.entries.isEmpty()
                        && getFollower().getMatchIndex() == getRaftLog().getNextIndex() - 1);
    }

    /** A follower applies only entries that were on its disk when it learned of their commit. */
    private long applicableIndex(long commitIndex) {
        return Math.min(commitIndex, getFollower().getMatchIndex());
    }

    @Override
    public void run() throws InterruptedException {
        thread = Thread.currentThread();
        while (isRunning()) {
            try (var grpc = new GrpcFollower(address(), shared.identity());
                    var opened = new Connection(grpc)) {
                connection = opened;
                replicate(opened, grpc);
            } catch (IOException e) {
                if (failureCount.getAndIncrement() == 0) {
                    LOGGER.debug("The link to {} has ended", address(), e);
                }
                pauseAfterFailure();
            }
        }
    }

    private NodeAddress address() {
        return NodeMembership.address(getFollower().getPeer());
    }

    private void pauseAfterFailure() throws InterruptedException {
        Thread.sleep(failureCount.get() <= QUICK_RETRIES ? 1 : RETRY_PAUSE_MS); // a follower announces no return
    }

    private void replicate(Connection current, GrpcFollower grpc) throws IOException, InterruptedException {
        while (isRunning()) {
            isIdle = true; // before the checks, so that any later event wakes this thread
            current.requireAlive();
            if (current.mismatch.get() != null) {
                pauseAfterFailure();
            }
            sendDue(current);
            if (needsSnapshot) {
                notifySnapshot(grpc);
                continue;
            }
            long waitMs = Math.max(1, getHeartbeatWaitTimeMs());
            long intervalMs = pacing.remainingMs();
            if (hasEntriesToSend(current) || needsHeartbeat(current)) { // the interval may have ended just now
                intervalMs = 1;
            }
            isIdle = intervalMs == 0;
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(isIdle ? waitMs : Math.min(intervalMs, waitMs)));
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
        }
    }

    private void sendDue(Connection current) throws IOException {
        sending.lock();
        try {
            Mismatch mismatch = current.mismatch.getAndSet(null);
            if (mismatch != null) {
                current.entries.clear();
                current.heartbeats.clear();
                getFollower()
                        .setNextIndex(getNextIndexForInconsistency(mismatch.firstIndex, mismatch.followerNextIndex));
                pacing.onConfirmation(true); // so that the resent entries are not deferred
            }
            needsSnapshot = shouldNotifyToInstallSnapshot() != null;
            if (getHeartbeatWaitTimeMs() <= 0) {
                sendNext(current, true);
            }
            for (int i = 0; i < OPEN_REQUESTS_MAX && hasEntriesToSend(current); i++) {
                sendNext(current, false);
            }
            if (needsHeartbeat(current)) {
                sendNext(current, true);
            }
        } finally {
            sending.unlock();
        }
    }

    private void sendNext(Connection current, boolean isHeartbeat) throws IOException {
        resetHeartbeatTrigger();
        AppendEntriesRequestProto request = newAppendEntriesRequest(callIds.getAndIncrement(), isHeartbeat);
        if (request != null) {
            send(current, request);
        }
    }

    private void send(Connection current, AppendEntriesRequestProto built) throws IOException {
        AppendEntriesRequestProto request = built;
        long callId = request.getServerRequest().getCallId();
        boolean isHeartbeat = request.getEntriesCount() == 0;
        if (isHeartbeat) {
            current.heartbeats.put(callId, new Sent(RaftLog.INVALID_LOG_INDEX, Timestamp.currentTime()));
        } else {
            long end = request.getEntriesList().getLast().getIndex() + 1;
            long commitIndex = pacing.onRequest(
                    request.getLeaderCommit(), end >= getRaftLog().getNextIndex());
            if (commitIndex < request.getLeaderCommit()) {
                request = request.toBuilder().setLeaderCommit(commitIndex).build();
            }
            current.entries.put(callId, new Sent(request.getEntries(0).getIndex(), Timestamp.currentTime()));
            getFollower().updateNextIndex(end);
        }
        pacing.onAnnounced(applicableIndex(request.getLeaderCommit()));
        getFollower().updateLastRpcSendTime(isHeartbeat);
        current.link.send(request);
    }

    private void notifySnapshot(GrpcFollower grpc) throws IOException, InterruptedException {
        TermIndex first = shouldNotifyToInstallSnapshot();
        if (first != null) {
            getFollower().updateLastRpcSendTime(false);
            InstallSnapshotReplyProto reply =
                    grpc.notifySnapshot(newInstallSnapshotNotificationRequest(first), shared.timeoutMs());
            SnapshotNotice.onReply(this, reply);
            failureCount.set(0);
        }
        if (shouldNotifyToInstallSnapshot() != null) {
            Thread.sleep(NOTIFICATION_PAUSE_MS); // the follower reports its copy only when asked
        }
    }

    /** A link with its open requests, by call id. */
    private final class Connection implements AppendLink.Listener, AutoCloseable {
        final Map<Long, Sent> entries = new ConcurrentHashMap<>();
        final Map<Long, Sent> heartbeats = new ConcurrentHashMap<>();
        /** Set if the follower's log does not continue where a request did. */
        final AtomicReference<@Nullable Mismatch> mismatch = new AtomicReference<>();

        final AppendLink link;
        private volatile Timestamp heard;
        private volatile @Nullable Throwable failure;

        /** The link calls back only after a request, or when it ends. */
        Connection(GrpcFollower grpc) throws IOException {
            PeerSocket socket = PeerSocket.connect(address(), shared.identity(), shared.timeoutMs());
            heard = Timestamp.currentTime();
            link = socket == null ? grpc.openLink(this) : SocketLink.start(socket, this);
        }

        void requireAlive() throws IOException {
            if (failure != null) {
                throw new IOException(failure);
            }
            if (heard.elapsedTimeMs() > shared.timeoutMs()) {
                throw new SocketTimeoutException("no reply within " + shared.timeoutMs() + " ms");
            }
        }

        @Override
        public void onReply(AppendEntriesReplyProto reply) {
            FollowerInfo follower = getFollower();
            long callId = reply.getServerReply().getCallId();
            Sent sent = entries.containsKey(callId) ? entries.get(callId) : heartbeats.remove(callId);
            heard = Timestamp.currentTime();
            if (sent != null) {
                follower.updateLastRespondedAppendEntriesSendTime(sent.time);
            }
            follower.updateLastRpcResponseTime();
            switch (reply.getResult()) {
                case SUCCESS -> onSuccess(reply);
                case INCONSISTENCY -> {
                    if (sent != null
                            && mismatch.compareAndSet(null, new Mismatch(sent.firstIndex, reply.getNextIndex()))) {
                        failureCount.incrementAndGet();
                        LockSupport.unpark(thread);
                    }
                }
                default -> {
                    boolean _ = onFollowerTerm(reply.getTerm());
                    onEnd(new IOException("the follower is in term " + reply.getTerm()));
                }
            }
            getLeaderState().onAppendEntriesReply(FollowerAppender.this, reply);
        }

        private void onSuccess(AppendEntriesReplyProto reply) {
            FollowerInfo follower = getFollower();
            failureCount.set(0);
            boolean hasAdvanced = follower.updateMatchIndex(reply.getMatchIndex());
            entries.remove(reply.getServerReply().getCallId());
            if (hasAdvanced) {
                int voters = getServer().getRaftConf().getCurrentPeers().size();
                pacing.onConfirmation(shared.confirmations().isInQuorum(reply.getMatchIndex(), voters));
                getLeaderState().onFollowerSuccessAppendEntries(follower);
            }
            getLeaderState().onFollowerCommitIndex(follower, reply.getFollowerCommit());
            notifyLogAppender();
        }

        @Override
        public void onEnd(Throwable cause) {
            failure = cause;
            LockSupport.unpark(thread);
        }

        /** The next link begins with the first entry that has no confirmation. */
        @Override
        public void close() {
            link.close();
            sending.lock();
            try {
                connection = null;
                pacing.onConfirmation(true);
                entries.values().stream()
                        .mapToLong(Sent::firstIndex)
                        .min()
                        .ifPresent(index -> getFollower()
                                .setNextIndex(Math.max(index, getFollower().getMatchIndex() + 1)));
            } finally {
                sending.unlock();
            }
        }
    }
}
