package io.ternmq.node.rpc;

import io.ternmq.admin.WireNames;
import io.ternmq.admin.problem.Limit;
import io.ternmq.admin.problem.LimitKind;
import io.ternmq.broker.account.ForwardedLogin;
import io.ternmq.node.Caller;
import io.ternmq.node.CallerLoop;
import io.ternmq.node.Cancellable;
import io.ternmq.node.ShardRequest;
import io.ternmq.protocol.codec.RecordCodec;
import io.ternmq.protocol.net.FrameStream;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import java.lang.reflect.Type;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The forwarding node's end of one stream, with the calls that await a response. Thread-safe. */
final class RpcLink implements FrameStream.Listener {
    private static final Logger LOG = LoggerFactory.getLogger(RpcLink.class);

    /** The maximum total size of the requests that await a response. A request may exceed it if no other is pending. */
    private static final long PENDING_BYTES_MAX = LimitKind.FORWARDED_BYTES.max();

    private static final int CALL_OVERHEAD_BYTES = 512;
    private static final long REPLICA_POLL_MS = 5;
    private static final long REPLICA_WAIT_MS_MAX = 2_000;

    private static final long MEMORY_POLL_MS = 10;

    /** Well below the time after which the leader gives up on an unconfirmed result. */
    private static final long MEMORY_WAIT_MS_MAX = 500;

    private static final ClassValue<Type> RESULT_TYPES = new ClassValue<>() {
        @Override
        protected Type computeValue(Class<?> request) {
            return RecordCodec.typeArgument(request, ShardRequest.class);
        }
    };

    private final String brokerName;
    private final LongSupplier replicaPosition;
    private final CallerLoop timers;
    private final Limit forwarded;
    private final int silentPingsMax;
    private final Runnable onEnd;
    private final Map<Long, RemoteCall<?>> pending = new ConcurrentHashMap<>();
    private final AtomicLong lastId = new AtomicLong();
    private final AtomicLong pendingBytes = new AtomicLong();
    private final AtomicInteger silentPings = new AtomicInteger();
    private final AtomicBoolean hasEnded = new AtomicBoolean();
    private volatile @Nullable FrameStream stream;
    private volatile boolean hasResponded;
    /**
     * The leader's log position in its latest ping. It becomes {@code requiredPosition} at the next ping. The local
     * replica counts as up to date once it has reached {@code requiredPosition}.
     */
    private volatile long lastPosition;

    private volatile long requiredPosition;

    /**
     * @param onEnd called when the stream ends, with true if the leader runs a version that does not support this RPC
     */
    RpcLink(
            String brokerName,
            LongSupplier replicaPosition,
            CallerLoop timers,
            int silentPingsMax,
            Limit forwarded,
            Runnable onEnd) {
        this.forwarded = forwarded;
        this.silentPingsMax = silentPingsMax;
        this.brokerName = brokerName;
        this.replicaPosition = replicaPosition;
        this.timers = timers;
        this.onEnd = onEnd;
        forwarded.measure(brokerName, () -> new Limit.Use(hasEnded.get() ? 0 : pendingBytes.get(), PENDING_BYTES_MAX));
    }

    void open(Function<FrameStream.Listener, FrameStream> connector) {
        try {
            FrameStream opened = connector.apply(this);
            stream = opened;
            if (hasEnded.get()) {
                opened.close();
            }
            tick();
        } catch (RuntimeException e) {
            LOG.warn("Cannot connect to the leader of {}: {}", brokerName, e.toString());
            onEnd();
        }
    }

    /**
     * Returns whether calls may be sent. They are sent only after the leader has responded, so that a failure to
     * connect gives a definite rejection instead of an unknown outcome.
     */
    boolean isReady() {
        return hasResponded && stream != null && !hasEnded.get();
    }

    boolean isReplicaCurrent() {
        return isReady() && replicaPosition.getAsLong() >= requiredPosition;
    }

    boolean hasReplicaCaughtUp() {
        long required = requiredPosition;
        return isReady() && required > 0 && replicaPosition.getAsLong() >= required;
    }

    private void tick() {
        if (silentPings.incrementAndGet() > silentPingsMax) {
            if (isReady()) {
                LOG.warn(
                        "The leader of {} has not responded for {} ms; reconnecting",
                        brokerName,
                        silentPingsMax * RpcFrame.PING_MS);
            }
            onEnd();
        } else if (!hasEnded.get()) {
            send(new RpcFrame.Ping(0));
            timers.later(RpcFrame.PING_MS, this::tick);
        }
    }

    private void send(RpcFrame frame) {
        frame.sendTo(Objects.requireNonNull(stream));
    }

    /** @throws RejectedException if the request was not sent */
    <R> Cancellable call(Caller caller, ShardRequest<R> request, Callback<? super R> callback) {
        byte[] payload = encode(request);
        var call = new RemoteCall<>(caller, request, callback, payload.length + CALL_OVERHEAD_BYTES);
        long before = pendingBytes.getAndAdd(call.bytes);
        if (before > 0 && before + call.bytes > PENDING_BYTES_MAX) {
            pendingBytes.addAndGet(-call.bytes);
            forwarded.hit(caller.address().nameOf(caller.principal().name(), caller.id()));
            throw RejectedException.busy();
        }
        pending.put(call.id, call);
        if (hasEnded.get() && remove(call.id) != null) {
            throw new RejectedException(ErrorCode.STOPPED, "the connection to the leader of " + brokerName + " ended");
        }
        send(new RpcFrame.Call(
                call.id,
                WireNames.of(request.getClass()),
                payload,
                caller.id(),
                ForwardedLogin.of(caller.principal()),
                caller.address()));
        return call;
    }

    private static byte[] encode(ShardRequest<?> request) {
        byte[] payload;
        try {
            payload = RecordCodec.encode(request);
        } catch (IllegalArgumentException bug) {
            LOG.error("Cannot send {} to another node", request.getClass().getSimpleName(), bug);
            throw new RejectedException(ErrorCode.FAILED, "see the server log");
        }
        if (payload.length > RpcFrame.PAYLOAD_BYTES_MAX) {
            throw new RejectedException(
                    ErrorCode.TOO_LARGE,
                    "request: " + payload.length + " bytes (expected: at most " + RpcFrame.PAYLOAD_BYTES_MAX + ")");
        }
        return payload;
    }

    private @Nullable RemoteCall<?> remove(long id) {
        RemoteCall<?> call = pending.remove(id);
        if (call != null) {
            pendingBytes.addAndGet(-call.bytes);
        }
        return call;
    }

    private void complete(long id, Consumer<RemoteCall<?>> step) {
        RemoteCall<?> call = remove(id);
        if (call != null) {
            call.caller.callerLoop().execute(() -> {
                if (!call.isCancelled) {
                    step.accept(call);
                }
            });
        }
    }

    @Override
    public void onFrame(byte[] bytes) {
        RpcFrame frame;
        try {
            frame = RecordCodec.decode(bytes, RpcFrame.class);
        } catch (IllegalArgumentException malformed) {
            LOG.warn("Closing the stream to the leader of {}: {}", brokerName, malformed.getMessage());
            onEnd();
            return;
        }
        silentPings.set(0);
        if (frame instanceof RpcFrame.Ping ping) {
            requiredPosition = hasResponded ? lastPosition : ping.position();
            lastPosition = ping.position();
            hasResponded = true;
        }
        if (frame instanceof RpcFrame.Result result) {
            complete(result.id(), call -> call.deliver(result, 0));
        } else if (frame instanceof RpcFrame.Rejected no) {
            complete(no.id(), call -> call.callback.onRejected(no.toException()));
        } else if (frame instanceof RpcFrame.Unknown unknown) {
            complete(unknown.id(), call -> call.callback.onUnknown(unknown.detail()));
        }
    }

    @Override
    public void onEnd() {
        if (hasEnded.getAndSet(true)) {
            return;
        }
        FrameStream opened = stream;
        if (opened != null) {
            timers.execute(opened::close); // not inline: the transport thread may be holding its own locks
        }
        String detail = "the connection to the leader of " + brokerName + " ended during the request";
        pending.keySet().stream().sorted().forEach(id -> complete(id, call -> call.callback.onUnknown(detail)));
        onEnd.run();
    }

    /** Confined to the caller's event loop. */
    private final class RemoteCall<R> implements Cancellable {
        final long id = lastId.incrementAndGet();
        final Caller caller;
        final Callback<? super R> callback;
        final int bytes;
        private final ShardRequest<R> request;
        boolean isCancelled;

        RemoteCall(Caller caller, ShardRequest<R> request, Callback<? super R> callback, int bytes) {
            this.caller = caller;
            this.callback = callback;
            this.bytes = bytes;
            this.request = request;
        }

        @SuppressWarnings("unchecked") // decoded as the request's result type
        void deliver(RpcFrame.Result result, long waitedMs) {
            if (isCancelled) {
                return;
            }
            if (result.position() > 0
                    && replicaPosition.getAsLong() < result.position()
                    && waitedMs < REPLICA_WAIT_MS_MAX) {
                caller.callerLoop().later(REPLICA_POLL_MS, () -> deliver(result, waitedMs + REPLICA_POLL_MS));
                return;
            }
            R value;
            try {
                value = (R) RecordCodec.decode(result.value(), RESULT_TYPES.get(request.getClass()));
            } catch (IllegalArgumentException e) {
                LOG.error("Cannot read a result from the leader of {}", brokerName, e);
                value = null;
            }
            if (value == null) {
                giveUp();
            } else if (result.needsConfirm()) {
                deliverAndConfirm(value, 0);
            } else {
                callback.onSuccess(value);
            }
        }

        /** Messages wait here for the caller's memory. The leader limits how many bytes are unconfirmed. */
        private void deliverAndConfirm(R value, long waitedMs) {
            if (isCancelled) {
                return;
            }
            R substitute = caller.memory().isExhausted() ? request.withoutMessages(value) : null;
            if (!caller.isOpen()) {
                giveUp();
            } else if (substitute == null) {
                callback.onSuccess(value);
                send(new RpcFrame.Confirm(id));
            } else if (waitedMs < MEMORY_WAIT_MS_MAX) {
                caller.callerLoop().later(MEMORY_POLL_MS, () -> deliverAndConfirm(value, waitedMs + MEMORY_POLL_MS));
            } else {
                cancel();
                callback.onSuccess(substitute);
            }
        }

        private void giveUp() {
            cancel();
            callback.onUnknown("the result from the leader of " + brokerName + " could not be delivered");
        }

        @Override
        public void cancel() {
            isCancelled = true;
            var _ = remove(id);
            send(new RpcFrame.Cancel(id));
        }
    }
}
