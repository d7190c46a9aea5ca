package io.ternmq.node.rpc;

import io.ternmq.admin.problem.Limit;
import io.ternmq.admin.problem.LimitKind;
import io.ternmq.admin.problem.Limits;
import io.ternmq.node.Caller;
import io.ternmq.node.CallerLoop;
import io.ternmq.node.Cancellable;
import io.ternmq.node.ShardLeader;
import io.ternmq.node.ShardRequest;
import io.ternmq.protocol.net.FrameStream;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The link to a shard's leader. It reconnects until it is closed. Thread-safe. */
public final class RemoteLeader implements ShardLeader, AutoCloseable {
    private static final long RECONNECT_MS = 200;
    /** How long the stream stays open after {@link #close}, so that a former leader can finish its calls. */
    private static final long LINGER_MS = 2_000;

    private final String brokerName;
    private final Limit forwarded;
    private final Function<FrameStream.Listener, FrameStream> connector;
    private final LongSupplier replicaPosition;
    private final CallerLoop timers;
    private final int silentPingsMax;
    private volatile @Nullable RpcLink link;
    private volatile boolean isClosed;

    private RemoteLeader(
            String brokerName,
            Function<FrameStream.Listener, FrameStream> connector,
            LongSupplier replicaPosition,
            CallerLoop timers,
            int silentPingsMax,
            Limit forwarded) {
        this.forwarded = forwarded;
        this.silentPingsMax = silentPingsMax;
        this.brokerName = brokerName;
        this.connector = connector;
        this.replicaPosition = replicaPosition;
        this.timers = timers;
    }

    /**
     * Starts connecting.
     *
     * @param replicaPosition supplies the committed log position of this node's view of the shard
     * @param timers the loop that connects and pings
     * @param electionTimeoutMs Raft's election timeout; the link waits at least this long for an unresponsive leader
     */
    public static RemoteLeader connect(
            String brokerName,
            Function<FrameStream.Listener, FrameStream> connector,
            LongSupplier replicaPosition,
            CallerLoop timers,
            long electionTimeoutMs,
            Limits limits) {
        var leader = new RemoteLeader(
                brokerName,
                connector,
                replicaPosition,
                timers,
                RpcFrame.silentPingsMax(electionTimeoutMs),
                limits.get(LimitKind.FORWARDED_BYTES));
        timers.execute(leader::reconnect);
        return leader;
    }

    private void reconnect() {
        if (!isClosed) {
            var next = new RpcLink(brokerName, replicaPosition, timers, silentPingsMax, forwarded, this::onLinkEnd);
            link = next;
            next.open(connector);
        }
    }

    private void onLinkEnd() {
        timers.later(RECONNECT_MS, this::reconnect);
    }

    @Override
    public boolean isConnected() {
        RpcLink current = link;
        return current != null && current.isReady();
    }

    @Override
    public boolean isReplicaCurrent() {
        RpcLink current = link;
        return current != null && current.isReplicaCurrent();
    }

    @Override
    public boolean hasReplicaCaughtUp() {
        RpcLink current = link;
        return current != null && current.hasReplicaCaughtUp();
    }

    @Override
    public <R> Cancellable attempt(Caller caller, ShardRequest<R> request, Callback<? super R> callback) {
        RpcLink current = link;
        try {
            if (current == null || !current.isReady()) {
                throw new RejectedException(
                        ErrorCode.STOPPED, "the leader of " + brokerName + " does not respond; try again later");
            }
            return current.call(caller, request, callback);
        } catch (RejectedException notSent) {
            callback.onRejected(notSent);
            return () -> {};
        }
    }

    /** Stops reconnecting, and closes the link shortly. */
    @Override
    public void close() {
        isClosed = true;
        timers.later(LINGER_MS, this::closeNow);
    }

    /** Closes the link at once; calls in progress get an unknown outcome. */
    public void closeNow() {
        isClosed = true;
        RpcLink current = link;
        if (current != null) {
            current.onEnd();
        }
    }
}
