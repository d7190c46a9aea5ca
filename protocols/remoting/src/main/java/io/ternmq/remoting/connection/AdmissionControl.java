package io.ternmq.remoting.connection;

import io.netty.channel.Channel;
import io.ternmq.admin.problem.Limit;
import io.ternmq.admin.problem.LimitKind;
import io.ternmq.admin.problem.Limits;
import io.ternmq.protocol.limit.MemoryAccount;
import io.ternmq.protocol.limit.MemoryLimit;
import io.ternmq.protocol.message.HostAddress;
import io.ternmq.tls.TlsDetector;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** Enforces the limits on resources held by all connections together. Thread-safe. */
public final class AdmissionControl {
    /** One client may use a quarter of the response memory, so a client that does not read cannot starve the others. */
    private static final int SHARES = 4;

    /** The heap estimate of an idle connection without TLS. */
    private static final int CONNECTION_BYTES = 6 * 1024;

    private final AtomicInteger connections = new AtomicInteger();
    private final AtomicLong bytesInFlight = new AtomicLong();
    private final AtomicLong unparsedBytes = new AtomicLong();
    private final MemoryLimit outbound;
    private volatile RemotingLimits limits;
    private final MemoryAccount memory;

    public AdmissionControl(RemotingLimits limits, MemoryAccount memory) {
        this.memory = memory;
        this.limits = limits;
        this.outbound = new MemoryLimit(limits.outboundBytesMax(), Math.max(1, limits.outboundBytesMax() / SHARES))
                .within(memory.budget().outbound());
    }

    /** Reports the use of these limits, under a name such as "port 10911". */
    public void measure(String place) {
        Limits all = memory.limits();
        all.get(LimitKind.CONNECTIONS).measure(place, () -> new Limit.Use(connections.get(), limits.connectionsMax()));
        all.get(LimitKind.IN_FLIGHT_BYTES)
                .measure(place, () -> new Limit.Use(bytesInFlight.get(), limits.bytesInFlightMax()));
        all.get(LimitKind.UNPARSED_BYTES)
                .measure(place, () -> new Limit.Use(unparsedBytes.get(), limits.unparsedBytesMax()));
    }

    /** Reports that a limit has rejected or paused a client. */
    public void hit(LimitKind limit, String client) {
        memory.limits().hit(limit, client);
    }

    public RemotingLimits limits() {
        return limits;
    }

    /** Replaces all limits except the outbound memory limit. Lowering the connection limit closes no connections. */
    public void setLimits(RemotingLimits newLimits) {
        limits = newLimits;
    }

    /** Returns whether a connection is admitted. If so, it counts until released. */
    public boolean admitConnection(HostAddress peer) {
        if (connections.incrementAndGet() > limits.connectionsMax()) {
            hit(LimitKind.CONNECTIONS, peer.nameOf(""));
        } else if (memory.chargeConnection(CONNECTION_BYTES) == null) {
            return true;
        }
        connections.decrementAndGet();
        return false;
    }

    /** Charges the extra memory of TLS until the connection closes, and returns whether it fits the budget. */
    @SuppressWarnings("FutureReturnValueIgnored") // the listener cannot fail
    public boolean admitTls(Channel connection) {
        if (memory.chargeConnection(TlsDetector.CONNECTION_BYTES) != null) {
            return false;
        }
        connection.closeFuture().addListener(closed -> memory.releaseConnection(TlsDetector.CONNECTION_BYTES));
        return true;
    }

    public void releaseConnection() {
        memory.releaseConnection(CONNECTION_BYTES);
        connections.decrementAndGet();
    }

    /** Returns whether a request of this size is admitted. If so, its bytes count until released. */
    public boolean admitRequest(long bytes) {
        if (bytesInFlight.addAndGet(bytes) > limits.bytesInFlightMax()) {
            bytesInFlight.addAndGet(-bytes);
            return false;
        }
        return true;
    }

    public void releaseRequest(long bytes) {
        bytesInFlight.addAndGet(-bytes);
    }

    /** Records a change in size of a connection's incomplete frame. Returns whether the total is within the limit. */
    public boolean unparsedChanged(long byBytes) {
        return unparsedBytes.addAndGet(byBytes) <= limits.unparsedBytesMax();
    }

    /** Returns the memory limit for fetched records that clients have not read yet. */
    public MemoryLimit outbound() {
        return outbound;
    }

    public int connections() {
        return connections.get();
    }

    public long bytesInFlight() {
        return bytesInFlight.get();
    }
}
