package io.ternmq.grpc.call;

import io.grpc.Metadata;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.ternmq.admin.problem.Limit;
import io.ternmq.admin.problem.LimitKind;
import io.ternmq.protocol.limit.MemoryAccount;
import io.ternmq.protocol.limit.MemoryUse;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the bytes of in-flight requests over all connections, including partly received ones. A connection that
 * exceeds the limit is closed, because many never-completed requests could otherwise exhaust the memory. Thread-safe.
 */
public final class InboundBytes extends ServerStreamTracer.Factory {
    /** When the memory budget is exhausted, only requests larger than this get their connection closed. */
    private static final int SMALL_REQUEST_BYTES = 4 * 1024;

    private final AtomicLong bytes = new AtomicLong();
    private final long bytesMax;
    private final long busyBytesMax;
    private final MemoryAccount memory;

    /**
     * @param bytesMax the total above which connections are closed
     * @param busyBytesMax the total above which sends should be rejected
     * @param memory also charged, because received requests are parsed onto the heap
     */
    public InboundBytes(long bytesMax, long busyBytesMax, MemoryAccount memory) {
        this.memory = memory;
        this.bytesMax = bytesMax;
        this.busyBytesMax = busyBytesMax;
    }

    /** Reports the bytes in flight, under the name of their port. */
    public void measure(String place) {
        memory.limits().get(LimitKind.IN_FLIGHT_BYTES).measure(place, () -> new Limit.Use(bytes.get(), busyBytesMax));
    }

    /** Returns whether new work should be rejected. */
    public boolean isBusy() {
        if (!memory.hasCapacity(MemoryUse.REQUESTS, 1)) {
            String unused = memory.reportRejection(MemoryUse.REQUESTS);
            return true;
        }
        if (bytes.get() > busyBytesMax) {
            memory.limits().hit(LimitKind.IN_FLIGHT_BYTES, "");
            return true;
        }
        return false;
    }

    @Override
    public ServerStreamTracer newServerStreamTracer(String fullMethodName, Metadata headers) {
        return new CallTracer();
    }

    /** Tracks the bytes of one call. For a client stream, only the incomplete message counts. */
    private final class CallTracer extends ServerStreamTracer {
        private @Nullable GrpcConnection connection;
        private boolean isStream;
        private long held;

        @Override
        public void serverCallStarted(ServerCallInfo<?, ?> callInfo) {
            connection = callInfo.getAttributes().get(GrpcConnection.KEY);
            isStream = !callInfo.getMethodDescriptor().getType().clientSendsOneMessage();
        }

        @Override
        public void inboundWireSize(long size) {
            held += size;
            boolean fits = held <= SMALL_REQUEST_BYTES || memory.hasHeadroom(MemoryUse.REQUESTS, size);
            memory.charge(MemoryUse.REQUESTS, size);
            if (!fits) {
                String unused = memory.reportRejection(MemoryUse.REQUESTS);
            }
            boolean isOverLimit = bytes.addAndGet(size) > bytesMax;
            if ((isOverLimit || !fits) && connection != null) {
                if (isOverLimit) {
                    connection.hit(LimitKind.UNPARSED_BYTES, "");
                }
                connection.close();
            }
        }

        @Override
        public void inboundMessageRead(int seqNo, long wireSize, long uncompressedSize) {
            if (isStream) {
                release();
            }
        }

        @Override
        public void streamClosed(Status status) {
            if (connection != null && isTooLarge(status)) {
                connection.hit(LimitKind.REQUEST_SIZE, "");
            }
            release();
        }

        /** gRPC itself enforces the size of a request. */
        private static boolean isTooLarge(Status status) {
            return status.getCode() == Status.Code.RESOURCE_EXHAUSTED
                    && String.valueOf(status.getDescription()).contains("exceeds maximum size");
        }

        private void release() {
            bytes.addAndGet(-held);
            memory.release(MemoryUse.REQUESTS, held);
            held = 0;
        }
    }
}
