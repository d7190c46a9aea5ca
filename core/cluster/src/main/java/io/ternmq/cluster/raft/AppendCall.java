package io.ternmq.cluster.raft;

import io.ternmq.cluster.peer.PeerRpc;
import io.ternmq.cluster.peer.PeerThreads;
import io.ternmq.cluster.replica.CompactBatch;
import java.io.IOException;
import java.net.SocketAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.ratis.grpc.GrpcUtil;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.Grpc;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.netty.channel.Channel;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandlerContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The leader's stream of entries to one follower. To Ratis it looks like a gRPC call, but it normally uses an append
 * connection (see {@link AppendTransport}). It first asks the follower over gRPC whether it accepts such connections.
 * An older follower gets a real gRPC call, on which every compact entry is expanded to its plain form. The same applies
 * to a follower that only gRPC can reach, for example behind an HTTP/2 proxy.
 *
 * <p>Thread-safe. The listener is called in order on the shared pool, and never while this object is locked.
 */
final class AppendCall extends ClientCall<AppendEntriesRequestProto, AppendEntriesReplyProto> {
    private static final Logger LOG = LoggerFactory.getLogger(AppendCall.class);
    private static final int WAITING_COUNT_MAX = 2;

    /**
     * The timeout for the follower's first frame. It also applies to outstanding responses after the call has ended.
     */
    private static final long TIMEOUT_S = 10;

    private final AppendTransport transport;
    private final RaftPeer follower;
    private final ClientCall<String, String> probe;
    private final Supplier<ClientCall<AppendEntriesRequestProto, AppendEntriesReplyProto>> grpcCalls;
    private final Executor callbacks = PeerThreads.serial();
    /** Requests queued until the transport is chosen: {@link #connection} or {@link #grpc}. */
    private final List<AppendEntriesRequestProto> waiting = new ArrayList<>();

    private final Queue<Long> unansweredCallIds = new ArrayDeque<>();
    private volatile Listener<AppendEntriesReplyProto> listener = new Listener<>() {};
    private @Nullable Channel connection;
    private @Nullable ClientCall<AppendEntriesRequestProto, AppendEntriesReplyProto> grpc;
    private boolean hasEnded;

    AppendCall(
            AppendTransport transport,
            RaftPeer follower,
            org.apache.ratis.thirdparty.io.grpc.Channel channel,
            Supplier<ClientCall<AppendEntriesRequestProto, AppendEntriesReplyProto>> grpcCalls) {
        this.transport = transport;
        this.follower = follower;
        this.probe = channel.newCall(PeerRpc.APPENDS.descriptor(), CallOptions.DEFAULT);
        this.grpcCalls = grpcCalls;
    }

    @Override
    public void start(Listener<AppendEntriesReplyProto> responses, Metadata headers) {
        listener = responses;
        probe.start(
                new Listener<>() {
                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        onProbed(status);
                    }
                },
                new Metadata());
        probe.request(1);
        probe.sendMessage("");
        probe.halfClose();
    }

    private void onProbed(Status status) {
        if (status.getCode() == Status.Code.UNIMPLEMENTED) {
            transport.setUpgraded(follower.getId(), false);
            useGrpc();
            return;
        }
        SocketAddress address = status.isOk() ? probe.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR) : null;
        if (address == null) {
            fail(status.isOk() ? Status.UNAVAILABLE : status);
            return;
        }
        transport.setUpgraded(follower.getId(), true);
        var responses = new Responses();
        try {
            transport.connect(follower, address, responses, responses::onClosed);
        } catch (RuntimeException e) {
            responses.onClosed(e);
        }
    }

    private synchronized void useGrpc() {
        if (!hasEnded) {
            grpc = grpcCalls.get();
            grpc.start(listener, new Metadata());
            grpc.request(1);
            sendWaiting();
        }
    }

    private synchronized void use(Channel greeted) {
        connection = greeted;
        sendWaiting();
        closeIfDone();
    }

    private void sendWaiting() {
        waiting.forEach(this::sendMessage);
        waiting.clear();
    }

    @Override
    public synchronized boolean isReady() {
        if (connection != null) {
            return connection.isWritable();
        }
        return grpc != null ? grpc.isReady() : waiting.size() < WAITING_COUNT_MAX;
    }

    @Override
    public synchronized void sendMessage(AppendEntriesRequestProto request) {
        if (hasEnded) {
            return;
        }
        if (connection != null) {
            unansweredCallIds.add(request.getServerRequest().getCallId());
            var unused = connection.writeAndFlush(ProtoFrames.encode(connection.alloc(), request));
        } else if (grpc != null) {
            grpc.sendMessage(expanded(request));
        } else {
            waiting.add(request);
        }
    }

    static AppendEntriesRequestProto expanded(AppendEntriesRequestProto request) {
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

    @Override
    public synchronized void request(int count) {
        if (grpc != null) {
            grpc.request(count);
        }
    }

    @Override
    public synchronized void halfClose() {
        if (grpc != null && !hasEnded) {
            grpc.halfClose();
        }
        abandon();
    }

    @Override
    public synchronized void cancel(@Nullable String message, @Nullable Throwable cause) {
        if (grpc != null) {
            grpc.cancel(message, cause);
        }
        abandon();
    }

    /**
     * Ends a call that Ratis no longer uses. Outstanding responses are still delivered, because they may commit an
     * entry. The end is not reported, because Ratis would then drop the call that has replaced this one.
     */
    synchronized void abandon() {
        if (!hasEnded) {
            hasEnded = true;
            waiting.clear();
            probe.cancel("abandoned", null);
            Channel draining = connection;
            if (draining != null && !closeIfDone()) {
                var unused = draining.eventLoop().schedule(() -> close(draining), TIMEOUT_S, TimeUnit.SECONDS);
            }
        }
    }

    private boolean closeIfDone() {
        if (hasEnded && connection != null && unansweredCallIds.isEmpty()) {
            close(connection);
            return true;
        }
        return false;
    }

    private static void close(Channel channel) {
        var unused = channel.close();
    }

    private synchronized void onResponse(AppendEntriesReplyProto response) {
        unansweredCallIds.poll();
        callbacks.execute(() -> listener.onMessage(response));
        closeIfDone();
    }

    /** Fails the call. The error names the oldest request without a response, so that Ratis resends from there. */
    private synchronized void fail(Status status) {
        if (!hasEnded) {
            hasEnded = true;
            waiting.clear();
            var trailers = new Metadata();
            if (!unansweredCallIds.isEmpty()) {
                trailers.put(GrpcUtil.CALL_ID, Long.toUnsignedString(unansweredCallIds.peek()));
            }
            callbacks.execute(() -> listener.onClose(status, trailers));
        }
    }

    private final class Responses extends ProtoFrames {
        private volatile boolean isGreeted;
        private volatile @Nullable Throwable failure;

        @Override
        public void handlerAdded(ChannelHandlerContext context) {
            var unused = context.executor().schedule(() -> requireGreeting(context), TIMEOUT_S, TimeUnit.SECONDS);
        }

        private void requireGreeting(ChannelHandlerContext context) {
            if (!isGreeted) {
                exceptionCaught(context, new IOException("no greeting within " + TIMEOUT_S + " s"));
            }
        }

        @Override
        void onFrame(ChannelHandlerContext context, byte[] bytes, int count) throws IOException {
            if (isGreeted) {
                onResponse(AppendEntriesReplyProto.parser().parseFrom(bytes, 0, count));
            } else if (count == 0) {
                isGreeted = true;
                use(context.channel());
            } else {
                throw new IOException("greeting: " + count + " bytes (expected: 0)");
            }
        }

        @Override
        void onFailure(ChannelHandlerContext context, Throwable cause) {
            failure = cause;
        }

        void onClosed(@Nullable Throwable connectFailure) {
            Throwable cause = connectFailure != null ? connectFailure : failure;
            if (isGreeted) {
                fail(Status.UNAVAILABLE
                        .withDescription("the append connection was closed")
                        .withCause(cause));
            } else {
                LOG.info(
                        "No append connection to {}; replicating over gRPC, which is slower: {}",
                        follower.getAddress(),
                        cause == null ? "the connection was closed" : cause.toString());
                callbacks.execute(AppendCall.this::useGrpc);
            }
        }
    }
}
