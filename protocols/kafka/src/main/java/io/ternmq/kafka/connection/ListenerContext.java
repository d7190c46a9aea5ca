package io.ternmq.kafka.connection;

import io.netty.channel.Channel;
import io.ternmq.admin.problem.Limit;
import io.ternmq.admin.problem.LimitKind;
import io.ternmq.node.CallerLoop;
import io.ternmq.protocol.access.Authenticator;
import io.ternmq.protocol.limit.MemoryAccount;
import io.ternmq.protocol.limit.MemoryLimit;
import io.ternmq.protocol.limit.RateLimitedLog;
import io.ternmq.protocol.net.EventLoops;
import io.ternmq.protocol.net.ProxyProtocol;
import java.util.concurrent.atomic.AtomicInteger;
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
    private final AtomicInteger connections = new AtomicInteger();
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
        memory.limits()
                .get(LimitKind.CONNECTIONS)
                .measure("Kafka", () -> new Limit.Use(connections.get(), limits().connectionsMax()));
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

    /** Counts the connection until it closes. Returns false if a limit forbids it. */
    @SuppressWarnings("FutureReturnValueIgnored") // the listener cannot fail
    public boolean admit(Channel channel) {
        int count = connections.incrementAndGet();
        channel.closeFuture().addListener(closed -> connections.decrementAndGet());
        if (count > limits.connectionsMax()) {
            memory.limits().hit(LimitKind.CONNECTIONS, ProxyProtocol.clientName(channel));
            return false;
        }
        return charge(channel, CONNECTION_BYTES);
    }

    /** Charges the bytes until the connection closes. Returns false if the budget has no room. */
    @SuppressWarnings("FutureReturnValueIgnored") // the listener cannot fail
    public boolean charge(Channel channel, int bytes) {
        if (memory.chargeConnection(bytes) != null) {
            return false;
        }
        channel.closeFuture().addListener(closed -> memory.releaseConnection(bytes));
        return true;
    }

    /** Frees the memory that is kept for responses. */
    public void close() {
        blocks.close();
    }
}
