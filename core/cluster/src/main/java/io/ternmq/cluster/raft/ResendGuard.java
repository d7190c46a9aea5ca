package io.ternmq.cluster.raft;

import io.ternmq.cluster.peer.RatisThreads;
import java.io.IOException;
import java.util.NavigableMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.protocol.exceptions.GroupMismatchException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.util.ProtoUtils;
import org.apache.ratis.util.function.CheckedSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Delays an AppendEntries request until the follower has written the earlier requests that it overlaps. If two requests
 * start at the same index and the first is not written yet, Ratis treats the second as a duplicate. It would then
 * acknowledge additional or different entries in the second request without storing them. Thread-safe.
 */
final class ResendGuard {
    private static final long POLL_MS = 2;
    private static final long WAIT_MS_MAX = 10_000;

    private final RaftServer server;
    private final Object oneAtATime = new Object();
    /** Cached, because a server has only one Raft group in its lifetime. */
    private volatile @Nullable UnwrittenRequests known;

    ResendGuard(RaftServer server) {
        this.server = server;
    }

    /** Passes a request of an append connection to Ratis. May block. */
    CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto request) throws IOException {
        return run(request, () -> server.appendEntriesAsync(request));
    }

    /**
     * Calls {@code append}, which passes the request to Ratis. May block, except for a heartbeat.
     *
     * @throws IOException also if the earlier requests take too long; the leader then sends this one again
     */
    private <T> T run(AppendEntriesRequestProto request, CheckedSupplier<T, IOException> append) throws IOException {
        if (request.getEntriesCount() == 0) {
            return append.get();
        }
        UnwrittenRequests unwritten = unwritten(request);
        if (unwritten == null) {
            return append.get(); // not a member of that Raft group, so Ratis rejects the request
        }
        long index = request.getEntries(0).getIndex();
        for (long waitedMs = 0; waitedMs < WAIT_MS_MAX; waitedMs += POLL_MS) {
            synchronized (oneAtATime) {
                if (!unwritten.anyFrom(index)) {
                    return append.get();
                }
            }
            // Poll, because Ratis does not signal when a request is written.
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(POLL_MS));
        }
        throw new IOException(
                "Raft entry " + index + ": sent again, and still not written after " + WAIT_MS_MAX + " ms");
    }

    /** Returns null while the server is not a member of the request's group. */
    @SuppressWarnings("unchecked") // the type of Ratis' field
    private @Nullable UnwrittenRequests unwritten(AppendEntriesRequestProto request) throws IOException {
        if (known == null) {
            try {
                RaftServer.Division member = server.getDivision(
                        ProtoUtils.toRaftGroupId(request.getServerRequest().getRaftGroupId()));
                Object indices = RatisThreads.read(member, "appendLogTermIndices", Object.class);
                known = new UnwrittenRequests(indices, RatisThreads.read(indices, "map", NavigableMap.class));
            } catch (GroupMismatchException notAMember) {
                return null;
            }
        }
        return known;
    }

    private record UnwrittenRequests(Object lock, NavigableMap<Long, ?> byFirstIndex) {
        boolean anyFrom(long index) {
            synchronized (lock) {
                return byFirstIndex.ceilingKey(index) != null;
            }
        }
    }

    /** Guards the requests that arrive over gRPC. */
    <Q> ServerCall.Listener<Q> guard(ServerCall.Listener<Q> ratis) {
        return new SimpleForwardingServerCallListener<>(ratis) {
            @Override
            public void onMessage(Q message) {
                try {
                    Q unused = run((AppendEntriesRequestProto) message, () -> {
                        ratis.onMessage(message);
                        return message;
                    });
                } catch (IOException e) {
                    throw Status.UNAVAILABLE.withCause(e).asRuntimeException();
                }
            }
        };
    }
}
