package io.ternmq.cluster.raft;

import io.ternmq.cluster.storage.VoteFile;
import io.ternmq.log.storage.DiskDirectory;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Consumer;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.util.IOUtils;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.ProtoUtils;
import org.jspecify.annotations.Nullable;

/**
 * Enforces the rules of Raft that Ratis can break when a disk is slow or full, or when the power fails. Thread-safe.
 *
 * <ul>
 *   <li>No confirmation leaves in a past term.
 *   <li>An entry is confirmed only once it is on disk, even if the leader has sent it twice.
 *   <li>A vote counts every accepted entry, and a past leader's entries never overwrite its successor's.
 *   <li>Neither a resent entry nor a past leader undoes a later change of members.
 *   <li>The term and vote are on disk before a message that depends on them leaves.
 *   <li>No member responds in the name of another, whose former IP address it has.
 *   <li>A member that has lost confirmed entries takes no part in any quorum.
 * </ul>
 */
final class RaftGuard {
    private static final RaftPeerId NO_VOTE = RaftStorageMetadata.getDefault().getVotedFor();

    private final RaftServer server;
    private final Consumer<IOException> onFailure;

    /**
     * Ratis checks a request's term under its own lock, but appends the entries after releasing it. An append holds
     * this lock exclusively for both steps. Votes share it, because a vote can wait for this node's own election.
     */
    private final ReadWriteLock appending = new ReentrantReadWriteLock();

    /** Completes once all accepted entries are on disk. Stays failed after a failed write, as Ratis' log does. */
    private CompletableFuture<?> written = CompletableFuture.completedFuture(null);

    /** Cached, because a server has only one Raft group in its lifetime. */
    private @Nullable VoteFile voteFile;

    private @Nullable RollbackDetector rollbacks;
    private volatile boolean hasLostEntries;

    /** @param onFailure called if entries, or the term and vote, cannot be written or were lost */
    RaftGuard(RaftServer server, Consumer<IOException> onFailure) {
        this.server = server;
        this.onFailure = onFailure;
    }

    /** Returns the server as the transport must see it: the requests of other members pass through this guard. */
    RaftServer guardedServer() {
        return (RaftServer) Proxy.newProxyInstance(
                RaftServer.class.getClassLoader(),
                new Class<?>[] {RaftServer.class},
                (proxy, method, arguments) -> dispatch(method, arguments));
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the proxy returns the future to the transport
    private @Nullable Object dispatch(Method method, Object @Nullable [] arguments) throws Throwable {
        Object request = arguments == null ? null : arguments[0];
        if (request instanceof AppendEntriesRequestProto append) {
            return append(append); // gRPC calls only the asynchronous method
        }
        if (request instanceof RequestVoteRequestProto vote) {
            return vote(vote);
        }
        if (request instanceof InstallSnapshotRequestProto install) {
            return installSnapshot(install);
        }
        try {
            return method.invoke(server, arguments);
        } catch (InvocationTargetException e) {
            throw e.getTargetException();
        }
    }

    /** Ratis adopts the configuration of a notification even if it rejects the sender as a past leader. */
    private InstallSnapshotReplyProto installSnapshot(InstallSnapshotRequestProto request) throws IOException {
        boolean isPast = request.getLeaderTerm()
                < addressee(request.getServerRequest()).getInfo().getCurrentTerm();
        return server.installSnapshot(
                isPast
                        ? request.toBuilder()
                                .clearLastRaftConfigurationLogEntryProto()
                                .build()
                        : request);
    }

    private RequestVoteReplyProto vote(RequestVoteRequestProto request) throws IOException {
        RaftServer.Division member = addressee(request.getServerRequest());
        if (isRunning(member)) {
            rollbacks(member)
                    .checkPeer(
                            RaftPeerId.valueOf(request.getServerRequest().getRequestorId()),
                            request.getCandidateLastEntry().getIndex());
        }
        RequestVoteReplyProto reply;
        appending.readLock().lock();
        try {
            reply = server.requestVote(request);
        } finally {
            appending.readLock().unlock();
        }
        storeVote(member);
        return reply;
    }

    CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto request) throws IOException {
        RaftServer.Division member = addressee(request.getServerRequest());
        checkOwnLog(member, request);
        CompletableFuture<AppendEntriesReplyProto> reply =
                request.getEntriesCount() == 0 ? server.appendEntriesAsync(request) : appendInOrder(request);
        if (reply.isCompletedExceptionally()) {
            return reply;
        }
        storeVote(member);
        long leaderTerm = request.getLeaderTerm();
        return reply.thenApply(unchecked -> checked(unchecked, leaderTerm, member));
    }

    private void checkOwnLog(RaftServer.Division member, AppendEntriesRequestProto request) throws IOException {
        try {
            if (isRunning(member)) {
                RollbackDetector.checkOwnLog(member, request);
            }
        } catch (LostEntriesException e) {
            hasLostEntries = true;
            onFailure.accept(e);
            throw e;
        }
    }

    private static boolean isRunning(RaftServer.Division member) {
        return member.getInfo().getLifeCycleState() == LifeCycle.State.RUNNING;
    }

    /** Ratis confirms a resent entry at once if it is in memory, so each reply also waits for all earlier writes. */
    private CompletableFuture<AppendEntriesReplyProto> appendInOrder(AppendEntriesRequestProto request)
            throws IOException {
        appending.writeLock().lock();
        try {
            RaftServer.Division member = member(request.getServerRequest());
            TermIndex last = TermIndex.valueOf(request.getEntries(request.getEntriesCount() - 1));
            CompletableFuture<AppendEntriesReplyProto> reply = isStoredBeforeConfiguration(last, member)
                    ? confirmStored(request, last)
                    : server.appendEntriesAsync(request);
            if (reply.isCompletedExceptionally()) {
                return reply;
            }
            CompletableFuture<AppendEntriesReplyProto> ordered = reply.thenCombine(written, (own, earlier) -> own);
            written = ordered;
            return ordered.whenComplete((done, failure) -> {
                if (failure != null && member.getInfo().isAlive()) {
                    onFailure.accept(IOUtils.asIOException(failure));
                }
            });
        } finally {
            appending.writeLock().unlock();
        }
    }

    private static boolean isStoredBeforeConfiguration(TermIndex entry, RaftServer.Division member) {
        return entry.getIndex() < member.getRaftConf().getLogEntryIndex()
                && isRunning(member)
                && member.getRaftLog().contains(entry);
    }

    /**
     * Passes the request on as a heartbeat. Given the entries, Ratis would keep the later ones in its log, but forget
     * their configuration.
     */
    private CompletableFuture<AppendEntriesReplyProto> confirmStored(AppendEntriesRequestProto request, TermIndex last)
            throws IOException {
        AppendEntriesRequestProto heartbeat = request.toBuilder()
                .clearEntries()
                .setPreviousLog(last.toProto())
                .build();
        return server.appendEntriesAsync(heartbeat).thenApply(reply -> {
            AppendEntriesReplyProto.Builder confirmation = reply.toBuilder().setIsHearbeat(false);
            if (reply.getResult() == AppendResult.SUCCESS) {
                confirmation.setMatchIndex(last.getIndex()).setNextIndex(last.getIndex() + 1);
            }
            return confirmation.build();
        });
    }

    private static AppendEntriesReplyProto checked(
            AppendEntriesReplyProto reply, long leaderTerm, RaftServer.Division member) {
        if (reply.getResult() != AppendResult.SUCCESS) {
            return reply;
        }
        long flushIndex = member.getRaftLog().getFlushIndex();
        long term = member.getInfo().getCurrentTerm();
        if (term > leaderTerm) {
            return reply.toBuilder()
                    .setServerReply(reply.getServerReply().toBuilder().setSuccess(false))
                    .setResult(AppendResult.NOT_LEADER)
                    .setTerm(term)
                    .setMatchIndex(RaftLog.INVALID_LOG_INDEX)
                    .build();
        }
        if (reply.getMatchIndex() > flushIndex) {
            throw new IllegalStateException(
                    "Raft entry " + reply.getMatchIndex() + " is not on disk yet; the leader must send it again");
        }
        // Ratis may report the leader's commit index for entries that still wait for the disk.
        long commitIndex = member.getRaftLog().getLastCommittedIndex();
        return reply.getFollowerCommit() > commitIndex
                ? reply.toBuilder().setFollowerCommit(commitIndex).build()
                : reply;
    }

    /** Ratis ignores whom a request is for, so a leader would count one member's confirmation for two. */
    private RaftServer.Division addressee(RaftRpcRequestProto request) throws IOException {
        RaftServer.Division member = member(request);
        if (!request.getReplyId().equals(member.getId().toByteString())) {
            RaftPeer meant = member.getRaftConf().getPeer(RaftPeerId.valueOf(request.getReplyId()));
            RaftPeer own = member.getRaftConf().getPeer(member.getId());
            if (meant != null && own != null && !meant.getAddress().equals(own.getAddress())) {
                throw new IOException("a request for " + meant.getAddress() + " has reached " + own.getAddress());
            }
        }
        return member;
    }

    RaftServer.Division member(RaftRpcRequestProto request) throws IOException {
        if (hasLostEntries) {
            throw new IOException(server.getId() + " has lost confirmed entries, and is leaving its group");
        }
        return server.getDivision(ProtoUtils.toRaftGroupId(request.getRaftGroupId()));
    }

    /** Makes the member's term and vote durable. Writes only if they have changed. */
    void storeVote(RaftServer.Division member) throws IOException {
        long term = member.getInfo().getCurrentTerm();
        RaftStorageMetadata stored = member.getRaftStorage().getMetadataFile().getMetadata();
        // If Ratis has not written the current term, it has not announced a vote in that term either.
        voteFile(member).store(stored.getTerm() >= term ? stored : RaftStorageMetadata.valueOf(term, NO_VOTE));
    }

    synchronized RollbackDetector rollbacks(RaftServer.Division member) {
        if (rollbacks == null) {
            rollbacks = new RollbackDetector(member);
        }
        return rollbacks;
    }

    private synchronized VoteFile voteFile(RaftServer.Division member) throws IOException {
        if (voteFile == null) {
            voteFile = new VoteFile(
                    DiskDirectory.open(member.getRaftStorage()
                            .getStorageDir()
                            .getCurrentDir()
                            .toPath()),
                    onFailure);
        }
        return voteFile;
    }
}
