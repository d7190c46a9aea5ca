package io.ternmq.grpc.call;

import io.grpc.Metadata;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.ternmq.admin.problem.Limit;
import io.ternmq.admin.problem.LimitKind;
import io.ternmq.protocol.limit.MemoryAccount;
import io.ternmq.protocol.limit.MemoryUse;
import io.ternmq.protocol.limit.Owner;
import io.ternmq.protocol.limit.SharedLimit;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the bytes of in-flight requests over all connections, including partly received ones. A connection that
 * exceeds the limit is closed, because many never-completed requests could otherwise exhaust the memory. Thread-safe.
 */
public final class InboundBytes extends ServerStreamTracer.Factory {
    /** When the memory budget is exhausted, only requests larger than this get their connection closed. */
    private static final int SMALL_REQUEST_BYTES = 4 * 1024;

    private final SharedLimit bytes;
    private final long busyBytesMax;
    private final MemoryAccount memory;

    /**
     * @param bytesMax the total above which connections are closed
     * @param busyBytesMax the total above which sends should be rejected
     * @param memory also charged, because received requests are parsed onto the heap
     */
    public InboundBytes(long bytesMax, long busyBytesMax, MemoryAccount memory) {
        this.memory = memory;
        this.bytes = new SharedLimit(memory.limits().get(LimitKind.UNPARSED_BYTES), () -> bytesMax);
        this.busyBytesMax = busyBytesMax;
    }

    /** Reports the bytes in flight, under the name of their port. */
    public void measure(String place) {
        memory.limits().get(LimitKind.IN_FLIGHT_BYTES).measure(place, () -> new Limit.Use(bytes.used(), busyBytesMax));
    }

    /** Returns whether new work of this connection should be rejected. */
    public boolean isBusy(GrpcConnection connection) {
        Owner owner = connection.owner();
        if (!memory.admits(MemoryUse.REQUESTS, owner, 1)) {
            var _ = memory.reportRejection(MemoryUse.REQUESTS, owner.name());
            return true;
        }
        if (bytes.used() > busyBytesMax && !bytes.isSmall(owner)) {
            memory.limits().hit(LimitKind.IN_FLIGHT_BYTES, owner.name());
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
        private Owner owner = Owner.SERVER;
        private long held;

        @Override
        public void serverCallStarted(ServerCallInfo<?, ?> callInfo) {
            connection = callInfo.getAttributes().get(GrpcConnection.KEY);
            owner = connection == null ? owner : connection.owner();
            isStream = !callInfo.getMethodDescriptor().getType().clientSendsOneMessage();
        }

        @Override
        public void inboundWireSize(long size) {
            boolean fits =
                    memory.admitsToHeadroom(MemoryUse.REQUESTS, owner, size) || held + size <= SMALL_REQUEST_BYTES;
            if (!fits) {
                var _ = memory.reportRejection(MemoryUse.REQUESTS, owner.name());
            }
            if (fits && bytes.tryAdd(owner, size)) {
                held += size;
                memory.charge(MemoryUse.REQUESTS, size);
            } else if (connection != null) {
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
            bytes.remove(owner, held);
            memory.release(MemoryUse.REQUESTS, owner, held);
            held = 0;
        }
    }
}
