package io.ternmq.client;

import io.ternmq.TernMQ;
import io.ternmq.runtime.EngineMQ;
import io.ternmq.spi.OpenOptions;
import java.time.InstantSource;
import java.util.Map;
import org.agrona.concurrent.SystemNanoClock;

/** Opens a server's client on a machine with another clock. */
public final class SkewedClient {
    private SkewedClient() {}

    public static TernMQ open(String address, InstantSource clock) {
        var settings = ClientSettings.read(Map.of("request.timeout", "20s"));
        var engine = new ServerEngine(
                ServerAddress.servers(address, Map.of()),
                settings,
                OpenOptions.NONE,
                clock::millis,
                SystemNanoClock.INSTANCE);
        return EngineMQ.of(engine, OpenOptions.NONE);
    }
}
