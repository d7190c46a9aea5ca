package io.ternmq.node.rpc;

import io.ternmq.node.Caller;
import io.ternmq.node.CallerLoop;
import io.ternmq.node.Cancellable;
import io.ternmq.node.LocalShard;
import io.ternmq.node.Node;
import io.ternmq.node.ShardHandle;
import io.ternmq.node.ShardRequest;
import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.codec.RecordCodec;
import io.ternmq.protocol.limit.MemoryLimit;
import io.ternmq.protocol.limit.MemoryUse;
import io.ternmq.protocol.message.HostAddress;
import io.ternmq.protocol.net.FrameStream;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The leader's end of one stream. It starts the calls in their order of arrival, on one event loop. */
final class RpcSession implements FrameStream.Listener {
    private static final Logger LOG = LoggerFactory.getLogger(RpcSession.class);

    /**
     * A result larger than this must be confirmed by the forwarding node, and is charged to the memory limit until
     * then.
     */
    private static final int UNCONFIRMED_RESULT_BYTES_MAX = 2 * 1024;

    private static final int CALL_OVERHEAD_BYTES = 256;

    private final Node node;
    private final ShardHandle handle;
    private final FrameStream stream;
    private final CallerLoop loop;
    private final MemoryLimit responses;
    private final int silentPingsMax;
    private final Map<Long, ForwardedCall<?>> calls = new HashMap<>();
    private final AtomicInteger silentPings = new AtomicInteger();
    private volatile boolean isConnected = true;

    RpcSession(
            Node node,
            ShardHandle handle,
            FrameStream stream,
            CallerLoop loop,
            MemoryLimit responses,
            int silentPingsMax) {
        this.silentPingsMax = silentPingsMax;
        this.node = node;
        this.handle = handle;
        this.stream = stream;
        this.loop = loop;
        this.responses = responses;
    }

    @Override
    public void onFrame(byte[] bytes) {
        silentPings.set(0);
        loop.execute(() -> {
            try {
                if (isConnected) {
                    receive(RecordCodec.decode(bytes, RpcFrame.class));
                }
            } catch (IllegalArgumentException malformed) {
                LOG.warn("Closing the stream from another node: {}", malformed.getMessage());
                end();
            }
        });
    }

    @Override
    public void onEnd() {
        loop.execute(this::end);
    }

    private void receive(RpcFrame frame) {
        if (frame instanceof RpcFrame.Call call) {
            try {
                start(call, decode(call));
            } catch (RejectedException rejection) {
                new RpcFrame.Rejected(call.id(), rejection).sendTo(stream);
            }
        } else if (frame instanceof RpcFrame.Cancel cancel) {
            Optional.ofNullable(calls.get(cancel.id())).ifPresent(ForwardedCall::abandon);
        } else if (frame instanceof RpcFrame.Confirm confirm) {
            Optional.ofNullable(calls.get(confirm.id())).ifPresent(ForwardedCall::finish);
        }
    }

    private ShardRequest<?> decode(RpcFrame.Call call) {
        Class<?> type = node.requestType(call.type());
        try {
            if (type == null) {
                throw new IllegalArgumentException("request: " + call.type() + " (expected: one that it knows)");
            }
            return (ShardRequest<?>) RecordCodec.decode(call.request(), type);
        } catch (IllegalArgumentException e) {
            throw new RejectedException(
                    ErrorCode.FAILED,
                    "the leader of " + handle.brokerName() + " may run another version: " + e.getMessage(),
                    true);
        }
    }

    private <R> void start(RpcFrame.Call frame, ShardRequest<R> request) {
        LocalShard shard = handle.local();
        if (shard == null) {
            throw new RejectedException(ErrorCode.STOPPED, handle.brokerName() + " has no leader; try again later");
        }
        Principal principal = frame.login().resolve(node.authentication());
        int bytes = frame.request().length + CALL_OVERHEAD_BYTES;
        var call = new ForwardedCall<>(frame, principal, shard, request, bytes);
        if (!node.memory().tryCharge(MemoryUse.REQUESTS, call.owner(), bytes)) {
            throw RejectedException.overBudget(node.memory(), MemoryUse.REQUESTS, call.owner());
        }
        calls.put(frame.id(), call);
        call.attempt = shard.attempt(call, request, call);
    }

    void tick() {
        if (silentPings.incrementAndGet() > silentPingsMax) {
            end();
        }
        if (isConnected) {
            loop.later(RpcFrame.PING_MS, this::tick);
            LocalShard shard = handle.local();
            new RpcFrame.Ping(shard == null ? 0 : position(shard)).sendTo(stream);
            List.copyOf(calls.values()).forEach(ForwardedCall::checkProgress);
        }
    }

    private static long position(LocalShard shard) {
        return shard.broker().shard().reader().endPosition();
    }

    private void end() {
        isConnected = false;
        stream.close();
        List.copyOf(calls.values()).forEach(ForwardedCall::abandon);
    }

    /** A call from its arrival until its result is confirmed. It acts as the local proxy of the remote caller. */
    private final class ForwardedCall<R> implements Caller, Callback<R> {
        private final long callId;
        private final String clientId;
        private final HostAddress address;
        private final Principal principal;
        private final LocalShard shard;
        private final ShardRequest<R> request;
        private final int requestBytes;
        private final MemoryLimit.Share memory = responses.newShare();
        private @Nullable Cancellable attempt;
        private @Nullable R unconfirmed;
        private int stalledPings;

        ForwardedCall(
                RpcFrame.Call frame, Principal principal, LocalShard shard, ShardRequest<R> request, int requestBytes) {
            this.callId = frame.id();
            this.clientId = frame.clientId();
            this.address = frame.address();
            this.principal = principal;
            this.shard = shard;
            this.request = request;
            this.requestBytes = requestBytes;
        }

        @Override
        public void onSuccess(R result) {
            unconfirmed = result;
            byte[] value;
            try {
                value = RecordCodec.encode(result);
                if (value.length > RpcFrame.PAYLOAD_BYTES_MAX) {
                    throw new IllegalArgumentException(
                            value.length + " bytes (expected: at most " + RpcFrame.PAYLOAD_BYTES_MAX + ")");
                }
            } catch (IllegalArgumentException e) {
                LOG.error(
                        "Cannot send the result of {} to another node",
                        request.getClass().getSimpleName(),
                        e);
                giveUp("the result cannot be sent between nodes: " + e.getMessage());
                return;
            }
            boolean needsConfirm = request.needsDelivery(result) || value.length > UNCONFIRMED_RESULT_BYTES_MAX;
            long position = request.changesCatalog() ? position(shard) : 0;
            new RpcFrame.Result(callId, value, needsConfirm, position).sendTo(stream);
            if (needsConfirm) {
                memory.hold(value.length);
            } else {
                finish();
            }
        }

        @Override
        public void onRejected(RejectedException rejection) {
            new RpcFrame.Rejected(callId, rejection).sendTo(stream);
            finish();
        }

        @Override
        public void onUnknown(String detail) {
            new RpcFrame.Unknown(callId, detail).sendTo(stream);
            finish();
        }

        /** Ends a call whose result is not confirmed in time, or whose shard closed without responding. */
        void checkProgress() {
            if ((unconfirmed != null || handle.local() != shard) && ++stalledPings > silentPingsMax) {
                giveUp("the leader of " + handle.brokerName() + " could not complete the request");
            }
        }

        private void giveUp(String detail) {
            new RpcFrame.Unknown(callId, detail).sendTo(stream);
            abandon();
        }

        void abandon() {
            if (attempt != null) {
                attempt.cancel();
            }
            R result = unconfirmed;
            unconfirmed = null;
            finish();
            if (result != null && request.needsDelivery(result)) {
                request.onUndelivered(shard, shard.client(this), result);
            }
        }

        void finish() {
            if (calls.remove(callId, this)) {
                unconfirmed = null;
                memory.close();
                node.memory().release(MemoryUse.REQUESTS, owner(), requestBytes);
            }
        }

        @Override
        public String id() {
            return clientId;
        }

        @Override
        public Principal principal() {
            return principal;
        }

        @Override
        public HostAddress address() {
            return address;
        }

        /**
         * Returns whether the forwarding node is connected. This stays true after the call has ended, so that the
         * call's leases keep being renewed for as long as that node is connected.
         */
        @Override
        public boolean isOpen() {
            return isConnected;
        }

        @Override
        public MemoryLimit.Share memory() {
            return memory;
        }

        @Override
        public CallerLoop callerLoop() {
            return loop;
        }
    }
}
