package io.ternmq.cluster.raft;

import io.ternmq.cluster.peer.PeerService;
import io.ternmq.cluster.replica.Replica;
import io.ternmq.cluster.storage.AppliedIndex;
import io.ternmq.cluster.storage.AppliedIndexTracker;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.statemachine.impl.FileListSnapshotInfo;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;

/**
 * The Ratis state machine of a replica. Ratis interrupts its own threads, and an interrupt would close our file
 * channels. Those threads therefore only enqueue each batch, and Ratis counts the batch as applied once it is
 * enqueued. The shard's log on disk serves as the snapshot, so taking a snapshot only reports the flushed index.
 */
public final class LogStateMachine extends BaseStateMachine {
    /** Receives Ratis notifications other than committed entries. */
    public interface Events {
        void leaderChanged(RaftPeerId leader);

        /** The Raft log, or the term and vote, cannot be written. */
        void failed(Throwable cause);

        /**
         * The leader has purged the entries that this node needs. Copies the log and completes with the index from
         * which replication can resume.
         */
        CompletableFuture<AppliedIndex> installSnapshot();
    }

    private final Replica replica;
    private final AppliedIndexTracker appliedIndexTracker;
    private final PeerService peers;
    private final ClientId own;
    private final Events events;
    private final RaftLogRetention retention;
    private volatile long configuredTerm;
    /** The last snapshot index reported to Ratis; never decreases. */
    private volatile long purgedIndex;

    /** @param own the only client id that may write */
    public LogStateMachine(
            Replica replica,
            AppliedIndexTracker appliedIndexTracker,
            PeerService peers,
            ClientId own,
            Events events,
            LongSupplier freeDiskBytes) {
        this.retention = new RaftLogRetention(freeDiskBytes);
        this.replica = replica;
        this.appliedIndexTracker = appliedIndexTracker;
        this.peers = peers;
        this.own = own;
        this.events = events;
    }

    @Override
    public void initialize(RaftServer server, RaftGroupId groupId, RaftStorage storage) throws IOException {
        super.initialize(server, groupId, storage);
        getLifeCycle().startAndTransition(this::startAfterSnapshot);
    }

    private void startAfterSnapshot() {
        SnapshotInfo snapshot = getLatestSnapshot();
        if (snapshot != null) {
            setLastAppliedTermIndex(snapshot.getTermIndex());
            purgedIndex = snapshot.getIndex();
        }
    }

    @Override
    public void pause() {
        getLifeCycle().transition(LifeCycle.State.PAUSING);
        getLifeCycle().transition(LifeCycle.State.PAUSED);
    }

    @Override
    public void reinitialize() {
        getLifeCycle().startAndTransition(this::startAfterSnapshot);
    }

    /**
     * A copy of the log moves the flushed index ahead of Ratis. Ratis learns of that only when it starts or reloads.
     * Otherwise it would accept entries after the gap in its own log, and wait forever to apply the missing ones.
     */
    @Override
    public @Nullable SnapshotInfo getLatestSnapshot() {
        AppliedIndex flushed = appliedIndexTracker.flushed();
        TermIndex last = TermIndex.valueOf(flushed.term(), flushed.index());
        if (getLifeCycleState() != LifeCycle.State.STARTING) {
            TermIndex applied = getLastAppliedTermIndex();
            last = applied.getIndex() < last.getIndex() ? applied : last;
        }
        return last.getIndex() < 0 ? null : new FileListSnapshotInfo(List.of(), last.getTerm(), last.getIndex());
    }

    /** Ratis purges its log up to the returned index. */
    @Override
    public long takeSnapshot() {
        long index = Math.min(appliedIndexTracker.flushed().index(), retention.purgeableIndex());
        if (index <= purgedIndex) {
            return RaftLog.INVALID_LOG_INDEX; // Ratis retries after the next batch
        }
        purgedIndex = index;
        return index;
    }

    @Override
    public TransactionContext startTransaction(RaftClientRequest request) throws IOException {
        if (!request.getClientId().equals(own)) {
            throw new IOException("only the leader may write");
        }
        return super.startTransaction(request);
    }

    @Override
    public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
        LogEntryProto entry = transaction.getLogEntry();
        byte[] frame = BackingArray.of(entry.getStateMachineLogEntry().getLogData());
        try {
            replica.applied(entry.getTerm(), entry.getIndex(), frame);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return CompletableFuture.failedFuture(e);
        }
        retention.add(entry.getIndex(), frame.length);
        var _ = updateLastAppliedTermIndex(entry.getTerm(), entry.getIndex());
        return CompletableFuture.completedFuture(Message.EMPTY);
    }

    /**
     * Records the term for {@link #notifyLeaderReady}. A new leader starts its term with a configuration entry, so
     * Ratis calls this method just before that one.
     */
    @Override
    public void notifyConfigurationChanged(long term, long index, RaftConfigurationProto configuration) {
        configuredTerm = term;
    }

    @Override
    public void notifyLeaderReady() {
        replica.ready(configuredTerm);
    }

    @Override
    public void notifyNotLeader(Collection<TransactionContext> pendingEntries) {
        replica.lost();
    }

    /** Ratis writes nothing more until it is restarted. */
    @Override
    public void notifyLogFailed(Throwable cause, @Nullable LogEntryProto entry) {
        events.failed(cause);
    }

    @Override
    public void notifyLeaderChanged(RaftGroupMemberId member, RaftPeerId leader) {
        events.leaderChanged(leader);
    }

    @Override
    public CompletableFuture<TermIndex> notifyInstallSnapshotFromLeader(RoleInfoProto role, TermIndex firstInLog) {
        return events.installSnapshot()
                .thenApply(appliedIndex -> TermIndex.valueOf(appliedIndex.term(), appliedIndex.index()));
    }

    @Override
    public CompletableFuture<Message> queryStale(Message request, long minIndex) {
        return peers.respond(request);
    }

    @Override
    public CompletableFuture<Message> query(Message request) {
        return peers.respond(request);
    }
}
