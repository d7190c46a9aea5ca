package io.ternmq.client;

import io.ternmq.TernMQ;
import io.ternmq.client.oauth.BearerToken;
import io.ternmq.client.route.ServerList;
import io.ternmq.protocol.BufferAccess;
import io.ternmq.runtime.EngineMQ;
import io.ternmq.spi.Address;
import io.ternmq.spi.EngineProvider;
import io.ternmq.spi.OpenOptions;
import java.util.Set;
import org.agrona.concurrent.SystemEpochClock;
import org.agrona.concurrent.SystemNanoClock;

/** Provides the network engine. Connections are opened lazily, so an application may start before its server. */
public final class TernProvider implements EngineProvider {

    public TernProvider() {}

    @Override
    public Set<String> schemes() {
        return ServerAddress.schemes();
    }

    @Override
    public TernMQ open(Address address, OpenOptions options) {
        BufferAccess.open();
        if (options.resource().isPresent() && !(options.resource().get() instanceof BearerToken.Source)) {
            throw new IllegalArgumentException("using: a "
                    + options.resource().get().getClass().getName() + " with '" + address
                    + "' (expected: nothing with a server; a DataSource is for the address jdbc:)");
        }
        ClientSettings settings = ClientSettings.read(options.settings());
        ServerList nameServers = ServerAddress.servers(address.toString(), settings.registry());
        ServerEngine engine =
                new ServerEngine(nameServers, settings, options, SystemEpochClock.INSTANCE, SystemNanoClock.INSTANCE);
        options.transactions()
                .ifPresent(participant -> engine.enableTransactionChecks(
                        participant.producerGroup(), EngineMQ::isOpen, prepared -> EngineMQ.check(prepared, options)));
        return EngineMQ.of(engine, options);
    }
}
