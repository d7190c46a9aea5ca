package io.ternmq.remoting.connection;

import io.ternmq.broker.memory.MemoryAccount;
import io.ternmq.broker.memory.MemoryUse;
import io.ternmq.broker.request.MemoryLimit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** What all connections together hold, against the limits. Thread-safe. */
public final class Admission {
    /** One client that takes nothing leaves the others most of the memory for answers. */
    private static final int SHARES = 4;

    /** The heap estimate of an idle connection, with TLS. */
    private static final int CONNECTION_BYTES = 6 * 1024;

    private final ConnectionLimits limits;
    private final AtomicInteger connections = new AtomicInteger();
    private final AtomicLong bytesInFlight = new AtomicLong();
    private final AtomicLong unparsedBytes = new AtomicLong();
    private final MemoryLimit outbound;
    private final MemoryAccount memory;

    /** @param memory is charged for each connection */
    public Admission(ConnectionLimits limits, MemoryAccount memory) {
        this.memory = memory;
        this.limits = limits;
        this.outbound = new MemoryLimit(limits.outboundBytesMax(), Math.max(1, limits.outboundBytesMax() / SHARES));
    }

    /** @return the bounds */
    public ConnectionLimits limits() {
        return limits;
    }

    /** @return why no more connections are allowed; null when this one is, and counts until it is released */
    @Nullable
    String admitConnection() {
        if (connections.incrementAndGet() > limits.connectionsMax()) {
            return "there are " + connections.decrementAndGet() + " connections (expected: at most "
                    + limits.connectionsMax() + ")";
        }
        if (!memory.tryCharge(MemoryUse.CONNECTIONS, CONNECTION_BYTES)) {
            connections.decrementAndGet();
            return memory.reportRejection(MemoryUse.CONNECTIONS);
        }
        return null;
    }

    void releaseConnection() {
        memory.release(MemoryUse.CONNECTIONS, CONNECTION_BYTES);
        connections.decrementAndGet();
    }

    /** @return whether a request of so many bytes is allowed; then they count until they are released */
    boolean admitRequest(long bytes) {
        if (bytesInFlight.addAndGet(bytes) > limits.bytesInFlightMax()) {
            bytesInFlight.addAndGet(-bytes);
            return false;
        }
        return true;
    }

    void releaseRequest(long bytes) {
        bytesInFlight.addAndGet(-bytes);
    }

    /** The unfinished frame of a connection has grown or shrunk. @return whether all together are within the limit */
    boolean unparsedChanged(long byBytes) {
        return unparsedBytes.addAndGet(byBytes) <= limits.unparsedBytesMax();
    }

    /** @return what bounds records that clients have not taken */
    public MemoryLimit outbound() {
        return outbound;
    }

    /** @return open connections */
    public int connections() {
        return connections.get();
    }

    /** @return bytes of requests that are not answered */
    public long bytesInFlight() {
        return bytesInFlight.get();
    }
}
