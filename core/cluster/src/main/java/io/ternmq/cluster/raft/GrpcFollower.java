package io.ternmq.cluster.raft;

import io.ternmq.cluster.config.NodeAddress;
import io.ternmq.cluster.config.NodeIdentity;
import io.ternmq.cluster.rpc.PeerChannels;
import java.io.EOFException;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.jspecify.annotations.Nullable;

/** A leader's calls of Ratis' own gRPC service on one follower. Connects at the first call. */
final class GrpcFollower implements AutoCloseable {
    private final NodeAddress node;
    private final @Nullable NodeIdentity identity;
    private @Nullable ManagedChannel channel;

    GrpcFollower(NodeAddress node, @Nullable NodeIdentity identity) {
        this.node = node;
        this.identity = identity;
    }

    private record Replies<T>(Consumer<T> onReply, Consumer<Throwable> onEnd) implements StreamObserver<T> {
        @Override
        public void onNext(T reply) {
            onReply.accept(reply);
        }

        @Override
        public void onError(Throwable failure) {
            onEnd.accept(failure);
        }

        @Override
        public void onCompleted() {
            onEnd.accept(new EOFException("the follower has ended the call"));
        }
    }

    /** Tells the follower that the leader's log begins after its own ends, and waits for the reply. */
    InstallSnapshotReplyProto notifySnapshot(InstallSnapshotRequestProto request, long timeoutMs)
            throws IOException, InterruptedException {
        var reply = new CompletableFuture<InstallSnapshotReplyProto>();
        StreamObserver<InstallSnapshotRequestProto> requests = service()
                .withDeadlineAfter(timeoutMs, TimeUnit.MILLISECONDS)
                .installSnapshot(new Replies<InstallSnapshotReplyProto>(reply::complete, reply::completeExceptionally));
        requests.onNext(request);
        requests.onCompleted();
        try {
            return reply.get();
        } catch (ExecutionException e) {
            throw new IOException(e.getCause());
        }
    }

    /** Opens a link to a follower of version 0.6, during a rolling upgrade. It ends with this object. */
    AppendLink openLink(AppendLink.Listener listener) {
        StreamObserver<AppendEntriesRequestProto> requests =
                service().appendEntries(new Replies<>(listener::onReply, listener::onEnd));
        return new AppendLink() {
            @Override
            public void send(AppendEntriesRequestProto request) {
                requests.onNext(request);
            }

            @Override
            public int unblockedBytes() {
                return 0;
            }

            @Override
            public void close() {
                GrpcFollower.this.close();
            }
        };
    }

    private synchronized RaftServerProtocolServiceGrpc.RaftServerProtocolServiceStub service() {
        if (channel == null) {
            channel = PeerChannels.builder(node, identity).disableRetry().build();
        }
        return RaftServerProtocolServiceGrpc.newStub(channel);
    }

    @Override
    public synchronized void close() {
        if (channel != null) {
            var _ = channel.shutdownNow();
        }
    }
}
