package io.ternmq.server;

import io.ternmq.server.settings.ServerConfig;
import java.io.IOException;
import java.time.Instant;
import org.agrona.concurrent.SystemNanoClock;

/** Starts a server whose clock differs from the machine's. */
public final class SkewedServer {
    private SkewedServer() {}

    public static TernServer start(ServerConfig settings, Instant now) throws IOException {
        long skewMs = now.toEpochMilli() - System.currentTimeMillis();
        return TernServer.start(settings, () -> System.currentTimeMillis() + skewMs, SystemNanoClock.INSTANCE);
    }
}
