package io.ternmq.kafka.connection;

import io.ternmq.node.CallerLoop;
import io.ternmq.protocol.access.Authenticator;
import io.ternmq.protocol.limit.MemoryAccount;
import io.ternmq.protocol.limit.MemoryLimit;
import io.ternmq.protocol.limit.RateLimitedLog;
import io.ternmq.protocol.net.ConnectionLimit;
import io.ternmq.protocol.net.EventLoops;
import io.ternmq.protocol.net.UnreadResponses;
import java.util.function.BooleanSupplier;
import org.agrona.concurrent.EpochClock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What the connections of a node's Kafka ports share. Thread-safe. */
public final class ListenerContext {

    private static final Logger LOG = LoggerFactory.getLogger(ListenerContext.class);

    /** The heap estimate of an idle connection without TLS. */
    private static final int CONNECTION_BYTES = 6 * 1024;

    /** The total size of the responses that clients have yet to read. One client may use a quarter. */
    private static final int OUTBOUND_BYTES_MAX = 24 << 20;

    final ApiTable apis;
    final Authenticator authenticator;
    final boolean allowsCertificateLogin;
    final MemoryAccount memory;
    final MemoryLimit outbound;
    final BlockPool blocks;
    final BooleanSupplier isAvailable;
    final RateLimitedLog warnings;
    final UnreadResponses.Settings readers;
    private final ConnectionLimit connections;
    private volatile KafkaLimits limits;

    /** @param isAvailable whether this node can serve clients; if not, they are disconnected and try another node */
    public ListenerContext(
            ApiTable apis,
            Authenticator authenticator,
            boolean allowsCertificateLogin,
            MemoryAccount memory,
            KafkaLimits limits,
            BooleanSupplier isAvailable,
            EventLoops loops,
            EpochClock clock) {
        this.blocks =
                new BlockPool(loops.allocator(), new CallerLoop(loops.group().next(), () -> {})::later);
        this.apis = apis;
        this.authenticator = authenticator;
        this.allowsCertificateLogin = allowsCertificateLogin;
        this.memory = memory;
        this.outbound = new MemoryLimit(OUTBOUND_BYTES_MAX, OUTBOUND_BYTES_MAX / 4)
                .within(memory.budget().outbound());
        this.limits = limits;
        this.isAvailable = isAvailable;
        this.warnings = new RateLimitedLog(LOG, clock);
        this.readers = new UnreadResponses.Settings(memory, () -> limits().stallMs());
        this.connections = new ConnectionLimit(memory, () -> limits().connectionsMax(), CONNECTION_BYTES);
        connections.measure("Kafka");
    }

    KafkaLimits limits() {
        return limits;
    }

    public void setLimits(KafkaLimits newLimits) {
        limits = newLimits;
    }

    /** Logs a problem of a client, rate-limited by category. */
    public void warn(String category, String message) {
        warnings.warn(category, message);
    }

    public ConnectionLimit connections() {
        return connections;
    }

    /** Frees the memory that is kept for responses. */
    public void close() {
        blocks.close();
    }
}
