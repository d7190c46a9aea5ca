package io.ternmq.grpc.call;

import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.ternmq.admin.problem.LimitKind;
import io.ternmq.protocol.limit.MemoryAccount;
import io.ternmq.protocol.limit.MemoryUse;
import io.ternmq.protocol.limit.Owner;
import io.ternmq.protocol.limit.SharedLimit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Limits the in-flight calls over all connections, including long polls. Each call takes memory, and the
 * per-connection limit alone would allow too many in total. Thread-safe.
 */
public final class CallLimiter extends ServerStreamTracer.Factory implements ServerInterceptor {
    /** The heap estimate of a call, without its headers. */
    private static final int CALL_BYTES = 2 * 1024;

    /** The heap estimate of a header, without the bytes of its name and value. */
    private static final int HEADER_BYTES = 48;

    /** A flag in {@link #shortCount}, so that no call can start between the check for idleness and the closing. */
    private static final int CLOSED = Integer.MIN_VALUE;

    private static final Context.Key<CallTracer> TRACER = Context.key("tern-call");

    private final SharedLimit count;
    private final AtomicInteger shortCount = new AtomicInteger();
    private final MemoryAccount memory;

    public CallLimiter(int countMax, MemoryAccount memory) {
        this.memory = memory;
        this.count = new SharedLimit(memory.limits().get(LimitKind.GRPC_CALLS), () -> countMax);
    }

    /** Reports the number of calls, under the name of their port. */
    public void measure(String place) {
        count.measure(place);
    }

    /**
     * Rejects all further calls, unless a call other than a long poll or a stream is in flight.
     *
     * @return whether calls are now rejected
     */
    public boolean closeIfIdle() {
        return shortCount.compareAndSet(0, CLOSED) || isClosed();
    }

    /** Accepts calls again after {@link #closeIfIdle}. */
    public void reopen() {
        shortCount.updateAndGet(value -> value & ~CLOSED);
    }

    private boolean isClosed() {
        return (shortCount.get() & CLOSED) != 0;
    }

    @Override
    public ServerStreamTracer newServerStreamTracer(String fullMethodName, Metadata headers) {
        return new CallTracer(useOf(fullMethodName), heapBytes(headers));
    }

    /** Holds the place and the memory of one call until it ends. Confined to the call's event loop. */
    private final class CallTracer extends ServerStreamTracer {
        private final MemoryUse use;
        private final long bytes;
        private final int shortCalls;

        /** Null until the call is admitted. */
        private @Nullable Owner admitted;

        private boolean hasEnded;

        CallTracer(MemoryUse use, long bytes) {
            this.use = use;
            this.bytes = bytes;
            this.shortCalls = use == MemoryUse.REQUESTS ? 1 : 0;
            shortCount.addAndGet(shortCalls);
        }

        @Override
        public Context filterContext(Context context) {
            return context.withValue(TRACER, this);
        }

        /** Returns null, or the reason to reject the call. */
        @Nullable
        String admit(Owner owner) {
            if (hasEnded || !count.tryAdd(owner, 1)) {
                return "too many calls";
            }
            if (!memory.tryCharge(use, owner, bytes)) {
                count.remove(owner, 1);
                return memory.reportRejection(use, owner.name());
            }
            admitted = owner;
            return null;
        }

        @Override
        public void streamClosed(Status status) {
            hasEnded = true;
            shortCount.addAndGet(-shortCalls);
            if (admitted != null) {
                count.remove(admitted, 1);
                memory.release(use, admitted, bytes);
            }
        }
    }

    /**
     * Returns the memory category to charge a call to. Long-lived calls have other categories than short calls, so
     * that they cannot use up the memory for sends and acknowledgements.
     */
    private static MemoryUse useOf(String fullMethodName) {
        if (fullMethodName.endsWith("/Telemetry")) {
            return MemoryUse.CONNECTIONS;
        }
        return fullMethodName.endsWith("/ReceiveMessage") || fullMethodName.endsWith("/PullMessage")
                ? MemoryUse.WAITING
                : MemoryUse.REQUESTS;
    }

    /** Measures the text form, {@code name=value,…}, because gRPC's getters reject some names that clients can send. */
    private static long heapBytes(Metadata headers) {
        String text = headers.toString();
        long bytes = (long) CALL_BYTES + text.length();
        for (int at = text.indexOf('='); at >= 0; at = text.indexOf('=', at + 1)) {
            bytes += HEADER_BYTES;
        }
        return bytes;
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        if (isClosed()) {
            call.close(Status.UNAVAILABLE.withDescription("this node is no longer the leader; retry"), new Metadata());
            return new ServerCall.Listener<>() {};
        }
        GrpcConnection connection = call.getAttributes().get(GrpcConnection.KEY);
        String reason = TRACER.get().admit(connection == null ? Owner.SERVER : connection.owner());
        if (reason != null) {
            call.close(Status.RESOURCE_EXHAUSTED.withDescription(reason), new Metadata());
            return new ServerCall.Listener<>() {};
        }
        return next.startCall(call, headers);
    }
}
