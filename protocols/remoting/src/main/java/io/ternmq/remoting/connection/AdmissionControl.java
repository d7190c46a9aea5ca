package io.ternmq.remoting.connection;

import io.netty.channel.Channel;
import io.ternmq.admin.problem.LimitKind;
import io.ternmq.admin.problem.Limits;
import io.ternmq.protocol.limit.MemoryAccount;
import io.ternmq.protocol.limit.MemoryLimit;
import io.ternmq.protocol.limit.Owner;
import io.ternmq.protocol.limit.SharedLimit;
import io.ternmq.protocol.net.ConnectionLimit;
import io.ternmq.protocol.net.UnreadResponses;
import io.ternmq.tls.TlsDetector;

/** Enforces the limits on resources held by all connections together. Thread-safe. */
public final class AdmissionControl {
    /** One client may use a quarter of the response memory, so a client that does not read cannot starve the others. */
    private static final int SHARES = 4;

    /** The heap estimate of an idle connection without TLS. */
    private static final int CONNECTION_BYTES = 6 * 1024;

    private final ConnectionLimit connections;
    private final SharedLimit bytesInFlight;
    private final SharedLimit unparsedBytes;
    private final UnreadResponses.Settings readers;
    private final MemoryLimit outbound;
    private volatile RemotingLimits limits;
    private final MemoryAccount memory;

    public AdmissionControl(RemotingLimits limits, MemoryAccount memory) {
        this.memory = memory;
        this.limits = limits;
        Limits all = memory.limits();
        this.connections = new ConnectionLimit(memory, () -> limits().connectionsMax(), CONNECTION_BYTES);
        this.bytesInFlight = new SharedLimit(all.get(LimitKind.IN_FLIGHT_BYTES), () -> limits().bytesInFlightMax());
        this.unparsedBytes = new SharedLimit(all.get(LimitKind.UNPARSED_BYTES), () -> limits().unparsedBytesMax());
        this.readers = new UnreadResponses.Settings(memory, () -> limits().stalledMs());
        this.outbound = new MemoryLimit(limits.outboundBytesMax(), Math.max(1, limits.outboundBytesMax() / SHARES))
                .within(memory.budget().outbound());
    }

    /** Reports the use of these limits, under a name such as "port 10911". */
    public void measure(String place) {
        connections.measure(place);
        bytesInFlight.measure(place);
        unparsedBytes.measure(place);
    }

    public UnreadResponses.Settings readers() {
        return readers;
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

    /** Returns whether a connection is admitted. If so, it counts until it closes. */
    public boolean admitConnection(Channel connection) {
        return connections.admit(connection);
    }

    /** Charges the extra memory of TLS until the connection closes, and returns whether it fits the budget. */
    public boolean admitTls(Channel connection) {
        return connections.charge(connection, TlsDetector.CONNECTION_BYTES);
    }

    /** Returns whether a request of this size is admitted. If so, its bytes count until released. */
    public boolean admitRequest(Owner owner, long bytes) {
        return bytesInFlight.tryAdd(owner, bytes);
    }

    public void releaseRequest(Owner owner, long bytes) {
        bytesInFlight.remove(owner, bytes);
    }

    /** Changes the size of a connection's incomplete frame. Returns false if the growth is rejected. */
    public boolean resizeUnparsed(Owner owner, long fromBytes, long toBytes) {
        if (toBytes < fromBytes) {
            unparsedBytes.remove(owner, fromBytes - toBytes);
        }
        return toBytes <= fromBytes || unparsedBytes.tryAdd(owner, toBytes - fromBytes);
    }

    /** Returns the memory limit for fetched records that clients have not read yet. */
    public MemoryLimit outbound() {
        return outbound;
    }

    public int connections() {
        return (int) connections.count();
    }

    public long bytesInFlight() {
        return bytesInFlight.used();
    }
}
