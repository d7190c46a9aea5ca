package io.ternmq.client.wire;

import io.ternmq.Tls;
import io.ternmq.client.oauth.BearerToken;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** Opens connections on a clock that the test turns, so that a slow machine causes neither timeouts nor pings. */
public final class TurnedConnections {
    private final AtomicLong nowNs = new AtomicLong();

    /** Opens connections whose requests never time out. */
    public static Connections timeless() {
        return new TurnedConnections().open();
    }

    public static Connections timeless(BearerToken.Source tokens) {
        var limits = new ConnectionLimits(100, 1 << 20, ConnectionLimits.DEFAULT.frames(), 60_000, 10, 100);
        return new Connections(
                new ConnectionSettings(
                        1,
                        limits,
                        Optional.empty(),
                        Optional.empty(),
                        ConnectionSettings.REQUEST_TIMEOUT_DEFAULT,
                        Optional.of(tokens)),
                () -> 0);
    }

    public Connections open() {
        return open(
                ConnectionLimits.DEFAULT.requestsMax(), ConnectionLimits.DEFAULT.requestBytesMax(), Optional.empty());
    }

    Connections open(Duration requestTimeout) {
        return open(
                ConnectionLimits.DEFAULT.requestsMax(),
                ConnectionLimits.DEFAULT.requestBytesMax(),
                Optional.empty(),
                requestTimeout);
    }

    Connections open(int requestsMax, long requestBytesMax, Optional<Tls> tls) {
        return open(requestsMax, requestBytesMax, tls, ConnectionSettings.REQUEST_TIMEOUT_DEFAULT);
    }

    private Connections open(int requestsMax, long requestBytesMax, Optional<Tls> tls, Duration requestTimeout) {
        // Netty measures the connect timeout in real time.
        var limits =
                new ConnectionLimits(requestsMax, requestBytesMax, ConnectionLimits.DEFAULT.frames(), 60_000, 10, 100);
        return new Connections(new ConnectionSettings(1, limits, Optional.empty(), tls, requestTimeout), nowNs::get);
    }

    public void advance(long ms) {
        nowNs.addAndGet(TimeUnit.MILLISECONDS.toNanos(ms));
    }
}
